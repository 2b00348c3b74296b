"""Keeps the part of a journal that tabs must not get any more (:mod:`ftweb.app.archive`).

If the epoch is given up, the bridge replays these requests before the rest of the journal.
"""

from __future__ import annotations

import logging
from pathlib import Path
from typing import Final

import msgspec

from ftweb.app.lineage import Lineage, Replayable
from ftweb.bridge.base.disk import unusable
from ftweb.bridge.base.private import write_private
from ftweb.protocol.frames import RequestId

JOURNAL_FILE: Final = "journal.json"

_log = logging.getLogger(__name__)


class _Journal(msgspec.Struct, kw_only=True):
    since: int
    requests: list[Replayable]


def put_away(data_dir: Path, lineage: Lineage) -> RequestId | None:
    """Save the whole journal, and return its last request.

    Raises:
        StorageError: it cannot be saved.
    """
    path = data_dir / JOURNAL_FILE
    try:
        if not lineage.since:
            path.unlink(missing_ok=True)
        if not lineage.journal:
            return None
        requests = whole_journal(data_dir, lineage)
        write_private(path, msgspec.json.encode(_Journal(since=lineage.since, requests=requests)))
    except OSError as error:
        raise unusable(data_dir, error) from error
    return lineage.journal[-1].id


def whole_journal(data_dir: Path, lineage: Lineage) -> list[Replayable]:
    """The journal, beginning with what this bridge has put away."""
    earlier: list[Replayable] = []
    if lineage.put_away:
        try:
            saved = msgspec.json.decode((data_dir / JOURNAL_FILE).read_bytes(), type=_Journal)
            earlier = saved.requests if saved.since == lineage.since else []
        except FileNotFoundError:
            pass  # another bridge has it
        except (OSError, msgspec.MsgspecError) as error:
            _log.warning("%s cannot be read, so it is not replayed: %s.", JOURNAL_FILE, error)
    return list({item.id: item for item in (*earlier, *lineage.journal)}.values())
