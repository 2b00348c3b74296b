"""The types with which an app puts its data into words (:meth:`Server.describe_with`)."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from ftweb.app.api.messages import Source
from ftweb.app.api.phrases import Phrase


@dataclass(frozen=True, kw_only=True, slots=True)
class Item:
    """One thing in a state that a person would miss, such as a lesson.

    Attributes:
        key: the same for this thing in every copy of the state, and for no other thing. An id from
            a counter is not enough, since two laptops may count to the same number.
        text: names it within a list, such as ``Phrase("the lesson {}", title)``.
        version: any JSON value that changes when the thing does. It may be the thing itself.
    """

    key: str
    text: str | Phrase
    version: Any = None


@dataclass(frozen=True, kw_only=True, slots=True)
class Part:
    """Results that get a verdict of their own, such as a lesson's, in an app with ``audit=True``.

    Attributes:
        key: names the part for as long as it exists, and no other.
        version: any JSON value that changes when its results do. It may be the results themselves.
        current: it is in progress, so whatever goes wrong now counts against it.
        blank: it has no results yet, so it loses nothing if the laptop has missed something.
        verdict: the one that it had on another laptop, if it was brought from there.
        sources: the prepared things that it builds on, such as its questions, each as the app's
            ``list_sources`` yields it. It differs if a host has falsified one of them.
    """

    key: str
    version: Any = None
    current: bool = False
    blank: bool = False
    verdict: str | None = None
    sources: Sequence[Any] = ()


@dataclass(frozen=True, kw_only=True, slots=True)
class PastRequest:
    """A request that was set aside.

    Attributes:
        message: what was sent. No handler has checked it, so it may be any JSON value.
        source: who sent it.
    """

    message: Any
    source: Source
