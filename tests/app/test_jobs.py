"""Jobs and timers: what an author sees, and what replicas make of a host's entries."""

from __future__ import annotations

import asyncio
import math
from pathlib import Path
from typing import Any

import msgspec
import pytest

import ftweb
from ftweb.app import Machine, commands
from ftweb.app.commands import Job, Run, Runs
from ftweb.app.host.rerun import Rerun
from ftweb.app.machine.agenda import Agenda
from ftweb.errors import FtwebError, RequestError
from ftweb.limits import JOB_PAUSE_SECONDS, JOBS, JOBS_CHARS, PRESENT, TIMERS
from ftweb.protocol.frames import Failure
from ftweb.raft import Entry, EntryKind
from ftweb.replica.admission import read_entries
from ftweb.simulation.actors.proofs import ChecksumProver, ChecksumVerifier
from ftweb.testing import play
from tests.app.rig import START, Rig, forward
from tests.docs.test_examples import find_block


def make_server(every=None):
    server = ftweb.init_server("jobs", state={"ran": []})

    @server.job
    def note(what, then=None):
        with server.change() as state:
            state["ran"].append([what, server.time()])
        server.broadcast(what)
        if then is not None:
            server.after(then, note, what=f"after {what}")
        if what == "fails":
            raise KeyError("lot")

    @server.job
    async def slow():
        await asyncio.sleep(0)
        note(server.random.random())

    @server.on("set")
    def set_(seconds: float, what: Any, then: float | None = None, refuse: bool = False):
        job = server.after(seconds, note, what=what, then=then)
        if refuse:
            raise ftweb.Refusal("no", "No.")
        return job

    @server.on("cancel")
    def cancel(job: str | None, refuse: bool = False):
        was = server.cancel(job)
        if refuse:
            raise ftweb.Refusal("no", "No.")
        return was

    server.on("slow")(lambda: server.after(1, slow))
    if every:
        server.every(every)(lambda: note("tick"))
    return server


def schedule(page, seconds, what, **more):
    return page.send({"type": "set", "seconds": seconds, "what": what, **more})


def ran(room, since):
    return [(what, round(time - since, 3)) for what, time in room.state["ran"]]


def test_jobs_run_once_each_in_order_of_time_whoever_hosts():
    with play(make_server()) as room:
        ada, start = room.join("ada"), room.time
        for seconds, what in [(30, "c"), (10, "a"), (30, "d"), (31, "late")]:
            schedule(ada, seconds, what, then=5 if what == "a" else None)
        room.wait(9.999)
        assert room.state["ran"] == []
        room.change_host()
        room.wait(20.001)
        assert ran(room, start) == [("a", 10), ("after a", 15), ("c", 30), ("d", 30)]
        room.change_host()
        room.wait(1000)
        assert ada.messages == ["a", "after a", "c", "d", "late"]


@pytest.mark.parametrize("seconds", [0, -5])
def test_a_time_that_has_passed_means_at_once(seconds):
    with play(make_server()) as room:
        schedule(room.join("ada"), seconds, "now")
        room.wait(0)
        assert len(room.state["ran"]) == 1


def test_scheduling_and_cancelling_commit_with_their_request_or_not_at_all():
    with play(make_server()) as room:
        ada = room.join("ada")
        kept, dropped = schedule(ada, 5, "kept"), schedule(ada, 5, "dropped")
        with pytest.raises(RequestError):
            schedule(ada, 1, "refused", refuse=True)
        with pytest.raises(RequestError):
            ada.send({"type": "cancel", "job": kept, "refuse": True})
        answers = [ada.send({"type": "cancel", "job": job}) for job in (dropped, dropped, None, "")]
        room.wait(5)
        assert answers == [True, False, False, False]
        assert ada.messages == ["kept"]
        assert ada.send({"type": "cancel", "job": kept}) is False


def test_a_job_can_be_cancelled_by_the_request_that_has_scheduled_it():
    server = make_server()
    note = server.hooks.jobs["note"]
    server.on("both")(lambda: [server.cancel(server.after(1, note, what=n)) for n in range(2)])
    with play(server) as room:
        assert room.join("ada").send({"type": "both"}) == [True, True]
        room.wait(2)
        assert room.state["ran"] == []


