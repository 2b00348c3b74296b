"""Reads an app while its author is editing it.

Most editors empty a file before they write it, and some save twice to format it. So what was read
during a save is read again, and a save counts even if it came before the watching began.
"""

from __future__ import annotations

import asyncio
import contextlib
from collections.abc import AsyncGenerator
from pathlib import Path

from watchfiles import DefaultFilter, awatch

from ftweb.app.api.loader import KEPT
from ftweb.bridge.base.bundle import Bundle, make_bundle
from ftweb.bridge.base.layout import owns_top_level
from ftweb.bridge.base.selection.walk import list_folder
from ftweb.cli.checks.check import AppFacts
from ftweb.cli.checks.report import check_app_thoroughly
from ftweb.cli.checks.requirements import WANTED
from ftweb.errors import AppLoadError

type Stamps = set[tuple[Path, int, int]]
"""Files, each with its modification time and size."""

_SOURCE = DefaultFilter(ignore_dirs=(*DefaultFilter.ignore_dirs, KEPT))

_REREADS = 2
"""There is a limit because an app may write code each time it is imported."""

_CATCH_UP_MS = 500
"""How soon earlier saves are reported. watchfiles cannot say when it has begun to watch."""


def source_stamps(app_dir: Path) -> Stamps:
    """Stamp the code, pages and requirements. The app may write other files as it is imported."""
    paths = [
        path
        for name, path in list_folder(app_dir).files.items()
        if name.endswith(".py") or name.startswith("pages/")
    ]
    stamps: Stamps = set()
    for path in (*paths, app_dir / WANTED):
        with contextlib.suppress(OSError):  # a missing file has no stamp
            status = path.stat()
            stamps.add((path, status.st_mtime_ns, status.st_size))
    return stamps


async def read_app(app_dir: Path) -> tuple[AppFacts, Bundle]:
    """Import the app and bundle it, again if its code was saved meanwhile.

    Raises:
        AppLoadError: as :func:`check_app_thoroughly` and :func:`make_bundle` do.
    """

    def code_saved(since: Stamps) -> bool:
        return any(path.suffix == ".py" for path, _, _ in since ^ source_stamps(app_dir))

    async def read() -> tuple[AppFacts, Bundle]:
        return await asyncio.to_thread(check_app_thoroughly, app_dir), make_bundle(app_dir)

    for _ in range(_REREADS):
        before = source_stamps(app_dir)
        try:
            version = await read()
        except AppLoadError:
            if not code_saved(before):
                raise
        else:
            if not code_saved(before):
                return version
    return await read()


async def saves(
    app_dir: Path, since: Stamps, data_dir: Path | None = None
) -> AsyncGenerator[list[str]]:
    """Yield the names of the files of each save, beginning with those saved since these stamps.

    What a bridge writes to ``data_dir`` is no save, even if that is in the app's folder.
    """
    watcher = awatch(
        app_dir, watch_filter=_SOURCE, rust_timeout=_CATCH_UP_MS, yield_on_timeout=True
    )
    caught_up = False
    async with contextlib.aclosing(watcher):
        async for changes in watcher:
            names = {Path(path).name for _, path in changes if not _is_data(Path(path), data_dir)}
            if not caught_up:
                names |= {path.name for path, _, _ in since ^ source_stamps(app_dir)}
                caught_up = True
            if names:
                yield sorted(names)


def _is_data(path: Path, data_dir: Path | None) -> bool:
    if data_dir is None or not path.resolve().is_relative_to(data_dir := data_dir.resolve()):
        return False
    parts = path.resolve().relative_to(data_dir).parts
    return not parts or (owns_top_level(parts[0]) and path.suffix != ".py")
