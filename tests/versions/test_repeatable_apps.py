"""``play`` finds no unrepeatable handler in the examples, nor in those of the baseline."""

import contextlib
import random

import pytest

from ftweb.cli.builtin import built_in_apps
from ftweb.errors import RequestError
from ftweb.simulation.checks.authors_app import AuthorsApp, Person
from ftweb.testing import play, repeats
from tests.unrepeatable import collect_findings
from tests.versions.releases import unpack_app
from tests.versions.test_programs import SIMULATED

TODAY = [("today", name) for name, app in built_in_apps().items() if any(app.glob("simulation.py"))]


@pytest.mark.parametrize("source, name", TODAY + [("baseline", name) for name in SIMULATED])
def test_no_handler_is_blamed(source, name, monkeypatch, caplog):
    monkeypatch.setattr(repeats, "is_rerun_in_class", lambda *_, has_disk: not has_disk)
    app = built_in_apps()[name] if source == "today" else unpack_app(name)
    ask, draw, answered = AuthorsApp(app)._ask, random.Random(1), 0
    with collect_findings() as found, play(app) as room:
        pages = [room.join(f"device {one}", presenter=not one) for one in range(4)]
        for number in range(150):
            page = draw.choice(pages)
            who = {key: getattr(page, key) for key in ("device_id", "client_id", "presenter")}
            if (message := ask(Person(**who, state=page.state, number=number), draw)) is not None:
                with contextlib.suppress(RequestError):
                    page.send(message)
                    answered += 1
            room.wait(1)
    assert answered
    assert found == []
    assert "could not be checked" not in caplog.text
