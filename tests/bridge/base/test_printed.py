"""The hosting tab's output in the terminal. ``tests/e2e/test_playground.py`` has the whole way."""

from __future__ import annotations

import logging
from pathlib import Path

import pytest

from ftweb.bridge.base.printed import Printed
from ftweb.limits import PRINTED_CHARS, PRINTED_LINES


def test_lines_are_harmless_and_name_the_apps_files(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO, "ftweb")
    folder = Path("my app").absolute()
    lines = ["\x1b[2J\r\n\x9b\u202eZoë\t%s", '  File "/app/app.py", line 3', "x" * 5000]
    Printed(folder).show("phone1", lines, 1)
    assert caplog.messages == [
        r"phone1 | \x1b[2J\r\n\x9b\u202eZoë   %s",
        f'phone1 |   File "{folder / "app.py"}", line 3',
        f"phone1 | {'x' * PRINTED_CHARS}…",
    ]


def test_a_flood_is_cut_and_later_lines_are_shown(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO, "ftweb")
    printed = Printed(Path())
    printed.show("host", ["again"] * 1000, 1)
    printed.show("host", ["later"], 2)
    notice, later = caplog.messages[PRINTED_LINES:]
    assert ("prints too much" in notice, later) == (True, "host | later")
