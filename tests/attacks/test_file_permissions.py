"""What another user account on the laptop can read."""

from __future__ import annotations

import os
import stat
from pathlib import Path

import httpx
import pytest

from ftweb.bridge import BridgeConfig
from ftweb.bridge.backups.copies import list_dated_copies
from ftweb.files import describe
from tests.bridge.conftest import Bridge, app_dir, config, eventually, runtime_dir

__all__ = ["app_dir", "config", "runtime_dir"]

NOTES = describe("notes.txt", "text/plain", [b"notes"], chunk_bytes=65536)

pytestmark = pytest.mark.skipif(os.name == "nt", reason="Windows has no such modes")


def open_to_others(folder: Path) -> set[str]:
    return {
        str(path.relative_to(folder))
        for path in (folder, *folder.rglob("*"))
        if stat.S_IMODE(path.stat().st_mode) != (0o700 if path.is_dir() else 0o600)
    }


async def run(config: BridgeConfig) -> set[str]:
    """Run a bridge and upload a file. Return the paths that are not private."""
    bridge, earlier = Bridge(config), list_dated_copies(config.data_dir)
    await bridge.start()
    try:
        address = f"{bridge.origin}/ftweb/files/{NOTES.id}"
        token = {"authorization": f"Bearer {config.identity.join_token}"}
        async with httpx.AsyncClient(verify=False, trust_env=False, headers=token) as client:
            assert (await client.put(address, json=NOTES.to_dict())).is_success
            assert (await client.put(f"{address}/chunks/0", content=b"notes")).is_success
        # The bridge writes a copy as it starts, and renames it when it is complete.
        await eventually(lambda: len(list_dated_copies(config.data_dir)) > len(earlier))
        return open_to_others(config.data_dir)
    finally:
        await bridge.stop()


async def test_only_the_owner_can_read_a_bridges_data(config: BridgeConfig) -> None:
    assert await run(config) == set()
    for path in (config.data_dir, *config.data_dir.rglob("*")):
        path.chmod(0o755 if path.is_dir() else 0o644)
    assert await run(config) == set(), "also what exists already"


async def test_the_users_own_files_keep_their_permissions(config: BridgeConfig) -> None:
    """The user chose a data directory that holds other things too."""
    own = config.data_dir / "slides"
    own.mkdir()
    own.chmod(0o755)
    config.data_dir.chmod(0o755)
    assert await run(config) == {".", "slides"}
