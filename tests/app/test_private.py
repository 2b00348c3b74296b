"""Private places: what a partial replica holds, and what it gives back."""

import base64
import json
import random
from pathlib import Path

import pytest

import ftweb
from ftweb.app.state import patch, payload
from ftweb.app.state.private import RULE, Places
from ftweb.client.presenter_keys import TokenKeys, seal_message
from ftweb.client.sealing import KeyPair
from ftweb.protocol.sealed import open_message
from ftweb.testing import play
from tests.examples.standby import Standby

VECTOR = json.loads((Path(__file__).parents[1] / "vectors" / "private.json").read_text("utf-8"))
NAMES = ["a", "b", "c/d"]
START = {
    RULE: {"places": ["/books/*", "/books/*/b", "/secret"], "except": {"/books/a": True}},
    "books": {"a": {"a": [], "b": "private 0"}},
    "open": {"a": [1]},
    "secret": {"a": ["private 0"]},
}


def make_server():
    server = ftweb.init_server("private", state=START, on_quorum_loss="continue")

    @server.on("shake")
    def shake(seed: int):
        draw = random.Random(seed)
        for _ in range(draw.randrange(1, 5)):
            with server.change() as state:
                move = change_at_random(state, draw)
            if move:
                try:
                    server.move(*move)
                except ftweb.FtwebError:
                    continue

    @server.on("read")
    def read(path: list[str], copy: bool = False):
        with server.change() as state:
            for step in path:
                state = state[step]
            return state.copy() if copy else server.state_bytes()

    return server


def draw_path(state, draw):
    """Return a container of the state, a key that it may lack, and their pointer."""
    pointer = f"/{(name := draw.choice(['books', 'books', 'open', 'secret']))}"
    parent, key = state, name
    while draw.random() < 0.75 and key in parent and hasattr(parent[key], "keys"):
        parent, key = parent[key], draw.choice(NAMES)
        pointer += f"/{key.replace('/', '~1')}"
    return parent, key, pointer


def change_at_random(state, draw):
    """Make one change, or return the ends of a move."""
    parent, key, pointer = draw_path(state, draw)
    exceptions, book = state[RULE]["except"], f"/books/{draw.choice(['a', 'b', 'c~1d'])}"
    match draw.randrange(7):
        case 0:
            parent.pop(key, None)
        case 1 if hasattr(parent.get(key), "append"):
            parent[key].append(draw.random())
        case 2:
            return pointer, draw_path(state, draw)[2]
        case 3 if not exceptions.pop(book, None):
            exceptions[book] = True
        case _:
            parent[key] = draw.choice([{}, [], 7, {"a": {"b": [1]}, "b": draw.random()}])
    return None


@pytest.mark.parametrize("seed", range(20))
def test_a_partial_replica_follows_any_change_and_gives_the_whole_state_back(seed):
    with play(make_server()) as room:
        phone, teacher = Standby(room), room.join("teacher", presenter=True)
        for step in range(60):
            teacher.send({"type": "shake", "seed": 100 * seed + step})
            whole = room.state
            assert phone.machine.state == Places(whole).split(whole)[0]
            assert phone.read_whole_state() == whole
        assert 0 < len(phone.left_to_presenter) < 60


@pytest.mark.parametrize(
    "path, copy, is_left",
    [
        (["open"], True, False),
        (["books", "a", "a"], True, False),
        (["books"], False, False),  # the size is that of the whole state
        (["books"], True, True),
        (["books", "a", "b"], False, True),
        (["secret"], False, True),
    ],
)
def test_a_phone_runs_only_what_gives_the_same_result_without_private_data(path, copy, is_left):
    with play(make_server()) as room:
        phone = Standby(room)
        room.join("ada").send({"type": "read", "path": path, "copy": copy})
    assert phone.left_to_presenter == ["read"] * is_left
    assert "private 0" not in phone.received[0]


EXCEPT = f"/{RULE}/except/"


@pytest.mark.parametrize(
    "change, is_touched",
    [
        ([{"op": "add", "path": "/open/b", "value": 1}], False),
        ([{"op": "add", "path": "/books/a/a/0", "value": 1}], False),
        ([{"op": "add", "path": "/books/b", "value": 1}], True),
        ([{"op": "move", "from": "/secret/a", "path": "/open/b"}], True),
        ([{"op": "move", "from": "/books/a", "path": "/open/b"}], True),
        ([{"op": "move", "from": f"/{RULE}", "path": "/open/b"}], True),
        ([{"op": "remove", "path": f"/{RULE}/places/2"}], True),
        ([{"op": "replace", "path": "", "value": {}}], True),
        ([{"op": "add", "path": f"{EXCEPT}~1secret", "value": True}], True),
        (
            [
                {"op": "add", "path": f"{EXCEPT}~1secret", "value": True},
                {"op": "move", "from": "/secret", "path": "/open/b"},
                {"op": "add", "path": "/secret", "value": 1},
            ],
            True,
        ),
    ],
)
def test_no_change_gets_at_a_private_value_unnoticed(change, is_touched):
    patch.apply(payload.clone(START), change)
    assert Places(START).is_touched(change) == is_touched


def test_private_places_are_refused_where_phones_would_need_them():
    with pytest.raises(ValueError, match="Private places need"):
        ftweb.init_server("private", state=START)


def test_a_sealed_message_opens_only_for_its_token_and_as_its_senders():
    message = {"type": "enter_code", "code": "ABC234"}
    sealed = seal_message(message, "ada", KeyPair("presenter", "old").public)
    assert "ABC234" not in json.dumps(sealed)
    opens = TokenKeys("new.old").open_request
    assert open_message(sealed, "ada", opens) == message
    assert open_message(sealed, "ben", opens) is None
    assert open_message(sealed | {"type": "set_code"}, "ada", opens) is None
    assert open_message(sealed, "ada", TokenKeys("other").open_request) is None
    for damaged in (None, [], ["00", "!"], ["0" * 64, ""], [1, 2]):
        assert open_message(sealed | {"ftweb_sealed": damaged}, "ada", opens) is None


def test_the_keys_follow_the_vector():
    keys = TokenKeys(VECTOR["presenter_token"])
    assert keys.unlock(base64.b64decode(VECTOR["locked"])).decode() == VECTOR["text"]
    for payload_ in VECTOR["sealed"]:
        assert open_message(payload_, VECTOR["client_id"], keys.open_request) == VECTOR["message"]
