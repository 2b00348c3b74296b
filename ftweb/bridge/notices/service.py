"""Tells presenters what a merge has left out and what they must decide, on pages and in the log.

- A notice belongs to the bridge that has the files. Linked bridges show it too, and pass on its
  dismissal.
- Each bridge describes a conflict by itself, with one choice for each history. The notice's id
  names them all, so an answer never sets aside a history that the presenter has not seen.
- Data is named in the app's words if it has any (:mod:`.comparing`). A notice waits a moment for
  them, since the terminal prints it only once.
"""

from __future__ import annotations

import asyncio
import hashlib
import logging
import math
import time
from collections.abc import Awaitable, Callable
from pathlib import Path
from typing import Final, Protocol
from urllib.parse import urlsplit

from ftweb.bridge.backups.set_aside import FolderKeeper, list_exports
from ftweb.bridge.group.updater import AppUpdater
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.bridge.member import Member
from ftweb.bridge.notices import wording
from ftweb.bridge.notices.carrying import build_choice, build_notice
from ftweb.bridge.notices.comparing import DescriptionClient, DescriptionServer
from ftweb.bridge.notices.difference import make_unrepeatable_notice
from ftweb.bridge.notices.moved import Audience, MoveWatch
from ftweb.errors import StorageError
from ftweb.limits import HEAD_COUNT_SECONDS, HEAD_COUNTS_PER_SECOND
from ftweb.protocol import codec, frames
from ftweb.rejoin.set_aside import Conflict, OwnWork
from ftweb.relay.notices import NOTICES

_log = logging.getLogger(__name__)

LOOK_SECONDS: Final = 0.25
TIDY_SECONDS: Final = 60.0

REPEAT_SECONDS: Final = 30.0
"""A notice is logged again no sooner than this, if its counts grow or a link comes and goes."""


def choose_pause(audience: int) -> float:
    """Return the seconds until the next look. Each counts the devices of all bridges."""
    return max(LOOK_SECONDS, min(HEAD_COUNT_SECONDS, audience / HEAD_COUNTS_PER_SECOND))


class NoticeSource(Protocol):
    """A service that has notices of its own, such as the auditing."""

    @property
    def notices(self) -> list[frames.Notice]:
        """Its present notices."""

    def take_answer(self, answer: frames.Answer) -> bool:
        """Note an answer to any notice. Return True if other bridges must not act on it too."""


