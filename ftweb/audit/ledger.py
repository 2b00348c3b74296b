"""The *ledger*: a verdict for each part of the state, and a difference that awaits a decision.

- A verdict holds for a part with one digest. A part that has changed unobserved loses it.
- A verdict only gets worse, except in two ways. A presenter may take the results that the signed
  requests give, and another bridge may have checked the very same content. It says so itself, or
  in a backup.
- A *source* is something prepared, such as a question. A false one is known by its content, so its
  copies are false too, and an edit ends that. Every part that builds on it differs.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, Final, Literal, get_args

import msgspec

type Verdict = Literal["checked", "pending", "earlier", "missed", "failed", "mended", "differing"]

VERDICTS: Final[tuple[Verdict, ...]] = get_args(Verdict.__value__)
"""From best to worst. ``docs/reference/checking.md`` explains them."""

UNCHECKED: Final = frozenset({"missed", "failed"})
"""The verdicts of the parts that a bridge could not check."""

OPEN_TO_OTHERS: Final = UNCHECKED | {"differing"}
"""The verdicts that another bridge may know better."""

BARRED_DEVICES: Final = 256
"""How many devices are remembered as barred from hosting. A prankster can invent more."""


class PartVerdict(msgspec.Struct, frozen=True, array_like=True):
    """A part's verdict, and the digest of the content that it holds for."""

    digest: str
    verdict: Verdict


class SignedResults(msgspec.Struct, frozen=True, kw_only=True):
    """What the app's code makes of the signed requests, where the log says otherwise."""

    state: Any
    agenda: Any


class Difference(msgspec.Struct, kw_only=True):
    """Wrong results about which the presenter has not decided yet."""

    id: str
    """The same at every bridge that has found them."""
    first: str
    """What is wrong with the first of them."""
    count: int = 0
    terms: list[tuple[int, int]] = []
    """The epochs and terms in which they were logged."""
    devices: list[str] = []
    """The phones that hosted then, as far as the bridge knows."""
    by_presenter: bool = False
    """A presenter's own device has hosted in one of these terms."""
    words: str = ""
    """What differs, in the app's words."""
    phrase: Any = None
    """The same as an encoded :class:`ftweb.Phrase`. None if the app has no words."""
    before: dict[str, Verdict] = {}
    """The earlier verdicts of the parts that differ."""
    sources: list[str] = []
    """The digests of the sources that differ."""
    signed: SignedResults | None = None
    """None once they can no longer be worked out."""


class Ledger(msgspec.Struct, kw_only=True):
    """What an auditor has found, up to one entry of the log."""

    epoch: int = 0
    index: int = 0
    state: str = ""
    """The digest of the whole state at that entry."""
    unknown: Verdict = "missed"
    """The verdict of the parts that are there when the auditor first looks."""
    records: dict[str, PartVerdict] = {}
    barred: list[str] = []
    difference: Difference | None = None
    false_sources: list[str] = []
    """The digests of the sources that a presenter has left differing."""

    def list_verdicts(self) -> dict[str, Verdict]:
        """Return the verdicts, by the part's key."""
        return {key: record.verdict for key, record in self.records.items()}

    def bar(self, device_id: str) -> None:
        """Note that a device must not host again."""
        if device_id not in self.barred:
            self.barred = [*self.barred, device_id][-BARRED_DEVICES:]

    def adopt(self, others: Mapping[str, PartVerdict]) -> None:
        """Take another bridge's verdicts on the same content, where it knows better."""
        for key, theirs in others.items():
            own = self.records.get(key)
            if own is None or own.digest != theirs.digest or own.verdict not in OPEN_TO_OTHERS:
                continue
            is_known = own.verdict != "differing" and theirs.verdict not in UNCHECKED
            if is_known or theirs.verdict == "mended":
                self.records[key] = theirs


def choose_worst(*verdicts: Verdict) -> Verdict:
    """Return the worst of these verdicts."""
    return max(verdicts, key=VERDICTS.index)
