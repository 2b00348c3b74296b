"""Migrates or edits the data of a site (:mod:`ftweb.raft.site`), through its log.

1. This bridge asks for the lead. It runs no requests, so the data stands still while it leads, and
   Raft vouches that its copy has all that was ever confirmed.
2. It computes the new data in a thread, and logs the difference
   (:mod:`ftweb.app.machine.replacement`). That takes effect on all machines or on none.
3. It lets a host lead again.

So there is no lock to release. If this machine is lost at any point, the others elect a host.
"""

from __future__ import annotations

import asyncio
import logging
import math
import tempfile
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app import commands
from ftweb.app.api.upgrade import check_not_newer
from ftweb.app.disk.image import DiskImage
from ftweb.app.machine.replacement import AppData, apply_difference, encode_difference
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.layout import COPY_EXPIRY_DAYS
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.maintenance.edit import change_data, make_edit_stamp
from ftweb.bridge.maintenance.upgrade import find_disk_bundle, upgrade_data, write_upgrade_copy
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.errors import FtwebError, NotLeaderError
from ftweb.raft import Role
from ftweb.rejoin.life import Replaying, Running
from ftweb.relay.bridge_relay import BridgeRelay
from ftweb.relay.directory import DIRECTORY_SECONDS
from ftweb.replica.replica import Replica
from ftweb.replica.runner import has_applied_own_term

_log = logging.getLogger(__name__)

LOOK_SECONDS: Final = 0.02
IDLE_SECONDS: Final = 0.25

MAJORITY_SECONDS: Final = 20.0
"""How long to wait for the lead, and for the word that the new data is committed."""

PIECES_IN_FLIGHT: Final = 16
"""So that no single save keeps this bridge from sending its heartbeats."""


@dataclass(frozen=True, kw_only=True, slots=True)
class EditOutcome:
    """What has come of a change."""

    is_changed: bool
    copy: Path | None = None
    """The backup of the old data, if its state or files were changed."""
    has_other_bundle: bool = False
    """The data is for another version of the app than before."""


