"""A handler that is not repeatable is the app's fault: in class, in an audit, and in ``dev``."""

import asyncio
import contextlib
import dataclasses
import json
import shutil

import msgspec
import pytest

from ftweb.app import load_app
from ftweb.bridge import serve
from ftweb.bridge.backups import loading
from ftweb.bridge.base.app_in_bridge import import_app_here
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.data.checked import LEDGER_FILE
from ftweb.bridge.dev.playground import Playground
from ftweb.protocol import frames
from tests.bridge import conftest
from tests.bridge.conftest import Bridge, eventually
from tests.bridge.test_auditing import answer, load_here, read_verdicts, running, wait_for_notice
from tests.cli.conftest import ftweb  # noqa: F401 - a fixture
from tests.unrepeatable import ADD, CAUSES, HANDLER, WORK, assert_names_cause, write_app

# ruff: noqa: F811 - the fixture is imported

ACTIVE = 'replication="active"'

UNLUCKY = "'other'"
"""What an honest phone's run gives where the laptop's does not, whatever their luck."""


@pytest.fixture
def make_host(tmp_path):
    """Returns the server of a phone whose handlers store this value, and add this number."""
    return lambda value, **more: load_app(write_app(tmp_path / "phone", value, **more))


def read_barred(bridge):
    return msgspec.json.decode((bridge.config.data_dir / LEDGER_FILE).read_bytes())["barred"]


@contextlib.asynccontextmanager
async def hosting(config, server, **changes):
    async with running(Bridge(dataclasses.replace(config, **changes))) as bridge:
        phone = await bridge.tab(server)
        await phone.hosts()
        yield bridge, phone


@pytest.mark.parametrize("cause", CAUSES)
async def test_no_phone_is_accused(config, app_dir, make_host, caplog, cause):
    write_app(app_dir, CAUSES[cause][0])
    async with hosting(config, make_host(UNLUCKY), audits=True) as (bridge, phone):
        for message in (WORK, ADD, WORK):
            await phone.request(message)
        assert await read_verdicts(bridge) == {"state": "failed"}
        page, notice = await wait_for_notice(bridge)
        assert "handler work (app.py:11) is not repeatable" in notice.text
        assert (read_barred(bridge), phone.of(frames.Error)) == ([], [])
        await answer(page, notice, "")
    assert_names_cause(caplog.text, cause)
    assert caplog.text.count(HANDLER) == 1


@pytest.mark.parametrize(
    "value, top, culprit",
    [
        ("0.5 < time.time() - server.time() < 0.5001", "", "time() at app.py:14"),
        ("START % 1000 == 0", "START = time.time()", "variable START"),
        ("SECRET == 0", "DRAWN = random.randint(1, 30); SECRET = DRAWN + 1", "variable SECRET"),
        ("random.random() < 1e-12", "", "random() at app.py:14"),
        ("hash(names[0]) | 2**62", "", "hash() at app.py:14"),
    ],
)
async def test_the_app_carries_the_doubt_if_the_trials_agree_by_luck(
    config, app_dir, make_host, caplog, value, top, culprit
):
    write_app(app_dir, value, top=top)
    async with hosting(config, make_host(UNLUCKY), audits=True) as (bridge, phone):
        await phone.request(WORK)
        assert (await read_verdicts(bridge), read_barred(bridge)) == ({"state": "failed"}, [])
    assert culprit in caplog.text


@pytest.mark.parametrize(
    "value, top",
    [
        ("sorted(set(names))", ""),
        ("random.seed(7) or random.random()", ""),
        ("LIMIT", "SECRET = random.random(); START = time.time(); LIMIT = [object].count(0)"),
        ("SIZES['red']", "KEY = uuid.uuid4(); SIZES = {one: 1 for one in {'red', 'blue'}}"),
        ("__import__('pathlib').Path(LOG).write_text('x')", "LOG = {log!r}"),
    ],
)
async def test_what_a_run_has_not_used_excuses_no_liar(
    config, app_dir, make_host, tmp_path, value, top
):
    write_app(app_dir, value, top=top.replace("{log!r}", repr(str(tmp_path / "log"))))
    async with hosting(config, make_host(UNLUCKY), audits=True) as (bridge, phone):
        await phone.request(WORK)
        assert await read_verdicts(bridge) == {"state": "differing"}


