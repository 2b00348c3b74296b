"""An app may ask for a larger state, and can tell cheaply whether there is room in it."""

from __future__ import annotations

import pytest

import ftweb
from ftweb.app.state import payload
from ftweb.errors import RequestError
from ftweb.limits import STATE_BYTES, STATE_BYTES_MOST
from ftweb.testing import play


def make_server(**options):
    server = ftweb.init_server("large", state={"_kept": "", "added": []}, **options)

    @server.on("add")
    def add(size: int, wanted: int = 0):
        with server.change() as state:
            state["added"].append("x" * size)
        return server.has_room(wanted)

    @server.on("measure")
    def measure(member: str | None):
        return server.state_bytes(member)

    return server


def make_state(size):
    return {"_kept": "x" * (size - len('{"_kept":"","added":[]}')), "added": []}


@pytest.mark.parametrize("options", [{}, {"state_limit": STATE_BYTES_MOST}])
def test_the_state_grows_up_to_the_limit_of_its_app(options):
    limit = options.get("state_limit", STATE_BYTES)
    with play(make_server(**options), state=make_state(limit - 102)) as room:
        ada = room.join("ada")
        with pytest.raises(RequestError, match=f"at most {limit} are") as caught:
            ada.send({"type": "add", "size": 101})
        assert caught.value.code == "state_too_large"
        ada.send({"type": "add", "size": 100})


@pytest.mark.parametrize("limit", [STATE_BYTES - 1, STATE_BYTES_MOST + 1, 8e6, "8 MB"])
def test_another_limit_is_refused(limit):
    with pytest.raises(ValueError, match="state_limit is a number of bytes from"):
        make_server(state_limit=limit)


@pytest.mark.parametrize("replication", ["passive", "active"])
@pytest.mark.parametrize("wanted", [898, 899])
def test_has_room_counts_the_changes_of_its_own_request(wanted, replication):
    with play(make_server(replication=replication), state=make_state(STATE_BYTES - 1000)) as room:
        assert room.join("ada").send({"type": "add", "size": 100, "wanted": wanted}) is (
            wanted == 898
        )


def test_has_room_does_not_measure_a_state_that_is_far_from_full(monkeypatch):
    sizes, size = [], payload.size
    with play(make_server(), state=make_state(STATE_BYTES // 2)) as room:
        ada = room.join("ada")
        monkeypatch.setattr(payload, "size", lambda value: sizes.append(size(value)) or sizes[-1])
        assert ada.send({"type": "add", "size": 1, "wanted": STATE_BYTES // 4})
        assert max(sizes) < 1000
        assert not ada.send({"type": "add", "size": 1, "wanted": STATE_BYTES // 2})
        assert max(sizes) > STATE_BYTES // 2


def test_a_member_is_measured_alone():
    with play(make_server(), state=make_state(1000)) as room:
        ada = room.join("ada")
        sizes = [ada.send({"type": "measure", "member": one}) for one in ("added", "other", None)]
        assert sizes == [2, 0, 1000]
