"""Tracks which writes an app's databases contain, including those of merged histories.

It is a version vector: each writer's writes follow one another, so the last number stands for all
before it. Logins depend on it. A cookie that says "user 7" holds only in a database with the write
after which it was set (:mod:`ftweb.flyweb.cookies`), and so does a token
(:mod:`ftweb.bridge.http.tokens`).
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Final

import msgspec

from ftweb.limits import TOKENS, WRITERS
from ftweb.protocol.stamps import Stamp, TokenDigest, WriteId

FIRST_CONTENT: Final = "0.0"
"""The id of what a database has before its first stamped write."""


def name_writer(at: int, index: int) -> str:
    """Return the name of a writer that begins at this time and log index. Names sort by time."""
    return f"{at:011x}-{index:x}"


class Ancestry(msgspec.Struct, kw_only=True):
    """The version vector of the app's databases.

    It is part of the replicated state. Methods that change it must be called in log order.
    """

    latest: WriteId = FIRST_CONTENT
    """This history's last write."""
    exact: Annotated[dict[str, int], msgspec.Meta(max_length=WRITERS)] = msgspec.field(
        default_factory=lambda: {"0": 0}
    )
    """By writer, the last write up to which all new rows have their original keys here."""
    moved: Annotated[dict[str, int], msgspec.Meta(max_length=WRITERS)] = {}
    """By writer, the last write that was merged although some new rows have other keys."""
    tokens: Annotated[dict[TokenDigest, WriteId], msgspec.Meta(max_length=TOKENS)] = {}
    """The last write before each token was first seen, in whichever history; oldest first."""

    def copy(self) -> Ancestry:
        return Ancestry(
            latest=self.latest,
            exact=dict(self.exact),
            moved=dict(self.moved),
            tokens=dict(self.tokens),
        )

    def contains(self, write_id: str) -> bool:
        """Whether the ids of rows mean here what they meant after that write."""
        writer, number = _split(write_id)
        if writer in self.exact:
            return number <= self.exact[writer]
        return len(self.exact) == WRITERS and writer < min(self.exact)  # it was forgotten

    def has_merged(self, write_id: str) -> bool:
        """Whether that write and all before it are here, though perhaps with other keys."""
        writer, number = _split(write_id)
        return self.contains(write_id) or number <= self.moved.get(writer, -1)

    def add_stamp(self, stamp: Stamp) -> None:
        """Note a request or job that has taken effect."""
        self.latest = stamp.id or self.latest
        for write_id in stamp.ids:
            _advance(self.moved if write_id in stamp.moved else self.exact, write_id)

    def lacks_note(self, token: str, seen: str) -> bool:
        """Whether :meth:`add_tokens` would take this note."""
        known = self.tokens.get(token)
        return known is None or (self.contains(known) and not self.contains(seen))

    def add_tokens(self, tokens: Mapping[str, str]) -> None:
        """Record when tokens were first seen.

        If both sides of a split have seen a token, nobody knows which side has issued it. So the
        note of the side that was given up counts.
        """
        for token, seen in tokens.items():
            if self.lacks_note(token, seen):
                self.tokens[token] = seen
        for token in list(self.tokens)[:-TOKENS]:
            del self.tokens[token]


def _advance(vector: dict[str, int], write_id: str) -> None:
    writer, number = _split(write_id)
    vector[writer] = max(number, vector.get(writer, 0))
    if len(vector) > WRITERS:
        del vector[min(vector)]


def _split(write_id: str) -> tuple[str, int]:
    writer, _, number = write_id.partition(".")
    return writer, int(number)
