"""Who needs help? People raise a hand, and the presenter calls the next one."""

from typing import Annotated

from msgspec import Meta

import ftweb

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server(
    "hands-up", state={"hands": []}, version=2, on_quorum_loss="continue", audit=True
)

type Name = Annotated[str, Meta(min_length=1, max_length=40)]


@server.on("raise")
def raise_hand(source, name: Name) -> None:
    with server.change() as state:
        if any(hand["device"] == source.device_id for hand in state["hands"]):
            raise ftweb.Refusal("already_raised", "Your hand is raised already.")
        # Only presenters get a member that begins with an underscore.
        state["hands"].append({"_name": name, "device": source.device_id})


@server.on("lower")
def lower_hand(source) -> None:
    with server.change() as state:
        state["hands"] = [hand for hand in state["hands"] if hand["device"] != source.device_id]


@server.on("next", presenter=True)
def call_next(device: str | None = None) -> str:
    """A page names the device that it shows first, so two presses at once skip nobody."""
    with server.change() as state:
        if not state["hands"]:
            raise ftweb.Refusal("nobody_waits", "Nobody is waiting.")
        if device not in (None, state["hands"][0]["device"]):
            raise ftweb.Refusal("not_next", "That hand is down already.")
        return state["hands"].pop(0)["_name"]


@server.upgrade(2)
def hide_names(state) -> None:
    """Convert the data that version 1 saved."""
    for hand in state["hands"]:
        hand["_name"] = hand.pop("name")
