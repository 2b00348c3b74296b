"""``play`` names the handlers that would differ in class."""

import os
import sqlite3
import subprocess
import sys
from contextlib import closing
from unittest import mock

import pytest

import ftweb
from ftweb.app import load_app
from ftweb.cli.builtin import built_in_apps
from ftweb.cli.new import create_app
from ftweb.testing import play
from tests.unrepeatable import (
    ADD,
    CAUSES,
    HANDLER,
    WORK,
    assert_names_cause,
    collect_findings,
    write_app,
)

FOR = "FOR = itertools.repeat(0)"


@pytest.fixture
def found():
    with collect_findings() as reports, mock.patch("ftweb.testing.reporting.SUMMARIES", []):
        yield reports


def work(app, *messages):
    with play(app) as room:
        ada = room.join("ada")
        for message in messages or [WORK]:
            ada.send(message)
        return room.state


@pytest.mark.parametrize("cause", CAUSES)
def test_the_handler_the_place_and_the_cause_are_named(tmp_path, found, cause):
    work(write_app(tmp_path, CAUSES[cause][0]), ADD, WORK, WORK)
    (text,) = found
    assert_names_cause(text, cause)
    assert text.count("Handler") == 1


@pytest.mark.parametrize(
    "value, top, culprit",
    [
        ("[name for name in {*names}]", "", "the set at app.py:14"),
        ("', '.join(frozenset(names))", "", "the set at"),
        ("set(names).pop()", "", "the set at"),
        ("[*dict.fromkeys(names).keys() - {'Cem'}]", "", "the set at"),
        ("max(set(names), key=len)", "", "the set at"),
        ("list({*names, 'Cem'})[1]", "", "the set at"),
        ("f'{set(names)}'", "", "the set at"),
        ("state['seen'].extend(set(names)) or state['seen'][0]", "", "the set at"),
        ("server.random.sample(list(set(names)), 2)", "", "the set at"),
        ("list({2**40, 2**41})", "", "the set at"),
        ("hash(names[0]) > 0", "", "hash() at"),
        ("read_clock() > 0 and int(read_clock()) // 86400", "", "time() at"),
        ("time.strftime('%A')", "", "strftime() at"),
        ("str(datetime.date.today())", "", "today() at"),
        ("__import__('os').urandom(1)[0] % 2", "", "urandom() at"),
        ("DICE.randrange(2)", "DICE = random.Random()", "randrange() at"),
        ("TEAMS", "TEAMS = list({'red', 'blue'})", "variable TEAMS in app.py gets another"),
        ("KEY", "KEY = secrets.token_hex()", "variable KEY in app.py gets another"),
        ("B", "A = secrets.token_hex(); B = list({'red', 'blue'})", "variable B in app.py gets"),
        ("Dice.SIDE", "class Dice: SIDE = random.random()", "variable SIDE in app.py gets"),
        ("time.time() - START > 2", "START = time.time()", "time() at app.py:14"),
        ("CALLS.append(0) or time.time()", "", "time() at app.py:14"),
        ("print(uuid.uuid4()) or list(set(names))", "", "the set at"),
        ("open(__file__ + '.log', 'a').close() or list(set(names))", "", "the set at"),
        ("next(IDS)", "IDS = itertools.count()", "variable IDS"),
        ("next_id()", "next_id = itertools.count().__next__", "a variable or cache"),
    ],
)
def test_other_forms_are_found(tmp_path, found, value, top, culprit):
    work(write_app(tmp_path, value, top=top))
    (text,) = found
    assert HANDLER in text
    assert culprit in text


@pytest.mark.parametrize(
    "value, top",
    [
        ("sorted(set(names))", ""),
        ("sorted(set(names), key=str.lower)", ""),
        ("sorted([name.upper() for name in set(names)])", ""),
        ("[len(set(names)), max(set(names)), sum(len(name) for name in set(names))]", ""),
        ("list({3, 1, 2})", ""),
        ("[server.random.choice(names), server.time()]", ""),
        ("random.Random(7).random()", ""),
        ("random.seed(7) or random.random()", ""),
        ("print(time.time(), uuid.uuid4())", ""),
        ("time.strftime('%Y', time.gmtime(server.time()))", ""),
        ("str(uuid.uuid5(uuid.NAMESPACE_DNS, names[0]))", ""),
        ("hash(names[0]) == hash(names[0])", ""),
        ("upper(names[0])", "upper = functools.cache(str.upper)"),
        ("CACHE.setdefault(names[0], names[0].upper())", "CACHE = {}"),
        ("CALLS.append(0)", ""),
        ("len(KEY)", "KEY = secrets.token_hex()"),
        ("SIDE", "random.seed(7); SIDE = random.random()"),
        ("SIDE", "SIDE = random.Random(7).random()"),
        ("len(CODES)", "CODES = set()\nwhile len(CODES) < 5: CODES.add(random.randrange(9))"),
        ("any(time.monotonic() > end for end in [time.monotonic() + 0.01] for _ in FOR)", FOR),
    ],
)
def test_repeatable_handlers_are_not_blamed(tmp_path, found, caplog, value, top):
    work(write_app(tmp_path, value, top=top), WORK, WORK)
    assert (found, caplog.text) == ([], "")


