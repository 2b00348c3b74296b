"""Finds the data that a built-in app saved under an earlier release, and copies it to its place.

Up to 1.0 the directory's name came from the app's path, which is known only for this installation.
The directories of others are recognised by their state. They are left as they are, since one may
belong to somebody's own version of the app.
"""

from __future__ import annotations

import tempfile
from contextlib import suppress
from pathlib import Path
from typing import Any

import click

from ftweb.bridge.backups.restore import copy_files
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.layout import LOCK
from ftweb.bridge.data.database import is_in_use, read_database
from ftweb.bridge.data.label import read_label
from ftweb.bridge.replica.sqlite import make_in_use_error
from ftweb.cli.datadir import data_dir_by_path, data_dir_of, label_of
from ftweb.cli.sites import find_site
from ftweb.errors import StorageError


def find_data_dir(app_dir: Path, name: str, initial_state: Any, *, is_named: bool = True) -> Path:
    """The default data directory. A built-in app's gets the earlier data first, once.

    Args:
        is_named: the name is not merely the app's own (:func:`ftweb.cli.sites.find_site`).

    Raises:
        StorageError: that data is in use, or cannot be copied.
        UnclearDataError: the app has other data, which may be meant.
    """
    label = label_of(app_dir, name)
    if not label.built_in:
        return find_site(app_dir, name, is_named=is_named)
    data_dir = data_dir_of(label)
    # Beside the directory, so that deleting that still gives a fresh start.
    note = data_dir.with_name(f"{data_dir.name}.adopted")
    if data_dir.exists() or note.exists():
        return data_dir
    earlier = _earlier(data_dir_by_path(app_dir, name), initial_state)
    if not earlier:
        return data_dir
    best, *others = earlier
    if is_in_use(best):
        raise make_in_use_error(best)
    try:
        _copy(best, data_dir)
        note.write_bytes(bytes(best) + b"\n")
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    click.echo(f"Note: The data in {best} was copied to its new place, {data_dir}.", err=True)
    for other in others:
        click.echo(f"Note: There is more data in {other}. --data opens it.", err=True)
    return data_dir


def _earlier(own: Path, initial_state: Any) -> list[Path]:
    """The app's earlier directories, best first: those that were used, then this installation's,
    then the newest."""
    ranks = {}
    for path in own.parent.glob(own.name[:-8] + "[0-9a-f]" * 8):
        state = _state_in(path)
        fits = isinstance(state, dict) and is_same_app(state, initial_state)
        if path == own or (fits and read_label(path) is None):
            ranks[path] = (state == initial_state, path != own, -path.stat().st_mtime)
    return sorted(ranks, key=ranks.__getitem__)


def is_same_app(state: dict[str, Any], initial_state: Any) -> bool:
    """Return whether a state is this app's. Releases have added a few members, and dropped some."""
    return 2 * len(state.keys() & initial_state.keys()) > len(state)


def _state_in(data_dir: Path) -> Any:
    with suppress(StorageError), read_database(data_dir) as database:
        return database.machine and database.machine.state
    return None


def _copy(source: Path, data_dir: Path) -> None:
    with tempfile.TemporaryDirectory(prefix=".adopting.", dir=data_dir.parent) as folder:
        copy = Path(folder, "data")
        copy_files((one for one in source.iterdir() if not LOCK.matches(one.name)), source, copy)
        copy.rename(data_dir)