class Notices:
    """Builds this bridge's notices again and again, and carries out the presenter's answers.

    Args:
        mark_merged: marks the set-aside classes that the present history has in full.
        app_dir: the app's folder; None for a bridge that has joined others.
        local_url: where commands on this machine reach the bridge.
    """

    def __init__(
        self,
        member: Member,
        keeper: FolderKeeper,
        *,
        mark_merged: Callable[[FolderKeeper, frames.Summary], Awaitable[None]],
        auditing: NoticeSource | None = None,
        updater: AppUpdater | None = None,
        app_dir: Path | None,
        data_dir: Path,
        local_url: str,
    ) -> None:
        self._relay = relay = member.relay
        self._replica = replica = member.replica
        self._words = DescriptionClient(relay, lambda: replica.machine)
        self._describer = app_dir and DescriptionServer(relay, lambda: replica.machine, app_dir)
        self._keeper, self._auditing, self._updater = keeper, auditing, updater
        self._mark_merged, self._unrepeatable = mark_merged, member.unrepeatable
        self._where = ("--at", urlsplit(local_url).netloc, "--data", str(data_dir))
        self._terminal = Terminal()
        self._move = MoveWatch(data_dir)

    async def run(self) -> None:
        """Post the notices and handle the answers, until cancelled."""
        async with asyncio.TaskGroup() as tasks:
            tasks.create_task(self._words.run())
            if self._describer:
                tasks.create_task(self._describer.run())
            await self._post_notices()

    async def _post_notices(self) -> None:
        relay, clock, tidied = self._relay, asyncio.get_running_loop().time, -math.inf
        while True:
            if clock() - tidied >= TIDY_SECONDS:
                tidied = clock()
                self._keeper.tidy()
            if self._keeper.records:
                await self._mark_merged(self._keeper, relay.life.summary())
            while relay.board.answers:
                self._handle_answer(relay.board.answers.popleft())
            self._ask_for_words()
            others = sorted(relay.others(), key=lambda other: other.bridge)
            own = [] if self._auditing is None else self._auditing.notices
            own = [*own, *self._make_app_notices(others), *self._make_set_aside_notices()]
            own = [*own, *map(make_unrepeatable_notice, self._unrepeatable.unread)][:NOTICES]
            # Every bridge finds the same difference.
            theirs = {notice.id: notice for other in others for notice in other.notices}
            for notice in own:
                theirs.pop(notice.id, None)
            audience = relay.audience
            urgent = [*self._make_address_notices(audience), *self._make_conflict_notices()]
            shown = [*urgent, *own, *theirs.values()][:NOTICES]
            relay.post(own=own, shown=shown)
            for text in self._terminal.select_new(shown, clock()):
                _log.warning("%s", text)
            await asyncio.sleep(choose_pause(audience))

    # --- notices ------------------------------------------------------------------------------

    def _ask_for_words(self) -> None:
        unread = [
            folder
            for folder, record in self._keeper.records.items()
            if record.is_unread and record.kind == "data"
        ]
        self._words.update(
            rivals=[rival.bridge for rival in self._rivals()],
            folders={self._id(folder.name): folder for folder in unread[-NOTICES:]},
        )

    def _make_set_aside_notices(self) -> list[frames.Notice]:
        return [
            build_notice(
                self._id(folder.name),
                record.kind,
                wording.describe_set_aside(
                    record,
                    self._laptop(self._relay.info.bridge),
                    list_exports(folder),
                    contents=self._words.descriptions.get(self._id(folder.name)),
                    advice=self._words.advice,
                ),
                command=quote_for_shell("ftweb", "open", folder),
            )
            for folder, record in reversed(self._keeper.records.items())
            if record.is_unread and not self._words.is_awaited(self._id(folder.name))
        ]

    def _make_address_notices(self, audience: int) -> list[frames.Notice]:
        relay = self._relay
        now = Audience(relay.info.urls[0], audience, time.time())
        work = self._replica.machine.lineage.work
        has_ended = work.finished.count == work.last.count > 0  # the last work has archived it
        words = self._move.update(now, goodbyes=relay.goodbyes, has_ended=has_ended)
        return [build_notice(self._id("address"), "address", words)] if words else []

    def _make_app_notices(self, others: list[frames.LinkState]) -> list[frames.Notice]:
        info, sources = self._relay.info, [other for other in others if other.app]
        if info.has_app or not sources or any(one.app == info.whole_bundle for one in sources):
            return []
        if self._updater is not None and not self._updater.needs_restart_by_hand:
            return []
        words = wording.describe_other_app(
            self._laptop(info.bridge), self._laptop(sources[0].bridge)
        )
        return [build_notice(self._id("app"), "app", words)]

    def _make_conflict_notices(self) -> list[frames.Notice]:
        rivals = self._rivals()
        if not rivals or self._words.is_awaited(self._relay.info.bridge):
            return []
        mine = max((rival.mine for rival in rivals), key=lambda work: work.changes)
        choices = [self._choice(self._relay.info.bridge, mine)]
        choices += [self._choice(rival.bridge, rival.theirs) for rival in rivals]
        words = wording.describe_conflict(self._words.advice)
        name = self._id(*(rival.bridge for rival in rivals))
        return [build_notice(name, "conflict", words, choices=choices)]

    def _rivals(self) -> list[Conflict]:
        """Return the conflicts, with only one bridge for each other history."""
        conflicts = sorted(self._relay.life.conflicts, key=lambda one: one.bridge)
        return list({one.epoch: one for one in conflicts}.values())

    def _choice(self, bridge: str, work: OwnWork) -> frames.Choice:
        contents = self._words.descriptions.get(bridge)
        is_own = bridge == self._relay.info.bridge
        return build_choice(
            _short(bridge),
            wording.describe_choice(self._laptop(bridge), work, contents, is_own=is_own),
            command=quote_for_shell("ftweb", "keep", _short(bridge), *self._where),
        )

    def _laptop(self, bridge: str) -> str:
        """Return the name by which notices call a bridge's laptop."""
        relay = self._relay
        known = relay.info if bridge == relay.info.bridge else relay.links.routes.state_of(bridge)
        if known is None or not known.urls:
            return _short(bridge)
        return f"{known.laptop} ({urlsplit(known.urls[0]).netloc})"

    def _id(self, *about: str) -> str:
        return hashlib.sha256(ascii((self._relay.info.bridge, about)).encode()).hexdigest()[:16]

    # --- answers ------------------------------------------------------------------------------

    def _handle_answer(self, answer: frames.Answer) -> None:
        """Carry out an answer, or pass it on to the bridge whose notice it answers."""
        if self._auditing is not None and self._auditing.take_answer(answer):
            return
        for notice in self._make_conflict_notices():
            if notice.id == answer.notice and any(c.id == answer.choice for c in notice.choices):
                self._choose_history(answer.choice)
        for handler in self._unrepeatable.unread.copy():
            if make_unrepeatable_notice(handler).id == answer.notice:
                self._unrepeatable.unread.remove(handler)
        if answer.notice == self._id("address"):
            self._move.dismiss()
        for folder in self._keeper.records:
            if self._id(folder.name) == answer.notice:
                try:
                    self._keeper.dismiss(folder)
                except StorageError as error:
                    _log.error("%s", error.message)
        for other in self._relay.others():
            if any(notice.id == answer.notice for notice in other.notices):
                self._relay.links.send(other.bridge, codec.encode(answer))

    def _choose_history(self, choice: str) -> None:
        """Let the chosen history go on, and have the bridges of the others give theirs up.

        Bridges whose history stays are told too, since that ends an earlier decision.
        """
        relay, own = self._relay, self._relay.life.summary().epoch
        if not own:
            return  # it is giving way already
        epochs = {_short(rival.bridge): rival.epoch for rival in self._rivals()}
        keep = epochs.get(choice, own)
        dropped = {own, *epochs.values()} - {keep}
        relay.life.decide(keep=keep, drop=own if own in dropped else 0)
        for other in relay.others():
            drop = other.epoch if other.epoch in dropped else 0
            relay.links.send(other.bridge, codec.encode(frames.Decision(keep=keep, drop=drop)))


