"""Votes that phones hand in too late count in their lesson, as if they had come in time."""

import json
from itertools import combinations

import pytest

from ftweb.errors import RequestError
from tests.examples.test_voting_app import create
from tests.examples.test_voting_claims import RIGHT, WRONG


def ask(school, question, right=(False, True, False), **more):
    """Add a quiz question to the lesson. Return its id, and its key."""
    made = school.page("makeKey", list(right))
    members = {"options": [*"abc"], "key": made["key"], "open": False} | more
    return create(school.room, question=question, **members), made["opened"]


class Outage:
    """9a is at its first question when the laptop dies. Ada has answered, and Ben has not.

    Attributes:
        is_old: votes name neither their student nor their version, as those of ftweb 1.4.
        shown: by poll, the question as the phones have it, if not as the laptop has.
    """

    def __init__(self, school):
        self.school, self.requests, self.sent = school, [], []
        self.is_old, self.shown, self.names = False, {}, {"ada": "Ada", "ben": "Ben"}
        school.page("add", "9a", ["Ada", "Ben", "Cem"])
        (self.one, self.key), (self.two, _) = ask(school, "One"), ask(school, "Two")
        self.run = school.start("9a")
        school.tap("ada", "set_name", name="Ada")
        school.tap("ben", "set_name", name="Ben")
        school.do("open_poll", poll_id=self.one)
        school.tap("ada", "vote", poll_id=self.one, choice=WRONG)

    def note(self, phone, type_, /, reply=None, **members):
        """Add a request that only the phones have."""
        self.school.room.wait(1)
        is_remote = phone == "remote"
        message = {"type": type_, **({} if is_remote else {"run": self.run}), **members}
        if not self.is_old:
            message = self._describe_vote(phone, message) | message
        self._note_name(phone, message)
        self.requests.append(
            {"reason": "late", "device_id": self.device(phone), "presenter": is_remote}
            | {"at": self.school.do("clock"), "message": message, "reply": reply}
        )

    def _describe_vote(self, phone, message):
        if message["type"] not in ("vote", "withdraw_vote"):
            return {}
        poll_id, name = message["poll_id"], self.names.get(phone)
        members = {"student": {"name": name, "id": self.school.page("idOf", name)}} if name else {}
        shown = self.shown.get(poll_id) or self.school.room.state["_questions"].get(poll_id)
        if shown and message["type"] == "vote":
            members["version"] = {one: shown[one] for one in ("kind", "question", "options")}
        return members

    def _note_name(self, phone, message):
        if message["type"] == "set_name":
            self.names[phone] = message["name"]
        elif message["type"] in ("not_me", "enter_code"):
            self.names.pop(phone, None)

    def device(self, phone):
        return self.school.phone(phone).device_id

    def vote(self, poll_id, **choices):
        for phone, choice in choices.items():
            self.note(phone, "vote", poll_id=poll_id, choice=choice)

    def leave(self, how):
        self.school.room.wait(24 * 3600)
        if how == "ended":
            self.school.page("add", "9b", ["Zoe"])
            self.school.start("9b")
        elif how == "paused":
            self.school.do("create_lesson", tag="anothers")
            self.school.do("select_lesson", lesson_id="lanothers")

    def offer(self, **lists):
        phones = self.school.page("listLatePhones", lists or {"list": self.requests})
        return [(one["name"], one["added"], one["changed"], one["isUnproven"]) for one in phones]

    def list_doubts(self):
        phones = self.school.page("listLatePhones", {"list": self.requests})
        return [(one["name"], one.get("doubt")) for one in phones]

    def add(self, *unticked, ticked=()):
        self.school.before_send = self.sent.append
        devices = [[*map(self.device, phones)] for phones in (unticked, ticked)]
        self.school.page("addLateVotes", {"list": self.requests}, *devices)

    def read_answers(self, run=None):
        """Return each student's answer to the first question, from the table by student."""
        table = self.school.table("byStudent", run or self.run)
        return {
            name: next(row[heading] or "-" for heading in row if heading.endswith("One"))[-1]
            for name, row in table.items()
        }


@pytest.fixture
def outage(school):
    return Outage(school)


everywhere = pytest.mark.parametrize("how", ["ended", "paused", "in progress"])


def test_one_that_was_taken_back_or_unfinished_is_not_shown(outage):
    text = create(outage.school.room, kind="text", options=[])
    outage.vote(outage.one, ben=RIGHT)
    outage.note("ben", "withdraw_vote", poll_id=outage.one)
    outage.note("ada", "vote", poll_id=text, choice="Half a", unfinished=True)
    assert outage.offer() == [("Ada", 1, 0, False)]
    outage.add()
    assert outage.school.do("tally", poll_id=text) == {"poll_id": text, "counts": {}, "voters": 1}


