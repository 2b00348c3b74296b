"""The invariants, checked during a schedule and at its end.

======================  ==========================================================================
invariant               meaning
======================  ==========================================================================
election safety         at most one leader per (epoch, term); a node votes once per term
log matching            entries of the same (index, term) are the same, as are their predecessors
leader completeness     a leader holds every entry that was committed in an earlier term
state machine safety    every replica applies the same entry at an index, and is then in the
                        same state
commit needs a quorum   an entry is applied only after a majority of the voters has saved it
acknowledged too early  a client gets only committed answers, and the same one every time
exactly once            a request changes the state at most once, and not if it was refused; an
                        acknowledged one did
in order                requests of a client take effect in the order in which it sent them, except
                        those replayed from another epoch
from nothing            every effect comes from a request that a client has sent and signed
message once            a client is given each message of a handler at most once, and none that no
                        handler sent it
linearizability         registers behave as if there were only one copy of them
storage trust           damaged data is never loaded; a save torn by a power cut leaves what
                        was there before
final reply             a reply that was not marked provisional is never revised
current state           a bridge gives no client a state older than one that it has sent before
job once                a job that was scheduled and not cancelled takes effect exactly once
job in time             jobs run in order of time, never early, and once they are overdue
presence                a device joins before it asks, and leaves only after it has been away; in
                        the end those with a page are present
answered in time        see :mod:`ftweb.simulation.schedule.sleep`
own requests stay       a page never sees its own acknowledged request vanish, unless ``onOutcome``
                        has told it of a changed answer
one class               tabs that reach each other end in one epoch, with or without a bridge
no needless epoch       the loss of one tab begins no epoch while the others answer in time
host keeps its quorum   a host that finds the returning bridge after its guests does not lose them;
                        for these three see :mod:`ftweb.simulation.schedule.rough`
one election            a whole class's loss of its laptop costs no second one
no false alarm          a page that the winner serves does not say that it is cut off; for these two
                        see :mod:`ftweb.simulation.schedule.whole_class`
handed in               no browser keeps requests once it has met the bridge
honest words count      no replica or page refuses a message as one that nobody honest could send
convergence             once everything is healed, all requests are answered and all replicas
                        equal, within ten election timeouts, or longer if the group can split
======================  ==========================================================================

The checks read the replicas' state and never influence the code under simulation.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Sequence
from copy import deepcopy
from typing import Any, Protocol

import msgspec.json

from ftweb.app import Effect, Machine, Replied, Sent, commands
from ftweb.app.machine.effects import Changed
from ftweb.client.events import ReplyReceived
from ftweb.epochs import Fork
from ftweb.protocol.frames import Failure
from ftweb.raft import Entry, EntryKind, Role
from ftweb.raft.types import Json
from ftweb.replica.replica import Replica
from ftweb.replica.storage import Saved
from ftweb.simulation.checks.history import LIAR, UNKNOWN_CODES, History

DIGEST_EVERY = 16
"""Replicas' states are compared at this interval of log indexes. Comparing at every index would
take half of a schedule's time."""


class CheckedNode(Protocol):
    """A replica, with the checks' bookkeeping."""

    id: str
    replica: Replica
    applied_upto: int
    """Committed entries up to this index have been checked."""
    seen_epoch: int
    led: tuple[int, int]
    """The last (epoch, term) in which it was seen to lead."""


class Violation(Exception):  # noqa: N818 - a finding, not an error of the simulator
    """An invariant does not hold.

    Args:
        invariant: its name, as in the table above.
        what: what was found.
    """

    def __init__(self, invariant: str, what: str) -> None:
        super().__init__(f"{invariant}: {what}")
        self.invariant = invariant
        self.what = what

    def __reduce__(self) -> tuple[Any, ...]:
        return Violation, (self.invariant, self.what)


class _Log:
    """What one node has saved in one epoch."""

    __slots__ = ("base", "epoch", "last", "terms", "voters")

    def __init__(self, epoch: int) -> None:
        self.epoch = epoch
        self.base = 0
        """Index of the snapshot."""
        self.terms: dict[int, int] = {}
        self.last = 0
        self.voters: dict[int, list[str]] = {}
        """The voters of each configuration entry, by index."""

    def holds(self, index: int, term: int) -> bool:
        return index <= self.base or self.terms.get(index) == term


