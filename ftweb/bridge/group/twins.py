"""Separates two bridges that have the same id, since one's data is a copy or backup of the other's.

A copy keeps its id until it meets its twin. Usually the original is gone for good, and under a new
id the copy would wait for it. When they do meet, one of them takes a new id and starts again:

- If one dials the other, it is the one that started later, which is less likely to have a class.
- If both link with a third bridge, it is the earlier one, since the third ignores its reports.

Both may happen at once, and a site would then lose that machine's vote. So there the earlier one
first starts again as itself, and takes a new id only if the other is still there.
"""

from __future__ import annotations

import logging
from collections.abc import Collection
from pathlib import Path

from ftweb.bridge.base.config import BRIDGE_ID_FILE, load_bridge_id
from ftweb.bridge.base.disk import make_storage_error
from ftweb.bridge.base.private import write_private
from ftweb.bridge.replica.bootstrap import NODES_FILE, own_nodes

_log = logging.getLogger(__name__)


def renew_bridge_id(data_dir: Path, inherited: Collection[str]) -> str:
    """Save and return a new id, or raise ``StorageError``.

    Args:
        inherited: node ids that the twin may have too. It may still run one, so this bridge must
            not report them as ended.
    """
    own = [node for node in own_nodes(data_dir) if node not in inherited]
    try:
        write_private(data_dir / NODES_FILE, "\n".join([*own, ""]).encode())
        (data_dir / BRIDGE_ID_FILE).unlink(missing_ok=True)
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    _log.info(
        "Another laptop runs on a copy of the same data. This one now links as its own bridge."
    )
    return load_bridge_id(data_dir)
