"""Reads and writes a data directory's *label*, which says which app the data belongs to.

A backup has the label too, so that a restore can find the right directory for it.
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

import msgspec

from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.private import write_private

LABEL_FILE: Final = "ftweb-app.json"


class Label(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """The content of ``ftweb-app.json``."""

    name: str
    """The server's name."""
    app: str
    """The name of a built-in app, or the path of any other."""
    built_in: bool
    native: bool = False
    """It was last run with ``--native``."""
    options: list[tuple[str, str]] | None = None
    """Those with which a web app was last run, without the values of variables."""


def read_label(data_dir: Path) -> Label | None:
    """Return a data directory's label, or None if it has none.

    The directories of ``ftweb dev`` and of ``ftweb bridge`` have none.
    """
    try:
        return msgspec.json.decode((data_dir / LABEL_FILE).read_bytes(), type=Label)
    except OSError, ValueError:
        return None


def save_label(data_dir: Path, label: Label) -> None:
    """Save the label, or raise :class:`~ftweb.errors.StorageError`."""
    try:
        if read_label(data_dir) != label:
            write_private(data_dir / LABEL_FILE, msgspec.json.encode(label) + b"\n")
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
