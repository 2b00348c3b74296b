"""``ftweb database``: gets an app's database out, puts one in, or runs a program on it."""

from __future__ import annotations

import asyncio
import os
import re
import subprocess
import sys
from collections.abc import Callable, Sequence
from pathlib import Path

import click
from msgspec.structs import replace

from ftweb.app.api.loader import packages_of
from ftweb.app.disk import schema, setup
from ftweb.app.disk.image import DiskImage
from ftweb.app.disk.workspace import SIDE_FILES
from ftweb.app.web_app import MANAGE, read_web_app
from ftweb.bridge import BridgeConfig
from ftweb.bridge.base.environment import make_app_environment
from ftweb.bridge.base.layout import COPY_EXPIRY_DAYS
from ftweb.bridge.base.private import writing_private
from ftweb.bridge.base.virtual_environment import VirtualEnvironment
from ftweb.bridge.data.database import is_in_use, read_database, read_machine
from ftweb.bridge.data.export import write_zip
from ftweb.bridge.data.label import read_label, save_label
from ftweb.bridge.maintenance.check import load_keys, make_data_lost_error
from ftweb.bridge.maintenance.edit import edit_disk
from ftweb.bridge.maintenance.migrate import run_migrations
from ftweb.bridge.replica.inventory import printable
from ftweb.bridge.site_edit import edit_site
from ftweb.cli.builtin import find_app
from ftweb.cli.checks.check import check_app
from ftweb.cli.checks.full_paths import refuse_full_paths, refuse_full_paths_in_settings
from ftweb.cli.data.backup import (
    LOG_IN_AGAIN,
    DataOptions,
    app_here,
    check_current,
    check_replaceable,
    only_data_dir,
)
from ftweb.cli.data.directory_migration import find_data_dir
from ftweb.cli.data.migration_records import is_migrated_again, read_records
from ftweb.cli.data.replaced_rows import count_replaced_rows
from ftweb.cli.datadir import label_of
from ftweb.cli.sites import check_data_is_here, read_sites, record_site
from ftweb.cli.terminal import confirm
from ftweb.cli.web_app import save_web_app
from ftweb.errors import AppLoadError, StorageError

_FOR_COMMANDS = ("DJANGO_SUPERUSER_", "FLASK_APP")
"""Variables that stand for the arguments of a framework's command, and are no app's settings."""

_START_SOON = (
    "The app's files here differ from those that the site was running, and the data is now for "
    "these. The site answers again once you have started this machine."
)

_CANNOT_UNDO = (
    "The program has left the database at an earlier migration than the app's latest. The app "
    "would run the later ones again at once, and what the program has dropped would come back "
    "empty. Nothing was changed. To undo a migration, add a new migration that reverses it, or "
    "restore a backup from before it and start the earlier code."
)

_MIGRATED = "The app has run the migrations that the file lacked, as it does at each start."


def export_database(
    file: Path, options: DataOptions, *, of: str | None, force: bool, allow_stale: bool = False
) -> None:
    """Run ``ftweb database export``.

    Raises:
        StorageError: there is no data, it is damaged, or the file cannot be written.
    """
    data_dir = options.data or options.directory() or only_data_dir(options.name)
    check_current(data_dir, allow_stale=allow_stale)
    with read_database(data_dir) as saved:
        if saved.loss:
            raise make_data_lost_error(data_dir, saved)
        if saved.machine is None or not (disk := saved.machine.disk).files:
            raise StorageError(f"No database is saved in {data_dir}. Has the app run with it?")
    name = _choose_database(of, disk.databases, [one for one in disk.files if one.endswith("/")])
    check_replaceable(file, force=force)
    for side in (Path(f"{file}{suffix}") for suffix in SIDE_FILES):
        if side.exists():
            raise StorageError(f"SQLite would mix {side} into the export. Choose another name.")
    try:
        with writing_private(file) as target:
            if name.endswith("/"):
                write_zip(disk, (one for one in disk.files if one.startswith(name)), target)
            else:
                target.write(disk.read(name))
    except OSError as error:
        raise StorageError(f"{file} cannot be written: {error.strerror or error}.") from error
    how = " as a zip archive" if name.endswith("/") else ""
    click.echo(f"Saved {printable(name)} to {file}{how}, from {data_dir}.")