class Terminal:
    """Chooses which notices to print, so that the terminal does not repeat itself."""

    def __init__(self) -> None:
        self._printed: dict[str, tuple[str, float]] = {}

    def select_new(self, notices: list[frames.Notice], now: float) -> list[str]:
        """Return the texts of the notices that are new, or have changed and are due again."""
        present = {notice.id: notice.text for notice in notices}
        self._printed = {
            name: (text, at)
            for name, (text, at) in self._printed.items()
            if present.get(name) == text or now - at < REPEAT_SECONDS
        }
        new = [notice for notice in notices if notice.id not in self._printed]
        self._printed |= {notice.id: (notice.text, now) for notice in new}
        return [_format_for_terminal(notice) for notice in new]


def _format_for_terminal(notice: frames.Notice) -> str:
    if notice.kind == "audit":
        return notice.text + " Decide on the presenter's page." * bool(notice.choices)
    lines = [notice.text]
    if notice.command:
        lines.append(f"  To look at it, run on that laptop: {notice.command}")
    if notice.choices:
        lines.append("  Choose on the presenter's page, or in another terminal here.")
    for choice in notice.choices:
        lines += [f"  {choice.text}", f"    To keep these: {choice.command}"]
    return "\n".join(lines)


def _short(bridge: str) -> str:
    return bridge[:8]
