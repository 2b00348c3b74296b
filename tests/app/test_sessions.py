"""Sessions: a request runs once and always gets the same reply."""

from __future__ import annotations

import json

import pytest

from ftweb.app.machine.sessions import ACKNOWLEDGED, EXPIRED, CachedReply, RequestStatus, Sessions
from ftweb.limits import SESSION_GAP_SECONDS, SESSION_REPLIES
from ftweb.protocol.frames import Failure
from tests.app.rig import START


def answer(
    sessions: Sessions,
    client: str,
    session: int,
    serial: int,
    *,
    acknowledged: int = 0,
    at: int = START,
    reply: object = None,
) -> CachedReply:
    """Apply one request from the log."""
    return sessions.answer(
        client_id=client,
        session=session,
        serial=serial,
        acknowledged=acknowledged,
        at=at,
        cached=CachedReply(payload=reply if reply is not None else f"reply {serial}"),
    )


def test_opening_is_idempotent_and_the_number_is_the_log_index() -> None:
    sessions = Sessions()
    assert sessions.number_of("ada") is None
    assert sessions.open("ada", 7) == 7
    assert sessions.open("ada", 9) == 7
    assert sessions.open("bo", 10) == 10
    assert sessions.number_of("ada") == 7
    assert len(sessions) == 2


def test_the_same_request_gets_the_same_reply_in_any_order() -> None:
    sessions = Sessions()
    sessions.open("ada", 1)
    sessions.open("bo", 2)
    for serial in (2, 1, 3):
        assert sessions.classify("ada", 1, serial) is RequestStatus.NEW
        assert (
            answer(sessions, "ada", 1, serial, reply=f"first {serial}").payload == f"first {serial}"
        )
    assert answer(sessions, "bo", 2, 1, reply="other").payload == "other"
    for serial in (1, 2, 3):
        assert sessions.classify("ada", 1, serial) is RequestStatus.REPLIED
        assert answer(sessions, "ada", 1, serial, reply="again").payload == f"first {serial}"
        assert sessions.cached_reply("ada", serial).payload == f"first {serial}"


def test_acknowledged_replies_are_dropped_and_never_run_again() -> None:
    sessions = Sessions()
    sessions.open("ada", 1)
    for serial in (1, 2, 3):
        answer(sessions, "ada", 1, serial)
    answer(sessions, "ada", 1, 4, acknowledged=2)
    assert [sessions.classify("ada", 1, serial) for serial in range(1, 6)] == [
        RequestStatus.ACKNOWLEDGED,
        RequestStatus.ACKNOWLEDGED,
        RequestStatus.REPLIED,
        RequestStatus.REPLIED,
        RequestStatus.NEW,
    ]
    assert answer(sessions, "ada", 1, 1).error == ACKNOWLEDGED
    answer(sessions, "ada", 1, 5, acknowledged=1)
    assert sessions.classify("ada", 1, 2) is RequestStatus.ACKNOWLEDGED, "the floor never falls"


def test_a_request_acknowledges_earlier_ones_only() -> None:
    sessions = Sessions()
    sessions.open("ada", 1)
    for _ in range(2):
        assert answer(sessions, "ada", 1, 5, acknowledged=2**53 - 1).payload == "reply 5"
    assert sessions.classify("ada", 1, 4) is RequestStatus.ACKNOWLEDGED
    assert sessions.classify("ada", 1, 6) is RequestStatus.NEW


def test_a_client_cannot_run_further_ahead_than_its_replies_are_kept() -> None:
    sessions = Sessions()
    sessions.open("ada", 1)
    for serial in range(1, SESSION_REPLIES + 1):
        answer(sessions, "ada", 1, serial)
    assert sessions.classify("ada", 1, 1) is RequestStatus.REPLIED
    answer(sessions, "ada", 1, SESSION_REPLIES + 1)
    assert sessions.classify("ada", 1, 1) is RequestStatus.ACKNOWLEDGED
    assert sessions.classify("ada", 1, 2) is RequestStatus.REPLIED


@pytest.mark.parametrize("session", [0, 1, 3, 99])
def test_an_unknown_session_counts_as_expired(session: int) -> None:
    sessions = Sessions()
    sessions.open("bo", 1)
    sessions.open("ada", 2)
    before = sessions.to_json()
    assert sessions.classify("ada", session, 1) is RequestStatus.EXPIRED
    assert answer(sessions, "ada", session, 1).error == EXPIRED
    sessions_after = sessions.to_json()
    assert sessions_after["sessions"] == before["sessions"]


def test_the_longest_idle_session_is_evicted_first() -> None:
    sessions = Sessions(most=2)
    sessions.open("ada", 1)
    sessions.open("bo", 2)
    answer(sessions, "ada", 1, 1)
    sessions.open("cy", 3)
    assert ["ada" in sessions, "bo" in sessions, "cy" in sessions] == [True, False, True]
    assert sessions.open("bo", 4) == 4, "opened anew, it is another session"
    assert answer(sessions, "bo", 2, 1).error == EXPIRED


def test_idle_sessions_expire_by_the_logs_time() -> None:
    sessions = Sessions(seconds=100)
    sessions.advance(START)
    sessions.open("ada", 1)
    sessions.open("bo", 2)
    answer(sessions, "bo", 2, 1, at=START + 60_000)
    sessions.advance(START + 100_000)
    assert "ada" in sessions
    assert sessions.classify("ada", 1, 1, at=START + 100_001) is RequestStatus.EXPIRED
    assert "ada" in sessions, "looking changes nothing"
    assert answer(sessions, "ada", 1, 1, at=START + 100_001).error == EXPIRED
    assert ["ada" in sessions, "bo" in sessions] == [False, True]


