"""Fails a test whose bridge has left a file that ``ftweb.bridge.base.layout`` does not name.

It looks at each directory in which a bridge has started, in this process or another, within the
test's ``tmp_path``, and at those of the classrooms. A test that puts a user's file there itself
says so: ``@pytest.mark.users_files("thesis.txt")``.
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator
from pathlib import Path

import pytest

from ftweb.bridge.base.layout import USERS_BACKUP, find_row, is_half_written

DEPTH = 6
"""Enough for a default data directory within a test's home."""

SKIPPED = {"node_modules", "site-packages", "drive_c", "dosdevices"}

WATCHED: set[Path] = set()
"""Data directories that are in no ``tmp_path``, and may outlast a test."""


def list_files(data_dir: Path) -> list[str]:
    """Return the paths of all files in a directory, with forward slashes."""
    return sorted(
        (folder / name).relative_to(data_dir).as_posix()
        for folder, _, names in data_dir.walk()
        for name in names
    )


def find_unnamed(data_dir: Path) -> list[str]:
    """Return the files without a row. That of a user's backup excuses none of ftweb's own."""
    return [
        name
        for name in list_files(data_dir)
        if find_row(name) in (None, USERS_BACKUP) and not is_half_written(name)
    ]


def find_data_dirs(top: Path) -> Iterator[Path]:
    for folder, folders, names in top.walk():
        if {"start", "nodes"} <= set(names):
            yield folder
        is_deepest = len(folder.parts) - len(top.parts) >= DEPTH
        folders[:] = [] if is_deepest else set(folders) - SKIPPED


def check_folder(top: Path, users_files: Collection[str] = ()) -> None:
    unnamed = [
        os.fspath(data_dir / name)
        for data_dir in find_data_dirs(top)
        for name in find_unnamed(data_dir)
        if name not in users_files
    ]
    if unnamed:
        pytest.fail(
            f"Add a row to ftweb/bridge/base/layout.py for: {', '.join(unnamed)}. If the test "
            "itself put that there, use @pytest.mark.users_files."
        )


def check_test(item: pytest.Item) -> None:
    users_files = [name for mark in item.iter_markers("users_files") for name in mark.args]
    tmp_path = (getattr(item, "funcargs", None) or {}).get("tmp_path")
    for top in filter(None, (tmp_path, *WATCHED)):
        check_folder(top, users_files)
