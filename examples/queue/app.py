"""Office hours: who comes next? Names are sealed, so only the assistant can read them."""

from typing import Annotated

from msgspec import Meta

import ftweb

EMPTY = {"open": True, "queue": [], "called": None}

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server("office-hours", state=EMPTY, version=2, on_quorum_loss="continue")

type Sealed = Annotated[str, Meta(min_length=1, max_length=1_500)]


def find(queue, device):
    for one in queue:
        if one["device"] == device:
            return one
    raise ftweb.Refusal("not_waiting", "That place is no longer in the queue.")


@server.on("join")
def join(source, who: Sealed):
    with server.change() as state:
        if not state["open"]:
            raise ftweb.Refusal("queue_closed", "The queue is closed.")
        if any(one["device"] == source.device_id for one in state["queue"]):
            raise ftweb.Refusal("waiting_already", "You are in the queue already.")
        if len(state["queue"]) >= 200:
            raise ftweb.Refusal("queue_full", "The queue is full.")
        place = {"device": source.device_id, "who": who, "since": server.time(), "away": False}
        place["number"] = state["issued"] = state.get("issued", 0) + 1  # for the projector
        state["queue"].append(place)


@server.on("step_back")
def step_back(source, away: bool):
    """Keep the place, but let others go first."""
    with server.change() as state:
        find(state["queue"], source.device_id)["away"] = away


@server.on("leave")
def leave(source):
    with server.change() as state:
        state["queue"].remove(find(state["queue"], source.device_id))


@server.on("call", presenter=True)
def call(device: str | None):
    with server.change() as state:
        state["called"] = find(state["queue"], device) if device else None
        if device:
            state["queue"].remove(state["called"])
            server.broadcast({"type": "called"})  # or a hidden page would ring seconds later


@server.on("open", presenter=True)
def open_queue(is_open: bool):
    with server.change() as state:
        state["open"] = is_open


@server.on("clear", presenter=True)
def clear():
    with server.change() as state:
        state.update(queue=[], called=None)
        state.pop("issued", None)


@server.upgrade(2)
def give_numbers(state):
    for number, place in enumerate(filter(None, [state["called"], *state["queue"]]), 1):
        place["number"] = state["issued"] = number
