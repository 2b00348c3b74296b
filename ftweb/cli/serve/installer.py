"""Installs a native host's packages while its bridge runs.

A child process does that. A thread would slow the bridge down while it compiles the packages, and
could not be ended when the bridge is told to stop.
"""

from __future__ import annotations

import asyncio
import contextlib
import sys
from pathlib import Path

from ftweb.bridge.base.app_process import make_child_command
from ftweb.bridge.base.bundle import Bundle, read_bundle
from ftweb.bridge.base.disk import make_storage_error
from ftweb.cli.checks.native_packages import install_for_host
from ftweb.errors import AppLoadError, FtwebError


class ChildInstaller:
    """Installs packages, given that ``data_dir`` has those of ``bundle`` already."""

    def __init__(self, data_dir: Path, bundle: Bundle) -> None:
        self._data_dir, self._installed = data_dir, bundle.sha256

    async def install(self, data_dir: Path, bundle: Bundle) -> None:
        """Give the native host of a data directory the packages of this bundle.

        Raises:
            FtwebError: they cannot be installed.
        """
        if data_dir != self._data_dir:
            await _run_child(data_dir, bundle)
        elif bundle.sha256 != self._installed:
            self._installed = ""  # an attempt that is broken off leaves neither version's
            await _run_child(data_dir, bundle)
            self._installed = bundle.sha256


async def _run_child(data_dir: Path, bundle: Bundle) -> None:
    command = make_child_command(__name__, "install_from_stdin", data_dir, bundle.sha256)
    pipe = asyncio.subprocess.PIPE
    try:
        data_dir.mkdir(parents=True, exist_ok=True)  # noqa: ASYNC240
        child = await asyncio.create_subprocess_exec(*command, stdin=pipe, stdout=pipe, stderr=pipe)
    except OSError as error:
        raise make_storage_error(data_dir, error) from error
    try:
        cause, output = await child.communicate(bundle.data)
    finally:
        with contextlib.suppress(ProcessLookupError):
            child.kill()
        await child.wait()
    if child.returncode:
        said = (cause or output.strip().rpartition(b"\n")[2]).decode(errors="replace")
        raise AppLoadError(
            said or f"The installer has ended with status {child.returncode}.",
            code="packages_failed",
        )


def install_from_stdin(data_dir: str, sha256: str) -> None:
    """In the child: install the bundle on standard input, or print the cause and fail."""
    try:
        install_for_host(Path(data_dir), read_bundle(sys.stdin.buffer.read(), sha256=sha256))
    except FtwebError as error:
        sys.stdout.buffer.write(error.message.encode(errors="replace"))
        sys.stdout.buffer.flush()
        sys.exit(1)
