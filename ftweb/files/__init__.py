"""Splits files into hashed chunks, which can be fetched from any holder.

=================  ======================================================================
module             concept
=================  ======================================================================
:mod:`.manifest`   what a file is: name, type, size, the hash of each part and of the whole
:mod:`.holders`    whom to ask next
:mod:`.transfer`   what is still to be fetched, and from which byte
=================  ======================================================================

Nothing here uses sockets, disks or clocks. An app keeps manifests in its state, and its handler
checks them with :func:`check_manifest`::

    from ftweb import files

    @server.on("add")
    def add(manifest: dict):
        checked = files.check_manifest(manifest)
        with server.change() as state:
            state["files"][checked.id] = checked.to_dict()
"""

from __future__ import annotations

from ftweb.files.holders import Holders
from ftweb.files.manifest import (
    Manifest,
    check_manifest,
    chunk_bytes_for,
    describe,
    find_manifests,
    parse_manifest,
)
from ftweb.files.transfer import Fetch, Transfer

__all__ = [
    "Fetch",
    "Holders",
    "Manifest",
    "Transfer",
    "check_manifest",
    "chunk_bytes_for",
    "describe",
    "find_manifests",
    "parse_manifest",
]
