"""A site that a release ran with ``--native`` opens whole (``record_native.py``)."""

import contextlib
import json
import re
import shutil

import pytest

from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.bridge.backups.restore import restore
from ftweb.bridge.data.database import read_machine
from tests.disk.sides import select
from tests.versions.lessons import ACCOUNT
from tests.versions.native import MACHINES, RUN, UPLOADS, run_machine, wait_for_site
from tests.versions.releases import HERE, list_records


@pytest.fixture(params=list_records("native.zip"))
def recorded(request, tmp_path):
    """Unpack a record into ``tmp_path``, and return its ``site.json``."""
    shutil.unpack_archive(HERE / request.param / "native.zip", tmp_path)
    return json.loads((tmp_path / "site.json").read_text())


def replace_ports(folder, ports):
    """Change the ports at which the machines seek one another, since the old ones may be in use."""
    for path in folder.glob("*/bridges.json"):
        path.write_text(re.sub(r"(?<=:)\d+", lambda old: str(ports[int(old[0])]), path.read_text()))


@pytest.mark.parametrize("machine", MACHINES)
def test_each_machine_and_its_last_copy_have_all_rows_and_uploads(recorded, machine, tmp_path):
    restore(list_dated_copies(tmp_path / machine)[0], tmp_path / "restored")
    # WSGI gives the site its paths in Latin-1.
    uploads = {f"uploads/{name.encode().decode('latin-1')}": one for name, one in UPLOADS.items()}
    for name in (machine, "restored"):
        disk = read_machine(tmp_path / name).disk
        notes = select(disk.read("site.db"), "SELECT * FROM note")
        assert list(map(list, notes)) == recorded["notes"]
        assert {path: disk.read(path) for path in disk.files if path in uploads} == uploads


async def test_the_machines_meet_again_and_visitors_stay_logged_in(
    recorded, tmp_path, unused_tcp_port_factory
):
    ports = {old: unused_tcp_port_factory() for old in recorded["ports"]}
    replace_ports(tmp_path, ports)
    async with contextlib.AsyncExitStack() as stack:
        visitors = []
        for name, port in zip(MACHINES, ports.values(), strict=True):
            machine = run_machine(tmp_path, name, port, *(["bridge"] if visitors else RUN))
            _, visitor = await stack.enter_async_context(machine)
            visitors.append(visitor)
        await wait_for_site(visitors)
        for visitor in visitors:
            assert (await visitor.get("/notes")).status_code == 401
            for login in recorded["logins"]:
                assert (await visitor.get("/notes", headers=login)).json() == recorded["notes"]
            assert (await visitor.post("/login", json=ACCOUNT)).status_code == 200
            for name, content in UPLOADS.items():
                assert (await visitor.get(f"/uploads/{name}")).raise_for_status().content == content
        await visitors[-1].post("/notes", content="new")
        assert (await visitors[0].get("/notes")).json() == [*recorded["notes"], [4, "Ada", "new"]]
    assert not list(tmp_path.glob("*/set-aside/*"))
