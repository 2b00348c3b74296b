"""Reads and writes the ledger in a data directory."""

from __future__ import annotations

import logging
from pathlib import Path

import msgspec

from ftweb.audit.ledger import Ledger
from ftweb.bridge.base.private import write_private
from ftweb.bridge.data.checked import LEDGER_FILE

_log = logging.getLogger(__name__)


def load_ledger(data_dir: Path) -> Ledger | None:
    """Return the saved ledger; None if there is none, and an empty one if it is damaged."""
    path = data_dir / LEDGER_FILE
    try:
        return msgspec.json.decode(path.read_bytes(), type=Ledger)
    except FileNotFoundError:
        return None
    except (OSError, msgspec.MsgspecError, RecursionError) as error:
        _log.warning("%s cannot be read, so earlier results count as not checked: %s", path, error)
        return Ledger(unknown="failed")


def save_ledger(data_dir: Path, encoded: bytes) -> None:
    """Save a ledger. If that fails, the next start takes what has changed for missed."""
    try:
        write_private(data_dir / LEDGER_FILE, encoded)
    except OSError as error:
        _log.debug("The verdicts could not be saved: %s", error)
