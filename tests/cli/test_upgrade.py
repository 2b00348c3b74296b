"""The commands meet data of another version of their app."""

from __future__ import annotations

import pytest

APP = """
import ftweb
state = {{"names" if {version} == 1 else "people": []}}
server = ftweb.init_server("versions", state=state, version={version})
server.on("get")(lambda: None)
{step}
"""

FIRST = APP.format(version=1, step="")
BROKEN = APP.format(version=2, step="server.upgrade(2)(lambda state: state['nmaes'])")
SECOND = APP.format(version=2, step="server.upgrade(2)(lambda state: {'people': state['names']})")


def test_run_upgrades_or_says_why_not(ftweb, make_app, port, tmp_path):
    app = make_app(FIRST)
    command = ["run", app, "--host", "127.0.0.1", "--no-mdns", "--json", "--port", port]
    command += ["--data", tmp_path / "data"]

    def runs(code):
        (app / "app.py").write_text(code, encoding="utf-8")
        process = ftweb.start(*command)
        ftweb.first_line(process)
        return ftweb.stop(process)[2]

    def refuses(code):
        (app / "app.py").write_text(code, encoding="utf-8")
        done = ftweb(*command)
        assert done.returncode == 1
        assert "Traceback" not in done.stderr
        return " ".join(done.stderr.split())

    runs(FIRST)
    assert "KeyError: 'nmaes' at" in refuses(BROKEN)
    said = runs(SECOND)
    assert "Upgraded the data from version 1 to 2" in said
    assert "That state lacks" not in said
    assert "saved by version 2 of the app" in refuses(FIRST)


def test_dev_waits_until_a_failing_step_is_mended(ftweb, make_app, tmp_path):
    app = make_app(FIRST)
    process = ftweb.start("dev", app, "--json", "--port", "0", "--data", tmp_path / "data")
    ftweb.first_line(process)
    for code, words in [(BROKEN, "KeyError: 'nmaes'"), (SECOND, "Upgraded the data")]:
        (app / "app.py").write_text(code, encoding="utf-8")
        ftweb.until_it_says(process, words)
    assert "Traceback" not in ftweb.stop(process)[2]


SIGNALS_THE_BRIDGE = """
import contextlib, os, signal
@server.upgrade(2)
def step(state):
    with contextlib.suppress(BaseException):
        os.kill(os.getppid(), signal.SIGTERM)
    return {"people": []}
"""


@pytest.mark.parametrize("command", [("run", "--host", "127.0.0.1", "--no-mdns"), ("dev",)])
def test_sigterm_during_the_start_cannot_be_swallowed(ftweb, make_app, tmp_path, command):
    app = make_app(FIRST)
    command = [*command, app, "--json", "--port", "0", "--data", tmp_path / "data"]
    process = ftweb.start(*command)
    ftweb.first_line(process)
    ftweb.stop(process)
    (app / "app.py").write_text(APP.format(version=2, step=SIGNALS_THE_BRIDGE), encoding="utf-8")
    done = ftweb(*command)
    assert done.returncode == 0, done.stderr
    assert "Upgraded the data" in done.stderr
    assert "Traceback" not in done.stderr