@everywhere
@pytest.mark.parametrize("is_old", [False, True])
def test_they_go_to_the_right_students_once(outage, how, is_old):
    outage.is_old = is_old
    outage.vote(outage.one, ada=RIGHT, ben=RIGHT, cem=RIGHT, dua=WRONG)
    outage.vote(outage.one, ben=WRONG)
    outage.note("cem", "set_name", name="cem")
    outage.note("dua", "set_name", name="Dua", code="ABCDEF")
    outage.leave(how)
    assert outage.offer() == [
        ("Ada", 0, 1, False),
        ("Ben", 1, 0, False),
        ("Cem", 1, 0, True),
        ("Dua", 1, 0, True),
    ]
    outage.add()
    assert outage.read_answers() == {"Ada": "b", "Ben": "a", "Cem": "b", "Dua": "a"}
    assert outage.school.code_of("9a", "Dua") == "ABCDEF"
    assert outage.offer() == []
    assert outage.school.page("listLatePhones", {"again": outage.requests}) == []


def test_the_next_class_is_neither_disturbed_nor_told(outage, school):
    outage.note("dua", "set_name", name="Dua")
    outage.vote(outage.one, ben=RIGHT, dua=RIGHT)
    outage.leave("ended")
    school.do("open_poll", poll_id=outage.one)
    school.tap("zoe", "vote", poll_id=outage.one, choice=WRONG)
    before = school.phone("zoe").state
    outage.add()
    # Adding reserves ids, which no page shows.
    assert school.phone("zoe").state | {"created": 0} == before | {"created": 0}
    in_the_log = json.dumps([outage.sent, school.room.state])
    assert [one for one in ("Dua", "Ben", outage.device("ben")) if one in in_the_log] == []


@everywhere
def test_a_later_vote_and_the_teachers_mark_hold(outage, school, how):
    outage.vote(outage.one, ada="2", ben=RIGHT)
    school.room.wait(5)
    school.tap("ada", "vote", poll_id=outage.one, choice=RIGHT)
    school.page("setHandMark", outage.run, "Ben", "excused")
    outage.leave(how)
    marks = school.table("term", "9a")
    assert outage.offer() == [("Ben", 1, 0, False)]
    outage.add()
    assert outage.read_answers()["Ada"] == outage.read_answers()["Ben"] == "b"
    assert school.table("term", "9a")["Ben"] == marks["Ben"]


@everywhere
def test_the_questions_that_a_remote_asked_come_too(outage, school, how):
    outage.vote(outage.two, ben=RIGHT)  # nobody has asked it yet
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ada=RIGHT)
    quick = {"kind": "single", "question": "Quick", "options": ["y", "n"], "tag": "quickone"}
    outage.note("remote", "quick_poll", {"poll_id": "pquickone"}, **quick)
    outage.vote("pquickone", ben="1")
    outage.note("remote", "ask_again", {"poll_id": "pagainone"}, poll_id=outage.one)
    outage.vote("pagainone", ada=RIGHT)
    outage.leave(how)
    assert outage.offer() == [("Ada", 2, 0, False), ("Ben", 1, 0, False)]
    outage.add()
    school.start("9c")
    polls = school.read(outage.run)["polls"]
    assert {key: poll["voters"] for key, poll in polls.items()} == dict.fromkeys(
        [outage.one, outage.two, "pquickone", "pagainone"], 1
    )
    assert school.table("byStudent", outage.run)["Ada"]["Marks"] == 2
    school.page("reopen", outage.run)
    assert school.do("tally", poll_id="pquickone")["counts"] == {"0": 0, "1": 1}


def test_a_round_after_the_reveal_earns_no_marks(outage, school):
    outage.note("remote", "reveal", poll_id=outage.one, key=outage.key)
    outage.note("remote", "ask_again", {"poll_id": "pagainone"}, poll_id=outage.one)
    outage.vote("pagainone", ada=RIGHT)
    outage.leave("ended")
    outage.add()
    assert school.table("byStudent", outage.run)["Ada"]["Marks"] == 0


