"""Early replies, in an app that has not asked for them."""

from __future__ import annotations

import msgspec

from ftweb.protocol import frames
from tests.attacks.conftest import Room


async def test_a_host_cannot_give_a_reply_that_is_not_in_the_log(room: Room) -> None:
    """It sends a false copy first, which fits no log. An audit would find only the true entry."""
    send = room.host.replica.listener.send

    def lie_first(frame: frames.Frame) -> None:
        if type(frame) is frames.Raft and b'"kind":"request"' in bytes(frame.body):
            body = msgspec.json.decode(frame.body)
            body["prev_log_index"] += 1_000
            for entry in body["entries"]:
                entry["index"] += 1_000
                if entry["data"].get("kind") == "request":
                    entry["data"] |= {"reply": "LIE", "early": True}
            send(msgspec.structs.replace(frame, body=msgspec.Raw(msgspec.json.encode(body))))
        send(frame)

    vars(room.host.replica.listener)["send"] = lie_first
    await room.vote()
