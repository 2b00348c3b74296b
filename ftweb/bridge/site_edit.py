"""Edits an app's databases and folders from one of several machines, whose bridge is stopped.

That machine's data may be behind. So it takes part for a moment, without serving anybody: it dials
the others, catches up, and logs the change (:mod:`ftweb.bridge.maintenance.site_editor`).
"""

from __future__ import annotations

import asyncio
import contextlib
import dataclasses
from collections.abc import AsyncIterator, Callable

from ftweb.app.disk.image import DiskImage
from ftweb.bridge.access.security import AllowedHosts
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.base.bundle import make_bundle
from ftweb.bridge.base.config import BridgeConfig
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.group.group import BridgeGroup
from ftweb.bridge.maintenance.check import check_database
from ftweb.bridge.maintenance.site_editor import EditOutcome, SiteEditor
from ftweb.bridge.member import Member
from ftweb.bridge.replica.bootstrap import RecordFiles, make_app_identity, next_start
from ftweb.bridge.replica.sqlite import SqliteStorage
from ftweb.protocol.proof import Verifier
from ftweb.relay.connection import Registry
from ftweb.relay.identity import RelayInfo


async def edit_site(
    config: BridgeConfig, change: Callable[[DiskImage], DiskImage], *, ends_logins: bool = False
) -> EditOutcome:
    """Do for a site what :func:`ftweb.bridge.maintenance.edit.edit_disk` does for one machine.

    Raises:
        FtwebError: the change cannot be made, or too few machines answer (``no_majority``).
    """
    async with _take_part(config) as (editor, member):
        outcome = await editor.edit_disk(change, ends_logins=ends_logins)
        await _pass_lead_on(member)
        return outcome


async def leave_other_machines(config: BridgeConfig) -> None:
    """Get a site's current data, and take the other machines' votes, before its token is replaced.

    They could not link with this one any more, and would go on as a second site.

    Raises:
        FtwebError: too few machines answer (``no_majority``).
    """
    async with _take_part(config) as (editor, _):
        await editor.take_all_votes()


@contextlib.asynccontextmanager
async def _take_part(config: BridgeConfig) -> AsyncIterator[tuple[SiteEditor, Member]]:
    assert config.app_dir is not None
    bundle = make_bundle(config.app_dir).tab_sha256
    check_database(config.data_dir)
    with SqliteStorage(config.data_dir / DATABASE_FILE) as storage:
        member, group = _make_member(config, bundle, storage)
        relay, replica = member.relay, member.replica
        tasks = [asyncio.create_task(one) for one in (member.run(), group.run_links())]
        try:
            yield SiteEditor(config, bundle, relay=relay, replica=replica, storage=storage), member
        finally:
            for task in tasks:
                task.cancel()
            await asyncio.wait(tasks)
            member.close()


def _make_member(
    config: BridgeConfig, bundle: str, storage: SqliteStorage
) -> tuple[Member, BridgeGroup]:
    """Return a bridge's replica and links. It has no address, so nobody is sent to it."""
    here = RelayInfo(
        bridge=config.bridge_id,
        device_id=config.bridge_id,
        name=config.name,
        guid=config.guid,
        bundle=bundle,
        runtime_url="",
        join_url="",
        start=next_start(config.data_dir),
        serves_http=True,
    )
    member = Member(
        config=config,
        storage=storage,
        records=RecordFiles(storage, make_app_identity(config, bundle), config.data_dir),
        keeper=FolderKeeper(storage, config.data_dir),
        here=here,
        registry=Registry(),
        verifier=Verifier(guid=config.guid, presenter_token=config.identity.presenter_token),
        on_news=lambda news: None,
    )
    group = BridgeGroup(
        config=dataclasses.replace(config, mdns=False),
        here=here,
        port=0,
        presenter_page="",
        hosts=AllowedHosts(port=0, names=[]),
        relay=member.relay,
        bundle=b"",
    )
    return member, group


async def _pass_lead_on(member: Member) -> None:
    """Give a host a moment to take the lead back, which is quicker than an election."""
    with contextlib.suppress(TimeoutError):
        async with asyncio.timeout(1.0):
            while member.relay.hosting.host is None:  # noqa: ASYNC110 - it is brief
                await asyncio.sleep(0.02)
