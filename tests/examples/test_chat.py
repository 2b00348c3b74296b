"""The chat without a browser: its handlers, and its invariants in the simulator."""

from __future__ import annotations

import itertools
import re
import shutil
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from pathlib import Path
from typing import Any

import msgspec
import pytest

from ftweb.errors import RequestError
from ftweb.files.manifest import describe, find_manifests
from ftweb.limits import STATE_BYTES
from ftweb.rejoin.replay import Replay
from ftweb.simulation.checks.authors_app import AuthorsApp
from ftweb.simulation.schedule.plan import Plan, draw_apart, draw_cut_off, draw_plan
from ftweb.simulation.schedule.run import run
from ftweb.testing import play
from ftweb.testing.room import Page, Room
from tests.examples.conftest import EXAMPLES, refused, teacher

CHAT = EXAMPLES / "chat"
NONCES = itertools.count()


@pytest.fixture
def room() -> Iterator[Room]:
    with play(CHAT) as made:
        yield made


def claim(name: str, at: float = 100) -> dict[str, Any]:
    return {"type": "register", "name": name, "key": "0" * 64, "at": at}


def join(room: Room, *names: str) -> list[Page]:
    pages = [room.join(name, presenter=name == "teacher") for name in names]
    for page, name in zip(pages, names, strict=True):
        page.send(claim(name))
    return pages


def new(kind: str, **members: Any) -> dict[str, Any]:
    return {"type": kind, "nonce": f"{next(NONCES):012}", "at": 100, **members}


def post(text: str) -> dict[str, Any]:
    return new("post", text=text)


def whisper(to: Page, size: int = 1) -> dict[str, Any]:
    return new("whisper", to=to.device_id, sealed="a" * size, copy="b" * size)


def receipt(key: str, reached: str = "read") -> dict[str, Any]:
    return {"type": "receipt", "messages": [key], "reached": reached}


def send(page: Page, request: dict[str, Any]) -> str:
    """Send a message and return its id."""
    page.send(request)
    return f"{page.device_id}:{request['nonce']}"


def texts(page: Page) -> list[str]:
    return [message["text"] for message in page.state["log"].values()]


def person(page: Page) -> Any:
    return page.state["people"][page.device_id]


def flood(page: Page, requests: Iterator[dict[str, Any]]) -> tuple[int, str]:
    """How many are accepted, and why the next one is not."""
    for accepted, request in enumerate(requests):
        try:
            page.send(request)
        except RequestError as error:
            return accepted, error.code
    raise AssertionError("Nothing was refused.")


# --- names ----------------------------------------------------------------------------------------


@pytest.mark.parametrize("name", ["Ada", "ADA", " a.d a ", "Ａｄａ", "Ada\ufe0f", "Ada\u3164"])
def test_a_backdated_registration_steals_no_name(room: Room, name: str) -> None:
    join(room, "Ada")
    room.change_host()
    assert refused(room.join("prankster"), claim(name, at=0)) == "name_taken"
    assert refused(room.join("Ada"), claim("Eve")) == "already_named"


@pytest.mark.parametrize(
    "name", ["", " .", "\u3164", "a\nb", "\u202eadA", "Bo (moderator)", "Bo （ Mode\u200brator）"]
)
def test_names_that_mislead_are_refused(room: Room, name: str) -> None:
    assert refused(room.join("prankster"), claim(name)) == "bad_name"


def test_names_in_other_scripts(room: Room) -> None:
    assert all(person(page)["named"] for page in join(room, "ليلى", "प्रिया", "李明", "Zoë O’Neil"))


@pytest.mark.parametrize(
    "name", ["ジョン・スミス", "Gal·la", "ශ්\u200dරී", "Doe, Sam", "Sam (Group 2)", "Zoë 🙂"]
)
def test_a_name_stays_as_typed(room: Room, name: str) -> None:
    assert person(*join(room, name))["name"] == name
    assert refused(room.join("prankster"), claim(name + "\u200b!")) == "name_taken"


def test_code_keeps_its_indentation(room: Room) -> None:
    (ada,) = join(room, "Ada")
    ada.send(post("\n    a()\nb()\n"))
    assert texts(ada) == ["    a()\nb()"]