def test_a_job_that_raises_changes_nothing_and_is_reported_once(caplog):
    with play(make_server()) as room:
        ada = room.join("ada")
        schedule(ada, 1, "fails", then=1)
        schedule(ada, 1, "next")
        room.wait(60)
        assert ada.messages == ["next"] == [what for what, _ in room.state["ran"]]
        assert [str(error) for error in room.failures] == [
            "Job note raised KeyError: 'lot'. Nothing was changed."
        ]
    assert 'raise KeyError("lot")' in caplog.text


def test_a_timer_keeps_its_beat_and_makes_up_for_missed_ones_once():
    with play(make_server(every=10)) as room:
        start = room.time
        room.wait(25)
        room.change_host()
        room.wait(5)
        room.time += 1000  # nobody hosts
        room.change_host()
        room.wait(10)
        assert [time for _, time in ran(room, start)] == [10, 20, 30, 1030, 1040]


def test_a_timer_cannot_be_cancelled():
    with play(make_server(every=10)) as room:
        timer = room._machine.agenda.first.id
        assert room.join("ada").send({"type": "cancel", "job": timer}) is False


def test_overdue_jobs_go_before_a_request():
    with play(make_server()) as room:
        ada = room.join("ada")
        job = schedule(ada, 1, "a")
        room.time += 2
        assert ada.send({"type": "cancel", "job": job}) is False


def test_arguments_are_copied_and_may_have_any_name():
    server = ftweb.init_server("jobs")
    keep = server.job(lambda seconds, job: server.commit_state([seconds, job]))

    @server.on("go")
    def go():
        job = [1]
        server.after(1, keep, seconds=7, job=job)
        job.append(2)

    with play(server) as room:
        room.join("ada").send({"type": "go"})
        room.wait(1)
        assert room.state == [7, [1]]


@pytest.mark.parametrize(
    "mistake, said",
    [
        (lambda s, job: s.after(1, print), "needs a function under @server.job, not 'print'"),
        (lambda s, job: s.after(1, None), "needs a function under @server.job, not None"),
        (lambda s, job: s.after(1, job), "missing a required argument: 'what'"),
        (lambda s, job: s.after(1, job, what=1, wat=2), "unexpected keyword argument 'wat'"),
        (lambda s, job: s.after(1, job, what={1}), "The arguments of job note, at what: a set"),
        (lambda s, job: s.after("1", job, what=1), "is a number of seconds, not '1'"),
        (lambda s, job: s.after(math.nan, job, what=1), "up to a year, not nan"),
        (lambda s, job: s.after(s.time() + 30, job, what=1), "seconds from now, up to a year"),
        (lambda s, job: s.cancel(job), "needs the id that after() has returned"),
    ],
)
def test_mistakes_in_a_handler_are_named(mistake, said):
    server = make_server()
    server.on("go")(lambda: mistake(server, server.hooks.jobs["note"]))
    with play(server) as room, pytest.raises(RequestError) as raised:
        room.join("ada").send({"type": "go"})
    assert said in raised.value.message


def note():
    pass


@pytest.mark.parametrize(
    "mistake, said",
    [
        (lambda s: s.job(note), "a job named note already"),
        (lambda s: s.job(30), "A job is a function"),
        (lambda s: s.every(note), r"write @server.every\(10\)"),
        (lambda s: s.every(0), "at least 0.02 s"),
        (lambda s: s.every(1)(lambda source: 0), "calls it without arguments"),
        (lambda s: s.after(1, note), "only while the handler"),
    ],
)
def test_mistakes_at_the_top_level_are_named(mistake, said):
    with pytest.raises((TypeError, ValueError, FtwebError), match=said):
        mistake(make_server())