class Checks:
    """All invariants of one schedule.

    Args:
        history: the clients' requests and answers.
        apart: partitions may continue in separate epochs and decide differently. Answers are then
            compared within each epoch, and messages may repeat.
    """

    def __init__(self, history: History, *, apart: bool = False) -> None:
        self.history = history
        self._apart = apart
        self.digest_every = DIGEST_EVERY
        self.committed: dict[int, dict[int, tuple[Entry, int]]] = {}
        """By epoch and index: the entry, and the term by which it was committed."""
        self.leaders: dict[tuple[int, int], str] = {}
        self.left: set[str] = set()
        """The devices whose ``on_leave`` has run."""
        self._logs: dict[tuple[str, int], _Log] = {}
        """By node and epoch. A log still counts in its epoch after the node has moved on."""
        self._entries: dict[tuple[int, int, int], tuple[Entry, int]] = {}
        """(epoch, index, term) → the entry, and the term before it."""
        self._votes: dict[tuple[str, int, int], str] = {}
        self._digests: dict[tuple[int, int], tuple[str, str]] = {}
        self._epoch = 0
        self._branches = {0: None}
        """The epochs that decide independently; just 0 if there is a single history."""
        self._answers: dict[tuple[int, str, int], tuple[int, Any, Failure | None]] = {}
        """(branch, client, serial) → (log index, payload, error)."""
        self._changed: dict[tuple[int, str, int], int] = {}
        """(branch, client, serial) → log index of its change."""
        self._latest: dict[tuple[int, str], int] = {}
        """(branch, client) → the last serial that was run."""
        self._sent: dict[bytes, dict[tuple[int, int], tuple[str, ...] | None]] = {}
        """Message → (log index, position) → recipients. Apps may send identical messages, so
        deliveries are checked by count."""

    # --- saving ---------------------------------------------------------------------------

    def check_save(self, node: str, new: Saved) -> None:
        epoch, hard_state, snapshot = new.epoch, new.hard_state, new.snapshot
        log = self._logs.get((node, epoch))
        if log is None:
            log = self._logs[node, epoch] = _Log(epoch)
        if hard_state is not None and hard_state.vote is not None:
            voted = self._votes.setdefault((node, epoch, hard_state.term), hard_state.vote)
            if voted != hard_state.vote:
                raise Violation(
                    "election safety",
                    f"{node} voted for {voted} and then for {hard_state.vote} in term"
                    f" {hard_state.term}",
                )
        if snapshot is not None:
            log.base = log.last = snapshot.last_index
            log.terms.clear()
            log.voters.clear()
        if new.entries:
            self._saved_entries(node, log, new.entries)

    def record_rename(self, old: str, new: str, epoch: int) -> None:
        """A node has resigned, and a new one has its log."""
        if (old, epoch) in self._logs:
            self._logs[new, epoch] = deepcopy(self._logs[old, epoch])

    def _saved_entries(self, node: str, log: _Log, entries: Sequence[Entry]) -> None:
        epoch, terms, all_entries = log.epoch, log.terms, self._entries
        first = entries[0].index
        for index in range(first, log.last + 1):
            terms.pop(index, None)
            log.voters.pop(index, None)
        before = terms.get(first - 1, 0)
        for entry in entries:
            index, term = entry.index, entry.term
            known = all_entries.get((epoch, index, term))
            if known is None:
                all_entries[epoch, index, term] = (entry, before)
            elif _differ(known[0], entry) or (before and known[1] and known[1] != before):
                raise Violation(
                    "log matching", f"entry {index} of term {term} is not the same on {node}"
                )
            terms[index] = before = term
            if entry.kind is EntryKind.CONFIGURATION:
                log.voters[index] = entry.data["voters"]
        log.last = entries[-1].index

    # --- applying -------------------------------------------------------------------------

    def epoch_begins(self, epoch: int, base: int) -> None:
        """A bridge starts from its saved log. Forget the entries that only others applied.

        None of them can have been acknowledged, since the bridge answers only after saving.

        Args:
            epoch: the new one.
            base: the last index of its snapshot. Later entries are replayed to :meth:`applied`.
        """
        self._epoch = epoch
        if self._apart:
            return  # other nodes may still be in earlier epochs
        self._answers = {key: item for key, item in self._answers.items() if item[0] <= base}
        self._changed = {key: index for key, index in self._changed.items() if index <= base}
        self._latest.clear()
        for branch, client, serial in self._answers:
            self._latest[branch, client] = max(serial, self._latest.get((branch, client), 0))
        for places in self._sent.values():
            for index, position in [place for place in places if place[0] > base]:
                del places[index, position]

    def bridge_enters(self, epoch: int) -> None:
        """Even without a partition, a restarted bridge may return to the epoch of its tabs."""
        self._apart |= epoch < self._epoch

    def check_command(
        self,
        node: CheckedNode | None,
        machine: Machine,
        index: int,
        command: commands.Command,
        effects: list[Effect],
    ) -> None:
        """Check an applied command. ``node`` is None while a bridge replays its saved log."""
        epoch = self._epoch if node is None else node.replica.epoch
        if epoch != self._epoch and not self._apart:
            return  # it has not heard yet that its epoch is over
        for effect in effects:
            if type(effect) is Replied:
                assert type(command) is commands.Request
                branch = epoch if self._apart else 0
                self._answer(branch, index, effect, command, changes=Changed in map(type, effects))
            elif type(effect) is Sent:
                places = self._sent.setdefault(msgspec.json.encode(effect.payload), {})
                places[index, effect.position] = effect.to
        if type(command) is commands.Runs:
            self.left.update(run.key for run in command.runs if run.kind == "leave")
        if node is not None and index % self.digest_every == 0:
            self.digest(node, machine)

    def _answer(
        self, branch: int, index: int, replied: Replied, command: commands.Request, *, changes: bool
    ) -> None:
        if replied.client_id == LIAR:
            return
        key = (branch, replied.client_id, replied.serial)
        if changes:
            changed = self._changed.setdefault(key, index)
            if changed != index:
                raise Violation(
                    "exactly once",
                    f"request {replied.serial} of {replied.client_id} changed the state at"
                    f" {changed} and again at {index}",
                )
        request = self.history.by_serial.get(key[1:])
        if request is None:
            raise Violation(
                "from nothing",
                f"entry {index} is request {replied.serial} of {replied.client_id}, who never"
                " sent it",
            )
        if changes and command.request != request.payload:
            raise Violation(
                "from nothing", f"entry {index} is another request than {request.client} sent"
            )
        if replied.error is not None and replied.error.ftweb_code in _LATE_CODES:
            return  # says nothing about the request's own result
        answer = (replied.payload, replied.error)
        known = self._answers.get(key)
        if known is None:
            if not command.replay:
                self._in_order(branch, replied)
            self._branches[branch] = None
            self._answers[key] = (index, replied.payload, replied.error)
        elif known[1:] != answer:
            raise Violation(
                "exactly once",
                f"request {replied.serial} of {replied.client_id} has two results:"
                f" {known[1:]} and {answer}",
            )

    def _in_order(self, branch: int, replied: Replied) -> None:
        latest = self._latest.get((branch, replied.client_id), 0)
        if replied.serial < latest:
            raise Violation(
                "in order",
                f"request {replied.serial} of {replied.client_id} was run after request {latest}",
            )
        self._latest[branch, replied.client_id] = replied.serial

    def digest(self, node: CheckedNode, machine: Machine, text: str | None = None) -> None:
        """Compare a state machine with the others at the same index, by its snapshot (``text``, if
        already made). That is cheaper than a digest, and stricter, since key order counts."""
        key = (node.replica.epoch, machine.applied_index)
        digest = Machine.snapshot(machine) if text is None else text
        other, known = self._digests.setdefault(key, (node.id, digest))
        if known != digest:
            raise Violation(
                "state machine safety",
                f"after entry {machine.applied_index} the states of {other} and {node.id} differ",
            )

    def check_restore(self, node: CheckedNode, machine: Machine) -> None:
        """A state machine was restored from a snapshot."""
        if machine.guid:
            self.digest(node, machine)

    # --- after every turn -----------------------------------------------------------------

    def after_turn(self, node: CheckedNode) -> None:
        """A replica has had a turn, or crashed in it."""
        replica = node.replica
        state, epoch = replica.node._state, replica.epoch
        if epoch != node.seen_epoch:
            node.seen_epoch, node.applied_upto = epoch, 0
        if state.role is Role.LEADER and node.led != (epoch, state.term):
            self._leads(node, epoch)
        if state.applied_index != node.applied_upto:
            self._look_at_committed(node, epoch)

    def _leads(self, node: CheckedNode, epoch: int) -> None:
        core = node.replica.node
        term = core.term
        node.led = (epoch, term)
        other = self.leaders.setdefault((epoch, term), node.id)
        if other != node.id:
            raise Violation("election safety", f"{other} and {node.id} both lead in term {term}")
        log = core._state.log
        for index, (entry, committed_in) in self.committed.get(epoch, {}).items():
            # A late vote can still elect a leader for a term that is over.
            if committed_in < term and index > log.offset and log.term(index) != entry.term:
                raise Violation(
                    "leader completeness",
                    f"{node.id} leads in term {term} without the committed entry {index}",
                )

    def _look_at_committed(self, node: CheckedNode, epoch: int) -> None:
        core = node.replica.node
        log = core._state.log
        first = max(node.applied_upto, log.offset) + 1
        node.applied_upto = core.applied_index
        committed = self.committed.setdefault(epoch, {})
        for entry in log.slice(first, core.applied_index):
            known = committed.get(entry.index)
            if known is None:
                self._needs_quorum(node, entry)
                committed[entry.index] = entry, core.term
            elif _differ(known[0], entry):
                raise Violation(
                    "state machine safety",
                    f"{node.id} applied another entry {entry.index} (term {entry.term}) than was"
                    f" applied before (term {known[0].term})",
                )

    def _needs_quorum(self, node: CheckedNode, entry: Entry) -> None:
        """Check that a majority saved the entry, in any configuration that may have been in force:
        this node's, or one that the leader has appended but not yet sent."""
        core = node.replica.node
        epoch = node.replica.epoch
        if self._majority_has_saved(core._state.log._configurations[-1][1].voters, epoch, entry):
            return  # the usual case
        candidates: list[Sequence[str]] = [
            configuration.voters for _, configuration in reversed(core._state.log._configurations)
        ]
        leader = self._logs.get((self.leaders.get((epoch, core.term), ""), epoch))
        if leader is not None:
            candidates += leader.voters.values()
        if any(self._majority_has_saved(voters, epoch, entry) for voters in candidates):
            return
        if entry.kind is EntryKind.CONFIGURATION and entry.index <= 2:
            return  # the initial configuration of a history
        raise Violation(
            "commit needs a quorum",
            f"{node.id} applied entry {entry.index} (term {entry.term}), which no majority has"
            " saved",
        )

    def _majority_has_saved(self, voters: Sequence[str], epoch: int, entry: Entry) -> bool:
        holders = 0
        for voter in voters:
            log = self._logs.get((voter, epoch))
            if log is not None and log.holds(entry.index, entry.term):
                holders += 1
        return holders > len(voters) // 2

    # --- clients --------------------------------------------------------------------------

    def check_reply(self, client: str, reply: ReplyReceived) -> None:
        """Check a reply that a client has received."""
        if reply.error is not None and reply.error.ftweb_code in _LATE_CODES:
            return
        keys = [(branch, client, reply.serial) for branch in self._branches]
        known = [self._answers[key][1:] for key in keys if key in self._answers]
        if not known:
            raise Violation(
                "acknowledged too early",
                f"{client} was answered request {reply.serial} before any replica applied it",
            )
        if (reply.payload, reply.error) not in known:
            raise Violation(
                "acknowledged too early",
                f"{client} was told {reply.payload!r} ({reply.error}) of request {reply.serial},"
                f" committed was {known}",
            )

    def check_merge(self, epoch: int, forks: Sequence[Fork], now: float) -> None:
        """Compare the clients' answers with those of the history that has survived.

        A provisional answer is replaced by the surviving one, and counts as given only ``now``.
        """
        path = [*((fork.epoch, fork.index) for fork in forks), (epoch, math.inf)]
        for request in self.history.requests:
            if not request.answered or (request.error and request.error.ftweb_code in _LATE_CODES):
                continue
            known = (
                answer[1:]
                for branch, end in path
                if (answer := self._answers.get((branch, request.client, request.serial)))
                and answer[0] <= end
            )
            given = request.reply, request.error
            survivor = next(known, given)
            if request.provisional:
                request.reply, request.error = survivor
                request.answered_at = now
            elif survivor != given:
                what = f"request {request.serial} of {request.client} was answered {given}"
                raise Violation("final reply", f"{what}, and then {survivor}")

    def message(self, client: str, message: Json, device: str = "") -> None:
        """Check a handler's message that a client has received."""
        if self._apart:
            return
        key = msgspec.json.encode(message)
        receivers = self._sent.get(key, {}).values()
        sent = sum(to is None or client in to or device in to for to in receivers)
        given = self.history.messages.setdefault(client, Counter())
        given[key] += 1
        if given[key] > sent:
            raise Violation(
                "message once",
                f"{client} was given message {message} {given[key]} times, sent {sent} times",
            )


_LATE_CODES = UNKNOWN_CODES | {"serial_acknowledged"}
"""Errors that a resend may get, whatever the original request's result was."""


def _differ(one: Entry, other: Entry) -> bool:
    """An entry that was loaded from a disk, or made by a liar, holds its command as JSON."""
    if one == other:
        return False
    if one.term != other.term or not one.kind == other.kind == EntryKind.COMMAND:
        return True
    first, second = (commands.to_json(commands.parse(entry.data)) for entry in (one, other))
    return first != second
