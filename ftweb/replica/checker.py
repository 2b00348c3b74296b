"""Checks a leader's results by running each request again before its entry is accepted.

This is *active replication*, which an app can turn on.

- The check (:mod:`ftweb.app.host.rerun`) comes before the entry is in the log. So it does not
  matter what the leader calls committed, or whom it calls voters.
- Handlers run on the *head*: a second state machine, with the whole log applied. It is rebuilt when
  anything other than checked entries changes the log.
- A host's claim that it gave up on a request cannot be checked. A tab believes it. A bridge
  believes it only if it told the host to (:mod:`ftweb.relay.disputes`).
- A tab that has refused an entry neither follows its sender nor votes for it for the rest of the
  epoch. It answers with an *objection*, which the bridge sees on the way.
"""

from __future__ import annotations

import logging
from collections.abc import Coroutine, Sequence
from typing import Any, Final, Protocol

import msgspec

from ftweb.app import Machine, Server, commands
from ftweb.app.host.provenance import ProofVerifier
from ftweb.app.host.rerun import Rerun, UnconfirmedResult
from ftweb.app.machine.agenda import GIVEN_UP
from ftweb.errors import FrameError
from ftweb.protocol import frames
from ftweb.raft import Entry, EntryKind, Node

_log = logging.getLogger(__name__)

OBJECTION: Final = "objection"
"""The kind of a ``raft`` frame that is not for the core."""


class DisputeError(FrameError):
    """A leader sent something that this replica cannot confirm. ``command`` is the disputed
    request or run, if any. ``is_apps_fault``: its handler is known not to be repeatable."""

    def __init__(
        self,
        message: str,
        command: commands.Request | commands.Run | None = None,
        *,
        is_apps_fault: bool = False,
    ) -> None:
        super().__init__(message)
        self.command, self.is_apps_fault = command, is_apps_fault


class Arbiter(Protocol):
    """Settles a bridge's disputes with a leader. See :class:`ftweb.relay.disputes.Disputes`."""

    def has_ordered(self, command: commands.Request | commands.Run) -> bool:
        """Whether the host was told to end this request or run with this error."""

    def dispute(self, node_id: str, error: DisputeError) -> None:
        """Report that the bridge's replica disagrees with this node."""


class Checker:
    """Checks entries for one replica.

    Attributes:
        arbiter: settles disputes; None in a tab.
    """

    def __init__(self, server: Server, verifier: ProofVerifier) -> None:
        self._server = server
        self.arbiter: Arbiter | None = None
        self._refused: set[str] = set()
        """The nodes whose entries this tab has refused."""
        self._verifier = verifier
        self._head: Rerun | None = None
        self._head_index = 0

    def forget_epoch(self) -> None:
        """Forget the previous epoch."""
        self._head = None
        self._refused.clear()

    def dispute(self, sender: str, error: DisputeError) -> bool:
        """Record a disagreement. Return True in a tab, which must object and stop following."""
        if self.arbiter is not None:
            self.arbiter.dispute(sender, error)
            return False
        _log.warning("Node %s lies, or a handler is not repeatable: %s.", sender, error)
        self._refused.add(sender)
        return True

    def ignores(self, frame: frames.Raft) -> bool:
        """Whether to hide a frame from the core. A refused node may still follow and vote."""
        refused = frame.sender in self._refused and not frame.kind.endswith("_response")
        return refused or frame.kind == OBJECTION

    def check_snapshot(self) -> None:
        """Refuse a snapshot at a bridge, since it cannot be checked. Tabs need one to join.

        Raises:
            DisputeError: at a bridge.
        """
        if self.arbiter is not None:
            raise DisputeError("it sent a whole state instead of the entries that led to it")
        self._head = None

    def check_entries(self, entries: Sequence[Entry], node: Node, machine: Machine) -> None:
        """Run the requests in these entries, and compare the results.

        Args:
            entries: about to enter the node's log, which has the one before them.
            machine: has applied what the node has handed out.

        Raises:
            DisputeError: one of them is not confirmed.
        """
        first = entries[0].index
        if first <= node.commit_index:
            raise DisputeError(f"entry {first} contradicts what is committed")
        head, self._head = self._head, None
        if head is None or self._head_index != first - 1:
            copy = machine.copy()
            for entry in node.entries_after(node.applied_index):
                if entry.index < first and entry.kind is EntryKind.COMMAND:
                    copy.apply(entry.index, entry.data)
            head = Rerun(self._server, copy, self._verifier)
        for entry in entries:
            if entry.kind is EntryKind.COMMAND:
                _finish(head.apply(entry.index, entry.data, self._judge))
        self._head, self._head_index = head, entries[-1].index

    async def _judge(
        self, head: Rerun, command: commands.Command, finding: UnconfirmedResult
    ) -> None:
        if not self._is_excused(finding):
            is_apps_fault = await self.is_apps_fault(head, command, finding)
            raise DisputeError(str(finding), finding.command, is_apps_fault=is_apps_fault)

    async def is_apps_fault(
        self, head: Rerun, command: commands.Command, finding: UnconfirmedResult
    ) -> bool:
        """Whether an unrepeatable handler accounts for a finding. Only a bridge can tell."""
        return False

    def has_run_unrepeatable(self) -> bool:
        """Whether one accounts for an objection to the latest entries. Only a bridge can tell."""
        return False

    def _is_excused(self, finding: UnconfirmedResult) -> bool:
        """Whether the host gave the request up, and may be believed."""
        command = finding.command
        if finding.wrong or command is None or command.error is None:
            return False
        given_up = command.error.ftweb_code in GIVEN_UP
        return given_up and (self.arbiter is None or self.arbiter.has_ordered(command))


def objection(refused: frames.Raft, own: str) -> frames.Raft:
    """Build the answer to a frame from a node whose entries were refused."""
    body = msgspec.Raw(b"{}")
    return frames.Raft(
        epoch=refused.epoch, sender=own, to=refused.sender, kind=OBJECTION, body=body
    )


def _finish(check: Coroutine[Any, Any, object]) -> None:
    """Run a check synchronously. Active replication has no asynchronous handlers."""
    try:
        check.send(None)
    except StopIteration:
        return
    raise AssertionError("a handler was awaited")
