"""Makes text safe for a terminal. An app's output and errors quote what its visitors have sent."""

from __future__ import annotations

import re
from typing import Final

_UNSAFE: Final = re.compile("[\0-\b\v-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069\ud800-\udfff]")
"""Control characters except tabs and line feeds, marks that reorder text, and half characters."""


def escape_controls(text: str) -> str:
    """Spell out each character that could steer a terminal, as Python's source would."""
    return _UNSAFE.sub(lambda found: ascii(found[0])[1:-1], text.replace("\r\n", "\n"))