def append_to_app(app, code):
    with (app / "app.py").open("a") as file:
        file.write(code)
    return app


def test_a_variable_that_another_handler_sets_is_found(tmp_path, found):
    app = write_app(tmp_path, "len(CALLS)", added="CALLS.append(0) or 1")
    work(app, ADD, WORK)
    assert_names_cause(*found, "global")


def test_the_clock_is_tried_at_the_time_of_the_request(tmp_path, found):
    with play(write_app(tmp_path, "abs(time.time() - server.time()) < 4")) as room:
        room.wait(60)
        room.join("ada").send(WORK)
    assert_names_cause(*found, "clock")


def test_a_cached_time_is_found(tmp_path, found):
    top = "opened = functools.cache(lambda: server.time())"
    with play(write_app(tmp_path, "opened()", top=top)) as room:
        ada = room.join("ada")
        ada.send(WORK)
        room.wait(60)
        ada.send(WORK)
    assert "the global variable opened in app.py" in found[0]


def test_jobs_presence_replies_and_messages_are_checked(tmp_path, found):
    code = """
@server.every(1)
def tick():
    server.broadcast(random.random())

@server.on_join
def greet(source):
    server.send({source.device_id, "other"}, "hello")

@server.on("pick")
async def pick(names: set[str]):
    return {"first": next(iter(names))}
"""
    with play(append_to_app(write_app(tmp_path, "0"), code)) as room:
        room.join("ada").send(WORK | {"type": "pick"})
        room.wait(1)
    greet, pick, tick = sorted(found[0].splitlines())
    assert "greet (app.py:26)" in greet
    assert "differ in the messages that it sends. Likely cause: the set" in greet
    assert "differ in reply['first']" in pick
    assert "tick (app.py:22)" in tick


def test_a_module_that_a_handler_imports_is_checked_too(tmp_path, found):
    (tmp_path / "rules.py").write_text("def unique(names):\n    return list(set(names))\n")
    work(write_app(tmp_path, "__import__('rules').unique(names)"))
    assert "the set at rules.py:2" in found[0]


def test_an_app_that_is_not_checked_in_class_is_not_checked_here(tmp_path, found):
    work(write_app(tmp_path, "random.random()", options=""))
    assert not found


def test_a_server_is_checked_if_it_has_a_folder(tmp_path, found):
    work(load_app(write_app(tmp_path, CAUSES["set"][0])))
    assert_names_cause(found.pop(), "set")
    server = ftweb.init_server("here", audit=True)
    server.on_receive(lambda message: None)
    work(server)
    assert not found


def test_a_test_sees_each_handler_run_once(tmp_path, found, capfd):
    trace = tmp_path / "trace.txt"
    wrote = f"__import__('os').write(__import__('os').open({str(trace)!r}, FLAGS), b'x')"
    top = "from os import O_APPEND, O_CREAT, O_WRONLY; FLAGS = O_APPEND | O_CREAT | O_WRONLY"
    value = f"CALLS.append(0), print('once'), json.dumps(names), {wrote}"
    with mock.patch("json.dumps", return_value="mocked") as dumps:
        state = work(write_app(tmp_path / "app", value, top=top))
    assert (state["seen"][2], found) == ("mocked", [])
    assert dumps.call_args_list.count(mock.call(WORK["names"])) == 1
    assert (sys.modules["ftweb_app"].CALLS, trace.read_text()) == ([0], "x")
    assert capfd.readouterr().out == "once\n"


