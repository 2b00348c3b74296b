"""Keeps mutes, claims and receipts from other people, who get only the counts of receipts."""

from typing import Any


def move_receipt(counts: Any, before: int, now: int) -> None:
    """Count one person at another post's number. Nobody is counted at 0."""
    if before:
        counts[str(before)] -= 1
        if not counts[str(before)]:
            del counts[str(before)]
    if now:
        counts[str(now)] = counts.get(str(now), 0) + 1


def hide_private_records(state: Any) -> None:
    """Move the claims, mutes and receipts of a stored chat out of what every page gets."""
    state["claims"] = {"_of": state.get("claims", {})}
    state.update(private={"_of": {}}, receipts={"delivered": {}, "read": {}})
    for device, person in state["people"].items():
        own = {name: person.pop(name) for name in ("muted", "delivered", "read")}
        state["private"]["_of"][device] = own
        for step, counts in state["receipts"].items():
            move_receipt(counts, 0, own[step])
