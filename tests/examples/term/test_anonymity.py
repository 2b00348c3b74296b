"""Nothing that is saved says who gave an anonymous answer, and none is lost or doubled for that."""

import base64
import json
from collections import Counter
from functools import partial

import pytest

from ftweb.errors import RequestError
from tests.examples.conftest import refused
from tests.examples.term.inputs import INPUTS
from tests.examples.term.laptops import Laptop
from tests.examples.term.outages import RandomClass
from tests.examples.term.packing import pack, unpack
from tests.examples.term.test_upgraded_terms import RECORDED, check_tables

ANSWERS = {"ada": "Timbuktu", "ben": "Paris", "cem": "Oslo"}
TICKETS = {"ada": "mmmmmmmmmm", "ben": "zzzzzzzzzz", "cem": "bbbbbbbbbb"}


class AnonymousLaptop(Laptop):
    """Ada, Ben and Cem sit in 9a, at an anonymous question."""

    def seat(self, kind="text"):
        self.page("add", "9a", [phone.title() for phone in ANSWERS])
        self.poll = self.do("create_poll", kind=kind, question="Where?", open=False)["poll_id"]
        self.run = self.start("9a")
        for phone in ANSWERS:
            self.tap(phone, "set_name", name=phone.title())
        self.do("open_poll", poll_id=self.poll)
        return self

    def describe_press(self, phone, choice, turn, **more):
        kind = {"type": "withdraw_vote"} if choice is None else {"type": "vote", "choice": choice}
        ticket = {"ticket": f"{TICKETS[phone]}.{turn}"} if turn else {}
        return kind | {"run": self.run, "poll_id": self.poll} | ticket | more

    def vote(self, phone, choice, turn=1, **more):
        self.room.wait(1)
        return self.phone(phone).send(self.describe_press(phone, choice, turn, **more))

    def make_late(self, phone, choice, turn=1):
        """Return a press that only the phones have."""
        self.room.wait(1)
        request = {"reason": "late", "device_id": self.phone(phone).device_id, "presenter": False}
        message = self.describe_press(phone, choice, turn)
        return request | {"at": self.do("clock"), "message": message, "reply": None}

    def pause(self):
        self.do("select_lesson", **self.do("create_lesson", title="Other"))

    def fork(self, script):
        other = AnonymousLaptop.restore(script, self)
        other.run, other.poll = self.run, self.poll
        return other

    def read_run(self):
        state = self.room.state
        return state["_paused"].get("l0") or self.read(self.run)

    def count(self):
        poll = self.read_run()["polls"][self.poll]
        assert poll["voters"] == len(poll["_of"])
        return {name[1:]: votes for name, votes in poll["counts"].items()}


@pytest.fixture
def seat(script, stack):
    return lambda kind="text": stack.enter_context(AnonymousLaptop(script)).seat(kind)


def list_tied(run):
    """Return the anonymous polls of a run that name a device, or have a vote's time."""
    found = []
    for poll_id, poll in run["polls"].items():
        keys = [key for one in ("_of", "_at", "_history", "_held") for key in poll.get(one, ())]
        history = [one["at"] for united in poll.get("_history", {}).values() for one in united]
        times = [*poll.get("_at", {}).values(), *history, poll.get("_voted_at", 0)]
        is_tied = any(key[0] not in "?#" for key in keys) or max(times) > 1000
        if keys and not poll.get("named") and (is_tied or "_tickets" in poll):
            found.append(poll_id)
    return found


def read_term_file(laptop):
    file = laptop.page("saveTermFile", list(laptop.room.state["_classes"]), True)
    return [one["run"] for one in unpack(file).values() if isinstance(one, dict) and "run" in one]


