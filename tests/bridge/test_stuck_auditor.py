"""An auditor that is stuck in the app's code ends by itself, since its bridge may be gone."""

from contextlib import closing

import pytest

from ftweb.audit.jobs import AuditRound
from ftweb.audit.ledger import Ledger
from ftweb.bridge.ledger.auditor_process import AuditorOrders, AuditorProcess
from ftweb.errors import FtwebError
from tests.bridge.conftest import PATIENCE

APP = """
import ftweb

server = ftweb.init_server("stuck", state={}, audit=True)
"""


@pytest.mark.parametrize("stuck", ["import time; time.sleep(3600)", "sum(range(10**15))"])
def test_an_overdue_auditor_ends_itself(tmp_path, stuck):
    (app := tmp_path / "app").mkdir()
    (app / "app.py").write_text(APP + stuck)
    orders = AuditorOrders(
        data_dir=str(tmp_path),
        app_dir=str(app),
        app=b"",
        bundle="",
        guid="",
        presenter_token="token",
        ledger=Ledger(unknown="missed"),
        job_seconds=0.5,
    )
    with closing(AuditorProcess(orders)) as auditor, pytest.raises(FtwebError, match="has ended"):
        auditor.submit(AuditRound(events=[])).result(3 * PATIENCE)
