"""Says what a state holds, and what one has that another lacks, in the app's own words.

- The app's code runs in another process (:mod:`ftweb.app.api.describer`), which takes about a
  second. Callers in an event loop use a thread.
- That code comes from an app's folder on this laptop, never from a bundle, since a backup may have
  brought the bundle.
- Nothing here raises because of the app. Where it has no words, callers count changes instead.
- Users wrote much of the text, so it is cut short and made safe for a terminal.
"""

from __future__ import annotations

import logging
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

import msgspec

from ftweb.app import Machine
from ftweb.app.api.describer import DescribeJob, Description, VersionedState
from ftweb.app.api.describing import Item, PastRequest
from ftweb.bridge.base.app_process import run_app_job
from ftweb.errors import AppLoadError

_log = logging.getLogger(__name__)

DESCRIBE_SECONDS: Final = 20.0

NAMED_ITEMS: Final = 5
"""How many items a notice names. It counts the rest."""

ITEM_CHARS: Final = 200
SENTENCE_CHARS: Final = 1_000

_JOINERS: Final = "\u200c\u200d"
"""Unprintable, but Persian names and emoji are spelt with them."""


def describe_state(app_dir: Path, machine: Machine, *, without: Machine | None = None) -> str:
    """Name what a state holds: "9a, Fractions, 4 March, 24 students; the lesson Cells".

    What ``without`` has too is left out. Returns "" if nothing is left, or the app has no words.
    """
    machines = [machine] if without is None else [machine, without]
    items, *others = list_contents(app_dir, list(map(get_versioned_state, machines))).contents
    if items is None or None in others:
        return ""
    return join_texts(list_differences(items, [other or [] for other in others]))


def get_versioned_state(machine: Machine) -> VersionedState:
    """Return a machine's state with the app's version."""
    return VersionedState(machine.state, machine.version)


def list_contents(app_dir: Path, states: Sequence[VersionedState]) -> Description:
    """Ask the app for the items of each state. ``contents`` has a member for each, in any case."""
    outcome = _run_job(app_dir, DescribeJob(states=list(states)))
    if len(outcome.contents) != len(states):
        return Description(has_words=outcome.has_words, contents=[None] * len(states))
    return msgspec.structs.replace(outcome, advice=clean_text(outcome.advice))


def describe_requests(
    app_dir: Path, machine: Machine, requests: Sequence[PastRequest], archive: dict[str, Any]
) -> list[str]:
    """Return the app's words for each request, or "" where it has none."""
    job = DescribeJob(
        states=[get_versioned_state(machine)], requests=list(requests), archive=archive
    )
    texts = _run_job(app_dir, job).requests or [None] * len(requests)
    return [clean_text(text or "") for text in texts]


def list_differences(items: Sequence[Item], others: Sequence[Sequence[Item]]) -> list[str]:
    """Return the texts of the items that at least one of the other lists lacks in this version."""
    versions = [{item.key: item.version for item in other} for other in others]
    texts = []
    for item in items:
        text = clean_text(item.text, ITEM_CHARS)
        if not versions or any(item.key not in known for known in versions):
            texts.append(text)
        elif any(known[item.key] != item.version for known in versions):
            texts.append(f"{text} (another version)")
    return texts


def join_texts(texts: Sequence[str]) -> str:
    """Join the first texts with semicolons, and count the rest."""
    return "; ".join(shorten_list(texts, NAMED_ITEMS))


def shorten_list(texts: Sequence[str], most: int) -> list[str]:
    """Replace all but the first texts with their count."""
    if len(texts) <= most + 1:  # "and 1 more" would save nothing
        return list(texts)
    return [*texts[:most], f"and {len(texts) - most:,} more"]


def clean_text(text: str, most: int = SENTENCE_CHARS) -> str:
    """Return one short line, without control characters and direction marks."""
    safe = "".join(one if one.isprintable() or one in _JOINERS else " " for one in text)
    line = " ".join(safe.split())
    return line if len(line) <= most else f"{line[: most - 1]}…"


def _run_job(app_dir: Path, job: DescribeJob) -> Description:
    """Run a job in a child process, and log what goes wrong."""
    try:
        outcome = run_app_job(app_dir, job, timeout=DESCRIBE_SECONDS)
    except AppLoadError as error:
        outcome = Description(errors=[error.message])
    for cause in dict.fromkeys(outcome.errors):
        _log.warning("The app could not put its data into words. %s", clean_text(cause))
    return outcome