@pytest.mark.parametrize("where", ["archive", "paused", "term file"])
def test_what_is_saved_is_the_same_whoever_has_given_which_answer(seat, where):
    """A script's votes have no tickets, so not a byte may differ."""
    saved = []
    for phones in (["ada", "ben"], ["cem", "ada"]):
        laptop = seat()
        presses = dict(zip(phones, [("Timbuktu", False), ("Par", True)], strict=True))
        for phone in sorted(presses):
            laptop.vote(phone, presses[phone][0], 0, unfinished=presses[phone][1])
        laptop.pause() if where == "paused" else laptop.end()
        [run] = read_term_file(laptop) if where == "term file" else [laptop.read_run()]
        assert sorted(run["polls"][laptop.poll]["_of"].values()) == ["Par", "Timbuktu"]
        assert list_tied(run) == []
        cards = [one.get("canDisown") for one in run["names"]["cards"]["_of"].values()]
        saved.append([json.dumps(run["polls"]), run["names"]["_seats"], cards])
    assert saved[0] == saved[1]


def test_the_order_of_arrival_is_not_saved(seat):
    saved = []
    for phones in (list(ANSWERS), list(ANSWERS)[::-1]):
        laptop = seat()
        for phone in phones:
            laptop.vote(phone, ANSWERS[phone])
        assert laptop.phone("ada").state["polls"][laptop.poll]["mine"] == "Timbuktu"
        assert TICKETS["ada"] not in json.dumps(laptop.phone("ben").state)
        laptop.end()
        saved.append(json.dumps(laptop.read_run()["polls"]))
    assert saved[0] == saved[1]
    assert laptop.count() == dict.fromkeys(ANSWERS.values(), 1)


def test_a_malformed_ticket_is_refused(seat):
    laptop = seat()
    for ticket in ("short.1", "m" * 10, "mmmmmmmmmm.0", "~mmmmmmmmm.1", 7):
        message = laptop.describe_press("ada", "Oslo", 1, ticket=ticket)
        assert refused(laptop.phone("ada"), message) == "bad_message"


def test_two_phones_with_one_ticket_keep_both_answers(seat):
    laptop = seat()
    for phone in ("ada", "ben"):
        laptop.vote(phone, ANSWERS[phone], ticket="mmmmmmmmmm.1")
    laptop.end()
    assert laptop.count() == {"Paris": 1, "Timbuktu": 1}


@pytest.mark.parametrize("how", ["paused", "reopened"])
@pytest.mark.parametrize(
    "kind, first, second, counts",
    [("text", "Rome", "Oslo", {"Oslo": 1}), ("questions", ["A?"], ["B?"], {"A?": 1, "B?": 1})],
)
def test_a_phone_that_votes_again_afterwards_has_one_ballot(seat, how, kind, first, second, counts):
    laptop = seat(kind)
    laptop.vote("ada", first)
    if how == "paused":
        laptop.pause()
    else:
        laptop.end()
        laptop.page("reopen", laptop.run)
    laptop.do("open_poll", poll_id=laptop.poll)
    laptop.vote("ada", second, 2)
    laptop.end()
    assert laptop.count() == counts
    assert laptop.read_run()["polls"][laptop.poll]["voters"] == 1


def test_an_earlier_press_does_not_replace_an_untied_ballot(seat):
    laptop = seat()
    laptop.vote("ada", "Oslo", 2)
    laptop.pause()
    laptop.do("open_poll", poll_id=laptop.poll)
    laptop.vote("ada", "Rome", 1)
    laptop.end()
    assert laptop.count() == {"Oslo": 1}


@pytest.mark.parametrize("how", ["ended", "paused", "resumed", "in progress"])
def test_late_votes_replace_add_and_withdraw_once(seat, how):
    laptop = seat()
    laptop.vote("ada", "Rome")
    laptop.vote("ben", "Paris")
    late = [laptop.make_late("ada", "Timbuktu", 2), laptop.make_late("ben", None, 2)]
    late.append(laptop.make_late("cem", "Bern"))
    laptop.vote("cem", "Oslo", 2)  # the laptop is back, and has told him that he has not voted
    if how != "in progress":
        laptop.end() if how == "ended" else laptop.pause()
    if how == "resumed":
        laptop.do("select_lesson", lesson_id="l0")
    laptop.page("addLateVotes", {"list": late})
    laptop.end()
    assert laptop.page("listLatePhones", {"again": late}) == []
    assert laptop.count() == {"Oslo": 1, "Timbuktu": 1}
    assert list_tied(laptop.read_run()) == []
    assert not any("answered" in one for one in laptop.read_run()["names"]["_seats"].values())


