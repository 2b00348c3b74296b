"""What people do and what must hold, for ``ftweb simulate``."""

from ftweb.simulation import invariant, requests


@requests
def ask(person, draw):
    lot = person.state and person.state["lot"]
    if lot:
        return {"type": "bid", "item": lot["item"], "amount": lot["price"] + draw.randint(0, 30)}
    if person.presenter:
        return {"type": "offer", "item": draw.choice(["Vase", "Globe"]), "seconds": 2}
    return None  # wait for the next lot


@invariant
def nobody_is_in_debt(state):
    assert all(bidder["coins"] >= 0 for bidder in state["_of"].values())
