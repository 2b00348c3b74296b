"""The examples' handlers, without browsers."""

from __future__ import annotations

import functools
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ftweb.app import Server, load_app
from ftweb.bridge.base import absent, repeater
from ftweb.bridge.base.selection.walk import Listing, list_folder
from ftweb.errors import RequestError
from ftweb.testing import play
from ftweb.testing.room import Page, Room

EXAMPLES = Path(__file__).resolve().parents[2] / "examples"

changes_host = pytest.mark.parametrize("voting", [EXAMPLES / "voting"], ids=["anew"], indirect=True)
"""Gives a test a ``voting`` whose hosts each import the app, and so share no variables."""

_list_example = functools.cache(list_folder)


@functools.cache
def load_voting() -> Server:
    """Import the app once for all rooms: that is a third of a test's time."""
    return load_app(EXAMPLES / "voting")


@pytest.fixture
def voting(request: pytest.FixtureRequest) -> Iterator[Room]:
    """The voting app."""
    with play(getattr(request, "param", None) or load_voting()) as room:
        yield room


@pytest.fixture(autouse=True, scope="module")
def _examples_are_listed_once() -> Iterator[None]:
    """Each room lists its app's folder, and no test adds a file to an example."""

    def list_once(root: Path) -> Listing:
        return (_list_example if root.parent == EXAMPLES else list_folder)(root)

    with pytest.MonkeyPatch.context() as patch:
        for module in (absent, repeater):
            patch.setattr(module, "list_folder", list_once)
        yield


def ada(room: Room) -> Page:
    """A page of a phone."""
    return room.join("ada")


def teacher(room: Room) -> Page:
    """A presenter's page."""
    return room.join("teacher", presenter=True)


def refused(page: Page, message: Any) -> str:
    """The code with which a message is refused, in words that a person can read."""
    before = page.state
    with pytest.raises(RequestError) as caught:
        page.send(message)
    assert caught.value.message.endswith(".")
    assert page.state == before
    return caught.value.code
