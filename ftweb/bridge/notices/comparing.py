"""Finds words for what only one laptop, or only a set-aside folder, has.

Only a bridge with the app's folder can ask the app (:mod:`ftweb.bridge.notices.contents`). So:

1. Each bridge reports its *subjects*, the states that it wants described: its own during a
   conflict, under its id, and each set-aside folder with an unread notice.
2. :class:`DescriptionClient` sends these states to every bridge that has the app, its own included.
3. There :class:`DescriptionServer` compares them, and reports a description for each subject.

A description is a list such as "9a, Fractions, 4 March; the lesson Cells". It is empty if the
subject has nothing of its own, and None if the app has no words for it.
"""

from __future__ import annotations

import asyncio
import math
import time
import zlib
from collections.abc import Callable, Collection
from contextlib import suppress
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app import Machine
from ftweb.app.api.describer import ListedItem, VersionedState
from ftweb.app.api.phrases import Phrase, decode_phrase, encode_phrase
from ftweb.bridge.data.database import read_machine
from ftweb.bridge.notices import contents
from ftweb.limits import BATCH_BYTES, STATE_BYTES
from ftweb.protocol import codec, frames
from ftweb.relay.bridge_relay import BridgeRelay

LOOK_SECONDS: Final = 0.1

PIECE_SECONDS: Final = 0.05
"""The pause between the pieces of a state, which leaves the link to the votes."""

REFRESH_SECONDS: Final = 15.0
"""A state that changes is described again no sooner than this. Each time starts Python."""

WAIT_SECONDS: Final = 8.0
"""How long a notice waits for its words, before it appears with counts."""


class DescriptionClient:
    """Has this bridge's subjects described, and collects the descriptions that its notices need."""

    def __init__(self, relay: BridgeRelay, get_machine: Callable[[], Machine]) -> None:
        self._relay = relay
        self._get_machine = get_machine
        self._folders: dict[str, Path] = {}
        self._unreadable: set[str] = set()
        self._has_subjects = asyncio.Event()
        self._sent: dict[tuple[str, int, str], tuple[object, float]] = {}
        """By a receiver's id and start, and a subject: which revision was sent, and when."""
        self._needed_since: dict[str, float] = {}
        self.descriptions: dict[str, Phrase | None] = {}
        """By subject. They stay if the bridge that gave them leaves."""
        self.advice = Phrase("")

    def update(self, *, rivals: Collection[str], folders: dict[str, Path]) -> None:
        """Say which bridges are in conflict with this one, and which folders have a notice."""
        relay = self._relay
        own = [relay.info.bridge] if rivals else []
        self._folders = folders
        relay.post_comparison(subjects=[*own, *folders])
        if own or folders:
            self._has_subjects.set()
        needed, now = [*own, *rivals, *folders], time.monotonic()
        describers = self._list_describers()
        # A notice that has appeared without words is not taken back when a describer comes.
        self._needed_since = {
            one: self._needed_since.get(one, now) if describers else -math.inf for one in needed
        }
        found = dict(self.descriptions)
        for report in describers.values():
            if report.advice:
                self.advice = decode_phrase(report.advice_phrase, report.advice)
            for subject, text in report.descriptions.items():
                if text is None:
                    found.setdefault(subject, None)
                else:
                    found[subject] = decode_phrase(report.phrases.get(subject), text)
        self.descriptions = {one: found[one] for one in needed if one in found}

    def is_awaited(self, subject: str) -> bool:
        """Return whether a description is on its way, so that a notice should wait for it."""
        waited = time.monotonic() - self._needed_since.get(subject, -math.inf)
        is_settled = subject in self.descriptions or subject in self._unreadable
        return waited < WAIT_SECONDS and not is_settled

    async def run(self) -> None:
        """Send each subject's state to the bridges that lack it, until cancelled."""
        while True:
            if not self._relay.board.comparison.subjects:
                self._sent.clear()
                self._has_subjects.clear()
                await self._has_subjects.wait()
            wanted = {
                (bridge, start, subject): report
                for (bridge, start), report in self._list_describers().items()
                for subject in self._relay.board.comparison.subjects
                if subject != bridge  # a bridge has its own state
            }
            self._sent = {key: sent for key, sent in self._sent.items() if key in wanted}
            for key, report in wanted.items():
                bridge, _, subject = key
                folder = self._folders.get(subject)
                revision = folder or self._get_machine().lineage.work
                before, at = self._sent.get(key, (None, -math.inf))
                is_lacking = before != revision or subject not in report.descriptions
                if is_lacking and time.monotonic() - at >= REFRESH_SECONDS:
                    self._sent[key] = revision, time.monotonic()
                    await self._send_state(bridge, subject, folder)
            await asyncio.sleep(LOOK_SECONDS)

    def _list_describers(self) -> dict[tuple[str, int], frames.Comparison]:
        """Return the reports of the bridges that describe, by their ids and starts."""
        relay = self._relay
        reports = {(one.bridge, one.start): one.comparison for one in relay.others()}
        reports[relay.info.bridge, relay.info.start] = relay.board.comparison
        return {key: report for key, report in reports.items() if report.describes}

    async def _send_state(self, to: str, subject: str, folder: Path | None) -> None:
        relay = self._relay
        machine = await asyncio.to_thread(read_machine, folder) if folder else self._get_machine()
        if machine is None:
            self._unreadable.add(subject)
            return
        version = machine.version
        packed = await asyncio.to_thread(zlib.compress, msgspec.json.encode(machine.state))
        for offset in range(0, len(packed), BATCH_BYTES):
            piece = frames.LinkDescribe(
                subject=subject,
                version=version,
                size=len(packed),
                offset=offset,
                data=packed[offset : offset + BATCH_BYTES],
            )
            if to == relay.info.bridge:
                relay.board.pieces.append(piece)
            else:
                relay.links.send(to, codec.encode(piece))
            await asyncio.sleep(PIECE_SECONDS)