class SiteEditor:
    """Changes a site's data from one of its running bridges.

    Args:
        bundle: the hash of the tabs' bundle that the new data is for.
    """

    def __init__(
        self,
        config: BridgeConfig,
        bundle: str,
        *,
        relay: BridgeRelay,
        replica: Replica,
        storage: SqliteStorage,
    ) -> None:
        self._config, self._bundle = config, bundle
        self._relay, self._replica, self._storage = relay, replica, storage

    async def deploy_app(self) -> None:
        """Bring the data to this bridge's version of the app. Return only if that fails.

        That happens once in each epoch, since a restore may bring old data back. Otherwise the
        machine that was started last decides which version runs.
        """
        checked = 0
        while True:
            await self._sleep(IDLE_SECONDS)
            is_due = self._relay.life.is_site and self._replica.epoch != checked
            if not (is_due and self._is_current()):
                continue
            epoch = self._replica.epoch
            try:
                await self._upgrade()
            except FtwebError as error:
                if error.code == "no_majority":
                    continue
                _log.error(
                    "%s The other machines go on with the old version, and this one keeps a copy "
                    "of the data. Mend the app, and start it again.",
                    error.message,
                )
                return
            checked = epoch

    async def _upgrade(self) -> None:
        machine, config = self._replica.machine, self._config
        assert config.app_dir is not None
        check_not_newer(machine.version, config.version)
        disk_for = find_disk_bundle(config.app_dir, self._bundle, machine.disk)
        is_same = (machine.bundle, machine.version) == (self._bundle, config.version)
        if is_same and machine.disk.prepared_for.startswith(disk_for):
            return
        changes: list[str] = []

        def upgrade(data: AppData) -> bool:
            changes.extend(upgrade_data(config, disk_for, data))
            return True

        outcome = await self._replace_data(upgrade, commands.Replace(at=0, bundle=self._bundle))
        changes.insert(0, "The site runs this machine's version of the app from now on.")
        if outcome.copy is not None:
            changes.append(f"For {COPY_EXPIRY_DAYS} days the old data is kept in {outcome.copy}.")
        _log.info("%s", " ".join(changes))

    async def edit_disk(
        self, change: Callable[[DiskImage], DiskImage], *, ends_logins: bool = False
    ) -> EditOutcome:
        """Do what :func:`ftweb.bridge.maintenance.edit.edit_disk` does, on the site's current data.

        Raises:
            FtwebError: the change cannot be made, or too few machines answer (``no_majority``).
        """

        def edit(data: AppData) -> bool:
            if is_changed := change_data(self._config, self._bundle, change, data):
                upgrade_data(self._config, self._bundle, data)  # the state must fit the bundle
            return is_changed

        stamp = make_edit_stamp(self._replica.node.last_index)
        command = commands.Replace(at=0, bundle=self._bundle, stamp=stamp, ends_logins=ends_logins)
        return await self._replace_data(edit, command)

    async def _replace_data(
        self, change: Callable[[AppData], bool], command: commands.Replace
    ) -> EditOutcome:
        """Have ``change`` alter a copy of the current data, and commit that if it returns True.

        Raises:
            FtwebError: ``no_majority``, or what ``change`` has raised.
        """
        try:
            term = await self._take_lead()
            old, was_for = self._replica.machine.data.copy(), self._replica.machine.bundle
            with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
                self._storage.copy_to(database := Path(folder, DATABASE_FILE))
                prepare = partial(self._prepare, old, change, database, self._storage.saves)
                text, copy = await self._run_in_thread(prepare)
            if text:
                await self._commit(text, command, term)
        except OSError as error:
            raise make_storage_error(self._config.data_dir, error) from error
        finally:
            self._relay.ask_for_lead(False)
        has_other_bundle = bool(text) and was_for != command.bundle
        return EditOutcome(is_changed=bool(text), copy=copy, has_other_bundle=has_other_bundle)

    def _prepare(
        self, old: AppData, change: Callable[[AppData], bool], database: Path, saves: int
    ) -> tuple[str, Path | None]:
        """Return the encoded change, and a backup of what it replaces. Runs in a thread."""
        if not change(new := old.copy()):
            return "", None
        text = encode_difference(old, new)
        apply_difference(old, text.encode())  # or every machine would refuse it, again and again
        is_same = (new.version, new.disk.files) == (old.version, old.disk.files)
        copy = None if is_same else write_upgrade_copy(self._config, database, saves)
        return text, copy

    async def take_all_votes(self) -> None:
        """Become the only voter, so that the others can confirm nothing more. Stop right after.

        Raises:
            FtwebError: ``no_majority``.
        """
        term, replica = await self._take_lead(), self._replica
        own = replica.node_id

        def remove_next() -> bool:
            """Remove a voter if the last change is committed. Return whether all is over."""
            if not self._leads_in(term):
                raise _make_lost_error("Nothing was changed. Try again.")
            old = replica.node.configuration
            if old.voters == (own,):
                return True
            # The unreachable ones first, since those who remain must commit each step.
            answering = self._relay.reach.list_answering_voters()
            others = sorted((one for one in old.voters if one != own), key=answering.__contains__)
            voters = (own, *others[1:]) if own in old.voters else (own, *others)
            learners = tuple(one for one in old.members if one not in voters)
            new = msgspec.structs.replace(old, voters=voters, learners=learners)
            replica.node.change_configuration(new, replica.clock.monotonic())
            replica.wakeups.need_turn()
            return False

        if not await self._wait_until(remove_next, MAJORITY_SECONDS):
            raise _make_lost_error("Nothing was changed. Try again.")

    # --- the lead -----------------------------------------------------------------------------

    def _is_current(self) -> bool:
        life, replica = self._relay.life, self._replica
        is_running = isinstance(life.phase, Running | Replaying)
        return is_running and replica.status.quorum and replica.node.is_current

    def _leads_in(self, term: tuple[int, int]) -> bool:
        replica = self._replica
        is_leader = replica.node.role is Role.LEADER and not replica.status.failed
        return is_leader and (replica.epoch, replica.node.term) == term

    async def _take_lead(self) -> tuple[int, int]:
        """Return the epoch and term in which this bridge leads, once its whole log is applied."""
        replica = self._replica

        def is_settled() -> bool:
            node = replica.node
            is_applied = has_applied_own_term(node) and node.applied_index == node.last_index
            return self._is_current() and is_applied and not node.transferring

        self._relay.ask_for_lead(True)
        await self._sleep(2 * DIRECTORY_SECONDS)  # until then it might pass the lead on
        if not await self._wait_until(is_settled, MAJORITY_SECONDS):
            raise FtwebError(
                "This data belongs to a site on several machines, and only most of them together "
                "know what is current. Too few have answered, so nothing was changed. Start the "
                "others, and try again. If they are lost, start this one and use `ftweb continue`.",
                code="no_majority",
            )
        return replica.epoch, replica.node.term

    async def _commit(self, text: str, command: commands.Replace, term: tuple[int, int]) -> None:
        replica, index = self._replica, 0

        def has_room() -> bool:
            in_flight = replica.node.last_index - replica.node.commit_index
            return in_flight < PIECES_IN_FLIGHT or not self._leads_in(term)

        at = replica.machine.clock
        last = msgspec.structs.replace(command, at=max(at, int(replica.clock.wall())))
        for entry in (*commands.split_text(text, at=at, replaces=True), last):
            await self._wait_until(has_room, math.inf)
            index = 0
            with suppress(NotLeaderError):
                if self._leads_in(term):
                    index = replica.node.propose(entry, replica.clock.monotonic())
            if not index:
                raise _make_lost_error("Nothing was changed. Try again.")
            replica.wakeups.need_turn()

        def is_decided() -> bool:
            return replica.epoch == term[0] and replica.node.applied_index >= index

        if not await self._wait_until(is_decided, MAJORITY_SECONDS):
            raise _make_lost_error(
                "The change may or may not take effect: look before you repeat it."
            )
        machine, edit = replica.machine, command.stamp.id if command.stamp else None
        if machine.bundle != command.bundle or (edit and not machine.ancestry.contains(edit)):
            raise _make_lost_error("Nothing was changed. Try again.")

    # --- waiting, which a simulation does in its own way --------------------------------------

    async def _wait_until(self, condition: Callable[[], bool], seconds: float) -> bool:
        deadline = self._replica.clock.monotonic() + 1000 * seconds
        while not condition():
            if self._replica.clock.monotonic() > deadline:
                return False
            await self._sleep(LOOK_SECONDS)
        return True

    async def _sleep(self, seconds: float) -> None:
        await asyncio.sleep(seconds)

    async def _run_in_thread[R](self, function: Callable[[], R]) -> R:
        return await asyncio.to_thread(function)


def _make_lost_error(consequence: str) -> FtwebError:
    return FtwebError(
        f"This machine has lost touch with the site's other machines. {consequence}",
        code="no_majority",
    )