@pytest.mark.parametrize("later", [100, 101])
@pytest.mark.parametrize("winner_is_replayed", [False, True])
def test_the_earlier_name_wins_whichever_half_survives(
    room: Room, later: int, winner_is_replayed: bool
) -> None:
    """The ids settle a tie, and nothing else."""
    pages = room.join("one"), room.join("two")
    winner, loser = sorted(pages, key=lambda page: page.device_id, reverse=later > 100)
    for replayed, page in enumerate((loser, winner) if winner_is_replayed else (winner, loser)):
        page.send(claim("Sam", 100 if page is winner else later), replayed=bool(replayed))
        page.send(post(f"half {replayed}"), replayed=bool(replayed))
    assert (person(winner)["named"], person(loser)["named"]) == (True, False)
    assert refused(loser, claim("Sam", 0)) == "name_taken"
    loser.send(claim("Samira"))
    assert person(loser)["named"]
    assert texts(room.join("latecomer")) == ["half 0", "half 1"]


def ask_for(name: str) -> dict[str, Any]:
    return {"type": "claim_name", "name": name, "key": "1" * 64}


def give(name: str, to: Page) -> dict[str, Any]:
    return {"type": "give_name", "name": name, "device": to.device_id}


def test_a_name_is_given_back_in_a_closed_chat_and_nothing_moves_with_it(room: Room) -> None:
    old, bo = join(room, "Ada", "Bo")
    posted, private = send(old, post("mine")), send(bo, whisper(old))
    teacher(room).send({"type": "set_rule", "rule": "newcomers", "on": False})
    ada = room.join("new phone")
    ada.send(ask_for("ada"))
    assert refused(ada, post("too early")) == "unknown_person"
    assert refused(ada, give("ada", ada)) == "presenters_only"
    room.change_host()
    teacher(room).send(give("ada", ada))
    ada.send(post("back"))
    assert (person(old)["named"], person(ada)["named"]) == (False, True)
    assert (person(ada)["key"], person(ada)["presenter"]) == ("1" * 64, False)
    assert ada.state["log"][posted]["by"] == old.device_id
    assert (list(old.state["mine"]), ada.state["mine"]) == ([private], {})
    assert refused(teacher(room), give("ada", ada)) == "no_claim"


def test_a_prankster_cannot_take_a_given_name_again(room: Room) -> None:
    prankster, ada = join(room, "Ada", "Ada 2")
    ada.send(ask_for("Ada"))
    teacher(room).send(give("Ada", ada))
    assert refused(prankster, claim("Ada")) == "name_taken"
    prankster.send(claim("Ada", at=0), replayed=True)
    prankster.send(claim("Eve"))
    assert room.state["_names"] == {"ada": ada.device_id, "eve": prankster.device_id}
    assert "ruling" not in person(prankster)


def test_claims_that_are_refused(room: Room) -> None:
    *_, eve = join(room, "Ada", "Bo", "Eve")
    for name, code in (("Cy", "name_free"), ("Eve", "already_named"), ("\u202eAda", "bad_name")):
        assert refused(eve, ask_for(name)) == code
    for name in ("Ada", "Bo"):  # swapped while the moderator decides
        eve.send(ask_for(name))
    assert refused(teacher(room), give("Ada", eve)) == "no_claim"
    teacher(room).send({"type": "mute", "device": eve.device_id, "muted": True})
    assert refused(eve, ask_for("Ada")) == "muted"


def test_a_flood_of_claims_is_declined_at_once_and_no_number_returns(room: Room) -> None:
    _, bo = join(room, "Ada", "Bo")
    for number in range(50):
        room.join(f"window {number}").send(ask_for("Ada"))
    assert refused(bo, ask_for("Ada")) == "too_many_claims"
    decline = {"type": "decline_claims", "devices": list(room.state["claims"]["_of"])}
    assert refused(bo, decline) == "presenters_only"
    teacher(room).send(decline)
    bo.send(ask_for("Ada"))
    assert bo.state["claims"]["mine"]["number"] == 51


# --- messages -------------------------------------------------------------------------------------


def test_a_private_message_reaches_two_devices_and_only_one_confirms_it(room: Room) -> None:
    ada, bo, eve = join(room, "Ada", "Bo", "Eve")
    key = send(ada, whisper(bo))
    room.change_host()
    assert [page.state["mine"][key]["sealed"] for page in (ada, bo)] == ["b", "a"]
    assert key not in str(eve.state)
    assert refused(bo, {"type": "withdraw", "message": key}) == "cannot_withdraw"
    for page, reached, shown in (
        (eve, "read", "sent"),
        (ada, "read", "sent"),
        (bo, "delivered", "delivered"),
        (bo, "read", "read"),
        (bo, "delivered", "read"),
    ):
        page.send(receipt(key, reached))
        assert ada.state["mine"][key]["state"] == shown
    assert refused(ada, {"type": "withdraw", "message": key}) == "cannot_withdraw"


