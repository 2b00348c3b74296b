"""``ftweb dev`` without a browser. See also ``tests/e2e/test_playground.py``."""

from __future__ import annotations

import asyncio
import contextlib
import html
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import httpx

from ftweb.bridge.backups.restore import clear_data
from ftweb.cli.serve import dev
from ftweb.cli.serve.saves import saves, source_stamps
from tests.bridge.conftest import eventually
from tests.cli.conftest import GOOD_APP, SECONDS


def test_a_broken_app_does_not_hang_a_script(ftweb: Any, make_app: Callable[[str], Path]) -> None:
    done = ftweb("dev", make_app("1 / 0"), "--json", "--port", "0")
    assert (done.returncode, done.stdout) == (1, "")
    assert "ZeroDivisionError" in done.stderr


def test_a_fresh_start_deletes_only_the_bridges_data(ftweb: Any, app: Path, tmp_path: Path) -> None:
    data = tmp_path / "documents"
    data.mkdir()
    (data / "thesis.txt").touch()
    process = ftweb.start("dev", app, "--json", "--port", "0", "--data", data)
    ftweb.first_line(process)
    ftweb.stop(process)
    clear_data(data)
    assert [path.name for path in data.iterdir()] == ["thesis.txt"]


def saved_while_imported(code):
    """Lines that play an editor which saves app.py just as it is being imported."""
    return f"\nimport pathlib\npathlib.Path(__file__).write_text({code!r}, encoding='utf-8')\n"


def test_a_half_saved_file_is_read_again(ftweb, make_app):
    process = ftweb.start("dev", make_app(saved_while_imported(GOOD_APP)), "--json", "--port", "0")
    assert ftweb.first_line(process)["name"] == "classroom vote"


def test_an_app_that_writes_code_at_each_import_starts(ftweb, make_app):
    writes = "import pathlib\npathlib.Path(__file__).with_name('tables.py').write_text('x = 1')\n"
    process = ftweb.start("dev", make_app(GOOD_APP + writes), "--json", "--port", "0")
    assert ftweb.first_line(process)["name"] == "classroom vote"


def test_refused_code_is_checked_again_when_it_is_saved_again(ftweb, app, tmp_path):
    process = ftweb.start("dev", app, "--json", "--port", "0")
    ftweb.first_line(process)
    code = f"{GOOD_APP}\nimport os\nos.stat({str(tmp_path / 'needed')!r})\n"
    (app / "app.py").write_text(code, encoding="utf-8")
    ftweb.until_it_says(process, "FileNotFoundError")
    (tmp_path / "needed").touch()
    (app / "app.py").write_text(code, encoding="utf-8")
    ftweb.until_it_says(process, "app.py taken up")


def test_a_new_key_of_the_initial_state_suggests_a_fresh_start(ftweb, app):
    process = ftweb.start("dev", app, "--json", "--port", "0")
    ftweb.first_line(process)
    (app / "app.py").write_text(f"{GOOD_APP}# more", encoding="utf-8")
    ftweb.until_it_says(process, "taken up")
    (app / "app.py").write_text(GOOD_APP.replace("{}}", '{}, "total": 0}'), encoding="utf-8")
    assert "lacks" not in ftweb.until_it_says(process, "taken up")
    assert "lacks 'total' from" in ftweb.until_it_says(process, "Start afresh")


def test_another_app_in_the_same_folder_suggests_a_fresh_start(ftweb, app):
    process = ftweb.start("dev", app, "--json", "--port", "0")
    ftweb.first_line(process)
    other = GOOD_APP.replace("classroom vote", "sale").replace("{}}", '{}, "lot": None}')
    (app / "app.py").write_text(other, encoding="utf-8")
    assert "restarting the bridge" in ftweb.until_it_says(process, "Start afresh")


async def test_the_playground_follows_the_presenter_to_another_page(ftweb, app):
    port = ftweb.first_line(ftweb.start("dev", app, "--json", "--port", "0"))["port"]

    def is_presenter_at(path):
        host = {"host": f"ftweb.localhost:{port}"}
        with contextlib.suppress(httpx.TransportError):  # while the bridge restarts
            url = f"http://127.0.0.1:{port}/ftweb/dev"
            page = httpx.get(url, headers=host, trust_env=False, verify=False)
            return f'"presenter": "{path}#' in html.unescape(page.text)

    assert is_presenter_at("/presenter.html")
    (app / "pages" / "presenter.html").unlink()
    await eventually(lambda: is_presenter_at("/"), patience=SECONDS)


def test_code_that_is_saved_during_a_check_is_checked_too(ftweb, app):
    process = ftweb.start("dev", app, "--json", "--port", "0")
    ftweb.first_line(process)
    (app / "app.py").write_text(GOOD_APP + saved_while_imported("1 / 0"), encoding="utf-8")
    assert "taken up" not in ftweb.until_it_says(process, "ZeroDivisionError")


def test_a_mistake_during_a_restart_does_not_end_it(ftweb, app, tmp_path):
    process = ftweb.start("dev", app, "--json", "--port", "0")
    ftweb.first_line(process)
    renamed = GOOD_APP.replace("classroom vote", "renamed")
    works_once = f"import os\nos.mkdir({str(tmp_path / 'imported')!r})\n"
    (tmp_path / "whole.py").write_text(renamed + works_once, encoding="utf-8")
    (tmp_path / "whole.py").replace(app / "app.py")  # in one step, so that it is read once
    assert "restarting the bridge" in ftweb.until_it_says(process, "once you fix that")
    (app / "app.py").write_text(renamed, encoding="utf-8")
    ftweb.until_it_says(process, "Using the state saved in")


async def test_saves_from_before_the_watching_are_reported(app):
    stamps = source_stamps(app)
    (app / "app.py").write_text(f"{GOOD_APP}# more", encoding="utf-8")
    (app / "pages" / "index.html").unlink()
    async with contextlib.aclosing(saves(app, stamps)) as saved, asyncio.timeout(SECONDS):
        assert {"app.py", "index.html"} <= set(await anext(saved))


def test_the_page_of_an_app_without_pages_reports_to_the_playground(ftweb, app):
    port = ftweb.first_line(ftweb.start("dev", app, "--json", "--port", "0"))["port"]
    assert (
        "/ftweb/dev-page.js"
        in httpx.get(f"http://127.0.0.1:{port}/ftweb/host", trust_env=False).text
    )


async def test_handlers_are_not_tried_while_the_saved_app_does_not_load(make_app, caplog):
    code = GOOD_APP.replace("state=", "audit=True, state=")
    app = make_app(code)
    run = dev._Run(dev.DevOptions(app_dir=app, port=0, data=None, open_browser=False, as_json=True))
    playground, stamps = run._playground, source_stamps(app)
    facts, bundle = await dev.read_app(app)
    playground.repeats.switch(on=True)
    tasks = [run._watch(facts, bundle, stamps), playground.repeats.run()]
    tasks = list(map(asyncio.create_task, tasks))
    try:
        (app / "app.py").write_text(f"{code}\nif True", encoding="utf-8")
        await eventually(lambda: playground._error, patience=SECONDS)
        playground.repeats.on_applied(SimpleNamespace(index=1, data=""))
        assert await playground.repeats.list_findings() == []
    finally:
        for task in tasks:
            task.cancel()
        await asyncio.wait(tasks)
    assert "could not be checked" not in caplog.text