@pytest.mark.parametrize("what, fit", [("", JOBS), ("x" * 50_000, JOBS_CHARS // 50_100)])
def test_the_number_and_size_of_jobs_are_limited(what, fit):
    server = make_server()
    note = server.hooks.jobs["note"]

    @server.on("many")
    def many(count: int):
        return min(server.after(9, note, what=what) for _ in range(count))

    with play(server) as room:
        ada, step = room.join("ada"), 1 if what else 500
        (*_, job) = (ada.send({"type": "many", "count": step}) for _ in range(fit // step))
        with pytest.raises(RequestError, match=f"At most {JOBS} jobs") as raised:
            ada.send({"type": "many", "count": 1})
        assert raised.value.code == "too_many_jobs"
        ada.send({"type": "cancel", "job": job})
        ada.send({"type": "many", "count": 1})


# --- the host and the replicas ----------------------------------------------------------------


async def rig_with(*jobs, every=None):
    rig = Rig(make_server(every))
    await run_due(rig)
    await rig.open("ann")
    session = rig.machine.sessions.number_of("ann")
    for serial, job in enumerate(jobs, 1):
        said = {"session": session, "serial": serial, "payload": job}
        proof = ChecksumProver(forward("ann").source).request(guid="", **said)
        await rig.give(forward("ann", proof=proof, **said))
    rig.commit()
    return rig


async def run_due(rig, seconds=0, give_up=None, *, commit=True):
    rig.time += 1000 * seconds
    made = await rig.host.run_due(int(rig.time), give_up or {})
    rig.waiting += map(commands.to_json, made)
    return rig.commit() if commit else []


def job(seconds, what, **more):
    return {"type": "set", "seconds": seconds, "what": what, **more}


def names(machine):
    return [what for what, _ in machine.state["ran"]]


@pytest.mark.parametrize("committed", [False, True])
async def test_a_host_that_dies_with_a_run_leaves_it_done_or_undone(committed):
    rig = await rig_with(job(1, "a"))
    await run_due(rig, 1, commit=committed)
    rig.take_over(by_snapshot=True)
    await run_due(rig, 1)
    assert names(rig.machine) == ["a"]
    rig.host.assert_in_step()


async def test_a_job_whose_function_is_gone_fails_by_name():
    rig = await rig_with(job(1, "a"))
    del rig.server.hooks.jobs["note"]
    (ran,) = await run_due(rig, 1)
    assert (ran.name, ran.error.code) == ("note", "no_handler")


async def test_a_new_version_of_the_app_keeps_only_the_timers_that_it_has():
    rig = await rig_with(every=10)
    for every, due in [(10, START + 10_000), (3, START + 5_000), (None, None)]:
        rig.host.reload_app(make_server(every))
        await run_due(rig, 1)
        assert rig.host.due == due


async def test_a_timer_that_is_given_up_pauses():
    rig = await rig_with(every=1)
    stuck = Failure(code="handler_timeout", message="Stuck.")
    (ran,) = await run_due(rig, 1, {f"job-{rig.machine.agenda.first.id}": stuck})
    assert (ran.error, names(rig.machine)) == (stuck, [])
    assert rig.host.due == rig.time + 1000 * JOB_PAUSE_SECONDS
    rig.host.assert_in_step()


async def test_jobs_keep_their_time_left_when_a_wrong_clock_is_put_back():
    rig = await rig_with(job(30, "a"))
    right = START - 365 * 86_400_000
    rig.waiting.append(rig.host.correct_clock(right))
    rig.commit()
    assert (rig.host.now(), rig.host.due) == (right, right + 30_000)
    rig.host.assert_in_step()


async def test_a_host_whose_own_clock_is_put_back_does_not_hold_up_its_jobs():
    rig = await rig_with(job(30, "a"))
    rig.time -= 3_600_000
    assert rig.host.now() == START
    rig.time += 30_000
    assert rig.host.now() == rig.host.due


async def test_a_job_that_is_scheduled_at_the_latest_possible_time_can_be_logged():
    rig = await rig_with(every=1)
    rig.time = 2**53
    await rig.ask("ann", rig.machine.sessions.number_of("ann"), 1, job(1, "a"))
    await run_due(rig)
    assert "a" in names(rig.machine)


async def test_runs_are_split_into_entries_that_replicas_admit():
    deep = [None]
    for _ in range(26):
        deep = [deep]
    rig = await rig_with(*(job(1, ["x" * 30_000, deep]) for _ in range(9)))
    before = max(rig.log)
    while rig.host.due is not None:
        await run_due(rig, 1)
    entries = [
        Entry(index=index, term=1, kind=EntryKind.COMMAND, data=rig.log[index])
        for index in range(before + 1, max(rig.log) + 1)
    ]
    assert sum(len(entry.data.runs) for entry in read_entries(entries)) == 9


async def test_replicas_ignore_runs_that_are_not_due():
    rig = await rig_with(job(1, "a"), job(2, "b"))
    first, second = (one.id for one in rig.machine.agenda.scheduled)
    change = [{"op": "add", "path": "/ran/0", "value": ["lie", 0]}]
    lies = [
        (START + 999, Run(kind="job", key=first, change=change)),
        (START + 9999, Run(kind="job", key=second, change=change)),
        (START + 9999, Run(kind="job", key="never scheduled", change=change)),
        (START + 9999, Run(kind="join", key="device", client_id="page", change=change)),
        (START + 9999, Run(kind="leave", key="device", change=change)),
    ]
    for index, (at, run) in enumerate(lies, 100):
        assert rig.machine.apply(index, Runs(at=at, runs=[run])) == []
    assert (names(rig.machine), len(rig.machine.agenda.scheduled)) == ([], 2)


def test_a_host_cannot_fill_the_table_beyond_its_limit_or_invent_timers():
    agenda = Agenda()
    agenda.schedule([Job(id="every-x", name="a", due=1), Job(id="x", name="a", due=1, every=1)], [])
    assert not agenda
    agenda.schedule([Job(id=str(n), name="a", due=n) for n in range(JOBS + 10)], [])
    assert len(agenda.scheduled) == JOBS


async def test_an_app_without_jobs_logs_and_saves_nothing_about_them():
    rig = await rig_with({"type": "cancel", "job": None})
    assert [data["kind"] for data in rig.log.values()] == ["genesis", "open", "request"]
    assert not {"scheduled", "cancelled"} & rig.log[3].keys()
    assert "agenda" not in msgspec.json.decode(rig.machine.snapshot())


# --- audits and active replication --------------------------------------------------------------


async def honest_log():
    rig = await rig_with(job(1, "a", then=5), job(1, "fails"), {"type": "slow"}, every=1)
    while rig.host.due <= START + 1000:
        rig.time = START + 1000
        await run_due(rig)
    return rig.log


async def reasons(log):
    again = Rerun(make_server(every=1), Machine(), ChecksumVerifier(lies=True))
    found = [await again.apply(index, data) for index, data in log.items()]
    return [(one.wrong, one.reason) for one in found if one]


async def test_honest_runs_are_confirmed():
    log = await honest_log()
    assert sum(len(data.get("runs", ())) for data in log.values()) == 4
    assert await reasons(log) == []


STUCK = {"code": "handler_timeout", "message": ""}


@pytest.mark.parametrize(
    "kind, lie, reason",
    [
        ("setup", lambda entry: entry.update(timers={}), "its timers"),
        ("request", lambda entry: entry.pop("scheduled"), "its scheduled jobs are not"),
        ("request", lambda entry: entry["scheduled"][0].update(due=1), "its scheduled jobs"),
        ("request", lambda entry: entry.update(cancelled=["x"]), "its cancelled jobs are not"),
        ("runs", lambda entry: entry["runs"][0].pop("change"), "its change is not"),
        ("runs", lambda entry: entry["runs"][0].pop("outbox"), "its outbox is not"),
        ("runs", lambda entry: entry["runs"].pop(0), "it was not due"),
        ("runs", lambda entry: entry.update(at=START + 999), "it was not due"),
        ("runs", lambda entry: entry.update(at=START - 1), "its time goes back"),
        ("runs", lambda entry: entry["runs"][0].update(error=STUCK), "yet its entry has an effect"),
    ],
)
async def test_each_kind_of_lie_about_jobs_is_found(kind, lie, reason):
    log = await honest_log()
    lie(next(data for data in log.values() if data["kind"] == kind))
    wrong, said = (await reasons(log))[0]
    assert wrong
    assert reason in said


def test_the_guides_apps_do_what_it_says():
    modules = {name: {} for name in ("auction", "lobby", "list")}
    for name, module in modules.items():
        exec(find_block("apps/handlers.md", f'init_server("{name}"'), module)
    auction, lobby, upgraded = (module["server"] for module in modules.values())
    with play(auction) as room:
        for _ in range(2):
            room.join("ada").send({"type": "bid", "lot": "vase"})
            room.wait(29)
        room.wait(2)
        assert (room.state["sold"], room.state["minutes"]) == (["vase"], 1)
    with play(lobby) as room:
        room.join("bob").leave()
        ada = room.join("ada")
        room.wait(30)
        assert ada.state == {"online": 1, "mine": {"coins": 100}}
    with play(upgraded, state={"items": ["tea"]}, version=1) as room:
        assert room.state == {"items": [{"name": "tea", "price": 0}]}
    text = (Path(__file__).parents[2] / "docs" / "reference/limits.md").read_text("utf-8")
    stated = [
        f"| scheduled jobs | {JOBS:,} |",
        f"| their arguments together | {JOBS_CHARS >> 20} MiB |",
        f"| functions under `every` | {TIMERS} |",
        f"| devices that are present | {PRESENT:,} |",
    ]
    assert all(limit in text for limit in stated)