def test_a_class_that_a_remote_started_becomes_a_lesson_of_its_own(outage, school):
    first, outage.run = outage.run, "rnewclass"
    outage.note("remote", "start_run", lesson_id="l0", name="9c", tag="newclass")
    outage.note("remote", "open_poll", poll_id=outage.one)
    outage.note("eve", "set_name", name="Eve")
    outage.vote(outage.one, eve=RIGHT)
    outage.leave("ended")
    outage.add()
    assert outage.read_answers() == {"Eve": "b"}
    assert list(school.table("term", "9c")) == ["Eve"]
    assert "Eve" not in outage.read_answers(first)


@everywhere
def test_a_forger_is_shown_and_overrules_nobody(outage, how):
    outage.vote(outage.one, ben=RIGHT)
    outage.note("prank", "open_poll", poll_id=outage.two)
    for phone, name in (("prank", "Ada"), ("other", "Cem")):
        outage.note(phone, "set_name", name=name)
        outage.vote(outage.one, **{phone: RIGHT})
        outage.vote(outage.two, **{phone: RIGHT})
    for version in ("x", {"kind": 1}, {"kind": "single", "options": [1]}, {"kind": "single"}):
        outage.note("ada", "vote", poll_id=outage.one, choice="1", version=version)
    for choice in ("9", ["0"], {"a": 1}, None):
        outage.note("ada", "vote", poll_id=outage.one, choice=choice)
    outage.note("ada", "vote", poll_id="__proto__", choice="0")
    outage.note("other", "set_name", name="Nobody", run="rinvented")
    outage.leave(how)
    assert outage.list_doubts() == [("Ada", "overrides"), ("Ben", None), ("Cem", None)]
    outage.add("other")
    assert outage.read_answers() == {"Ada": "a", "Ben": "b"}
    assert outage.offer() == []


def test_a_tablet_that_changed_hands_counts_for_its_new_student(outage, school):
    outage.run = school.start("9a")
    school.tap("ben", "attend")
    school.do("open_poll", poll_id=outage.one)
    outage.note("ben", "not_me")
    outage.note("ben", "enter_code", {"accepted": True}, code=school.code_of("9a", "Cem").lower())
    outage.vote(outage.one, ben=RIGHT, ada=WRONG)
    outage.leave("ended")
    assert outage.offer() == [("Ada", 1, 0, False), ("Cem", 1, 0, False)]
    outage.add()
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", "Cem": "b"}


def test_a_deleted_student_does_not_come_back(outage, school):
    outage.note("cem", "set_name", name="Cem")
    outage.vote(outage.one, ben=RIGHT, cem=RIGHT)
    outage.leave("ended")
    for name in ("Ben", "Cem"):
        school.page("setDeleted", "9a", name, True)
    assert outage.offer() == []


def finish(outage, how):
    """Add the late votes, and return the run once it has ended."""
    outage.leave(how)
    outage.add()
    outage.school.start("9c")
    return outage.school.read(outage.run)


def prepare(outage, kind, **more):
    """Add a question to the lesson, which the remote then asks."""
    poll_id = create(outage.school.room, kind=kind, options=[], open=False, **more)
    outage.note("remote", "open_poll", poll_id=poll_id)
    return poll_id


@everywhere
def test_texts_are_cleaned_and_folded_as_in_time(outage, how):
    cloud = prepare(outage, "cloud")
    outage.vote(cloud, ada=["café", "cafe", "a\x85b"], ben=["\u3164"])
    assert finish(outage, how)["polls"][cloud]["counts"] == {"=cafe": 1, "=a b": 1}


@everywhere
def test_an_unfinished_text_waits_but_not_what_was_sent_before(outage, how):
    cloud = prepare(outage, "cloud")
    outage.vote(cloud, ada=["sun"])
    outage.note("ada", "vote", poll_id=cloud, choice=["sun", "mo"], unfinished=True)
    assert finish(outage, how)["polls"][cloud]["counts"] == {"=sun": 1}


@everywhere
def test_a_stored_ballot_can_be_taken_back(outage, how):
    outage.note("ada", "withdraw_vote", poll_id=outage.one)
    assert outage.offer() == [("Ada", 0, 1, False)]
    poll = finish(outage, how)["polls"][outage.one]
    assert (poll["_of"], poll["_counts"], poll["voters"]) == ({}, {}, 0)


@everywhere
def test_whoever_asked_first_is_the_author(outage, school, how):
    school.do("settings", names=True)
    asked = prepare(outage, "questions")
    outage.vote(asked, ada=["Why?"], ben=["Why?"])
    outage.vote(asked, ada=["Why?", "How?"])
    assert finish(outage, how)["polls"][asked]["_upvoted"] == {outage.device("ben"): [0]}


