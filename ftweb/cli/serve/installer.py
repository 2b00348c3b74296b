"""Installs a native host's packages while its bridge runs.

A child process does that. A thread could not be ended when the bridge is told to stop, and would
print the same lines at each attempt.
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


async def install_in_child(data_dir: Path, bundle: Bundle) -> None:
    """Give the native host of a data directory the packages of this bundle.

    Raises:
        FtwebError: they cannot be installed.
    """
    command = make_child_command(__name__, "install_from_stdin", data_dir, bundle.sha256)
    pipe = asyncio.subprocess.PIPE
    try:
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
