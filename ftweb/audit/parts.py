"""Divides a state into the parts that get a verdict each, with the app's own functions."""

from __future__ import annotations

import hashlib
import importlib
import logging
from collections import Counter
from collections.abc import Sequence

import msgspec

from ftweb.app import Server
from ftweb.app.api.describing import Part
from ftweb.app.api.folder import working_in
from ftweb.app.api.phrases import Phrase, make_phrase
from ftweb.audit.ledger import VERDICTS, Verdict
from ftweb.raft.types import Json

_log = logging.getLogger(__name__)

_SORTED = msgspec.json.Encoder(order="sorted")


class AppParts:
    """Calls the functions of an app's describing module."""

    def __init__(self, server: Server) -> None:
        name = server.hooks.describing_module
        with working_in(server.directory):
            self._module = importlib.import_module(name) if name else None

    def list_parts(self, state: Json) -> dict[str, Part]:
        """Return a state's parts by key. It is one part if the app cannot divide it."""
        if (function := getattr(self._module, "list_parts", None)) is not None:
            try:
                return {str(part.key): part for part in function(state)}
            except Exception as error:  # a host may have left the state in any shape
                _log.debug("list_parts has failed: %r", error)
        return {"state": Part(key="state", version=state, current=True)}

    def count_sources(self, state: Json) -> Counter[str]:
        """Return the digests of the things in a state that parts may come to build on."""
        if (function := getattr(self._module, "list_sources", None)) is not None:
            try:
                return Counter(map(make_digest, function(state)))
            except Exception as error:
                _log.debug("list_sources has failed: %r", error)
        return Counter()

    def describe_difference(self, logged: Json, signed: Json, devices: Sequence[str]) -> Phrase:
        """Return the app's words for how two states differ; empty if it has none."""
        function = getattr(self._module, "describe_difference", None)
        try:
            words = "" if function is None else function(logged, signed, devices)
            return make_phrase(words if isinstance(words, Phrase) else str(words))
        except Exception as error:
            _log.debug("describe_difference has failed: %r", error)
            return Phrase("")


def make_digest(value: Json) -> str:
    """Return a hash of a value, whatever the order of its keys."""
    return hashlib.sha256(_SORTED.encode(value)).hexdigest()[:32]


def has_source_in(part: Part, digests: Sequence[str]) -> bool:
    """Return whether a part builds on a source with one of these digests."""
    return bool(digests) and not set(digests).isdisjoint(map(make_digest, part.sources))


def read_carried(part: Part) -> Verdict:
    """Return the verdict with which a part has come from elsewhere."""
    if part.verdict is None:
        return "checked"
    return next((one for one in VERDICTS if one == part.verdict), "earlier")