@everywhere
def test_a_written_answer_in_a_quiz_is_named_and_secret_in_each_round(outage, school, how):
    text = prepare(outage, "text")
    outage.note("remote", "ask_again", {"poll_id": "pagainone"}, poll_id=text)
    outage.vote("pagainone", ada="Because")
    polls = finish(outage, how)["polls"]
    assert polls[text]["named"] is polls["pagainone"]["named"] is True
    assert (polls["pagainone"]["counts"], polls["pagainone"]["_counts"]) == ({}, {"=Because": 1})


@everywhere
def test_a_further_round_stays_anonymous_and_hides_what_was_hidden(outage, school, how):
    text = create(school.room, kind="text", options=[], weight=0)
    school.do("moderate", poll_id=text, answer="rude", show=False)
    school.do("edit_poll", poll_id=text, kind="text", question="Why?")  # no longer left out
    outage.note("remote", "ask_again", {"poll_id": "pagainone"}, poll_id=text)
    outage.vote("pagainone", ada="Rude!", ben="fine")
    poll = finish(outage, how)["polls"]["pagainone"]
    assert (poll["named"], poll["counts"]) == (False, {"=fine": 1})


@everywhere
def test_a_further_round_is_timed_and_marked_unless_the_class_had_answered(outage, school, how):
    timed, key = ask(school, "Timed", seconds=16)
    outage.note("remote", "open_poll", poll_id=timed)
    outage.note("remote", "reveal", poll_id=timed, key=key)
    outage.note("remote", "ask_again", {"poll_id": "pagainone"}, poll_id=timed)
    school.room.wait(2)
    outage.vote("pagainone", ada=RIGHT)
    poll = finish(outage, how)["polls"]["pagainone"]
    assert (poll["practice"], poll["_left"]) == (False, {outage.device("ada"): round(13 / 16, 3)})


@everywhere
def test_an_empty_round_that_is_opened_after_the_reveal_is_for_practice(outage, school, how):
    again = school.do("ask_again", poll_id=outage.one)["poll_id"]
    outage.note("remote", "reveal", poll_id=outage.one, key=outage.key)
    outage.note("remote", "open_poll", poll_id=again)
    outage.vote(again, ada=RIGHT)
    finish(outage, how)
    assert school.table("byStudent", outage.run)["Ada"]["Marks"] == 0


@everywhere
def test_a_newcomer_is_enrolled_as_in_time(outage, school, how):
    school.do("settings", moderated=True)
    outage.note("dua", "set_name", name="Dua")
    outage.note("dua", "set_code", code="BCD234")
    outage.vote(outage.one, dua=WRONG)
    outage.note("other", "enter_code", {"accepted": True}, code="bcd-\u0662\u0663\u0664")
    outage.vote(outage.one, other=RIGHT)
    run = finish(outage, how)
    assert run["names"]["_of"][outage.device("other")] == "Dua"
    dua = run["names"]["_students"][school.page("idOf", "Dua")]
    assert (dua["unapproved"], dua["unlisted"], dua["enrolled"]) == (True, True, run["date"])
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", "Dua": "b"}


@everywhere
def test_a_tablet_that_its_student_has_left_counts_for_the_next(outage, school, how):
    outage.note("own", "enter_code", {"accepted": True}, code=school.code_of("9a", "Ada"))
    outage.note("ada", "set_name", name="Cem")
    outage.vote(outage.one, ada=RIGHT)
    finish(outage, how)
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", "Cem": "b"}


def share_tablet(outage):
    """Dua answers on a tablet and goes on with her own phone. Then Cem answers on the tablet."""
    outage.note("tablet", "set_name", name="Dua")
    outage.note("tablet", "set_code", code="BCD234")
    outage.vote(outage.one, tablet=WRONG)
    outage.note("own", "enter_code", {"accepted": True}, code="BCD234")
    outage.note("tablet", "set_name", name="Cem")
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, tablet=RIGHT)


@everywhere
def test_no_part_of_a_shared_tablets_requests_is_offered_again(outage, how):
    share_tablet(outage)
    outage.leave(how)
    outage.add()
    for size in range(1, len(outage.requests) + 1):
        for part in combinations(outage.requests, size):
            assert outage.offer(again=part, list=outage.requests) == [], part
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", "Cem": "-", "Dua": "a"}


@everywhere
def test_its_next_student_gets_no_added_answer_once_the_first_list_is_deleted(outage, how):
    share_tablet(outage)
    outage.leave(how)
    outage.add()
    assert outage.offer(again=outage.requests) == []
    assert outage.offer(again=outage.requests[1:]) == []


