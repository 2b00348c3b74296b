"""Says what a state holds, and what one has that another lacks, in the app's own words.

- The app's code runs in another process (:mod:`ftweb.app.api.describer`), which takes about a
  second. Callers in an event loop use a thread.
- That code comes from an app's folder on this laptop, never from a bundle, since a backup may have
  brought the bundle.
- Nothing here raises because of the app. Where it has no words, callers count changes instead.
- Users wrote much of the text, so it is cleaned (:mod:`.cleaning`).
"""

from __future__ import annotations

import logging
from collections.abc import Sequence
from pathlib import Path
from typing import Any, Final

from ftweb.app import Machine
from ftweb.app.api.describer import DescribeJob, Description, ListedItem, VersionedState
from ftweb.app.api.describing import PastRequest
from ftweb.app.api.phrases import Phrase
from ftweb.bridge.base.app_process import run_app_job
from ftweb.bridge.notices.cleaning import clean_phrase, clean_text
from ftweb.errors import AppLoadError

_log = logging.getLogger(__name__)

DESCRIBE_SECONDS: Final = 20.0

NAMED_ITEMS: Final = 5
"""How many items a notice names. It counts the rest."""

ITEM_CHARS: Final = 200


def describe_state(app_dir: Path, machine: Machine, *, without: Machine | None = None) -> Phrase:
    """Name what a state holds: "9a, Fractions, 4 March, 24 students; the lesson Cells".

    What ``without`` has too is left out. The phrase is empty if nothing is left, or the app has no
    words.
    """
    machines = [machine] if without is None else [machine, without]
    items, *others = list_contents(app_dir, list(map(get_versioned_state, machines))).contents
    if items is None or None in others:
        return Phrase("")
    return join_items(list_differences(items, [other or [] for other in others]))


def get_versioned_state(machine: Machine) -> VersionedState:
    """Return a machine's state with the app's version."""
    return VersionedState(machine.state, machine.version)


def list_contents(app_dir: Path, states: Sequence[VersionedState]) -> Description:
    """Ask the app for the items of each state. ``contents`` has a member for each, in any case."""
    outcome = _run_job(app_dir, DescribeJob(states=list(states)))
    if len(outcome.contents) != len(states):
        return Description(has_words=outcome.has_words, contents=[None] * len(states))
    return outcome


def read_advice(outcome: Description) -> Phrase:
    """Return the app's sentence on how to get back what was set aside, which may be empty."""
    return clean_phrase(outcome.advice.read_phrase())


def describe_requests(
    app_dir: Path, machine: Machine, requests: Sequence[PastRequest], archive: dict[str, Any]
) -> list[str]:
    """Return the app's words for each request, or "" where it has none."""
    job = DescribeJob(
        states=[get_versioned_state(machine)], requests=list(requests), archive=archive
    )
    texts = _run_job(app_dir, job).requests or [None] * len(requests)
    return [clean_text(text or "") for text in texts]


def list_differences(
    items: Sequence[ListedItem], others: Sequence[Sequence[ListedItem]]
) -> list[Phrase]:
    """Name the items that at least one of the other lists lacks in this version."""
    versions = [{item.key: item.version for item in other} for other in others]
    names = []
    for item in items:
        if versions and all(known.get(item.key) == item.version for known in versions):
            continue
        name = clean_phrase(item.words.read_phrase(), ITEM_CHARS)
        is_everywhere = versions and all(item.key in known for known in versions)
        names.append(Phrase("{} ({})", name, Phrase("another version")) if is_everywhere else name)
    return names


def join_items(names: Sequence[Phrase]) -> Phrase:
    """Join the first names with semicolons, and count the rest."""
    return Phrase.join("; ", shorten_list(names, NAMED_ITEMS))


def shorten_list(names: Sequence[Phrase], most: int) -> list[Phrase]:
    """Replace all but the first names with their count."""
    if len(names) <= most + 1:  # "and 1 more" would save nothing
        return list(names)
    return [*names[:most], Phrase("and {n} more", len(names) - most)]


def _run_job(app_dir: Path, job: DescribeJob) -> Description:
    """Run a job in a child process, and log what goes wrong."""
    try:
        outcome = run_app_job(app_dir, job, timeout=DESCRIBE_SECONDS)
    except AppLoadError as error:
        outcome = Description(errors=[error.message])
    for cause in dict.fromkeys(outcome.errors):
        _log.warning("The app could not put its data into words. %s", clean_text(cause))
    return outcome
