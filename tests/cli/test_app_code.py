"""What an app's code gets from the shell, and gives the terminal, under every command."""

from __future__ import annotations

import asyncio
import json
import shutil
import sqlite3
from contextlib import closing

import click
import pytest

import ftweb as library
from ftweb.cli.commands import cli
from tests.cli.test_native import until
from tests.cli.test_web_app import SITE, write

LOCAL = ("--host", "127.0.0.1", "--no-mdns", "--json")
LISTEN = (*LOCAL, "--port", "0")

OF_THE_SHELL = {"DATABASE_URL": "sqlite:///outside.db", "FTWEB_NATS": ""}

RUN_NO_APP = {"browse", "continue", "doctor", "keep", "new"}
"""``doctor --phones`` runs only ftweb's own."""

RECORDER = """
import json, os, sys

def record(what):
    # The arguments say what the process is for.
    line = json.dumps([[what, *sys.orig_argv[3:5]], dict(os.environ)])
    with open({log!r}, "a") as log:
        log.write(line + "\\n")

record("import")
"""

COUNTER = """
import ftweb
from recorder import record

server = ftweb.init_server("counter", state={{"count": 0}}, version={version}, {options})
server.describe_with("recorder")
if server.version > 1:
    server.upgrade(2)(lambda state: record("upgrade"))

@server.on("add")
def add(text: str = ""):
    record("handler")
    print("said", text)
    with server.change() as state:
        state["count"] += 1
"""

SIMULATION = """
from ftweb.simulation import requests
requests(ask := lambda person, draw: {"type": "add"})
"""

STEERING = "\x1b]0;title\x07\x9b2J\r\u202e"
SPELT_OUT = r"\x1b]0;title\x07\x9b2J\r\u202e"


class Recorded:
    """Runs commands in a shell with secrets, and notes where an app has seen one."""

    def __init__(self, ftweb, log):
        self.ftweb, self._log = ftweb, log
        self.commands, self.leaks = set(), set()
        ftweb.environment |= OF_THE_SHELL
        write(ftweb, {"recorder.py": RECORDER.format(log=str(log))})
        log.touch()

    def write_counter(self, options, version=1):
        source = COUNTER.format(options=options, version=version)
        write(self.ftweb, {"app.py": source, "simulation.py": SIMULATION})

    def read(self):
        return [json.loads(line) for line in self._log.read_text().split("\n")[:-1]]

    def take(self, command, *awaited):
        """Wait until the app has run in all these ways. Return the variables of each run."""
        until(lambda: {*awaited, "import"} <= {word for how, _ in self.read() for word in how})
        runs = self.read()
        self._log.write_text("")
        self.commands.add(command)
        self.leaks |= {(command, *how) for how, seen in runs if seen.keys() & OF_THE_SHELL}
        return [seen for _, seen in runs]

    def run(self, command, *arguments, awaited=(), **environment):
        done = self.ftweb(*command.split(), *arguments, **environment)
        assert done.returncode == 0, done.stderr
        return self.take(command, *awaited)

    def start(self, command, *arguments):
        process = self.ftweb.start(command, *arguments)
        return process, self.ftweb.first_line(process)

    def stop(self, process):
        status, out, err = self.ftweb.stop(process)
        assert status == 0, err
        return out + err


@pytest.fixture
def recorded(ftweb, tmp_path):
    ftweb.environment["XDG_DATA_HOME"] = str(tmp_path / "xdg")  # not in the app's folder
    return Recorded(ftweb, tmp_path / "recorded")


def send(info, text=""):
    async def ask():
        async with library.connect(info["presenter_url"]) as connection:
            await connection.send({"type": "add", "text": text})

    asyncio.run(ask())


def list_commands(group, *above):
    for name, command in group.commands.items():
        if isinstance(command, click.Group):
            yield from list_commands(command, *above, name)
        else:
            yield " ".join([*above, name])


def serve_and_look_back(recorded):
    recorded.write_counter("audit=True")
    first, info = recorded.start("run", ".", "--native", "--audit", *LISTEN)
    send(info)
    recorded.take("run", "handler", "ftweb.native.host", "ftweb.bridge.ledger.auditor_process")
    second, _ = recorded.start("bridge", info["presenter_url"], "--native", *LISTEN)
    recorded.take("bridge", "ftweb.native.host")
    recorded.stop(second)
    recorded.stop(first)
    recorded.run("audit", info["data"], awaited=["handler"])
    recorded.run("backup", "../all.zip", "--app", ".")
    recorded.run("restore", "../all.zip", "--force", awaited=["ftweb.app.api.describer"])
    recorded.write_counter("audit=True", version=2)
    recorded.stop(recorded.start("open", "../all.zip", "--json")[0])
    recorded.take("open", "upgrade")
    rescue = recorded.ftweb.start("rescue", ".", info["presenter_url"], *LISTEN)
    recorded.ftweb.until_it_says(rescue, "Waiting for the class")
    recorded.take("rescue")
    recorded.stop(rescue)


