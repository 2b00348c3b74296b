"""Runs an app's migrations on its saved databases and files.

An app migrates its data while it is imported and started. That happens in another process, because
the app's packages may differ from the bridge's, and frameworks cannot be imported twice.
"""

from __future__ import annotations

import subprocess
import sys
import tempfile
from pathlib import Path
from typing import Any, Final

from ftweb.app.disk.image import DiskImage
from ftweb.app.state import payload
from ftweb.bridge.base.environment import make_import_environment
from ftweb.errors import AppLoadError

MIGRATION_SECONDS: Final = 300.0


def run_migrations(app_dir: Path, saved: DiskImage) -> DiskImage:
    """Import and start the app on a copy of the ``saved`` disk, and return the changed copy.

    Raises:
        AppLoadError: ``upgrade_failed``, with the cause.
        LimitError: there is no room for the result.
    """
    given, others = saved.copy(), []
    if saved.files:
        # A host can put any file name into the log, even app.py. So the child process is given
        # only the databases and folders that the app declares.
        declared = _run_import(app_dir, None)
        given.databases, folders = declared["databases"], tuple(declared["folders"])
        others = [n for n in saved.files if not (n in given.databases or n.startswith(folders))]
    for name in others:
        given.remove(name)
    disk = DiskImage.load(_run_import(app_dir, given.to_json())["disk"])
    for name in others:
        disk.put(name, saved.files[name].data, saved.files[name].modified)
    disk.databases += [one for one in saved.databases if one not in disk.databases]
    return disk


def _run_import(app_dir: Path, given: Any) -> Any:
    """Run :mod:`ftweb.flyweb.prepare` in a child process, and return its result.

    ``given`` is a disk as JSON, or None to ask only which databases and folders the app declares.
    """
    try:
        with tempfile.TemporaryDirectory(prefix="ftweb-") as folder:
            exchange = Path(folder, "exchange")
            exchange.write_bytes(payload.encode(given))
            process = subprocess.run(
                [sys.executable, "-P", "-m", "ftweb.flyweb.prepare", app_dir, exchange],
                stdin=subprocess.DEVNULL,
                capture_output=True,
                timeout=MIGRATION_SECONDS,
                env=make_import_environment(app_dir, folder),
                check=False,
            )
            result = (payload.decode(exchange.read_bytes()) or {}).get("result")
    except subprocess.TimeoutExpired:
        raise _make_upgrade_error(f"It took more than {MIGRATION_SECONDS:g} s") from None
    except (OSError, ValueError) as error:
        raise _make_upgrade_error(str(error)) from None
    if result is None:
        stderr = process.stderr.decode(errors="replace").strip().rpartition("\n")[2]
        raise _make_upgrade_error(f"Python ended with status {process.returncode}. {stderr}")
    if "error" in result:
        raise _make_upgrade_error(result["error"].removesuffix("Nothing was changed."))
    return result


def _make_upgrade_error(cause: str) -> AppLoadError:
    return AppLoadError(
        f"The app could not be started on its data. {cause.rstrip('. ')}. Nothing was changed.",
        code="upgrade_failed",
    )
