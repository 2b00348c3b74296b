"""Keeps log entries that others may ask for after the node has left the epoch or compacted its log.

A bridge that begins an epoch may lack entries that tabs committed without it, and asks for them
when the tabs follow (:mod:`ftweb.rejoin.recall`). So a node keeps these entries of its present and
the last epoch in which it had a log, up to about REMEMBERED_CHARS.

That is enough if the node's epoch is an ancestor of the bridge's. Otherwise a whole branch is
missing: the journal, and entries that are not applied yet (:func:`branch`). A node that goes to a
later epoch is asked for it. A node cannot go back to an earlier epoch. It ends instead, and hands
the branch in, since nobody could ask it afterwards. If it has only just come to its epoch, that is
the branch of the last one.

A bridge that has got a state whole asks for the entries themselves, to check them
(:mod:`ftweb.audit.trail`). A lesson without a bridge has an epoch for each time that its phones
sleep. So for this alone a node also keeps the entries of earlier epochs, up to REMEMBERED_CHARS in
all, and even if it starts again as a new node.
"""

from __future__ import annotations

import zlib
from collections import deque
from collections.abc import Callable, Iterable, Iterator, Sequence
from itertools import accumulate, batched, chain, groupby
from typing import Final

import msgspec

from ftweb.app import commands
from ftweb.app.machine.lineage import Lineage, Replayable
from ftweb.limits import (
    JOURNAL_CHARS,
    JOURNAL_REQUESTS,
    LEFT_EPOCHS,
    RECALL_CHARS,
    REMEMBERED_CHARS,
)
from ftweb.protocol import frames
from ftweb.raft import Entry, EntryKind, Node
from ftweb.raft.log import data_size

type Branch = tuple[list[Replayable], bool]
"""A branch's requests, and whether the list is complete."""

NO_BRANCH: Final[Branch] = ([], False)

_BATCH_ENTRIES: Final = 32