def import_database(
    file: Path, options: DataOptions, *, of: str | None, force: bool = False
) -> None:
    """Run ``ftweb database import``.

    Raises:
        FtwebError: the file is no database that the app starts on, it would replace rows without
            the user's consent, or the app is running.
    """
    data = schema.read_database(file)
    if not file.stat().st_size:  # SQLite takes that for a database
        raise AppLoadError(f"{file} is empty. Nothing was changed.")
    app = _StoppedApp(options)
    name = _choose_database(of, app.facts.databases, ())
    is_migrated = False

    def put_database(disk: DiskImage) -> DiskImage:
        nonlocal is_migrated
        if not force:
            _ask_to_replace(count_replaced_rows(disk.read(name), data), file)
        before = read_records(disk)
        disk.put(name, data)
        # No reason to refuse: that is how an export from before a migration comes back.
        is_migrated = is_migrated_again(app.folder, before, disk)
        return disk

    app.edit(put_database, ends_logins=True)
    if is_migrated:
        click.echo(_MIGRATED, err=True)


def _ask_to_replace(counts: dict[str, int], file: Path) -> None:
    """Raise StorageError if rows would be replaced, unless the user agrees."""
    tables = ", ".join(f"{count:,} in {printable(table)}" for table, count in counts.items())
    found = f"The live database has rows that {file} lacks, or has with other values: {tables}."
    if counts and not confirm(f"{found} Replace them?"):
        raise StorageError(
            f"{found} Nothing was changed. To replace them, add --force. To keep what visitors "
            "have written since an export, make your change with `ftweb database run`."
        )


def run_on_database(arguments: Sequence[str], options: DataOptions) -> None:
    """Run ``ftweb database run``.

    Raises:
        FtwebError: the program has failed or has undone a migration, or the app is running.
    """
    if getattr(sys, "frozen", False):
        raise click.UsageError("The standalone file runs no programs. Install ftweb with Python.")
    app = _StoppedApp(options)
    databases, folders = app.facts.databases, app.facts.folders
    refuse_full_paths(app.folder, databases + folders, arguments, what="An argument")
    refuse_full_paths_in_settings(app.folder, databases + folders)

    def run(disk: DiskImage) -> DiskImage:
        if not disk.files.keys() >= {*databases, *folders}:
            disk = run_migrations(app.folder, disk)
        # A host can log any file name, even manage.py. So only what the app declares is laid out.
        laid = disk.copy()
        laid.databases = databases
        for name in disk.files:
            if not (name in databases or name.startswith(tuple(folders))):
                laid.remove(name)
        workspace = setup.open_workspace_in_copy(app.folder, laid, outlined=False)
        workspace.databases, workspace.folders = databases, folders
        if status := _python(arguments, app.folder, workspace.root):
            raise AppLoadError(f"The program ended with status {status}. Nothing was changed.")
        before = read_records(disk)
        changed = setup.capture_disk(workspace, disk)
        if is_migrated_again(app.folder, before, changed):
            raise AppLoadError(_CANNOT_UNDO)
        return changed

    app.edit(run)


def _python(arguments: Sequence[str], app_dir: Path, copy: Path) -> int:
    script, inside = Path(arguments[0]).resolve(), app_dir.resolve()
    if script.is_file() and script.is_relative_to(inside):
        # The original would find the original database beside it.
        arguments = [str(script.relative_to(inside)), *arguments[1:]]
    elif script.is_file() and not (copy / arguments[0]).is_file():
        arguments = [str(script), *arguments[1:]]
    given = {} if (web_app := read_web_app(app_dir)) is None else web_app.environment
    own = (copy / name for name in re.split("[:;]", given.get("PYTHONPATH", "")))
    paths = os.pathsep.join(str(path) for path in (copy, *own, packages_of(app_dir)) if path)
    answers = {name: text for name, text in os.environ.items() if name.startswith(_FOR_COMMANDS)}
    environment = make_app_environment() | answers | given | {"PYTHONPATH": paths}
    python, venv = sys.executable, VirtualEnvironment.of_project(app_dir)
    if venv.is_usable():
        python = str(venv.python)
        environment["PATH"] = os.pathsep.join([str(venv.commands), *os.get_exec_path(environment)])
    if web_app is not None and web_app.target == MANAGE == arguments[0]:
        arguments = ["-m", "ftweb.flyweb.manage", *arguments[1:]]
    return subprocess.call([python, *arguments], cwd=copy, env=environment)


