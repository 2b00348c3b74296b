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


class Description(msgspec.Struct, frozen=True, kw_only=True):
    """What the app has said. Each item's version is a hash."""

    has_words: bool = True
    """False if the app lacks the function that the job needs."""
    contents: list[list[Item] | None] = []
    """For each state its items, or None if that has failed."""
    requests: list[str | None] = []
    advice: str = ""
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
        contents: list[list[Item] | None] = []
        errors = []
        for saved in job.states:
            try:
                state = upgrade_state(server, saved.state, saved.version)
                contents.append([_check_item(item) for item in module.list_items(state)])
            except Exception as error:
                contents.append(None)
                errors.append(_describe_error(error, app_dir))
    advice = getattr(module, "ADVICE", "")
    if not isinstance(advice, str):
        raise TypeError(f"ADVICE must be a string, not {type(advice).__name__}.")
    return Description(contents=contents, advice=advice, errors=errors)


def _describe_requests(
    module: ModuleType, state: Any, requests: list[PastRequest], archive: dict[str, Any]
) -> list[str | None]:
    texts = list(module.describe_requests(state, requests, archive))
    if len(texts) != len(requests) or not all(isinstance(text, str | None) for text in texts):
        raise TypeError("describe_requests must give a string or None for each request.")
    return texts


def _check_item(item: object) -> Item:
    """Return the item with a hash for its version, or raise ``TypeError``."""
    if not isinstance(item, Item):
        raise TypeError(f"list_items must give only ftweb.Item, not {type(item).__name__}.")
    if not all(type(text) is str and text.strip() for text in (item.key, item.text)):
        raise TypeError("An Item's key and text must be strings that are not blank.")
    version = hashlib.sha256(msgspec.json.encode(item.version, order="sorted")).hexdigest()
    return Item(key=item.key, text=item.text, version=version)


def _describe_error(error: BaseException, app_dir: Path) -> str:
    frames = traceback.extract_tb(error.__traceback__)
    own = [frame for frame in frames if is_own(Path(frame.filename), app_dir)]
    place = f"{own[-1].filename}:{own[-1].lineno}: " if own else ""
    return f"{place}{type(error).__name__}: {error}"
