"""The server, and the state with which it starts."""

from __future__ import annotations

from typing import Final

import lessons
import privacy
from people import classes
from rules.limits import STATE_BYTES

import ftweb

START: Final = {
    "created": 0,
    "current": None,
    "polls": {},
    "_questions": {},
    "lesson": "l0",
    "lessons": {"l0": lessons.empty("") | {"names": {"_of": {}}, "scores": {"leaders": []}}},
    "settings": {"names": False, "board": True, "moderated": False},
    "run": {"id": "r1", "_name": "", "_class": classes.NO_CLASS, "_date": None},
    "_runs": 1,
    "_paused": {},
    "_archive": {},
    "_classes": {},
    privacy.RULE: privacy.make_rule("l0"),
}

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server(
    "classroom-vote",
    state=START,
    on_quorum_loss="continue",
    version=9,
    audit=True,
    state_limit=STATE_BYTES,
)
server.describe_with("describing")