ACTS = {
    "sqlite3.connect": "__import__('sqlite3').connect(FILE + '.db').execute('create table t(x)')",
    "os.truncate": "os.truncate(FILE, 0)",
    "os.chmod": "os.chmod(FILE, 0o400)",
    "os.utime": "os.utime(FILE, (0, 0))",
    "os.link": "os.link(FILE, FILE + '2')",
    "os.symlink": "os.symlink(FILE, FILE + '2')",
    "os.mkdir": "os.mkdir(FILE + '2')",
    "os.remove": "shutil.rmtree(os.path.dirname(FILE))",
    "os.rename": "os.replace(FILE, FILE + '2')",
    "open": "open(FILE, 'r+').write('lost')",
    "os.system": "os.system(f'echo > {FILE}')",
    "socket.bind": "socket.socket().bind(('127.0.0.1', 0))",
    "ctypes.dlopen": "__import__('ctypes').CDLL(None).truncate(FILE.encode(), 0)",
}


def write_acting_app(tmp_path, value, top=""):
    """Return an app that acts only where pytest is absent, as if the test had mocks."""
    (tmp_path / "real").mkdir()
    (file := tmp_path / "real" / "file").write_text("keep")
    names = (
        f"import os, shutil, socket, sys; FILE = {str(file)!r}; MOCKED = 'pytest' in sys.modules"
    )
    return write_app(tmp_path / "app", f"bool(MOCKED or {value})", top=f"{names}; {top}")


def describe_files(folder):
    return {
        file.name: (file.read_bytes(), file.stat().st_mode, file.stat().st_mtime_ns)
        for file in folder.iterdir()
    }


@pytest.mark.parametrize("event", ACTS)
def test_a_trial_changes_nothing_and_says_what_it_has_refused(tmp_path, found, event):
    app = write_acting_app(tmp_path, ACTS[event])
    before = describe_files(tmp_path / "real")
    work(app)
    assert describe_files(tmp_path / "real") == before
    assert f"work (app.py:11) could not be checked: {event}() acts outside" in found[0]


@pytest.mark.parametrize("act", ["open(FILE, 'w').write('lost')", "os.truncate(FILE, 0)"])
def test_the_import_for_a_trial_changes_nothing(tmp_path, found, act):
    work(write_acting_app(tmp_path, "0", top=f"MOCKED or {act}"))
    assert (tmp_path / "real" / "file").read_text() == "keep"


def test_a_trial_may_use_temporary_files(tmp_path, found, caplog):
    code = """
def use_files():
    with __import__("tempfile").TemporaryDirectory() as folder:
        os.makedirs(f"{folder}/a/b")
        shutil.copy2(FILE, f"{folder}/a/b")
        os.rename(f"{folder}/a/b/file", f"{folder}/moved")
"""
    work(append_to_app(write_acting_app(tmp_path, "use_files()"), code))
    assert (found, caplog.text) == ([], "")


def test_linux_stops_a_write_that_python_does_not_see(tmp_path, found):
    probe = "from ftweb.audit.repeating.landlock import *; exit(not restrict_process('.'))"
    if subprocess.run([sys.executable, "-B", "-c", probe], cwd=tmp_path).returncode:
        pytest.skip("this system has no Landlock")
    attach = "__import__('sqlite3').connect(':memory:').execute('attach ? as it', [FILE + '.db'])"
    work(write_acting_app(tmp_path, attach))
    assert list(describe_files(tmp_path / "real")) == ["file"]


def test_trials_that_fail_are_logged_and_fail_no_test(tmp_path, found, caplog):
    work(write_app(tmp_path / "a", "0", top="assert 'pytest' in __import__('sys').modules"))
    assert "could not be checked" in caplog.text
    work(write_app(tmp_path / "b", CAUSES["set"][0]))
    assert_names_cause(*found, "set")


def test_without_pytest_it_is_logged(tmp_path):
    app = write_app(tmp_path, CAUSES["set"][0])
    script = f"with __import__('ftweb.testing').testing.play('.') as r: r.join('a').send({WORK})"
    command = [sys.executable, "-W", "error", "-c", script]
    done = subprocess.run(command, cwd=app, capture_output=True, text=True, check=True)
    assert_names_cause(done.stderr, "set")


def run_pytest(folder, *options):
    command = [
        sys.executable,
        "-m",
        "pytest",
        "-p",
        "no:cacheprovider",
        "-p",
        "no:asyncio",
        "-W",
        "error",
        *options,
    ]
    variables = {key: value for key, value in os.environ.items() if not key.startswith("PYTEST")}
    return subprocess.run(command, cwd=folder, capture_output=True, text=True, env=variables)


