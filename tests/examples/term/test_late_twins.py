"""The page adds late requests as the server would have taken them in time.

A random class loses its laptop, and its server goes on. The same requests are then added to the
laptop's state: to the finished run, and to the one in progress or paused. Handed in again, they
offer nothing. ``FTWEB_INPUTS=1000`` tries that many classes.

``is_comparable``, ``is_handed_in`` and ``NOT_ADDED`` have what differs on purpose, by
"Votes that only phones have" in ``docs/reference/recovery.md``.
"""

from collections import Counter
from functools import partial

import pytest

from tests.examples.term.inputs import INPUTS, find_spellings
from tests.examples.term.outages import RandomClass
from tests.examples.term.page import join_codes

NOT_ADDED = ["moderate"]
"""What a remote hid or approved is not added."""


@pytest.fixture(autouse=True)
def skip_trials(monkeypatch):
    """Other tests show that the handlers are repeatable, and each class here opens three rooms."""
    monkeypatch.setattr("ftweb.testing.repeats.is_check_wanted", lambda: False)


def list_students(roll, keys):
    """Return the names of the students who have these seats, and of those merged with them."""
    students, seats = roll.get("_students", {}), roll.get("_seats", {})
    counted = {key: one.get("into") or key for key, one in students.items()}
    wanted = {counted[seats[key]["student"]] for key in keys if key in seats}
    return [students[key]["name"] for key in students if counted[key] in wanted]


def is_comparable(stored, group, device, spellings, *, disowns):
    """Whether a phone may take a name, or lose its own, without a difference on purpose.

    Late requests take no seat away that the laptop has, and move no anonymous answer.
    """
    now = group.school.room.state
    before, roll = (state["lessons"]["l0"]["names"] for state in (stored, now))
    voted_before = {key for poll in stored["polls"].values() for key in poll["_of"]}
    taken = [one for one in group.requests if not one["refusal"]]
    voted = {one["device_id"] for one in taken if one["message"]["type"] == "vote"}

    def is_meant(names):
        return any(find_spellings(one) == spellings for one in names)

    fixed = {*before.get("_seats", ()), *(voted_before & roll["_of"].keys())}
    if device in fixed or is_meant([*list_students(roll, fixed), *roll.get("_removed", ())]):
        return False
    if device in voted | voted_before and is_meant(list_students(roll, roll.get("_seats", ()))):
        return False
    held = {pair for one in group.requests for pair in one["names"][1].items()}
    moved = [name for name, phones in Counter(name for _, name in held).items() if phones > 1]
    return not (disowns and (roll["_of"].get(device) in moved or is_meant(moved)))


def is_handed_in(request, how):
    """Whether a request reaches the page. Of those that were refused, only the malformed do.

    The page trusts that a phone has checked the others against what it knew. It cannot know that
    one which gave no name was only offered similar names.
    """
    type_, refusal = request["message"]["type"], request["refusal"]
    was_named, is_named = (request["device_id"] in names for names in request["names"])
    if refusal is None and (request["reply"] or {}).get("waits"):
        return False  # its line is not ticked at first, and this test ticks all
    if refusal is None:
        is_naming = type_ == "set_name" or (
            request["reply"] == {"accepted": True} and type_ != "vote"
        )
        return is_named or not is_naming
    if refusal == "answered_earlier":
        return how != "ended"  # a finished run takes it, and the earlier answer stands in the marks
    if refusal == "bad_name":
        return type_ == "set_name" and not was_named
    return refusal in (
        "bad_choice",
        "bad_message",
        "too_many_answers",
        "unknown_poll",
        "code_required",
    )


def check_nothing_is_offered_again(school, requests, draw, how):
    """Hand in the added requests again: all, and parts of them beside the list that had them."""
    # No phone has this refused vote, and without its list it would pass for the next student's.
    confirmed = [one for one in requests if one["refusal"] != "answered_earlier"]
    assert school.page("listLatePhones", {"again": confirmed}) == [], how
    cut = draw.randrange(len(requests) + 1)
    scattered = [one for one in requests if draw.random() < 0.5]
    for part in (requests, requests[:cut], requests[cut:], scattered):
        assert school.page("listLatePhones", {"again": part, "list": requests}) == [], how


def end_class(school):
    school.do("start_run", lesson_id="l0", name="9b")


def summarize(school, stored):
    """Return a finished run's ballots, counts, seats and marks. Parked keys have no meaning."""
    run = school.read(stored["run"]["id"])
    known = stored["lessons"]["l0"]["names"].get("_students", ())
    students, seats = join_codes(run["names"]), run["names"].get("_seats", {})
    owners = {key: seat["student"] for key, seat in seats.items()}
    summary = {"names": run["names"]["_of"]}
    for key in owners.values():
        members = (
            ("name",) if key in known else ("name", "code", "unlisted", "unapproved", "enrolled")
        )
        summary[key] = {one: students[key][one] for one in members if students[key].get(one)}
    for poll_id, poll in run["polls"].items():
        if poll["kind"] == "slide":
            continue  # the page adds questions only
        members = [poll.get(one, {}) for one in ("_of", "_left", "_held", "_upvoted")]
        if "ends" not in stored["polls"].get(poll_id, poll):
            members[1] = {}  # speed earns nothing in a poll that had no timer on the laptop
        ballots = [
            [owners.get(key, key.split("~")[-1]), *(one.get(key) for one in members)]
            for key in poll["_of"]
        ]
        summary[f"ballots of {poll_id}"] = sorted(ballots, key=str)
        summary[f"counts of {poll_id}"] = poll.get("_all", poll.get("_counts", poll["counts"]))
        members = ("voters", "_bytes", "named", "moderated", "rules", "round", "practice")
        summary[poll_id] = {one: poll.get(one) for one in members}
    return summary | {"term": school.page("term", "9a")}


@pytest.mark.parametrize("seed", range(INPUTS or 12))
def test_late_requests_count_as_those_in_time(school, seed):
    group = RandomClass(school, seed, school.page("listKinds"))
    group.play(group.draw.choice([0, 10, 25]))
    stored = group.lose_laptop()
    group.allows = partial(is_comparable, stored, group)
    group.play(80, without=NOT_ADDED)
    end_class(school)
    in_time = summarize(school, stored)
    for how in ("ended", "in progress" if seed % 3 else "paused"):
        school.restart(stored)
        requests = [one for one in group.requests if is_handed_in(one, how)]
        if how == "ended":
            end_class(school)
        elif how == "paused":
            school.do("create_lesson", tag="anothers")
            school.do("select_lesson", lesson_id="lanothers")
        school.page("addLateVotes", {"list": requests}, [], [one["device_id"] for one in requests])
        check_nothing_is_offered_again(school, requests, group.draw, how)
        if how != "ended":
            end_class(school)
        assert summarize(school, stored) == in_time, how
