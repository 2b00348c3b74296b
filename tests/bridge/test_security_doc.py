"""docs/reference/security.md, and the limits that it links to, match the code."""

from __future__ import annotations

import re
from pathlib import Path

from ftweb.limits import (
    ARRIVE_SECONDS,
    CONNECTIONS,
    CONNECTIONS_PER_ADDRESS,
    HTTP_STREAMS,
    HTTP_STREAMS_PER_ADDRESS,
    JOIN_CODE_FIRST,
    JOIN_CODE_GUESSES,
    JOIN_CODE_SECONDS,
    NEW_SESSIONS,
    NEW_SESSIONS_IN_ALL,
)

ROOT = Path(__file__).parents[2]
TEXT = (ROOT / "docs" / "reference/security.md").read_text(encoding="utf-8")


def test_every_test_that_it_names_exists() -> None:
    listed = (ROOT / "tests" / "docs" / "security_tests.txt").read_text(encoding="utf-8")
    named = [line.split("::") for line in listed.splitlines()]
    assert named
    for path, name in named:
        source = (ROOT / "tests" / path).read_text(encoding="utf-8")
        assert re.search(rf"^(async )?def {name}\(", source, re.MULTILINE), f"{path}::{name}"


def test_limits_are_the_real_ones() -> None:
    assert f"once, for {ARRIVE_SECONDS:g} s" in " ".join(TEXT.split())
    assert "(limits.md#for-each-address)" in TEXT
    limits = (ROOT / "docs" / "reference/limits.md").read_text(encoding="utf-8")
    for row in (
        f"| wrong join codes, whatever others do | {JOIN_CODE_FIRST} |",
        f"| further wrong codes at once | {JOIN_CODE_GUESSES} |",
        f"| the wait for each code after those | {JOIN_CODE_SECONDS:g} seconds |",
        f"| connections that have joined | {CONNECTIONS_PER_ADDRESS} |",
        f"| clients that any bridge takes | {CONNECTIONS:,} |",
        f"| new pages in an hour, at a bridge | {NEW_SESSIONS:,} |",
        f"| new pages in an hour, at all bridges together | {NEW_SESSIONS_IN_ALL:,} |",
        f"to the app at once | {HTTP_STREAMS_PER_ADDRESS} |",
        f"to the app at once, at a bridge | {HTTP_STREAMS:,} |",
    ):
        assert row in limits, row
