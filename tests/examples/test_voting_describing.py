"""The voting app's words for what a state holds, and for votes that were set aside."""

import copy
import functools
import io
import re
import zipfile

import pytest

import ftweb
from ftweb.app import Machine, load_app
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.notices import contents
from ftweb.bridge.notices.contents import describe_requests
from ftweb.cli.checks.check import check_app
from tests.examples.conftest import EXAMPLES, ada, teacher

VOTING = EXAMPLES / "voting"
DAY = r"\d+ [A-Z][a-z]+( \d{4})?"
HALVES = {"kind": "single", "question": "Half of 8?", "options": ["three", "four"]}


def describe_state(*arguments, **options):
    return str(contents.describe_state(*arguments, **options))


@functools.cache
def read_version():
    return check_app(VOTING).version


def save(room):
    machine = Machine()
    machine.state, machine.version = copy.deepcopy(room.state), read_version()
    return machine


def prepare(room, title, **question):
    lesson = teacher(room).send({"type": "create_lesson", "title": title})
    message = {"type": "create_poll", "open": False, **lesson, **HALVES, **question}
    return lesson, teacher(room).send(message)


def teach(room, name, lesson, poll, student="Ada"):
    teacher(room).send({"type": "start_run", "name": name, **lesson})
    teacher(room).send({"type": "open_poll", **poll})
    ada(room).send({"type": "set_name", "name": student})
    ada(room).send({"type": "vote", "choice": "1", **poll})


def test_results_and_lessons_are_named_and_an_unused_app_has_none(voting):
    assert describe_state(VOTING, save(voting)) == ""
    fractions, poll = prepare(voting, "Fractions")
    before = save(voting)
    teach(voting, "9a", fractions, poll)
    teacher(voting).send({"type": "create_poll", "open": False, **fractions, **HALVES})
    cells, _ = prepare(voting, "Cells")
    wanted = rf"9a, Fractions, {DAY}, 1 student; the lesson Cells; the lesson Fractions \(another"
    assert re.match(wanted, describe_state(VOTING, save(voting), without=before))
    teacher(voting).send({"type": "start_run", "name": "9b", **cells})
    assert re.match(wanted, describe_state(VOTING, save(voting), without=before)), "archived"


def test_runs_with_the_same_id_are_told_apart_by_their_dates(voting):
    teach(voting, "9a", *prepare(voting, "Fractions"))
    here, there = save(voting), save(voting)
    assert describe_state(VOTING, here, without=there) == ""
    there.state["run"]["_date"] += 86_400
    assert re.fullmatch(
        f"9a, Fractions, {DAY}, 1 student", describe_state(VOTING, here, without=there)
    )


@pytest.mark.parametrize("version", ["1", "2"])
def test_a_state_of_the_first_versions_is_upgraded_first(version):
    machine = Machine()
    poll = HALVES | {"status": "closed", "shown": False, "voters": 1, "ballots": {"a": "1"}}
    machine.state = {"polls": {"p1": poll}}
    if version == "2":
        load_app(VOTING).hooks.upgrades[2](machine.state)
    machine.version = int(version)
    assert describe_state(VOTING, machine) == "a class, 1 student; a lesson without a title"


@pytest.mark.parametrize("names, who", [(True, ("Ada", "Ben")), (False, ("A student",) * 2)])
def test_a_vote_names_its_student_unless_the_poll_is_anonymous(voting, caplog, names, who):
    teacher(voting).send({"type": "settings", "names": names})
    lesson, poll = prepare(voting, "Fractions")
    teach(voting, "9a", lesson, poll)
    machine = save(voting)
    run = {"run": machine.state["run"]["id"]}
    (device,) = machine.state["polls"][poll["poll_id"]]["_of"]
    sent = [
        (device, {"type": "vote", "choice": "1", **poll, **run}),
        ("ben", {"type": "vote", "choice": "0", **poll, **run}),
        ("ben", {"type": "set_name", "name": "Ben", **run}),
        ("eve", {"type": "vote", "choice": {"a": [None]}, "run": [], **poll}),
        ("eve", {"type": "vote", "poll_id": {}}),
        ("eve", ["vote"]),
    ]
    requests = [
        ftweb.PastRequest(message=message, source=ftweb.Source(client_id="c", device_id=sender))
        for sender, message in sent
    ]
    texts = describe_requests(VOTING, machine, requests, {})
    assert texts[0].startswith(f'{who[0]} answered "four" to "Half of 8?" (9a, Fractions, ')
    assert texts[1].startswith(f'{who[1]} answered "three"')
    assert texts[2].startswith("A student gave the name Ben (9a")
    assert (texts[4:], caplog.text) == (["", ""], "")


@pytest.mark.parametrize("stored, first", [("Finn", "Finn"), ("Gus", "A student")])
def test_a_vote_on_a_shared_tablet_names_whoever_had_it(voting, stored, first):
    teacher(voting).send({"type": "settings", "names": True})
    lesson, poll = prepare(voting, "Fractions")
    teach(voting, "9a", lesson, poll, stored)
    machine = save(voting)
    (device,) = machine.state["polls"][poll["poll_id"]]["_of"]
    vote, not_me = {"type": "vote", "choice": "1", **poll}, {"type": "not_me"}
    sent = [vote, not_me, {"type": "set_name", "name": "Gus"}, vote, not_me, vote]
    source, run = ftweb.Source(client_id="c", device_id=device), machine.state["run"]["id"]
    requests = [ftweb.PastRequest(message=one | {"run": run}, source=source) for one in sent]
    texts = describe_requests(VOTING, machine, requests, {})
    voters = [one.partition(" answered")[0] for one in texts if " answered" in one]
    assert voters == [first, "Gus", "A student"]


def test_a_phone_that_stands_by_does_not_load_the_words():
    bundle = make_bundle(VOTING)
    whole, for_tabs = (zipfile.ZipFile(io.BytesIO(one)) for one in (bundle.data, bundle.tab_data))
    assert "describing.py" in set(whole.namelist()) - set(for_tabs.namelist())


def test_a_vote_is_named_as_its_phone_showed_it(voting):
    lesson, poll = prepare(voting, "Fractions")
    teach(voting, "9a", lesson, poll)
    shown = {"kind": "single", "question": "Half of 6?", "options": ["two", "three"]}
    message = {"type": "vote", "choice": "1", "version": shown, **poll}
    request = ftweb.PastRequest(message=message, source=ftweb.Source(client_id="c", device_id="d"))
    (text,) = describe_requests(VOTING, save(voting), [request], {})
    assert 'answered "three" to "Half of 6?"' in text