def test_a_replayed_receipt_does_not_cover_the_other_halfs_posts(room: Room) -> None:
    ada, bo = join(room, "Ada", "Bo")
    first, second = send(ada, post("one")), send(ada, post("two"))
    bo.send(receipt(second), replayed=True)
    bo.send(receipt(second, "delivered"))
    bo.send(receipt(first))
    assert bo.state["private"]["mine"] == {"muted": False, "delivered": 2, "read": 1}
    assert bo.state["receipts"] == {"delivered": {"2": 1}, "read": {"1": 1}}


def test_an_old_status_is_logged_with_its_time_and_replaces_no_newer_one(room: Room) -> None:
    (ada,) = join(room, "Ada")
    ada.send(new("report", status="help", at=200))
    ada.send(new("report", status="ok", at=150), replayed=True)
    assert person(ada)["status"] == "help"
    assert [one["at"] for one in ada.state["log"].values()] == [int(room.time), 150]


def test_a_post_and_its_file_are_hidden_until_they_are_approved(room: Room) -> None:
    ada, bo, boss = join(room, "Ada", "Bo", "teacher")
    boss.send({"type": "set_rule", "rule": "approval", "on": True})
    file = describe("a.txt", "text/plain", [b"a"], chunk_bytes=1 << 20)
    good, rude = send(ada, post("good") | {"file": file.to_dict()}), send(ada, post("rude"))
    boss.send(post("first"))
    assert not list(find_manifests(bo.state))
    assert refused(ada, {"type": "withdraw", "message": good}) == "cannot_withdraw"
    for key, approved in ((good, True), (good, True), (rude, False), (rude, True)):
        boss.send({"type": "review", "message": key, "approved": approved})
    assert texts(bo) == ["first", "good"]
    assert list(find_manifests(bo.state)) == [file]
    assert "rude" not in str(bo.state)


def test_rules_and_refusals(room: Room) -> None:
    ada, bo, boss = join(room, "Ada", "Bo", "teacher")
    for kind in ("set_rule", "review", "remove", "mute"):
        assert refused(ada, {"type": kind}) == "presenters_only"
    for rule in ("private", "newcomers"):
        boss.send({"type": "set_rule", "rule": rule, "on": False})
    boss.send({"type": "mute", "device": bo.device_id, "muted": True})
    ada.send(once := whisper(boss))
    huge = describe("a", "a/b", [], chunk_bytes=1 << 20).to_dict()
    huge |= {"size": 65 << 20, "chunks": ["0" * 64] * 65}
    for page, request, code in (
        (ada, once, "nonce_used"),
        (ada, whisper(bo), "no_private"),
        (ada, post(" "), "empty_message"),
        (ada, new("post", file={}), "bad_file"),
        (ada, new("post", file=huge), "file_too_large"),
        (bo, post("hello"), "muted"),
        (room.join("Cy"), claim("Cy"), "no_newcomers"),
        (room.join("Cy"), post("hello"), "unknown_person"),
    ):
        assert refused(page, request) == code


def test_the_readme_has_every_request_and_refusal() -> None:
    words = re.findall(r'(?:Refusal|server\.on)\("(\w+)"', (CHAT / "app.py").read_text("utf-8"))
    assert set(words) <= set(re.findall(r"`(\w+)`", (CHAT / "README.md").read_text("utf-8")))


# --- limits ---------------------------------------------------------------------------------------


def test_a_flood_is_slowed_but_a_replay_is_not(room: Room) -> None:
    (eve,) = join(room, "Eve")
    assert flood(eve, (post("spam") for _ in range(100))) == (64, "too_fast")
    eve.send(post("from the other half"), replayed=True)
    room.wait(1)
    assert flood(eve, (post("spam") for _ in range(100))) == (1, "too_fast")


def test_forged_replays_do_not_fill_the_chat(room: Room) -> None:
    ada, eve = join(room, "Ada", "Eve")
    for _ in range(14):  # what two halves may have accepted
        eve.send(whisper(ada, 4096), replayed=True)
    eve.send(whisper(ada, 2048), replayed=True)
    with pytest.raises(RequestError) as caught:
        eve.send(whisper(ada, 4096), replayed=True)
    assert caught.value.code == "too_many_waiting"


