"""Calls an app's functions that put its data into words.

:mod:`ftweb.bridge.notices.contents` has a child process do that, so that an app that hangs or fails
harms no bridge.
"""

from __future__ import annotations

import hashlib
import importlib
import traceback
from pathlib import Path
from types import ModuleType
from typing import Any

import msgspec

from ftweb.app.api.describing import Item, PastRequest
from ftweb.app.api.folder import working_in
from ftweb.app.api.loader import is_own, load_app
from ftweb.app.api.phrases import Phrase, decode_phrase, encode_phrase, make_phrase
from ftweb.app.api.upgrade import upgrade_state


class VersionedState(msgspec.Struct, frozen=True):
    """A state, and the version of the app that has saved it."""

    state: Any
    version: int


class DescribeJob(msgspec.Struct, frozen=True, kw_only=True):
    """Asks for the items of each state, or else for words for requests to the first."""

    states: list[VersionedState]
    requests: list[PastRequest] | None = None
    archive: dict[str, Any] = {}

    def run(self, app_dir: Path) -> Description:
        """Import the app and its describing module, and ask that."""
        try:
            return _ask_app(app_dir, self)
        except Exception as error:
            return Description(errors=[_describe_error(error, app_dir)])


class AppWords(msgspec.Struct, frozen=True):
    """A phrase on its way out of the child process."""

    english: str = ""
    encoded: Any = None

    def read_phrase(self) -> Phrase:
        """Return the phrase, as the app gave it."""
        return decode_phrase(self.encoded, self.english)


class ListedItem(msgspec.Struct, frozen=True):
    """An :class:`ftweb.Item`, with a hash for its version."""

    key: str
    words: AppWords
    version: str


class Description(msgspec.Struct, frozen=True, kw_only=True):
    """What the app has said."""

    has_words: bool = True
    """False if the app lacks the function that the job needs."""
    contents: list[list[ListedItem] | None] = []
    """For each state its items, or None if that has failed."""
    requests: list[str | None] = []
    advice: AppWords = AppWords()
    errors: list[str] = []


def _ask_app(app_dir: Path, job: DescribeJob) -> Description:
    server = load_app(app_dir)
    if not server.hooks.describing_module:
        return Description(has_words=False)
    with working_in(server.directory):
        module = importlib.import_module(server.hooks.describing_module)
        if not hasattr(module, "list_items" if job.requests is None else "describe_requests"):
            return Description(has_words=False)
        if job.requests is not None:
            state = upgrade_state(server, job.states[0].state, job.states[0].version)
            return Description(
                requests=_describe_requests(module, state, job.requests, job.archive)
            )
        contents: list[list[ListedItem] | None] = []
        errors = []
        for saved in job.states:
            try:
                state = upgrade_state(server, saved.state, saved.version)
                contents.append([_check_item(item) for item in module.list_items(state)])
            except Exception as error:
                contents.append(None)
                errors.append(_describe_error(error, app_dir))
    advice = getattr(module, "ADVICE", "")
    if not isinstance(advice, str | Phrase):
        raise TypeError(f"ADVICE must be a string or a Phrase, not {type(advice).__name__}.")
    return Description(contents=contents, advice=_pack_words(advice), errors=errors)


def _describe_requests(
    module: ModuleType, state: Any, requests: list[PastRequest], archive: dict[str, Any]
) -> list[str | None]:
    texts = list(module.describe_requests(state, requests, archive))
    are_words = all(isinstance(text, str | Phrase | None) for text in texts)
    if len(texts) != len(requests) or not are_words:
        raise TypeError("describe_requests must give a string, a Phrase or None for each request.")
    return [None if text is None else str(text) for text in texts]  # only terminals show them


def _check_item(item: object) -> ListedItem:
    """Return the item with a hash for its version, or raise ``TypeError``."""
    if not isinstance(item, Item):
        raise TypeError(f"list_items must give only ftweb.Item, not {type(item).__name__}.")
    english = str(item.text) if isinstance(item.text, Phrase) else item.text
    if not all(type(text) is str and text.strip() for text in (item.key, english)):
        raise TypeError(
            "An Item's key and text must be strings that are not blank. The text may be a Phrase."
        )
    version = hashlib.sha256(msgspec.json.encode(item.version, order="sorted")).hexdigest()
    return ListedItem(item.key, _pack_words(item.text), version)


def _pack_words(words: str | Phrase) -> AppWords:
    return AppWords(str(words), encode_phrase(make_phrase(words)))


def _describe_error(error: BaseException, app_dir: Path) -> str:
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if is_own(Path(frame.filename), app_dir)]
    place = f"{own[-1].filename}:{own[-1].lineno}: " if own else ""
    return f"{place}{type(error).__name__}: {error}"