class DescriptionServer:
    """Describes the subjects of all linked bridges, on a bridge that has the app's folder."""

    def __init__(
        self, relay: BridgeRelay, get_machine: Callable[[], Machine], app_dir: Path
    ) -> None:
        self._relay = relay
        self._get_machine = get_machine
        self._app_dir = app_dir
        self._arriving: dict[str, bytes] = {}
        self._items: dict[str, list[ListedItem] | None] = {}
        self._listed_at: dict[str, float] = {}
        self._listed_work: object = None
        relay.post_comparison(describes=True)

    async def run(self) -> None:
        """Describe the states that arrive, until cancelled or the app turns out to lack words."""
        relay = self._relay
        compared: dict[str, tuple[str, int]] = {}
        while True:
            await asyncio.sleep(LOOK_SECONDS)
            if not relay.life.summary().epoch or not self._get_machine().guid:
                continue  # its state is about to be replaced, or has not been loaded yet
            states = self._take_states()
            if is_due := bool(states or (compared and self._is_own_list_stale())):
                await self._list_items(states)
                if self._items[relay.info.bridge] is None:
                    relay.post_comparison(describes=False, descriptions={}, phrases={})
                    return
            owners = self._find_owners()
            if is_due or owners != compared:
                compared = owners
                self._post_descriptions(self._compare(owners))
            self._forget_unwanted(owners)

    def _post_descriptions(self, found: dict[str, Phrase | None]) -> None:
        self._relay.post_comparison(
            descriptions={key: None if one is None else str(one) for key, one in found.items()},
            phrases={key: encode_phrase(one) for key, one in found.items() if one},
        )

    def _is_own_list_stale(self) -> bool:
        at = self._listed_at.get(self._relay.info.bridge, math.inf)
        has_changed = self._listed_work != self._get_machine().lineage.work
        return has_changed and time.monotonic() - at >= REFRESH_SECONDS

    async def _list_items(self, states: dict[str, VersionedState]) -> None:
        """Ask the app for the items of these states, and of this bridge's present one."""
        machine = self._get_machine()
        self._listed_work = machine.lineage.work
        own = msgspec.Raw(msgspec.json.encode(machine.state))
        states = states | {self._relay.info.bridge: VersionedState(own, machine.version)}
        outcome = await asyncio.to_thread(
            contents.list_contents, self._app_dir, list(states.values())
        )
        self._items.update(zip(states, outcome.contents, strict=True))
        self._listed_at |= dict.fromkeys(states, time.monotonic())
        advice = contents.read_advice(outcome)
        self._relay.post_comparison(advice=str(advice), advice_phrase=encode_phrase(advice))

    def _take_states(self) -> dict[str, VersionedState]:
        """Put the pieces together, and return the states that are complete."""
        states, pieces = {}, self._relay.board.pieces
        while pieces:
            piece = pieces.popleft()
            packed = self._arriving.pop(piece.subject, b"")[: piece.offset]
            if len(packed) != piece.offset or piece.size > STATE_BYTES:
                continue  # the sender repeats a state that gets no description
            packed += piece.data
            if len(packed) < piece.size:
                self._arriving[piece.subject] = packed
                continue
            with suppress(zlib.error):
                state = zlib.decompressobj().decompress(packed, 2 * STATE_BYTES)
                states[piece.subject] = VersionedState(msgspec.Raw(state), piece.version)
        return states

    def _find_owners(self) -> dict[str, tuple[str, int]]:
        """Return the id and the epoch of the bridge that has each subject.

        A bridge without an epoch is giving way, and is left out until it has.
        """
        relay = self._relay
        others = relay.others()
        reports = [(one.bridge, (one.history or one).epoch, one.comparison) for one in others]
        reports.append((relay.info.bridge, relay.life.summary().epoch, relay.board.comparison))
        return {
            subject: (bridge, epoch)
            for bridge, epoch, report in reports
            for subject in (report.subjects if epoch else ())
        }

    def _forget_unwanted(self, wanted: Collection[str]) -> None:
        """Drop the items of former subjects. Not at once: a state may overtake its report."""
        for subject, at in list(self._listed_at.items()):
            is_needed = subject in wanted or (wanted and subject == self._relay.info.bridge)
            if not is_needed and time.monotonic() - at > WAIT_SECONDS:
                del self._items[subject], self._listed_at[subject]

    def _compare(self, owners: dict[str, tuple[str, int]]) -> dict[str, Phrase | None]:
        """Compare each laptop with those in other epochs, and each folder with its laptop."""
        laptops = {one: epoch for one, (bridge, epoch) in owners.items() if one == bridge}
        found: dict[str, Phrase | None] = {}
        for subject, (bridge, epoch) in owners.items():
            if subject in laptops:
                others = [one for one in laptops if laptops[one] != epoch]
            else:
                others = [bridge if bridge in laptops else self._relay.info.bridge]
            if others and self._items.keys() >= {subject, *others}:
                lists = [one for one in map(self._items.get, (subject, *others)) if one is not None]
                found[subject] = None
                if len(lists) > len(others):
                    names = contents.list_differences(lists[0], lists[1:])
                    found[subject] = contents.join_items(names)
        return found