@everywhere
def test_added_answers_stay_nameless_or_with_the_student_who_left_the_tablet(outage, school, how):
    outage.note("tablet", "set_name", name="Dua")
    outage.note("tablet", "set_code", code="BCD234")
    outage.vote(outage.one, tablet=WRONG)
    outage.note("own", "enter_code", {"accepted": True}, code="BCD234")
    outage.vote(outage.one, own=RIGHT)
    outage.note("tablet", "set_name", name="Eve")
    outage.note("spare", "set_name", name="Cem")
    outage.note("cem", "enter_code", {"accepted": True}, code=school.code_of("9a", "Cem"))
    outage.vote(outage.one, spare=RIGHT)
    outage.leave(how)
    outage.add()
    assert outage.offer(again=outage.requests) == []


@everywhere
def test_an_added_removal_does_not_take_the_name_that_came_after_it(outage, how):
    outage.note("tablet", "set_name", name="Rude")
    outage.note("remote", "remove_name", device_id=outage.device("tablet"))
    outage.note("tablet", "set_name", name="Cem")
    outage.vote(outage.one, tablet=RIGHT)
    outage.leave(how)
    outage.add()
    assert outage.offer(again=outage.requests) == []


@everywhere
@pytest.mark.parametrize("repeated", [0, 3])
def test_a_later_list_adds_only_its_news_for_whoever_had_the_tablet(outage, school, how, repeated):
    outage.note("ben", "not_me")
    outage.note("ben", "set_name", name="Cem")
    outage.vote(outage.one, ben=RIGHT)
    first = outage.requests.copy()
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ben=RIGHT)
    outage.leave(how)
    school.page("addLateVotes", {"first": first})
    second = outage.requests[len(first) - repeated :]
    assert outage.offer(first=first, second=second) == [("Cem", 1, 0, False)]


def test_what_she_has_left_out_is_not_offered_from_another_list(outage):
    outage.note("prank", "set_name", name="Cem")
    outage.vote(outage.one, prank=RIGHT, ben=RIGHT)
    outage.add("prank")
    assert outage.offer(list=outage.requests, again=outage.requests) == []


@everywhere
def test_a_student_changes_an_answer_that_she_gave_on_an_earlier_phone(outage, school, how):
    school.tap("own", "enter_code", code=school.code_of("9a", "Ada"))
    outage.vote(outage.one, own=RIGHT)
    finish(outage, how)
    assert outage.read_answers()["Ada"] == "b"


@everywhere
def test_she_takes_back_the_answers_of_both_her_phones(outage, school, how):
    school.tap("ben", "vote", poll_id=outage.one, choice=WRONG)
    school.tap("own", "vote", poll_id=outage.one, choice=RIGHT)
    school.tap("own", "enter_code", code=school.code_of("9a", "Ben"))
    outage.note("own", "withdraw_vote", poll_id=outage.one)
    finish(outage, how)
    assert outage.read_answers()["Ben"] == "-"


def test_what_a_nameless_phone_took_back_is_not_her_answer(outage, school):
    outage.note("cem", "set_name", name="Cem")
    outage.vote(outage.one, cem=RIGHT, own=WRONG)
    outage.note("own", "withdraw_vote", poll_id=outage.one)
    outage.note("own", "enter_code", {"accepted": True}, code=school.code_of("9a", "Cem"))
    finish(outage, "ended")
    assert outage.read_answers()["Cem"] == "b"


def test_no_name_is_taken_where_codes_are_required(outage, school):
    school.do("require_codes", name="9a", on=True)
    outage.note("prank", "set_name", name="Cem")
    assert outage.offer() == []


def test_whoever_has_a_late_answer_cannot_say_not_me(outage, school):
    outage.vote(outage.one, ben=WRONG)
    outage.add()
    with pytest.raises(RequestError, match="Only your teacher"):
        school.tap("ben", "not_me")


def test_an_answer_from_an_earlier_sitting_stands(outage, school):
    outage.run = school.page("goOn", outage.run)
    school.tap("ada", "attend")
    school.do("open_poll", poll_id=outage.one)
    outage.vote(outage.one, ada=RIGHT)
    assert outage.offer() == []
    finish(outage, "ended")
    assert outage.read_answers()["Ada"] == "a"


@everywhere
def test_a_full_poll_takes_those_for_which_it_has_room(outage, school, how):
    text = create(school.room, kind="text", options=[])
    state = school.room.state
    state["polls"][text]["_bytes"] = 299_995
    school.restart(state)
    outage.vote(text, ada="Too long", ben="Fits")
    assert finish(outage, how)["polls"][text]["_of"] == {outage.device("ben"): "Fits"}


