"""Finds the app that is installed on this laptop for a data directory.

A bundle in the directory is never run, since a backup may have brought it.
"""

from __future__ import annotations

import io
import zipfile
from contextlib import suppress
from pathlib import Path

from ftweb.app.api.loader import APP_FILE
from ftweb.bridge.data.label import read_label
from ftweb.bridge.group.join import load_joined
from ftweb.cli.builtin import built_in_apps
from ftweb.errors import FtwebError


def find_labelled_app(data_dir: Path) -> Path | None:
    """Return the folder of the app that a data directory's label names, if it is there."""
    if (label := read_label(data_dir)) is None:
        return None
    found = built_in_apps().get(label.app) if label.built_in else Path(label.app)
    return found if found is not None and found.is_dir() else None


def find_own_app(data_dir: Path) -> Path | None:
    """Return the labelled app, or on a second laptop the built-in app that its bundle is."""
    if (labelled := find_labelled_app(data_dir)) is not None:
        return labelled
    with suppress(FtwebError, KeyError, OSError):
        if (joined := load_joined(data_dir)) is not None:
            with zipfile.ZipFile(io.BytesIO(joined[1].data)) as bundle:
                source = bundle.read(APP_FILE)
            apps = built_in_apps().values()
            return next((app for app in apps if (app / APP_FILE).read_bytes() == source), None)
    return None