class RetainedLog:
    """One node's retained entries."""

    def __init__(self) -> None:
        self._compressed: deque[tuple[bytes, int]] = deque()
        """Batches with their sizes as JSON. They are rarely read, and as objects they would make
        every replica grow by some 25 MB during a lesson."""
        self._encoded: deque[bytes] = deque()
        """The later batches, for which there has been no time."""
        self._chars = 0
        self.positions: list[frames.FinalPosition] = []
        """Where the node left its earlier epochs, oldest first."""
        self._past: tuple[int, Sequence[Entry], Branch] = (0, (), NO_BRANCH)
        self._earlier: deque[tuple[int, bytes, int]] = deque()
        """Compressed batches of the epochs before the last, with their epochs and sizes."""

    def leave(
        self, position: frames.FinalPosition, node: Node, lineage: Lineage, *, retain: bool
    ) -> None:
        """Record where a node leaves its epoch for good, and perhaps ``retain`` its log."""
        if position.epoch:
            self.positions = [*self.positions, position][-LEFT_EPOCHS:]
        own = branch(lineage, node.entries_after(node.applied_index))
        # A node that wakes may pass through an epoch before anybody has asked it about the last.
        retain = retain and (position.index > 0 or not self._past[0])
        self.close_epoch(position.epoch if retain else 0, node.entries_after(0), own)

    def add_compacted(self, entries: Iterable[Entry], *, busy: bool = False) -> None:
        """Retain the entries that were just compacted, which follow the earlier ones.

        A ``busy`` replica does not compress them: that would take a fifth of its time, and most
        are dropped within seconds.
        """
        compressed, encoded = self._compressed, self._encoded
        for batch in batched(entries, _BATCH_ENTRIES):
            encoded.append(msgspec.json.encode(batch))
            self._chars += len(encoded[-1])
        while compressed and self._chars - compressed[0][1] > REMEMBERED_CHARS:
            self._chars -= compressed.popleft()[1]
        while encoded and not compressed and self._chars - len(encoded[0]) > REMEMBERED_CHARS:
            self._chars -= len(encoded.popleft())
        if not busy:
            compressed += ((zlib.compress(text, 1), len(text)) for text in encoded)
            encoded.clear()

    def close_epoch(self, epoch: int, entries: Sequence[Entry], own: Branch = NO_BRANCH) -> None:
        """Start over for the next epoch. Retain the log of ``epoch``, unless that is 0."""
        before = self._entries()
        self._compressed.clear()
        self._encoded.clear()
        self._chars = 0
        if epoch:
            self._add_earlier(*self._past[:2])
            self._past = epoch, [*before, *entries], own

    def make_successor(self, epoch: int, log: Sequence[Entry]) -> RetainedLog:
        """Return the retained log of a new node, which can list these entries but recalls none."""
        successor = RetainedLog()
        successor._earlier = self._earlier.copy()
        successor._add_earlier(*self._past[:2])
        successor._add_earlier(epoch, [*self._entries(), *log])
        return successor

    def _add_earlier(self, epoch: int, entries: Sequence[Entry]) -> None:
        for batch in batched(entries, _BATCH_ENTRIES):
            text = msgspec.json.encode(batch)
            self._earlier.append((epoch, zlib.compress(text, 1), len(text)))
        chars = sum(size for _, _, size in self._earlier)
        while chars > REMEMBERED_CHARS:
            chars -= self._earlier.popleft()[2]

    def _entries(self) -> list[Entry]:
        texts = chain((zlib.decompress(batch) for batch, _ in self._compressed), self._encoded)
        return list(_decode_batches(texts))

    def _list_logs(self, epoch: int, log: Sequence[Entry]) -> Iterator[tuple[int, Iterable[Entry]]]:
        for one, batches in groupby(self._earlier, key=lambda batch: batch[0]):
            yield one, _decode_batches(zlib.decompress(batch) for _, batch, _ in batches)
        yield self._past[:2]
        yield epoch, [*self._entries(), *log]

    def requests(self, log: Sequence[Entry], *, after: int, upto: int) -> list[Replayable]:
        """Return the requests between two indexes, from the retained entries and ``log``.

        If they would fill more than half a journal, only the latest are returned.
        """
        between = [entry for entry in (*self._entries(), *log) if after < entry.index <= upto]
        items = list(requests_in(between))[-(JOURNAL_REQUESTS // 2) :]
        weights = accumulate(item.weight for item in reversed(items))
        fitting = sum(total <= JOURNAL_CHARS // 2 for total in weights)
        return items[len(items) - fitting :]

    def list_entries(
        self,
        epoch: int,
        log: Sequence[Entry],
        *,
        after: int,
        lock: Callable[[Iterable[Entry]], Iterable[Entry]] = iter,
    ) -> Iterator[frames.Recalled]:
        """Yield the entries after an index, of all epochs, in pieces.

        Those that are no commands show that another tab's command at their index was overwritten.
        ``lock`` gives them the form in which they may be sent.
        """
        for one, entries in self._list_logs(epoch, log):
            items: list[Entry] = []
            size = 0
            for entry in lock(entry for entry in entries if entry.index > after):
                if (size := size + (more := data_size(entry.data))) > RECALL_CHARS and items:
                    yield frames.Recalled(epoch=one, items=items, last=False, entries=True)
                    items, size = [], more
                items.append(entry)
            yield frames.Recalled(epoch=one, items=items, last=False, entries=True)
        yield frames.Recalled(epoch=epoch, items=[], last=True, entries=True)

    def hand_in_past(self) -> Iterator[frames.Recalled]:
        """Yield the frames of :func:`hand_in` for the last epoch in which the node had a log."""
        epoch, _, own = self._past
        for position in self.positions:
            if position.epoch == epoch:
                yield from hand_in(position, own)

    def answer(self, asked: frames.Recall) -> Iterator[frames.Recalled]:
        """Yield the requested entries in frame-sized pieces. Only the previous epoch is kept."""
        epoch, entries, (items, whole) = self._past
        if epoch != asked.epoch:
            return
        if not (asked.term or asked.index):
            yield from in_pieces(epoch, items, whole=whole)
            return
        beyond = [entry for entry in entries if _is_beyond(entry, asked)]
        yield from in_pieces(epoch, requests_in(beyond), whole=_is_whole(entries, asked))


def _decode_batches(texts: Iterable[bytes]) -> Iterator[Entry]:
    return (entry for text in texts for entry in msgspec.json.decode(text, type=list[Entry]))


def branch(lineage: Lineage, unapplied: Iterable[Entry]) -> Branch:
    """Collect the requests that an epoch has run since it left its ancestors.

    Args:
        lineage: the state machine's lineage.
        unapplied: the entries after those that the machine has applied.
    """
    items: list[Replayable] = []
    whole, chars = lineage.since > 0, 0
    for item in chain(lineage.journal, requests_in(unapplied)):
        chars += item.weight
        if len(items) == JOURNAL_REQUESTS or chars > JOURNAL_CHARS:
            whole = False  # more than a bridge accepts
            break
        items.append(item)
    return items, whole


def hand_in(position: frames.FinalPosition, own: Branch) -> Iterator[frames.Recalled]:
    """Yield the frames with which an ending node hands in its branch, if it has requests."""
    items, whole = own
    if items:
        pieces = in_pieces(position.epoch, items, whole=whole)
        yield msgspec.structs.replace(next(pieces), left=position)
        yield from pieces


def _is_beyond(entry: Entry, asked: frames.Recall) -> bool:
    """Whether the bridge lacks an entry. By log matching it has all entries up to its last index,
    except those of a later term."""
    return entry.term > asked.term or entry.index > asked.index


def _is_whole(entries: Sequence[Entry], asked: frames.Recall) -> bool:
    """Whether the entries reach back, without a gap, to one that the bridge has."""
    after = None
    for entry in reversed(entries):
        if after is not None and entry.index != after - 1:
            return False
        if not _is_beyond(entry, asked):
            return True
        after = entry.index
    return False


def requests_in(entries: Iterable[Entry]) -> Iterator[Replayable]:
    """Yield the requests in these entries.

    Those that settled when a bridge archived a value are left out, since that bridge has them.
    """
    logged = {
        entry.index: commands.parse(entry.data)
        for entry in entries
        if entry.kind is EntryKind.COMMAND
    }
    saved = (one.saved.index for one in logged.values() if type(one) is commands.Archived)
    settled = max(saved, default=0)
    for index, command in logged.items():
        if type(command) is commands.Request and index > settled:
            yield Replayable.of(command)


def in_pieces(
    epoch: int, requests: Iterable[Replayable], *, whole: bool
) -> Iterator[frames.Recalled]:
    """Split requests into ``recalled`` frames of about RECALL_CHARS each."""
    items: list[Replayable] = []
    chars = 0
    for item in requests:
        items.append(item)
        chars += item.weight
        if chars >= RECALL_CHARS:
            yield frames.Recalled(epoch=epoch, items=msgspec.to_builtins(items), last=False)
            items, chars = [], 0
    yield frames.Recalled(epoch=epoch, items=msgspec.to_builtins(items), last=True, whole=whole)
