"""``check`` and ``play`` give an app the files that it has in a tab, and no others."""

import pytest

from ftweb.bridge.base.absent import find_absent_files, load_app_as_in_tab
from ftweb.bridge.base.app_in_bridge import import_app_here
from ftweb.cli.builtin import built_in_apps
from ftweb.cli.checks.check import check_app
from ftweb.cli.new import create_app
from ftweb.errors import AppLoadError, RequestError
from ftweb.testing import play

pytestmark = pytest.mark.usefixtures("forked_children")

APP = """
import os
from pathlib import Path
import ftweb

HERE = Path(__file__).resolve().parent
server = ftweb.init_server("files", state={{"seen": sorted(os.listdir(HERE))}})
{more}

@server.on("read")
def read(name: str):
    return (HERE / name).read_text()
"""
WITH_DISK = "server.folder('uploads')"
LIST = {"part-of-app.txt": "only:\n*.py\n"}
DUMP = "INSERT INTO users VALUES ('ada');"


def write_app(folder, more, files):
    for name, text in {"app.py": APP.format(more=more), **files}.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)
    return folder


@pytest.mark.parametrize("more", ["", WITH_DISK], ids=["state", "disk"])
def test_a_file_that_phones_do_not_get_is_not_there(tmp_path, more, caplog):
    app = write_app(tmp_path, more, {**LIST, "quiz.md": "Why?"})
    assert "quiz.md" not in check_app(app).state["seen"]
    with play(app) as room, pytest.raises(RequestError, match="FileNotFoundError"):
        room.join("ada").send({"type": "read", "name": "quiz.md"})
    assert "Tabs do not get quiz.md" in caplog.text
    (app / "part-of-app.txt").write_text("only:\n*.py\nquiz.md\n")
    assert "quiz.md" in check_app(app).state["seen"]
    with play(app) as room:
        assert room.join("ada").send({"type": "read", "name": "quiz.md"}) == "Why?"


@pytest.mark.parametrize(
    "path, files",
    [
        ("'quiz.md'", {**LIST, "quiz.md": ""}),
        ("'lqs.pmud'[::-1]", {**LIST, "dump.sql": DUMP}),
        ("'tests/quiz.md'", {"tests/quiz.md": ""}),
        ("'.secret'", {".secret": ""}),
        ("'pages/a.txt'", {"pages/a.txt": "", "not-for-tabs.txt": "pages"}),
    ],
)
def test_an_import_that_would_fail_in_a_tab_fails_and_says_why(tmp_path, path, files):
    app = write_app(tmp_path, f"open(HERE / {path}).close()", files)
    reason = r"app\.py:8: FileNotFoundError.*Tabs do not get"
    with pytest.raises(AppLoadError, match=reason) as error:
        check_app(app)
    assert error.value.message.startswith(str(app))
    with pytest.raises(AppLoadError, match=reason), play(app):
        pass


@pytest.mark.parametrize("absent", ["old/app.py", "data/x.csv", "tests/a.py", "a.csv"])
def test_another_error_is_not_blamed_on_a_file_with_a_similar_name(tmp_path, absent):
    more = "raise ValueError('No data for the tests in extra.csv')"
    files = {"part-of-app.txt": "only:\napp.py\n", absent: ""}
    with pytest.raises(AppLoadError, match="ValueError") as error:
        check_app(write_app(tmp_path, more, files))
    assert "Tabs do not get" not in error.value.message


def test_the_laptop_checks_results_with_the_files_of_a_tab(tmp_path):
    app = write_app(tmp_path, "", {**LIST, "quiz.md": "Why?"})
    for load in (import_app_here, load_app_as_in_tab):
        assert load(app).initial_state["seen"] == ["app.py", "part-of-app.txt"]


@pytest.mark.parametrize("template", sorted(built_in_apps()))
def test_a_template_lacks_nothing_and_so_is_imported_where_it_is(tmp_path, template):
    create_app(tmp_path / "mine", template)
    assert (
        find_absent_files(tmp_path / "mine") == find_absent_files(built_in_apps()[template]) == ()
    )


def test_a_copy_of_the_voting_app_runs_beside_a_class_list(tmp_path):
    create_app(app := tmp_path / "mine", "voting")
    (app / "9a.txt").write_text("Ada")
    assert check_app(app).name == "mine"
    with play(app) as room:
        assert room.join("teacher", presenter=True).send({"type": "create_lesson", "title": "A"})[
            "lesson_id"
        ]
