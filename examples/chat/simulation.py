"""What people do and what must hold, for ``ftweb simulate``."""

from itertools import combinations

from ftweb.simulation import invariant, requests


@requests
def ask(person, draw):
    state = person.state
    if state is None:
        return None
    if not state["people"].get(person.device_id, {}).get("named"):
        # Everybody wants the next free name, so both halves of a split network give it out.
        taken = sum(one["named"] for one in state["people"].values())
        name = draw.choice(["Sam", "SAM"]) + str(taken)
        return {"type": "register", "name": name, "key": "0" * 64, "at": draw.randrange(1000)}
    new = {"nonce": str(person.number), "at": person.number}
    to = draw.choice(list(state["people"]))
    seen = [*state["log"], *state["mine"]][-10:]
    choices = [
        *[{"type": "post", "text": f"post {person.number}", **new}] * 3,
        {"type": "report", "status": draw.choice(["ok", "help"]), **new},
        {"type": "whisper", "to": to, "sealed": f"a{person.number}", "copy": "c0", **new},
        {"type": "receipt", "messages": seen, "reached": draw.choice(["delivered", "read"])},
    ]
    if person.presenter:
        choices.append({"type": "set_rule", "rule": "approval", "on": draw.random() < 0.5})
        choices += [
            {"type": "review", "message": key, "approved": draw.random() < 0.7}
            for box in state["_of"].values()
            for key, message in box.items()
            if message["state"] == "held"
        ]
    return draw.choice(choices)


def of_type(history, *types):
    return [request for request in history if request.payload["type"] in types]


def written(history):
    """The requests that create a message, by message id."""
    found = of_type(history, "post", "report", "whisper")
    return {f"{request.device}:{request.payload['nonce']}": request for request in found}


@invariant
def names_are_unique(state):
    names = [one["name"].lower() for one in state["people"].values() if one["named"]]
    assert len(set(names)) == len(names), names


@invariant
def a_name_is_lost_only_to_an_earlier_one(state):
    for person in state["people"].values():
        holder = state["people"][state["_names"][person["name"].lower()]]
        assert holder["since"] <= person["since"]


@invariant
def the_log_has_no_gaps(state):
    assert [one["number"] for one in state["log"].values()] == list(range(1, state["count"] + 1))


@invariant
def no_message_is_lost_or_doubled(state, history):
    for key, request in written(history).items():
        sent = request.payload
        box = state["_of"].get(sent.get("to", request.device), {})
        found = [place[key] for place in (state["log"], box) if key in place]
        assert request.error is None or request.error.code != "nonce_used", f"{key} ran twice"
        if request.acknowledged:
            assert [one.get("text") for one in found] == [sent.get("text")], f"{key}: {found}"


@invariant
def messages_keep_their_order(state, history):
    """Order holds within each half of a split network. A held post is logged on approval."""
    asked = written(history)
    reviewed = {request.payload["message"] for request in of_type(history, "review")}
    log = [(asked[key], "late" in one) for key, one in state["log"].items() if key not in reviewed]
    for (first, first_late), (second, second_late) in combinations(log, 2):
        if first_late == second_late:
            assert first.client != second.client or first.serial < second.serial
            assert first_late or first.asked_at <= second.answered_at


@invariant
def receipts_are_honest(state, history):
    given = {
        (request.device, key, request.payload["reached"])
        for request in of_type(history, "receipt")
        for key in request.payload["messages"]
    }
    for box in state["_of"].values():
        for key, message in box.items():
            if message["state"] in ("delivered", "read"):
                assert (message["to"], key, message["state"]) in given, key