async def test_a_set_of_two_is_recognised_in_either_order(config, app_dir, make_host):
    write_app(app_dir, "list(set(names))")
    async with hosting(config, make_host("names"), audits=True) as (bridge, phone):
        for number in range(20):
            await phone.request(WORK | {"names": [f"a{number}", f"b{number}"]})
            await phone.request(WORK | {"names": [f"b{number}", f"a{number}"]})
        assert await read_verdicts(bridge) == {"state": "failed"}
        assert read_barred(bridge) == []


@pytest.mark.parametrize(
    "lie", [ADD, WORK | {"names": ["Ada"]}], ids=["another handler", "a repeatable request"]
)
async def test_a_liar_is_still_barred(config, app_dir, make_host, lie):
    write_app(app_dir, "list(set(names))")
    async with hosting(config, make_host(UNLUCKY, added="2"), audits=True) as (bridge, phone):
        await phone.request(WORK)
        assert await read_verdicts(bridge) == {"state": "failed"}
        await phone.request(lie)
        assert await read_verdicts(bridge) == {"state": "differing"}
        await phone.wait(frames.Error, lambda error: error.code == "not_trusted")


JOBS = """
@server.job
def shuffle():
    work(["Ada", "Ben"])

@server.job
def count():
    add()

@server.on("both")
def both():
    server.after(0, shuffle)
    server.after(0, count)
"""


@pytest.mark.parametrize("added, verdict", [("1", "failed"), ("2", "differing")])
async def test_a_job_excuses_no_other_in_its_entry(config, app_dir, tmp_path, added, verdict):
    write_app(app_dir, "list(set(names))", top=JOBS)
    host = load_app(write_app(tmp_path / "phone", UNLUCKY, top=JOBS, added=added))
    async with hosting(config, host, audits=True) as (bridge, phone):
        await phone.request({"type": "both"})
        await eventually(lambda: phone.state()["count"])
        last = phone.replica.node.entries_after(0)[-1]
        assert len(msgspec.to_builtins(last.data)["runs"]) == 2
        assert await read_verdicts(bridge) == {"state": verdict}


async def test_editing_the_app_in_class_excuses_nobody(config, app_dir, make_host):
    write_app(app_dir, "0")
    async with hosting(config, make_host("0", added="2"), audits=True) as (bridge, phone):
        assert await read_verdicts(bridge) == {"state": "checked"}
        write_app(app_dir, "0", added="100")
        await phone.request(ADD)
        assert await read_verdicts(bridge) == {"state": "differing"}


@pytest.mark.parametrize("added, verdict", [("1", "failed"), ("2", "differing")])
async def test_a_backup_and_an_audit_tell_the_app_from_a_liar(
    config, app_dir, make_host, tmp_path, ftweb, added, verdict
):
    write_app(app_dir, "list(set(names))")
    ledger, early = config.data_dir / LEDGER_FILE, tmp_path / "early.json"
    host = make_host(UNLUCKY, added=added)
    async with hosting(config, host, audits=True, audit=True) as (bridge, phone):
        assert await read_verdicts(bridge) == {"state": "checked"}
        shutil.copy(ledger, early)
        for message in (WORK, ADD):
            await phone.request(message)
    shutil.copy(early, ledger)
    (work := tmp_path / "work").mkdir()
    job = loading.LoadJob(
        data_dir=str(config.data_dir),
        app_dir=str(app_dir),
        name="",
        guid=config.guid,
        bundle=make_bundle(app_dir).tab_sha256,
        version=1,
        label=None,
    )
    records = (await asyncio.to_thread(load_here, work, job)).records
    assert {key: one.verdict for key, one in records.items()} == {"state": verdict}

    done = await asyncio.to_thread(ftweb, "audit", config.data_dir, "--app", app_dir, "--json")
    report = json.loads(done.stdout)
    assert_names_cause(*report["not_covered"], "set")
    assert (done.returncode, len(report["wrong"])) == ((3, 0) if added == "1" else (1, 1))