def _choose_database(given: str | None, databases: Sequence[str], folders: Sequence[str]) -> str:
    if given is None and len(databases) == 1:
        return databases[0]
    for name in (*databases, *folders):
        if given is not None and Path(given) == Path(name):
            return name
    names = ", ".join(map(printable, [*databases, *folders][:20]))
    raise click.UsageError(f"Give --of one of these: {names}." if names else "It has no database.")


class _StoppedApp:
    """The app that the options name, and its data, which need not exist yet."""

    def __init__(self, options: DataOptions) -> None:
        data_dir = options.data or (None if options.app else only_data_dir(options.name))
        label = read_label(data_dir) if data_dir else None
        if data_dir and label:
            self.folder = app_here(label, options.app).absolute()
            # `ftweb dev` or another site may have described the project since.
            last = read_sites(self.folder).get(data_dir.resolve())
            if options.app is None and last is not None:
                save_web_app(self.folder, last)
        elif options.app is not None:
            self.folder = find_app(options.app).absolute()
        else:
            raise click.UsageError("Say where the app is with --app.")
        self.facts = facts = check_app(self.folder)
        if not (facts.databases or facts.folders):
            if read_web_app(self.folder) is not None:
                raise AppLoadError("The app keeps no database. Name one with --database.")
            raise AppLoadError(f"{self.folder / 'app.py'} does not call server.database().")
        self._name = options.name or (label.name if label else facts.name)
        self._data = (
            data_dir
            or find_data_dir(self.folder, self._name, facts.state, is_named=bool(options.name))
        ).absolute()
        if is_in_use(self._data):
            raise StorageError(f"The app is running on {self._data}. Stop it first, with Ctrl-C.")
        if not options.start_empty:
            check_data_is_here(self.folder, self._data, is_chosen=bool(data_dir or options.name))

    def edit(self, change: Callable[[DiskImage], DiskImage], *, ends_logins: bool = False) -> None:
        load_keys(self._data)
        label = label_of(self.folder, self._name)
        if (before := read_label(self._data)) is None:
            record_site(self.folder, self._data, label)
        else:  # what this command was given does not count for the next start
            save_label(self._data, replace(label, native=before.native, options=before.options))
        config = BridgeConfig.create(
            name=self._name,
            app_dir=self.folder,
            data_dir=self._data,
            initial_state=self.facts.state,
            version=self.facts.version,
        )
        saved = read_machine(self._data)
        has_others = saved is not None and len(saved.lineage.bridges) > 1
        if has_others and self.facts.options["on_quorum_loss"] == "wait":
            click.echo("Visitors at the other machines wait until this has ended.", err=True)
            outcome = asyncio.run(edit_site(config, change, ends_logins=ends_logins))
            changed, copy = outcome.is_changed, outcome.copy
            if outcome.has_other_bundle:
                click.echo(_START_SOON, err=True)
        else:
            changed, copy = edit_disk(config, change, ends_logins=ends_logins)
        # Not on stdout, which belongs to the program.
        click.echo(f"Saved in {self._data}." if changed else "The data is unchanged.", err=True)
        if copy is not None and ends_logins:
            click.echo(f"All visitors {LOG_IN_AGAIN}", err=True)
        if copy is not None:
            click.echo(f"For {COPY_EXPIRY_DAYS} days the old data is kept in {copy}.", err=True)
