"""Finds the data that ``ftweb bridge`` has saved, for commands that would otherwise overlook it."""

from __future__ import annotations

from pathlib import Path

from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.bridge.rescue.histories import has_work, read_history
from ftweb.cli.data.directory_migration import is_same_app
from ftweb.cli.datadir import list_joined_data_dirs
from ftweb.raft.types import Json


def find_joined_data(data_dir: Path, state: Json) -> list[Path]:
    """Return the ``bridge-*`` directories with work of an app, if its own directory has none.

    Args:
        state: any state of the app, by which its data is recognised.
    """
    joined = list_joined_data_dirs()
    if not joined or not isinstance(state, dict):
        return []
    if (own := read_history(data_dir)) and has_work(own):
        return []
    return [
        folder
        for folder in joined
        if (history := read_history(folder))
        and has_work(history)
        and isinstance(history.machine.state, dict)
        and is_same_app(history.machine.state, state)
    ]


def describe_joined_data(data_dir: Path, state: Json) -> list[str]:
    """Return a warning for each such directory, with the command that starts it."""
    return [
        "This server is empty. The data that this laptop has as a second laptop is not in it. To "
        f"go on with that, stop this and run: {quote_for_shell('ftweb', 'bridge', '--data', one)}"
        for one in find_joined_data(data_dir, state)
    ]
