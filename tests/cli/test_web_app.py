"""``module:app`` and Django projects, on the command line."""

from __future__ import annotations

import json
import shutil
import sqlite3
from contextlib import closing

import pytest

from tests.cli.conftest import GOOD_APP

SITE = """
def app(environ, start_response):
    start_response("200 OK", [])
    return [b"hello"]


def create_app(word="", *, times=1):
    assert word * times in ("", "abab")
    return app
"""

WITH_DATABASE = f"""
import sqlite3
db = sqlite3.connect("data/blog.db")
db.execute("CREATE TABLE IF NOT EXISTS post (text)")
{SITE}"""


def write(ftweb, files):
    for name, text in files.items():
        (ftweb.home / name).parent.mkdir(parents=True, exist_ok=True)
        (ftweb.home / name).write_text(text, encoding="utf-8")


def check(ftweb, *arguments, **environment):
    done = ftweb("check", *arguments, "--json", **environment)
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


@pytest.mark.parametrize("target", ["web.site:app", "web.site:create_app('ab', times=2)"])
def test_the_projects_app_py_and_pages_mean_nothing(ftweb, target):
    write(ftweb, {"web/site.py": SITE, "app.py": "raise SystemExit", "pages/index.html": "draft"})
    found = check(ftweb, target, "--files")
    assert (found["name"], found["http"], found["pages"]) == ("home", True, [])
    assert {"web/site.py", "pages/index.html"} < {one["path"] for one in found["sent"]}
    assert (found["hosting"], found["notes"]) == ("trusted", [])


@pytest.mark.parametrize(
    "arguments, words",
    [
        (["blog:application"], 'blog has no application. Try "blog:app"'),
        (["blog:create_app"], 'with parentheses: "blog:create_app()"'),
        (["blog:create_app(open)"], "must be plain values"),
        (["other:app"], "There is no other.py in"),
        (["blog:app", "--database", "../a.db"], "must be inside the project"),
        (["blog:app", "--env", "NOT_SET_HERE"], "is not set here"),
        (["voting", "--database", "a.db"], "are for MODULE:APP"),
    ],
)
def test_a_wrong_command_names_its_remedy(ftweb, arguments, words):
    write(ftweb, {"blog.py": SITE})
    done = ftweb("check", *arguments)
    assert done.returncode != 0
    assert words in done.stderr


def test_the_app_gets_only_the_variables_that_it_is_given(ftweb):
    source = """
import os
assert [os.environ.copy().get(name) for name in "ABCD"] == ["1=2", "inherited", "two words", None]
"""
    write(ftweb, {"blog.py": source + SITE})
    (ftweb.home / ".env").write_text('A=old\r\nexport C="two words"\r\n', encoding="utf-16")
    options = ("--env", "A=1=2", "--env", "B", "--env-file", ".env")
    found = check(ftweb, "blog:app", *options, B="inherited", D="the shell's")
    assert found["notes"] == []


def test_an_undeclared_database_is_named_and_data_commands_recall_the_options(ftweb):
    write(ftweb, {"blog.py": WITH_DATABASE, "data/note.txt": ""})
    assert "--database data/blog.db" in ftweb("check", "blog:app").stderr
    insert = "import blog; blog.db.execute('INSERT INTO post VALUES (1)'); blog.db.commit()"
    for options in (("--app", "blog:app", "--database", "data/blog.db"), ("--app", "blog:app"), ()):
        done = ftweb("database", "run", *options, "-c", insert)
        assert done.returncode == 0, done.stderr
    assert ftweb("backup", "all.zip", "--app", ".").returncode == 0
    restored = ftweb("restore", "all.zip", "--force")
    assert "ftweb run blog:app --database data/blog.db --name home" in restored.stdout
    assert ftweb("database", "export", "rows.db").returncode == 0
    with closing(sqlite3.connect(ftweb.home / "rows.db")) as db:
        assert db.execute("SELECT count(*) FROM post").fetchone() == (3,)
    assert not (ftweb.home / "data" / "blog.db").exists()


