"""Says which work ``ftweb restore`` would take out of use."""

from __future__ import annotations

import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Final

from ftweb.app import Machine
from ftweb.bridge.backups.backup import open_backup
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.database import read_machine
from ftweb.bridge.notices import contents
from ftweb.bridge.notices.wording import describe_work
from ftweb.errors import StorageError
from ftweb.rejoin.set_aside import OwnWork

NAMED_ITEMS: Final = 20


def describe_dropped_work(file: Path, data_dir: Path, app_dir: Path | None) -> str:
    """Return lines that name what a data directory has and a backup lacks, or "" if nothing does.

    Damage is not reported here: a restore is how damaged data is mended, and it checks the backup.
    """
    present, restored = read_machine(data_dir), _read_backup(file)
    if present is None or restored is None:
        return ""
    heading = f"The backup lacks this, which {data_dir} has:"
    if app_dir is not None:
        states = [contents.get_versioned_state(one) for one in (present, restored)]
        outcome = contents.list_contents(app_dir, states)
        here, there = outcome.contents
        if here and there is not None and (texts := contents.list_differences(here, [there])):
            lines = [f"  {text}" for text in contents.shorten_list(texts, NAMED_ITEMS)]
            return "\n".join([heading, *lines, str(contents.read_advice(outcome))]).rstrip()
    mine, theirs = present.lineage.work.last, restored.lineage.work.last
    if not mine.count or mine == theirs:
        return ""
    if present.guid == restored.guid and mine.at <= theirs.at:
        return ""
    # Only within one history do the counts compare.
    is_later = present.guid == restored.guid and mine.count > theirs.count
    changes = mine.count - theirs.count if is_later else 0
    work = OwnWork(changes=changes, after=theirs.at if is_later else 0, last=mine.at)
    return f"{heading} {describe_work(work)}."


def _read_backup(file: Path) -> Machine | None:
    with (
        suppress(StorageError, OSError),
        tempfile.TemporaryDirectory(prefix="ftweb-") as folder,
        open_backup(file) as backup,
    ):
        backup.unpack(Path(folder), only=DATABASE_FILE)
        return read_machine(Path(folder))
    return None
