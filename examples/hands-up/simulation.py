"""What people do and what must hold, for ``ftweb simulate``. It stays on this laptop."""

from ftweb.simulation import invariant, requests


@requests
def ask(person, draw):
    if person.presenter:
        return {"type": "next"}
    if draw.random() < 0.3:
        return {"type": "lower"}
    return {"type": "raise", "name": draw.choice(["Ada", "Bob", "Cem"])}


@invariant
def each_has_one_hand(state, history):
    devices = [hand["device"] for hand in state["hands"]]
    assert len(devices) == len(set(devices)), "somebody has two hands up"
