"""Says what to write instead, for the errors that Python raises after a usual mistake.

Python's own text names classes that an author has never seen, such as ``DraftDict``. The hints go
by that text, so the errors keep their classes and code that works pays nothing.
"""

from __future__ import annotations

import re
import sys
import traceback
from pathlib import PurePath
from typing import Final

from ftweb.app.disk.path_list import PART_OF_APP

USE_BRACKETS: Final = 'Its members are read and written as in a dict: ["{0}"], not .{0}.'

_WITH: Final = "To change the state, write `with server.change() as state:`."
_SOURCE: Final = "The sender has source.device_id, source.client_id and source.presenter."

_LIST_IT: Final = f"If that file is in the app's folder, add its path to {PART_OF_APP} as a line."

_HINTS: Final = (
    (r"'DraftDict' object has no attribute '(append|add|push)'", "That part is a dict, no list."),
    (r"'DraftDict' object has no attribute '(\w+)'", f"That is the state. {USE_BRACKETS}"),
    (r"'DraftList' object has no attribute 'length'", "That part is a list. Use len()."),
    (r"'DraftList' object has no attribute", "That part is a list, with append() and remove()."),
    (r"Object of type Draft\w+ is not JSON", "Call .copy() on that part of the state first."),
    (r"'(\w+\.)?_GeneratorContextManager' object", _WITH),
    (r"'(\w+\.)?method' object does not support the context manager", _WITH),
    (r"name 'state' is not defined", f"{_WITH} To read it, server.get_state()."),
    (r"'Server' object has no attribute 'state'", f"{_WITH} To read it, server.get_state()."),
    (r"name 'source' is not defined", "To know the sender, add a parameter named source."),
    (r"'Source' object|.*must be strings, not Source", _SOURCE),
    (r"'Random' object is not callable", "Write server.random.random(), or .choice(items)."),
    (r"'NoneType' object can't be awaited", "Leave out await."),
    (r"Server\.on\(\) missing", 'Name the type of the messages: @server.on("vote").'),
    (r"Server\.(job|on_\w+)\(\) missing", "Write @server.{0}, without parentheses."),
    (r"Server\.send\(\) missing", "Name the receiver first, or use server.broadcast(message)."),
)
"""The start of an error's text, and its hint. The first that fits counts."""


def find_hint(error: BaseException) -> str:
    """Return what to write instead, or nothing if the error is not a usual one."""
    if type(error) is FileNotFoundError:
        return _LIST_IT
    is_pythons = type(error) in (AttributeError, NameError, TypeError)
    text = error.args[0] if is_pythons and error.args else None
    if isinstance(text, str):
        for pattern, hint in _HINTS:
            if found := re.match(pattern, text):
                return hint.format(*found.groups())
    return ""


def locate_in_app(error: BaseException) -> str:
    """Return the file and line, like ``app.py:12``, of the innermost frame that is the app's."""
    for frame, line in reversed(list(traceback.walk_tb(error.__traceback__))):
        package = str(frame.f_globals.get("__name__")).partition(".")[0]
        if package != "ftweb" and package not in sys.stdlib_module_names:
            return f"{PurePath(frame.f_code.co_filename).name}:{line}"
    return ""
