"""The messages between a bridge and its auditor."""

from __future__ import annotations

import msgspec

from ftweb.audit.ledger import Ledger, PartVerdict
from ftweb.audit.repeating.messages import UnrepeatableHandler
from ftweb.raft import Entry

type Logs = dict[int, list[Entry]]
"""Entries in the order of their indexes, by epoch."""


class Resume(msgspec.Struct, frozen=True, kw_only=True, tag=True):
    """The replica as it was saved. This comes first."""

    epoch: int = 0
    snapshot: str | None = None
    entries: list[Entry] = []


class Applied(msgspec.Struct, frozen=True, kw_only=True, tag=True):
    """The replica has applied these entries."""

    epoch: int
    entries: list[Entry]


class Jump(msgspec.Struct, frozen=True, kw_only=True, tag=True):
    """The replica has got a state whole: from a leader, or at the start of an epoch."""

    epoch: int
    snapshot: str
    own: Logs
    """The entries that the bridge has, and that the auditor has not been given."""
    fetched: Logs = {}
    """The entries that one tab has, or several together."""
    is_final: bool = False
    """No further tab can be asked."""


type Event = Resume | Applied | Jump


class Term(msgspec.Struct, frozen=True, kw_only=True):
    """Who has hosted in a term."""

    epoch: int
    term: int
    device_id: str
    presenter: bool


class AuditRound(msgspec.Struct, frozen=True, kw_only=True):
    """One round of an auditor's work."""

    events: list[Event] = []
    terms: list[Term] = []
    others: dict[str, PartVerdict] = {}
    """What other bridges have found."""
    backed_up: dict[str, PartVerdict] = {}
    """What the laptops had found whose backups a presenter has opened here."""
    closes: str = ""
    """The id of a difference about which the presenter has decided."""


class Report(msgspec.Struct, frozen=True, kw_only=True):
    """The result of a job."""

    ledger: Ledger
    done: int
    """How many of its events were handled. The next one is a jump, which needs more entries."""
    lacks_after: int = 0
    """The index after which it needs them."""
    unrepeatable: list[UnrepeatableHandler] = []
    """The handlers whose results could not be checked in this job."""