def develop(recorded):
    recorded.write_counter('replication="active"')
    recorded.run("check", ".")
    recorded.run("types", ".")
    recorded.run("simulate", "--app", ".", "--schedules", "1", awaited=["handler"])
    recorded.stop(recorded.start("dev", ".", "--port", "0", "--json")[0])
    recorded.take("dev", "dev")


def edit_a_database(recorded):
    shutil.rmtree(recorded.ftweb.environment["XDG_DATA_HOME"])  # the data of the folder's other app
    (recorded.ftweb.home / ".ftweb" / "sites.json").unlink()
    write(recorded.ftweb, {"blog.py": f"import sqlite3\n{SITE}\nimport recorder"})
    options = ("--app", "blog:app", "--database", "blog.db", "--env", "GIVEN")
    program = "import blog; blog.sqlite3.connect('blog.db').execute('CREATE TABLE post (text)')"
    given = {"GIVEN": "yes", "DJANGO_SUPERUSER_PASSWORD": "typed"}
    runs = recorded.run("database run", *options, "-c", program, **given)
    assert {seen["GIVEN"] for seen in runs} == {"yes"}
    assert sum("DJANGO_SUPERUSER_PASSWORD" in seen for seen in runs) == 1  # the program
    recorded.run("database export", "../today.db", "--app", ".")
    recorded.run("database import", "../today.db", "--app", ".")


def test_no_command_shows_an_app_the_shells_variables(recorded):
    recorded.ftweb.forks_children = False
    for scene in (serve_and_look_back, develop, edit_a_database):
        scene(recorded)
    assert recorded.leaks == set()
    assert recorded.commands == set(list_commands(cli)) - RUN_NO_APP


def test_a_restore_that_is_refused_leaves_an_outside_database_alone(ftweb, tmp_path):
    migrating = """
import os, sqlite3
db = sqlite3.connect(os.environ.get("DATABASE_URL", "blog.db"))
db.executescript("DROP TABLE IF EXISTS old; CREATE TABLE IF NOT EXISTS post (text)")
"""
    write(ftweb, {"blog.py": migrating + SITE})
    options = ("--app", "blog:app", "--database", "blog.db")
    assert ftweb("database", "run", *options, "-c", "pass").returncode == 0
    assert ftweb("backup", "../all.zip").returncode == 0
    with closing(sqlite3.connect(outside := tmp_path / "outside.db")) as db:
        db.execute("CREATE TABLE old (text)")
    before = outside.read_bytes()
    assert (
        "nothing was restored" in ftweb("restore", "../all.zip", DATABASE_URL=str(outside)).stderr
    )
    assert outside.read_bytes() == before


def assert_harmless(output):
    assert SPELT_OUT in output
    assert not set("\x1b\x07\x9b\u202e") & set(output)


@pytest.mark.parametrize("options", ["", 'replication="active"'])
def test_a_handler_gets_no_variables_and_cannot_steer_the_terminal(recorded, options):
    """With active replication the bridge itself runs it, after the native host."""
    recorded.write_counter(options)
    process, info = recorded.start("run", ".", "--native", "--audit", *LISTEN)
    send(info, STEERING)
    output = recorded.stop(process)
    assert_harmless(output)
    assert output.count("said") == (2 if options else 1)
    assert_harmless(recorded.ftweb("audit", info["data"]).stderr)
    recorded.take("run", "handler")
    assert recorded.leaks == set()


@pytest.mark.parametrize(
    "step",
    [
        f"print({STEERING!r}); raise SystemExit",
        f"raise ValueError({STEERING!r})",
        f"import os; os.write(2, {STEERING.encode()!r}); os._exit(3)",
    ],
)
def test_nor_can_an_upgrade_that_fails(recorded, step):
    recorded.write_counter("")
    recorded.stop(recorded.start("run", ".", *LISTEN)[0])
    recorded.write_counter("", version=2)
    with (recorded.ftweb.home / "recorder.py").open("a") as recorder:
        recorder.write(f"def record(what):\n    {step}\n")
    done = recorded.ftweb("run", ".", *LISTEN)
    assert (done.returncode, done.stdout) == (1, "")
    assert "Nothing was changed. (upgrade_failed)" in done.stderr
    assert_harmless(done.stderr)


def test_nor_can_an_import_that_fails(ftweb):
    write(ftweb, {"blog.py": f"raise ValueError({STEERING!r})"})
    assert_harmless(ftweb("check", "blog:app").stderr)