def test_late_votes_without_tickets_count_once(seat):
    laptop = seat()
    late = [laptop.make_late(phone, "Rome", 0) for phone in ("ada", "ben")]
    late[1]["at"] = late[0]["at"]
    late.append(laptop.make_late("ada", "Oslo", 0))
    laptop.end()
    laptop.page("addLateVotes", {"list": late})
    assert laptop.page("listLatePhones", {"again": late}) == []
    assert (laptop.count(), list_tied(laptop.read_run())) == ({"Oslo": 1, "Rome": 1}, [])


@pytest.mark.parametrize("has_ended", [False, True])
def test_two_copies_are_joined_by_their_tickets(seat, script, stack, has_ended):
    one = seat()
    one.vote("ada", "Rome")
    one.vote("ben", "Rome")
    other = stack.enter_context(one.fork(script))
    one.vote("ada", "Timbuktu", 2)
    other.vote("ben", "Paris", 2)
    other.vote("cem", "Timbuktu")
    one.end()
    if has_ended:
        other.end()
    for target, source in ((one, other), (other, one)):
        target.end()
        assert target.add(source) is None
        assert target.count() == {"Paris": 1, "Timbuktu": 2}
        assert list_tied(target.read_run()) == []
        assert "run" not in [kind for kind, *_ in target.list_offers(source)]


def test_of_two_copies_without_tickets_the_fuller_one_holds(seat, script, stack):
    whole = seat()
    whole.vote("ada", "Rome", 0)
    early = stack.enter_context(whole.fork(script))
    whole.vote("ada", "Timbuktu", 0)
    whole.vote("ben", "Paris", 0)
    whole.end()
    assert "run" not in [kind for kind, *_ in whole.list_offers(early)]
    early.end()
    assert early.add(whole) is None
    assert early.count() == {"Paris": 1, "Timbuktu": 1}


def test_a_term_file_that_ties_answers_is_added_untied(seat, script, stack):
    laptop = seat()
    laptop.vote("ada", "Timbuktu")
    tied = laptop.room.join("teacher", presenter=True).state["polls"]
    laptop.end()
    members = unpack(laptop.page("saveTermFile", list(laptop.room.state["_classes"]), True))
    [document] = [one for one in members.values() if isinstance(one, dict) and "run" in one]
    document["run"]["polls"] = tied
    assert list_tied(document["run"]) == [laptop.poll]
    other = stack.enter_context(Laptop(script, key="other"))
    assert other.page("addFile", base64.b64encode(pack(members)).decode()) == []
    [run] = map(other.read, other.room.state["_archive"])
    assert (list_tied(run), run["polls"][laptop.poll]["counts"]) == ([], {"=Timbuktu": 1})


@pytest.fixture
def hall(seat, monkeypatch):
    """A run with more anonymous text than one request can change."""
    monkeypatch.setattr("ftweb.testing.repeats.is_check_wanted", lambda: False)
    laptop = seat()
    for number in range(150):
        laptop.tap(f"phone{number}", "vote", poll_id=laptop.poll, choice=f"{number}" + "語" * 190)
    return laptop


def test_the_page_unties_what_is_too_large_for_the_server(hall):
    hall.pause()
    assert (list_tied(hall.read_run()), list_tied(*read_term_file(hall))) == ([hall.poll], [])
    hall.end()
    hall.page("amendRun", hall.run, {"marks": {hall.page("idOf", "Ada"): 0.5}})
    before = hall.room.state["_archive"][hall.run]
    assert (before["about"].pop("tied"), list_tied(hall.read_run())) == (True, [hall.poll])
    counts = hall.count()

    def refuse(_):
        raise RequestError("The laptop is gone.", code="closed")

    hall.before_send = refuse
    assert hall.page("untieArchive") is False
    assert list_tied(*read_term_file(hall)) == []
    hall.before_send = lambda _: None
    assert hall.page("untieArchive") is True
    after = hall.room.state["_archive"][hall.run]
    assert (after["about"], hall.count(), list_tied(hall.read_run())) == (
        before["about"],
        counts,
        [],
    )
    # Another page has been slower.
    file = before["file"]
    hall.do("untie_run", run_id=hall.run, sha256=file["sha256"], manifest=file)
    assert hall.room.state["_archive"][hall.run] == after


