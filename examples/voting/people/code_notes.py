"""Notes what is to happen to personal codes, without touching one. A hosting phone can do that.

A note holds at once, since all who read a code follow it: ``people/codes.py``, the presenter's page
(``web/rules/codes.ts``) and the phone's (``pages/lib/own-code.js``).
"""

from __future__ import annotations

from collections.abc import Container

from people.roll import Roll


def note_code_due(roll: Roll, device_id: str) -> None:
    """Have a new student's phone draw her code, and send it with ``set_code``."""
    roll.setdefault("code_status", {"_of": {}})["_of"][device_id] = "due"


def void_code(roll: Roll, student_id: str) -> None:
    """Make a student's code stop working, since a device that is not hers has shown it."""
    roll.setdefault("_void_codes", {})[student_id] = True


def hide_codes(roll: Roll, newcomers: Container[str]) -> None:
    """Stop showing a code on each device but these, whose students have enrolled on them today."""
    statuses = roll.get("code_status", {"_of": {}})["_of"]
    for device_id in [one for one in statuses.copy() if one not in newcomers]:
        del statuses[device_id]
