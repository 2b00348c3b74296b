"""Lists the data and the requests that this laptop has set aside, in a merge or a restore."""

from __future__ import annotations

import hashlib
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Literal

import msgspec

from ftweb.app.host.provenance import verified_sender
from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.backups.set_aside import REQUESTS_FILE, read_requests, read_set_aside_records
from ftweb.bridge.base.config import Identity
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.client.presenter_keys import TokenKeys
from ftweb.errors import StorageError
from ftweb.protocol.proof import Verifier
from ftweb.protocol.sealed import is_sealed, open_message
from ftweb.raft.types import Json
from ftweb.rejoin.set_aside import Reason

type Kind = Literal["data", "requests"]


@dataclass(frozen=True, kw_only=True, slots=True)
class EarlierData:
    """A folder ``set-aside/*`` or ``replaced-*``."""

    id: str
    """Its path within the data directory."""
    folder: Path
    kind: Kind
    made: float
    """In seconds since 1970."""
    has_notice: bool = False
    is_merged: bool = False
    """It is a class from phones, all of which the present data has."""

    def make_notice_id(self, bridge_id: str) -> str:
        """Return the id that :mod:`ftweb.bridge.notices.service` gives this folder's notice."""
        return hashlib.sha256(ascii((bridge_id, (self.folder.name,))).encode()).hexdigest()[:16]


class ProvenRequest(msgspec.Struct, frozen=True, kw_only=True):
    """A set-aside request, as a presenter's page gets it."""

    reason: Reason
    device_id: str
    presenter: bool
    at: float
    message: Json
    reply: Json


def list_earlier_data(data_dir: Path) -> list[EarlierData]:
    """Return the folders that have something to read, the newest first."""
    found = [
        EarlierData(
            id=folder.relative_to(data_dir).as_posix(),
            folder=folder,
            kind="data" if record.kind == "data" else "requests",
            made=record.made / 1000,
            has_notice=record.is_unread,
            is_merged=record.is_merged,
        )
        for folder, record in read_set_aside_records(data_dir).items()
        if (folder / (DATABASE_FILE if record.kind == "data" else REQUESTS_FILE)).is_file()
    ]
    found += [
        EarlierData(id=folder.name, folder=folder, kind="data", made=_read_date(folder))
        for folder in data_dir.glob("replaced-*")
        if (folder / DATABASE_FILE).is_file()
    ]
    return sorted(found, key=lambda one: (one.made, one.id), reverse=True)


def _read_date(replaced: Path) -> float:
    """Return the time in a folder's name, which copying does not change."""
    try:
        return time.mktime(
            time.strptime(replaced.name.rpartition("-")[0], "replaced-%Y-%m-%d-%H%M")
        )
    except ValueError, OverflowError:  # somebody has renamed it
        return replaced.stat().st_mtime


def find_earlier_data(data_dir: Path, wanted: str, kind: Kind) -> EarlierData:
    """Return a folder by its id, which is only compared and never used as a path.

    Raises:
        StorageError: ``file_missing``.
    """
    for one in list_earlier_data(data_dir):
        if (one.id, one.kind) == (wanted, kind):
            return one
    raise StorageError(
        f"This laptop has no such set-aside {kind}. The folder may have been deleted.",
        code="file_missing",
    )


def read_message(request: Replayable, keys: TokenKeys) -> Any:
    """Return what a request says. A sealed one that cannot be opened stays as it is."""
    if not is_sealed(request.request):
        return request.request
    return open_message(request.request, request.client_id, keys.open_request) or request.request


def read_proven_requests(folder: Path, identity: Identity) -> list[ProvenRequest]:
    """Return the requests in a folder, except those that their sender did not sign.

    Phones have brought them, and a phone could invent the requests of others.
    """
    verifier = Verifier(
        guid=identity.guid, presenter_token=identity.presenter_token, accepts_replaced=True
    )
    keys = TokenKeys(identity.presenter_token)
    return [
        ProvenRequest(
            reason=one.reason,
            device_id=sender.device_id,
            presenter=sender.presenter,
            at=one.request.at / 1000,
            message=read_message(one.request, keys),
            reply=one.request.reply,
        )
        for one in read_requests(folder)
        if (sender := verified_sender(one.request, verifier))
    ]