def test_a_changed_answer_counts_after_a_student_was_deleted_for_good(outage, school):
    outage.vote(outage.one, ada=RIGHT)
    outage.leave("ended")
    school.page("setDeleted", "9a", "Ben", True)
    school.page("erase", "9a", "Ben")
    outage.add()
    assert outage.read_answers() == {"Ada": "b"}


def edit(outage, poll_id, options, **more):
    """Give a question other options on the laptop."""
    outage.school.room.wait(5)
    text = outage.school.room.state["_questions"][poll_id]["question"]
    key = outage.school.page("makeKey", [True, False, False])["key"]
    members = {"kind": "single", "question": text, "options": [*options], "key": key}
    outage.school.do("edit_poll", poll_id=poll_id, **members, **more)


def replay(outage):
    """Run the requests again as a merge does. Only those that are refused stay in the list."""
    school, refused = outage.school, []
    phones = {outage.device(one): school.phone(one) for one in ("ada", "ben", "eve")}
    for one in outage.requests:
        page = school.teacher if one["presenter"] else phones[one["device_id"]]
        try:
            page.send(one["message"], replayed=True, accepted_at=one["at"])
        except RequestError:
            refused.append(one | {"reason": "changed"})
    outage.requests = refused


def list_uncounted(outage):
    return outage.school.page("listUncounted", {"list": outage.requests})


def list_chosen(run, poll_id):
    poll = run["polls"].get(poll_id, {"_of": {}})
    return [poll["options"][int(choice)] for choice in poll["_of"].values()]


anywhere = pytest.mark.parametrize("how", ["ended", "paused", "in progress", "replayed"])


@anywhere
def test_a_vote_follows_its_option_to_another_place(outage, how):
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ada="1", ben="1")
    edit(outage, outage.two, "bac")
    if how == "replayed":
        replay(outage)
    assert list_chosen(finish(outage, how), outage.two) == ["b", "b"]


@anywhere
def test_votes_from_after_the_laptop_has_swapped_two_options_keep_their_text(outage, school, how):
    outage.shown[outage.two] = school.room.state["_questions"][outage.two]
    edit(outage, outage.two, "bac")
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ada="1", ben="1")
    if how == "replayed":
        replay(outage)
    assert list_chosen(finish(outage, how), outage.two) == ["b", "b"]


@pytest.mark.parametrize("how", ["ended", "in progress", "replayed"])
def test_a_vote_for_an_option_that_is_gone_counts_for_no_other(outage, how):
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ada="1", ben="2")
    edit(outage, outage.two, "axc")
    if how == "replayed":
        replay(outage)
    assert list_uncounted(outage) == [{"edited": {outage.two: "Two"}, "hasDeleted": False}]
    assert list_chosen(finish(outage, how), outage.two) == ["c"]


def test_a_vote_without_a_version_is_not_counted_by_place_after_an_edit(outage):
    outage.is_old = True
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ada="1")
    edit(outage, outage.two, "bac")
    assert list_uncounted(outage) == [{"edited": {outage.two: "Two"}, "hasDeleted": False}]
    assert list_chosen(finish(outage, "ended"), outage.two) == []


@pytest.mark.parametrize("how", ["ended", "replayed"])
def test_a_vote_outlasts_an_edit_that_had_to_fit_other_ballots(outage, how):
    outage.vote(outage.one, ben="1")
    edit(outage, outage.one, ["a", "bee", "c"])
    if how == "replayed":
        replay(outage)
        assert outage.requests == []
    assert list_chosen(finish(outage, how), outage.one) == ["a", "bee"]


def test_a_vote_outlasts_an_edit_after_its_class_has_ended(outage, school):
    school.do("open_poll", poll_id=outage.two)
    outage.vote(outage.two, ben="1")
    outage.leave("ended")
    edit(outage, outage.two, "bac")
    assert list_chosen(finish(outage, "in progress"), outage.two) == ["b"]


def test_a_vote_for_options_that_the_remote_has_moved_keeps_its_text(outage):
    outage.shown[outage.two] = {"kind": "single", "question": "Two", "options": [*"bac"]}
    outage.note("remote", "edit_poll", poll_id=outage.two, **outage.shown[outage.two])
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ben="0")
    assert list_chosen(finish(outage, "ended"), outage.two) == ["b"]


def test_a_scripts_vote_is_replayed_whatever_was_edited(outage):
    outage.is_old = True
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ben="1")
    del outage.requests[-1]["message"]["run"]
    edit(outage, outage.two, "bac")
    replay(outage)
    assert outage.requests == []


