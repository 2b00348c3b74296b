"""An archived value whose file a presenter replaces, as docs/reference/files.md describes it."""

import os

from ftweb.bridge.replica.inventory import SEALED_NAME
from ftweb.files import describe
from tests.bridge.data.test_classes import PICTURE, PIXELS, chunk, running, upload


async def test_only_an_upload_for_the_archive_is_flushed(config, monkeypatch):
    sealed = describe(SEALED_NAME, "text/plain", [b"c0ffee"], chunk_bytes=65536)
    flushed, fsync = set(), os.fsync
    monkeypatch.setattr(os, "fsync", lambda file: (flushed.add(os.fstat(file).st_ino), fsync(file)))
    async with running(config) as bridge:
        for manifest, content in ((PICTURE, PIXELS), (sealed, b"c0ffee")):
            flushed.clear()
            await upload(bridge, manifest, content)
            listed = config.data_dir / "files" / "manifests" / f"{manifest.id}.json"
            paths = (chunk(config.data_dir, manifest), listed)
            assert {path.stat().st_ino in flushed for path in paths} == {manifest is sealed}
