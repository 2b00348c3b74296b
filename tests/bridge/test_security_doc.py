"""docs/reference/security.md matches the code."""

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
    text = " ".join(TEXT.split())
    for limit in (
        f"once, for {ARRIVE_SECONDS:g} s",
        f"{JOIN_CODE_FIRST} wrong ones whatever others do, then {JOIN_CODE_GUESSES} at once, "
        f"then one every {JOIN_CODE_SECONDS:g} s.",
        f"{CONNECTIONS_PER_ADDRESS} that have joined, of at least {CONNECTIONS:,} in all",
        f"**New pages**: {NEW_SESSIONS:,} an hour at a bridge, {NEW_SESSIONS_IN_ALL:,} at all",
        f"{HTTP_STREAMS_PER_ADDRESS} at once, of {HTTP_STREAMS:,} in all",
    ):
        assert limit in text, limit
