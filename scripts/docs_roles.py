"""For ``make docs``: converts Sphinx roles in docstrings, which Markdown would show verbatim."""

from __future__ import annotations

import re
from typing import Any

import griffe

ROLE = re.compile(r":\w+:`~?([^`]+)`")


class Roles(griffe.Extension):
    """Shows ``:func:`~a.b.name``` as code: ``name`` if there is a tilde, else all of it."""

    def on_instance(self, *, obj: griffe.Object, **_: Any) -> None:
        """Called by griffe for each module, class, function and attribute."""
        if obj.docstring is not None:
            obj.docstring.value = ROLE.sub(_shown, obj.docstring.value)


def _shown(role: re.Match[str]) -> str:
    name = role[1]
    return f"`{name.rpartition('.')[2] if '~' in role[0] else name}`"