@everywhere
def test_answers_to_a_deleted_question_are_mentioned(outage, school, how):
    outage.note("remote", "open_poll", poll_id=outage.two)
    outage.vote(outage.two, ben=RIGHT)
    school.do("delete_poll", poll_id=outage.two)
    outage.leave(how)
    assert list_uncounted(outage) == [{"edited": {}, "hasDeleted": True}]
    outage.add()
    assert list_uncounted(outage) == []


@pytest.mark.parametrize("how", ["ended", "paused", "in progress", "replayed"])
def test_a_name_that_the_laptop_got_in_another_spelling_is_one_student(outage, school, how):
    outage.note("eve", "set_name", name="Zoé", ask=True)
    outage.vote(outage.one, eve=RIGHT)
    school.tap("second", "set_name", name="zoe", ask=True)
    if how == "replayed":
        replay(outage)
    finish(outage, how)
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", "zoe": "b"}


@pytest.mark.parametrize("how", ["ended", "paused", "in progress"])
@pytest.mark.parametrize("name", ["Zoé", "zoe"])
def test_a_replayed_ballot_of_her_other_phone_leaves_the_totals(outage, school, name, how):
    outage.is_old = True  # a vote that names its student is not replayed on a nameless phone
    outage.note("eve", "set_name", name="Zoé", ask=True)
    outage.vote(outage.one, eve=RIGHT)
    school.room.wait(1)
    school.tap("second", "set_name", name=name, ask=True)
    school.tap("second", "vote", poll_id=outage.one, choice=WRONG)
    replay(outage)
    run = finish(outage, how)
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", name: "a"}
    assert list_chosen(run, outage.one) == ["a", "a"]
    assert run["polls"][outage.one]["voters"] == 2


def test_two_further_phones_of_hers_do_not_cancel_each_other(outage, school):
    school.tap("second", "set_name", name="Zoé", ask=True)
    for phone in ("eve", "third"):
        outage.note(phone, "set_name", name="Zoé", ask=True)
        school.tap(phone, "vote", poll_id=outage.one, choice=RIGHT)
    finish(outage, "in progress")
    assert outage.read_answers()["Zoé"] == "b"


def test_a_namesake_who_has_declined_the_offer_stays_apart(outage):
    outage.note("eve", "set_name", name="Adá", ask=True)
    outage.note("eve", "set_name", name="Adá")
    outage.vote(outage.one, eve=RIGHT)
    finish(outage, "ended")
    assert outage.read_answers() == {"Ada": "a", "Adá": "b", "Ben": "-"}


@everywhere
def test_a_vote_from_before_the_reveal_counts_and_one_from_after_it_is_asked(outage, school, how):
    school.do("close_poll", poll_id=outage.one)
    outage.vote(outage.one, ada="2")
    school.room.wait(1)
    school.do("reveal", poll_id=outage.one, key=outage.key)
    outage.vote(outage.one, ada=RIGHT, ben=RIGHT)
    outage.leave(how)
    assert outage.list_doubts() == [("Ada", None), ("Ada", "afterReveal"), ("Ben", "afterReveal")]
    outage.add(ticked=["ben"])
    assert outage.read_answers() == {"Ada": "c", "Ben": "b"}


@everywhere
@pytest.mark.parametrize("is_finale", [False, True])
def test_the_remotes_reveal_voids_the_laptops_later_votes(outage, school, how, is_finale):
    outage.vote(outage.one, ben=WRONG)
    if is_finale:
        outage.note("remote", "show_finale", keys={outage.one: outage.key}, run=outage.run)
    else:
        outage.note("remote", "reveal", poll_id=outage.one, key=outage.key, run=outage.run)
    school.room.wait(1)
    school.tap("ada", "vote", poll_id=outage.one, choice=RIGHT)
    outage.leave(how)
    outage.add()
    assert outage.read_answers() == {"Ada": "a", "Ben": "a"}
    if how == "in progress":
        assert school.room.state["polls"][outage.one]["status"] == "closed"


@pytest.mark.parametrize("is_ticked", [True, False])
def test_a_reveal_alone_is_offered_if_it_changes_answers(outage, school, is_ticked):
    outage.note("remote", "reveal", poll_id=outage.one, key=outage.key, run=outage.run)
    school.room.wait(1)
    school.tap("ada", "vote", poll_id=outage.one, choice=RIGHT)
    lists = {"list": outage.requests}
    assert [one["voided"] for one in school.page("listLatePhones", lists)] == [1]
    school.page("addLateVotes", lists, [] if is_ticked else [""])
    outage.vote(outage.one, ben=RIGHT)
    outage.add(ticked=["ben"])
    assert outage.read_answers() == {"Ada": "a" if is_ticked else "b", "Ben": "b"}