def test_deleting_gives_the_space_back(room: Room) -> None:
    ada, bo = join(room, "Ada", "Bo")
    free = room.state["free"]
    assert flood(ada, (whisper(bo, 4096) for _ in range(20))) == (7, "too_many_waiting")
    ada.send(whisper(ada))
    teacher(room).send({"type": "remove", "message": send(ada, post("hello"))})
    for key in ada.state["mine"]:
        ada.send({"type": "withdraw", "message": key})
    assert (room.state["free"], bo.state["mine"], texts(bo)) == (free, {}, [])


def test_a_full_state_drops_only_the_heaviest_writers_posts(room: Room) -> None:
    ada, eve, *_ = join(room, "Ada", "Eve", *(f"{'𠀀' * 21}{number}" for number in range(298)))
    assert refused(room.join("late"), claim("Late")) == "too_many_people"
    ada.send(post("first"))
    unread, read = send(eve, whisper(ada)), send(eve, whisper(ada))
    ada.send(receipt(read))
    lines = [f"{number:04}" + "\0" * 496 for number in range(1500)]
    assert len(msgspec.json.encode(lines)) > STATE_BYTES
    for line in lines:
        room.wait(1)
        eve.send(post(line))
    ada.send(post("last"))
    kept = texts(ada)
    assert len(kept) > 600
    assert kept == ["first", *lines[2 - len(kept) :], "last"]
    assert list(ada.state["mine"]) == [unread]
    assert len(msgspec.json.encode(room.state)) < 0.6 * STATE_BYTES


def test_unread_messages_are_never_dropped(room: Room) -> None:
    with play(CHAT, state=room.state | {"free": 20_000}, version=2) as small:
        ada, bo = join(small, "Ada", "Bo")
        assert flood(ada, (whisper(bo, 4096) for _ in range(9))) == (2, "chat_full")
        assert len(bo.state["mine"]) == 2


# --- the simulator --------------------------------------------------------------------------------


def violations(app: Path, plans: Iterable[Plan]) -> Iterator[str]:
    """Run without the liar, whose requests are not in the history."""
    for plan in plans:
        result = run(replace(plan, liar=False, trusted=False), app=AuthorsApp(app))
        if result.violation:
            yield f"seed {plan.seed}: {result.violation}"


def partitions() -> Iterator[Plan]:
    """A search for a planted bug stops at the first schedule that shows it."""
    return map(draw_apart, range(2, 100))


@pytest.mark.sample(1)
@pytest.mark.parametrize("draw, presenters", [(draw_plan, 1), (draw_apart, 0), (draw_cut_off, 0)])
def test_the_invariants_hold(draw: Callable[[int], Plan], presenters: int) -> None:
    plans = (replace(draw(seed), local=presenters) for seed in range(1, 6))
    assert list(violations(CHAT, plans)) == []


@pytest.mark.release(part="variants")
def test_replays_out_of_order_are_found(monkeypatch: pytest.MonkeyPatch) -> None:
    original = Replay.advance
    with monkeypatch.context() as patch:
        patch.setattr(
            Replay,
            "advance",
            lambda *given: [msgspec.structs.replace(one, after=None) for one in original(*given)],
        )
        plan = next(
            plan
            for plan in partitions()
            if any("messages_keep_their_order" in found for found in violations(CHAT, [plan]))
        )
    assert list(violations(CHAT, [plan])) == []


@pytest.mark.release(part="variants")
@pytest.mark.parametrize(
    "line, broken, invariant",
    [
        ('people[holder]["named"] = False', "pass", "names_are_unique"),
        ("holder) < (at, device)", "holder) > (at, device)", "a_name_is_lost_only_to_an_earlier"),
        (
            'return key, {"by": device, "at": int(min',
            'return nonce, {"by": device, "at": int(min',
            "no_message_is_lost",
        ),
        ('message.get("to") == source.device_id', '"to" in message', "receipts_are_honest"),
    ],
)
def test_a_planted_bug_is_found(line: str, broken: str, invariant: str, tmp_path: Path) -> None:
    source = (CHAT / "app.py").read_text("utf-8")
    assert line in source
    (tmp_path / "app.py").write_text(source.replace(line, broken), "utf-8")
    shutil.copy(CHAT / "simulation.py", tmp_path)
    assert any(invariant in found for found in violations(tmp_path, partitions()))
