"""``play`` names the handlers that would differ in class."""

import os
import subprocess
import sys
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


@pytest.fixture
def found():
    with collect_findings() as reports:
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
        ("DICE.randrange(2)", "DICE = random.Random()", "randrange() at"),
        ("TEAMS", "TEAMS = list({'red', 'blue'})", "the set at app.py:8"),
        ("KEY", "KEY = secrets.token_hex()", "token_hex() at app.py:8"),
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
    appended = 'state["hands"].append({"name": name, "device": source.device_id})\n'
    stored = '        state["names"] = list(set(hand["name"] for hand in state["hands"]))\n'
    assert appended in source
    (app / "app.py").write_text(source.replace(appended, appended + stored), "utf-8")
    failed = run_pytest(app, "-k", "first_come")
    (app / "pytest.ini").unlink()
    warned = run_pytest(app, "-k", "first_come")
    assert "1 failed" in failed.stdout
    assert "1 passed, 1 deselected, 1 warning" in warned.stdout
    for done in (failed, warned):
        assert "Handler raise_hand (app.py:" in done.stdout
        assert "differ in state['names'][0]. Likely cause: the set" in done.stdout
    ignored = run_pytest(app, "-k", "first_come", "-o", "ftweb_unrepeatable=ignore")
    assert "1 passed, 1 deselected in" in ignored.stdout
    assert "is warn, error or ignore" in run_pytest(app, "-o", "ftweb_unrepeatable=yes").stderr


@pytest.mark.parametrize("template", [*built_in_apps(), "typescript"])
def test_every_template_makes_it_an_error(tmp_path, template):
    create_app(tmp_path / "mine", template)
    assert "ftweb_unrepeatable = error" in (tmp_path / "mine" / "pytest.ini").read_text()