def test_a_request_in_time_keeps_its_session_alive() -> None:
    sessions = Sessions(seconds=100)
    sessions.advance(START)
    sessions.open("ada", 1)
    for n in range(1, 10):
        assert answer(sessions, "ada", 1, n, at=START + n * 90_000).error is None


def test_clocks_that_jump_end_nobodys_session() -> None:
    sessions = Sessions()
    sessions.advance(START)
    sessions.open("ada", 1)
    for jump in (-1, 365 * 24, 0, -24, 365 * 48):
        sessions.advance(START + jump * 3600 * 1000)
        assert sessions.classify("ada", 1, 1) is RequestStatus.NEW
    assert sessions.clock == START + 365 * 48 * 3600 * 1000
    assert sessions.time <= 3 * SESSION_GAP_SECONDS * 1000


def test_a_client_that_hoards_replies_loses_only_its_own_oldest() -> None:
    sessions = Sessions(chars=1_000)
    sessions.open("ada", 1)
    sessions.open("hoarder", 2)
    answer(sessions, "ada", 1, 1)
    for serial in range(1, 20):
        answer(sessions, "hoarder", 2, serial, reply="x" * 100)
        cached = [session[4] for session in sessions.to_json()["sessions"]]
        assert sum(len(json.dumps(reply)) for replies in cached for _, reply, _ in replies) <= 1_000
    assert sessions.classify("ada", 1, 1) is RequestStatus.REPLIED
    assert sessions.classify("hoarder", 2, 1) is RequestStatus.ACKNOWLEDGED
    assert sessions.classify("hoarder", 2, 19) is RequestStatus.REPLIED
    answer(sessions, "hoarder", 2, 20, reply="x" * 2_000)
    assert sessions.classify("hoarder", 2, 20) is RequestStatus.ACKNOWLEDGED, (
        "alone it was too much"
    )
    assert sessions.classify("ada", 1, 1) is RequestStatus.REPLIED


def test_sessions_survive_copying_and_a_json_round_trip() -> None:
    sessions = Sessions(most=3, seconds=50, chars=100)
    sessions.advance(START)
    sessions.open("ada", 1)
    sessions.open("bo", 2)
    answer(sessions, "ada", 1, 2, acknowledged=1)
    failure = Failure(code="x", message="y")
    sessions.answer(
        client_id="bo",
        session=2,
        serial=1,
        acknowledged=0,
        at=START + 5,
        cached=CachedReply(error=failure),
    )
    for other in (sessions.copy(), sessions.empty()):
        if not len(other):
            other.load(json.loads(json.dumps(sessions.to_json())))
        assert other.to_json() == sessions.to_json()
        assert other.cached_reply("bo", 1) == CachedReply(error=failure)
        # The copy has the same limits and is independent of the original.
        untouched = json.dumps(sessions.to_json())
        for table in (other, other.copy()):
            table.open("cy", 5)
            table.open("di", 6)
            answer(table, "di", 6, 1, reply="z" * 80, at=START + 6)
            assert "ada" not in table
            assert table.classify("bo", 2, 1) is RequestStatus.REPLIED
        assert json.dumps(sessions.to_json()) == untouched


def test_a_placeholder_can_get_its_number() -> None:
    sessions = Sessions()
    sessions.open("ada", -1)
    sessions.renumber("ada", 5)
    assert sessions.number_of("ada") == 5


def test_a_copy_and_its_original_change_apart() -> None:
    def answer(table: Sessions, serial: int) -> None:
        cached = CachedReply(payload=serial)
        table.answer(client_id="a", session=1, serial=serial, acknowledged=0, at=1, cached=cached)

    def serials(table: Sessions) -> list[int]:
        return [reply[0] for reply in table.to_json()["sessions"][0][-1]]

    original = Sessions()
    original.open("a", 1)
    answer(original, 1)
    assert serials(original) == [1]
    first, second = original.copy(), original.copy()
    answer(original, 2)
    answer(first, 3)
    first.renumber("a", 9)
    assert [serials(table) for table in (original, first, second)] == [[1, 2], [1, 3], [1]]
    assert [table.number_of("a") for table in (original, first, second)] == [1, 9, 1]


def test_blurred_sessions_go_on_under_their_numbers_and_run_nothing_twice() -> None:
    before = Sessions()
    for client, number in (("bo", 1), ("ada", 2)):
        before.open(client, number)
        answer(before, client, number, 2, at=START + number)
    before.blur(100)
    (sessions := Sessions()).load(json.loads(json.dumps(before.to_json())))
    assert [sessions.number_of(client) for client in ("ada", "bo")] == [100, 100]
    assert answer(sessions, "ada", 2, 2).error == ACKNOWLEDGED
    assert answer(sessions, "ada", 2, 3).payload == "reply 3"
    assert sessions.classify("bo", 1, 1, replay=True) is RequestStatus.NEW
    assert sessions.classify("bo", 1, 2, replay=True) is RequestStatus.ACKNOWLEDGED
    assert answer(sessions, "cleo", 2, 1).error == EXPIRED