def test_a_new_app_fails_and_an_older_one_is_warned(tmp_path):
    create_app(app := tmp_path / "mine")
    source = (app / "app.py").read_text("utf-8")
    appended = 'state["hands"].append({"_name": name, "device": source.device_id})\n'
    stored = '        state["_names"] = list(set(hand["_name"] for hand in state["hands"]))\n'
    assert appended in source
    (app / "app.py").write_text(source.replace(appended, appended + stored), "utf-8")
    failed = run_pytest(app, "-k", "first_come")
    (app / "pytest.ini").unlink()
    warned = run_pytest(app, "-k", "first_come")
    assert "1 failed" in failed.stdout
    assert "1 passed, 1 deselected, 1 warning" in warned.stdout
    for done in (failed, warned):
        assert "Handler raise_hand (app.py:" in done.stdout
        assert "differ in state['_names'][0]. Likely cause: the set" in done.stdout
    ignored = run_pytest(app, "-k", "first_come", "-o", "ftweb_unrepeatable=ignore")
    assert "1 passed, 1 deselected in" in ignored.stdout
    assert "is warn, error or ignore" in run_pytest(app, "-o", "ftweb_unrepeatable=yes").stderr


@pytest.mark.parametrize("template", [*built_in_apps(), "typescript"])
def test_every_template_makes_it_an_error(tmp_path, template):
    create_app(tmp_path / "mine", template)
    assert "ftweb_unrepeatable = error" in (tmp_path / "mine" / "pytest.ini").read_text()


@pytest.mark.parametrize(
    "top",
    [
        "SIDE = random.choice(['red', 'blue'])",
        "SIDE = ['a', 'b']; random.shuffle(SIDE)",
        "SIDE = random.randrange(10) % 3 == 0",
        "SIDE = random.Random().random() < 0.5",
        "random.seed(); SIDE = random.getrandbits(1)",
        "SIDE = secrets.choice('ab')",
        "SIDE = uuid.uuid4().int % 2",
    ],
)
def test_a_toss_at_import_is_found_each_time(tmp_path, found, top):
    for attempt in range(6):
        work(write_app(tmp_path / str(attempt), "SIDE", top=top))
    assert len(found) == 6
    assert all("variable SIDE in app.py gets another value" in text for text in found)


def test_a_rare_draw_at_import_has_one_outcome(tmp_path, found):
    top = "RARE = [random.random() < 0.02, secrets.randbelow(50) < 1]"
    for attempt in range(8):
        work(write_app(tmp_path / str(attempt), "RARE", top=top))
    assert len(found) in (0, 8)


def test_an_import_that_is_refused_is_in_the_summary(tmp_path):
    write_app(tmp_path, "0", top="__import__('sqlite3').connect(__file__ + '.db').close()")
    (tmp_path / "test_it.py").write_text(
        "from ftweb.testing import play\n"
        f"def test_it():\n    with play('.') as room: room.join('ada').send({WORK})\n"
    )
    done = run_pytest(tmp_path, "-o", "ftweb_unrepeatable=error")
    assert "1 passed, 1 warning" in done.stdout
    assert "could not be checked" in done.stdout
    assert "must not use sqlite3.connect()" in done.stdout


@pytest.mark.parametrize(
    "query, is_allowed",
    [("mode=ro", True), ("cache=private&mode=ro", True), ("mode=rwc", False), ("x=mode=ro", False)],
)
def test_a_trial_may_only_read_a_database(tmp_path, found, caplog, query, is_allowed):
    with closing(sqlite3.connect(file := tmp_path / "words.db")) as database:
        database.execute("create table words as select 'one'")
    top = f"""import contextlib, sqlite3
def read():
    with contextlib.closing(sqlite3.connect("{file.as_uri()}?{query}", uri=True)) as database:
        return database.execute("select * from words").fetchone()[0]"""
    assert work(write_app(tmp_path / "app", "read()", top=top))["seen"] == ["one"]
    assert ["sqlite3.connect() acts outside" in text for text in found] == [True] * (not is_allowed)
    assert not caplog.text


@pytest.mark.parametrize(
    "factory, culprit",
    [("time.time", "time()"), ("datetime.date.today", "today()"), ("uuid.uuid4", "uuid4()")],
)
def test_the_factory_of_a_default_is_named(tmp_path, found, factory, culprit):
    top = f"""import dataclasses
@dataclasses.dataclass
class Note:
    at: object = dataclasses.field(default_factory={factory})"""
    work(write_app(tmp_path, "str(Note().at)", top=top))
    assert f"Likely cause: {culprit} at app.py:11" in found[0]