def test_what_a_remote_did_in_another_class_changes_nothing(outage, school):
    outage.note("remote", "reveal", poll_id=outage.one, key=outage.key, run="rother")
    outage.note("remote", "open_poll", poll_id=outage.two, run="rother")
    outage.vote(outage.one, ben=RIGHT)
    assert list(finish(outage, "ended")["polls"]) == [outage.one]
    assert outage.read_answers()["Ben"] == "b"


@everywhere
@pytest.mark.parametrize("is_taken_back", [False, True])
def test_a_question_that_a_remote_gave_counts_if_all_left_it_blank(
    outage, school, how, is_taken_back
):
    outage.vote(outage.one, ben=RIGHT)
    outage.note("remote", "open_poll", poll_id=outage.two)
    if is_taken_back:
        outage.note("remote", "take_back", poll_id=outage.two)
    finish(outage, how)
    percent = school.table("term", "9a")["Ben"]["Percent"]
    assert percent == (100 if is_taken_back else 50)


def test_a_phone_that_only_typed_her_name_is_not_shown_her_late_answer(outage, school):
    school.tap("prank", "set_name", name="Cem")
    school.tap("prank", "vote", poll_id=outage.one, choice=WRONG)
    outage.note("cem", "enter_code", {"accepted": True}, code=school.code_of("9a", "Cem"))
    outage.vote(outage.one, cem=RIGHT)
    outage.add()
    assert outage.read_answers()["Cem"] == "b"
    assert "mine" not in school.phone("prank").state["polls"][outage.one]
    assert school.room.state["polls"][outage.one]["voters"] == 2


def test_a_vote_says_whose_it_is_without_the_request_that_named_her(outage):
    outage.names |= {"tablet": "Cem", "ada": "Dua"}
    outage.vote(outage.one, tablet=RIGHT, ada="2")
    finish(outage, "ended")
    assert outage.read_answers() == {"Ada": "a", "Ben": "-", "Cem": "b", "Dua": "c"}


def test_a_scripts_late_ballot_may_name_the_one_that_it_replaces(outage, school):
    school.room.wait(1)
    ballot = {"choice": RIGHT, "at": school.do("clock"), "replaces": WRONG}
    cast = {outage.device("ada"): ballot}
    school.do("add_late_ballots", run_id=outage.run, poll_id=outage.one, cast=cast)
    assert outage.read_answers()["Ada"] == "b"


@everywhere
@pytest.mark.parametrize("late", ["counted", "left out", "none"])
def test_a_key_that_a_remote_has_shown_earns_nothing_in_a_later_sitting(outage, school, how, late):
    if late != "none":
        outage.vote(outage.one, ada=RIGHT)
    outage.note("remote", "reveal", poll_id=outage.one, key=outage.key, run=outage.run)
    if late == "left out":
        outage.note("remote", "open_poll", poll_id=outage.two, run=outage.run)
    outage.leave(how)
    assert len(outage.offer()) == 1
    outage.add(*["ada"] * (late == "left out"))
    assert outage.offer() == []
    school.start("9c")
    assert list(school.read(outage.run)["polls"]) == [outage.one]
    school.page("goOn", outage.run)
    school.tap("ben", "attend")
    school.do("open_poll", poll_id=outage.one)
    school.tap("ben", "vote", poll_id=outage.one, choice=RIGHT)
    term = school.table("term", "9a")
    assert (term["Ada"]["Marks"], term["Ben"]["Marks"]) == (late == "counted", 0)


@everywhere
def test_a_question_whose_answers_are_left_out_keeps_only_its_reveal(outage, school, how):
    outage.note("remote", "open_poll", poll_id=outage.two, run=outage.run)
    outage.vote(outage.two, ada=RIGHT)
    outage.note("remote", "reveal", poll_id=outage.two, key="", run=outage.run)
    outage.leave(how)
    outage.add("ada")
    school.start("9c")
    assert school.table("term", "9a")["Ada"]["Possible marks"] == 1
    school.page("goOn", outage.run)
    school.tap("ben", "attend")
    school.do("open_poll", poll_id=outage.two)
    school.tap("ben", "vote", poll_id=outage.two, choice=RIGHT)
    assert school.table("term", "9a")["Ben"]["Marks"] == 0