async def test_an_audit_blames_no_host_if_the_app_has_changed(config, app_dir, make_host, ftweb):
    write_app(app_dir, "list(set(names))")
    async with hosting(config, make_host(UNLUCKY), audit=True) as (_, phone):
        await phone.request(WORK)
    write_app(app_dir, "sorted(set(names))")
    done = await asyncio.to_thread(ftweb, "audit", config.data_dir, "--app", app_dir)
    assert "Name the version that ran" in done.stdout
    assert "lied" not in done.stdout


async def test_the_order_in_a_refusal_passes_everywhere(config, app_dir, make_host, ftweb):
    top = "def refuse(words): raise ftweb.Refusal('no', str(words))"
    write_app(app_dir, "refuse(list(set(names)))", top=top)
    host = make_host(f"refuse({UNLUCKY})", top=top)
    async with hosting(config, host, audits=True, audit=True) as (bridge, phone):
        assert (await phone.request(WORK)).error.code == "no"
        assert await read_verdicts(bridge) == {"state": "checked"}
    done = await asyncio.to_thread(ftweb, "audit", config.data_dir, "--app", app_dir)
    assert done.returncode == 0


@pytest.mark.parametrize("cause", ["set", "random", "clock", "global"])
async def test_active_replication_refuses_the_request_and_benches_only_a_liar(
    config, app_dir, make_host, caplog, cause
):
    checks = import_app_here(write_app(app_dir, CAUSES[cause][0], options=ACTIVE))
    host = make_host(UNLUCKY, options=ACTIVE, added="2")
    async with hosting(config, host, checks=checks) as (bridge, phone):
        assert (await phone.request(WORK)).error.code == "not_repeatable"
        assert "Overruled" not in caplog.text
        assert "handler work (app.py:11)" in (await wait_for_notice(bridge))[1].text
        await phone.request(ADD)
        assert "Overruled" in caplog.text
    assert_names_cause(caplog.text, cause)


@pytest.mark.parametrize("value, is_blamed", [("min(set(names), key=len)[:0]", True), ("", False)])
async def test_a_standby_that_objects_is_blamed_only_for_a_repeatable_handler(
    config, app_dir, make_host, caplog, value, is_blamed
):
    checks = import_app_here(write_app(app_dir, value or "list(set(names))", options=ACTIVE))
    async with hosting(config, import_app_here(app_dir), checks=checks) as (bridge, phone):
        standby = await bridge.tab(make_host(UNLUCKY, options=ACTIVE))
        await eventually(lambda: standby.node_id in phone.replica.node.configuration.members)
        epoch = phone.replica.epoch
        await phone.request(WORK)
        await eventually(lambda: phone.replica.epoch > epoch)
    assert ("Overruled" in caplog.text, HANDLER in caplog.text) == (is_blamed, not is_blamed)


@pytest.mark.parametrize("cause", CAUSES)
async def test_dev_names_the_cause_even_if_the_host_was_lucky(
    config, app_dir, monkeypatch, caplog, cause
):
    server = load_app(write_app(app_dir, CAUSES[cause][0]))
    playground = Playground(stop=asyncio.Event(), app_dir=app_dir)
    playground.repeats.switch(on=True)
    bundle = playground.prepare(make_bundle(app_dir))
    monkeypatch.setattr(
        conftest, "serve", lambda *given, **more: serve(*given, **more, playground=playground)
    )
    rounds = asyncio.create_task(playground.repeats.run())
    try:
        async with hosting(config, server, bundle=bundle) as (bridge, phone):
            for message in (ADD, WORK):
                await phone.request(message)
            (text,) = (await bridge.get("/ftweb/dev/unrepeatable")).json()
    finally:
        rounds.cancel()
        await asyncio.wait([rounds])
    assert_names_cause(text, cause)
    assert text in caplog.text