def list_contents(run):
    """Return what each poll counts, and its ballots. Only named ones have their devices."""
    return {
        poll_id: poll
        if poll.get("named")
        else [
            *(poll.get(one) for one in ("voters", "counts", "_counts", "_all", "_hidden")),
            Counter(map(json.dumps, poll["_of"].values())),
        ]
        for poll_id, poll in run["polls"].items()
    }


def has_tied_file(recorded):
    return any(map(list_tied, recorded.values[0]["files"].values()))


def test_the_recorded_terms_have_tied_answers():
    assert any(map(has_tied_file, RECORDED))


@pytest.mark.parametrize("term, version", [*filter(has_tied_file, RECORDED)])
def test_a_recorded_term_is_untied_and_keeps_all_else(script, term, version, monkeypatch):
    monkeypatch.setenv("TZ", "UTC")
    with Laptop(script, term["state"], version=version) as laptop:
        laptop.files |= term["files"]
        before = laptop.room.state["_archive"]
        assert laptop.page("untieArchive") is True
        for run_id, item in laptop.room.state["_archive"].items():
            before[run_id]["about"].pop("tied", None)
            assert item["about"] == before[run_id]["about"]
            run = laptop.read(run_id)
            assert list_tied(run) == []
            assert list_contents(run) == list_contents(term["files"][run_id])
        check_tables(laptop, term["tables"], {})


def test_the_upgrade_unties_a_paused_run(seat, script):
    laptop = seat()
    laptop.vote("ada", "Timbuktu", 0)
    tied = laptop.room.state
    laptop.pause()
    state = laptop.room.state
    untied = dict(state["_paused"]["l0"])
    state["_paused"]["l0"].update(polls=tied["polls"], names=tied["lessons"]["l0"]["names"])
    with Laptop(script, state, version=8) as upgraded:
        paused = upgraded.room.state["_paused"]["l0"]
    assert (list_tied(paused), paused["names"]) == ([], untied["names"])
    assert list_contents(paused) == list_contents(untied)


def describe_numbered(run):
    """Return a run with its numbered ballots in a list, since the twins sort texts differently."""
    for poll in run["polls"].values():
        members = [poll.get(one, {}) for one in ("_of", "_at", "_history", "_held")]
        keys = {key for member in members for key in member if key[0] == "#"}
        ballots = [[member.pop(key, None) for member in members] for key in keys]
        poll["numbered"] = sorted(map(partial(json.dumps, sort_keys=True), ballots))
        poll["_approved"] = sorted(poll.get("_approved", ()))
    return run["polls"], run["names"]


@pytest.mark.parametrize("seed", range(INPUTS or 6))
def test_the_page_unties_as_the_server_does(school, seed, monkeypatch):
    monkeypatch.setattr("ftweb.testing.repeats.is_check_wanted", lambda: False)
    group = RandomClass(school, seed, ["single", "ranking", "text"])
    school.do("settings", names=False)
    group.quick_poll()
    group.play(60)
    school.do("select_poll", poll_id=None)
    school.do("keep_open", poll_id=None)
    state = school.room.state
    for poll in state["polls"].values():
        if seed % 2:
            poll.pop("_tickets", None)
    school.restart(state)
    by_page = school.page("untieRun", {"polls": state["polls"], "names": group.read_roll()})
    assert school.page("untieRun", by_page) == by_page
    school.do("select_lesson", **school.do("create_lesson", title="Other"))
    assert list_tied(state)
    assert describe_numbered(school.room.state["_paused"]["l0"]) == describe_numbered(by_page)
