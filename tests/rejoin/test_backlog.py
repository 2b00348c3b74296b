"""The backlog of requests waiting to be replayed."""

from __future__ import annotations

import msgspec

from ftweb.app.machine.lineage import Replayable
from ftweb.rejoin.backlog import Backlog


def asked(client_id: str, serial: int, proof: str = "proof") -> Replayable:
    return Replayable(client_id=client_id, session=5, serial=serial, proof=proof)


def saved(*items: Replayable) -> list[str]:
    return [msgspec.json.encode(item).decode() for item in items]


def test_it_keeps_the_order_and_tracks_what_is_left() -> None:
    one, two, three = asked("ada", 1), asked("bob", 1), asked("ada", 2)
    backlog = Backlog(saved(one))
    backlog.add([two, three, one])  # a duplicate, as from another epoch's journal
    assert list(backlog) == [one, two, three, one]
    assert backlog.weight == sum(item.weight for item in backlog)
    assert backlog.remove(2) == [one, two]
    assert one in backlog
    assert (backlog.has_client("ada"), backlog.has_client("bob")) == (True, False)
    assert backlog.remove(2) == [three, one]
    assert one not in backlog
    assert (len(backlog), backlog.weight, backlog.has_client("ada")) == (0, 0, False)


def test_a_forged_request_does_not_match_the_real_one() -> None:
    assert asked("ada", 1) not in Backlog(saved(asked("ada", 1, "forged")))