def test_exports_and_copies_in_the_project_are_not_taken_for_its_databases(ftweb):
    write(ftweb, {"blog.py": WITH_DATABASE, "data/note.txt": ""})
    options = ("blog:app", "--database", "data/blog.db")
    assert ftweb("database", "run", "--app", *options, "-c", "pass").returncode == 0
    assert ftweb("database", "export", "today.db", "--app", ".").returncode == 0
    shutil.copy(ftweb.home / "today.db", ftweb.home / "club.db.bak")
    found = check(ftweb, *options, "--files")
    assert found["databases"] == ["data/blog.db"]
    assert not {"today.db", "club.db.bak"} & {one["path"] for one in found["sent"]}
    write(ftweb, {"blog.py": f"{WITH_DATABASE}\nsqlite3.connect('today.db')"})
    refusal = ftweb("check", *options).stderr
    assert "The app opens the database today.db" in refusal
    assert "every host then gets its rows" in refusal


def test_a_folder_that_was_a_web_app_can_get_an_app_py(ftweb):
    write(ftweb, {"blog.py": SITE})
    check(ftweb, "blog:app", "--env", "KEY=secret")
    assert "last run there as: ftweb run blog:app --env KEY=secret (" in ftweb("check", ".").stderr
    write(ftweb, {"app.py": GOOD_APP})
    assert check(ftweb, ".")["name"] == "classroom vote"


def test_all_obstacles_are_named_at_once(ftweb):
    views = "import os, threading, second\nsecret_key = os.urandom(9)\nthreading.Thread()\n"
    files = {"models.py": "from first.part import Base", "views.py": views}
    write(ftweb, {**files, "blog.py": f"import models, views\n{SITE}", "seed.py": "import third"})
    lines = ftweb("check", "blog:app").stderr.splitlines()
    assert lines[0] == "error: 2 things keep this app from running in a tab:"
    assert (
        "models.py:1: ModuleNotFoundError: Tabs have no module 'first.part'. Name its" in lines[1]
    )
    assert "views.py:1: ModuleNotFoundError: Tabs have no module 'second'. Name its" in lines[2]
    assert lines[3].startswith("Note: views.py:3: threading.Thread does not work in a tab. Do the")
    assert lines[4].startswith("Note: views.py:2: This secret key is random")
    assert lines[5:] == ["(app_broken)"]


def test_no_false_advice_is_given(ftweb):
    source = """
import importlib.util, os, threading, time
if importlib.util.find_spec("click"):  # only this machine has it
    import click
threading.Timer(9, print).start()
URL = "sqlite:///{}".format("blog.db")
SCRATCH = "sqlite:////tmp/scratch.db"
SECRET_KEY = os.environ.get("KEY") or os.urandom(9)

def view():
    time.sleep(2)  # never runs: check must not warn of it
"""
    write(ftweb, {"blog.py": source + SITE, "seed.py": "import sqlite3; sqlite3.connect('a.db')"})
    assert check(ftweb, "blog:app", "--database", "blog.db", "--env", "KEY=1")["notes"] == []
    assert check(ftweb, "blog:app", "--env", "KEY=1")["notes"] == [
        "blog.py:6: What the app writes to this database cannot be kept, so its request will "
        "fail. Add this option "
        "to ftweb's command: "
        "--database PATH"
    ]


WITH_ENGINES = """
from contextlib import nullcontext
from types import SimpleNamespace as Has

# What ftweb reads of a Flask app with Flask-SQLAlchemy.
QUERIES = {"memory.db": {}, ":memory:": {}, "file:shared": {"mode": "memory", "uri": "true"}}
engines = {
    name: Has(url=Has(database=name, query=query, get_backend_name=lambda: "sqlite"))
    for name, query in QUERIES.items()
}
app.extensions, app.app_context = {"sqlalchemy": Has(engines=engines)}, nullcontext
"""


def test_an_engines_database_is_kept_unless_it_is_in_memory(ftweb):
    write(ftweb, {"blog.py": SITE + WITH_ENGINES})
    assert check(ftweb, "blog:app")["databases"] == ["memory.db"]


@pytest.mark.parametrize("start", ["/", "file:///", "file://localhost"])
def test_a_database_is_recognised_however_its_path_is_spelled(ftweb, start):
    opens = f"sqlite3.connect({start!r} + os.path.abspath('blog.db'), uri=True)"
    write(ftweb, {"blog.py": f"import os, sqlite3\n{opens}\n{SITE}"})
    assert "--database blog.db " in ftweb("check", "blog:app").stderr
    assert check(ftweb, "blog:app", "--database", "blog.db")["databases"] == ["blog.db"]


@pytest.mark.parametrize("mode", [(), ("--native",)])
def test_a_django_project_without_a_list_of_packages_is_told_how_to_name_one(ftweb, mode):
    write(ftweb, {"manage.py": "import django"})
    assert "--requirements" in ftweb("check", ".", *mode).stderr
