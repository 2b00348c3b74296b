"""Encodes and checks the configurations in log entries (section 4.1).

- Consecutive configurations differ by at most one voter. Their majorities then always overlap, and
  no joint consensus is needed. Learners and the order of successors do not affect majorities, so
  any number of them may change at once.
- A configuration has at least one voter, its voters and learners are disjoint, and its
  successors are members, each once.
"""

from __future__ import annotations

import msgspec

from ftweb.errors import FrameError
from ftweb.raft.types import Configuration, Json

EMPTY = Configuration(voters=())
"""The configuration of a node that knows none yet. Such an observer never campaigns."""


def to_data(configuration: Configuration) -> Json:
    """Encode a configuration as the ``data`` of a CONFIGURATION entry."""
    return {
        "voters": list(configuration.voters),
        "learners": list(configuration.learners),
        "successors": list(configuration.successors),
        "first_host": configuration.first_host,
    } | ({"site": True} if configuration.site else {})


def from_data(data: Json) -> Configuration:
    """Decode the configuration in a CONFIGURATION entry.

    Raises:
        FrameError: the data is malformed or contradicts itself.
    """
    try:
        configuration = msgspec.convert(data, Configuration)
    except msgspec.ValidationError as error:
        raise FrameError(f"A log entry holds no configuration: {error}.") from None
    wrong = problem(configuration)
    if wrong is not None:
        raise FrameError(f"A log entry holds no configuration: {wrong}.")
    return configuration


def problem(configuration: Configuration) -> str | None:
    """Describe how a configuration contradicts itself; None if it is valid."""
    members = configuration.members
    if not configuration.voters:
        return "a configuration needs a voter"
    if len(set(members)) != len(members):
        return "a node is listed twice"
    successors = configuration.successors
    if len(set(successors)) != len(successors) or not set(successors) <= set(members):
        return "successors must be members, each once"
    return None


def may_follow(old: Configuration, new: Configuration) -> bool:
    """Whether at most one voter is added or removed. Swapping one is not allowed."""
    return len(set(old.voters) ^ set(new.voters)) <= 1
