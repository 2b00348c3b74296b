"""Runs an app's migrations on its saved databases and files, and its upgrades on its state.

An app migrates its data while it is imported and started. That happens in another process, because
the app's packages may differ from the bridge's, and frameworks cannot be imported twice.
"""

from __future__ import annotations

from pathlib import Path
from typing import Final

from ftweb.app.api.upgrade import UpgradeJob
from ftweb.app.disk.image import DiskImage
from ftweb.bridge.base.app_process import AppJob, UnfinishedJobError, run_app_job
from ftweb.errors import AppLoadError
from ftweb.flyweb.prepare import DeclarationsJob, MigrateJob
from ftweb.raft.types import Json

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
        given.databases, declared = _run_import(app_dir, DeclarationsJob())
        folders = tuple(declared)
        others = [n for n in saved.files if not (n in given.databases or n.startswith(folders))]
    for name in others:
        given.remove(name)
    disk = DiskImage.load(_run_import(app_dir, MigrateJob(given.to_json())))
    for name in others:
        disk.put(name, saved.files[name].data, saved.files[name].modified)
    disk.databases += [one for one in saved.databases if one not in disk.databases]
    return disk


def run_upgrades(app_dir: Path, state: Json, version: int) -> Json:
    """Return a state of an earlier ``version`` in the app's own.

    Raises:
        AppLoadError: ``upgrade_failed``, with the cause.
    """
    job = UpgradeJob(state, version)
    try:
        return run_app_job(app_dir, job, timeout=MIGRATION_SECONDS, shows_output=True)
    except UnfinishedJobError as error:
        raise _make_upgrade_error(error.message) from None


def _run_import[R](app_dir: Path, job: AppJob[R]) -> R:
    try:
        return run_app_job(app_dir, job, timeout=MIGRATION_SECONDS)
    except AppLoadError as error:
        raise _make_upgrade_error(error.message.removesuffix("Nothing was changed.")) from None


def _make_upgrade_error(cause: str) -> AppLoadError:
    return AppLoadError(
        f"The app could not be started on its data. {cause.rstrip('. ')}. Nothing was changed.",
        code="upgrade_failed",
    )
