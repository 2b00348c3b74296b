"""``ftweb backup`` and ``ftweb restore``, and the offer of a copy when data is damaged."""

from __future__ import annotations

from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

import click
import msgspec

from ftweb.app.web_app import read_web_app
from ftweb.bridge.backups.backup import open_backup, write_backup
from ftweb.bridge.backups.restore import has_data, restore
from ftweb.bridge.backups.set_aside import dismiss_restored_records
from ftweb.bridge.backups.site_restore import read_site, read_started_site
from ftweb.bridge.base.layout import NATIVE_FOLDER
from ftweb.bridge.base.private import DATABASE_FILE
from ftweb.bridge.data.checked import read_checked_database
from ftweb.bridge.data.database import Database, format_time, is_in_use, read_database
from ftweb.bridge.data.label import Label, read_label
from ftweb.bridge.data.survey import describe_earlier_data, survey_directory
from ftweb.bridge.group.join import SERVER_FILE, load_joined
from ftweb.bridge.maintenance.check import (
    DataLostError,
    load_keys,
    make_data_lost_error,
    quote_for_shell,
)
from ftweb.bridge.replica.bootstrap import own_nodes
from ftweb.bridge.replica.chunks import how_to_mend
from ftweb.bridge.replica.inventory import describe_files, printable
from ftweb.cli.builtin import built_in_apps, find_app
from ftweb.cli.checks.check import check_app
from ftweb.cli.checks.native_packages import load_native_lock
from ftweb.cli.data.directory_migration import find_data_dir
from ftweb.cli.data.dropping import describe_dropped_work
from ftweb.cli.data.own_app import find_own_app
from ftweb.cli.data.second_laptop import find_joined_data
from ftweb.cli.datadir import label_of, user_data_dir
from ftweb.cli.terminal import confirm
from ftweb.cli.web_app import format_arguments
from ftweb.errors import FtwebError, StorageError

LOG_IN_AGAIN = (
    "have to log in again: the app no longer gets their cookies and tokens. API keys that are in "
    "its files, settings or database go on working."
)

_OTHERS_FOLLOW = (
    "This machine is one of a site's. Once you start it, or use `ftweb database run` or `import` "
    "on it, the others go back to the backup too. They set aside all that came later, also what "
    "they confirm until then."
)

_CATCHES_UP = (
    "This is the data of a site on several machines. Once started, it takes the newer data of the "
    "others, or waits for `ftweb continue` if they are lost. To take the site back to this backup "
    "instead, restore it over the data of a machine that has run."
)

_NEEDS_FIRST_MACHINE = (
    "The backup is for another version of the app than this machine has, and only `ftweb run` "
    "migrates data. Start the first machine too: the site does not answer until then."
)


@dataclass(frozen=True, kw_only=True, slots=True)
class DataOptions:
    """The options that select a data directory."""

    data: Path | None
    app: Path | None
    name: str | None
    start_empty: bool = False

    def directory(self) -> Path | None:
        """The one that ``ftweb run`` would use with these options; None if they do not say."""
        if self.data is not None:
            if self.app is not None or self.name is not None:
                raise click.UsageError("--data cannot be combined with --app or --name.")
            return self.data.absolute()
        if self.app is None:
            return None
        app_dir = find_app(self.app).absolute()
        facts = check_app(app_dir)
        name, is_named = self.name or facts.name, self.name is not None
        return find_data_dir(app_dir, name, facts.state, is_named=is_named)


def back_up(file: Path, options: DataOptions, *, force: bool, allow_stale: bool = False) -> None:
    """Run ``ftweb backup``.

    Raises:
        StorageError: there is no data, it is damaged, or the file cannot be written.
    """
    data_dir = options.directory() or only_data_dir(options.name)
    check_current(data_dir, allow_stale=allow_stale)
    check_replaceable(file, force=force)
    with read_checked_database(data_dir) as (database, ledger):
        if database.loss:
            raise make_data_lost_error(data_dir, database)
        if database.machine is None:
            raise StorageError(f"Nothing is saved in {data_dir}.")
        if options.data is None and (joined := find_joined_data(data_dir, database.machine.state)):
            commands = (quote_for_shell("ftweb", "backup", file, "--data", one) for one in joined)
            raise StorageError(
                f"Nothing was ever done in {data_dir}, so it is not saved. This laptop has a copy "
                f"of another laptop's data. To save that, run: {' or '.join(commands)}"
            )
        load_keys(data_dir)
        try:
            written = write_backup(
                file,
                data_dir,
                database=database.copy,
                saves=database.saves,
                shared=True,
                ledger=ledger,
                app_dir=find_app(options.app) if options.app else find_own_app(data_dir),
            )
        except OSError as error:
            raise StorageError(f"{file} cannot be written: {error.strerror or error}.") from error
    if written.borrowed:
        click.echo(
            f"Missing or damaged, and taken from a copy: {describe_files(written.borrowed)}."
        )
    if earlier := describe_earlier_data(data_dir):
        click.echo(earlier)
    private = "Keep the file private: it holds the presenter's keys."
    if written.lost:
        stays = "" if written.path == file else f" {file} was not replaced."
        raise StorageError(
            f"The backup is incomplete. Missing or damaged: {describe_files(written.missing)}. "
            f"All else is in {written.path}.{stays} {private} {how_to_mend(data_dir)}",
            code="storage_untrusted",
        )
    click.echo(
        f"Saved {printable(database.machine.name)} to {file} ({file.stat().st_size / 1e6:,.1f} "
        f"MB), from {data_dir}.\n{private}"
    )
    if written.missing:
        click.echo(
            f"Missing, damaged or not yet uploaded: {describe_files(written.missing)}.", err=True
        )


def check_current(data_dir: Path, *, allow_stale: bool) -> None:
    """Raise StorageError if a site's other machines may have later rows, unless the user agrees."""
    if allow_stale or is_in_use(data_dir) or not (own_nodes(data_dir) and read_site(data_dir)):
        return
    doubt = "This machine is stopped, so it lacks whatever the site's others have confirmed since."
    if not confirm(f"{doubt} Save what it has?"):
        raise StorageError(f"{doubt} Use one that is running, or add --allow-stale.")


def check_replaceable(file: Path, *, force: bool) -> None:
    """Raises StorageError if the file exists, and may not be replaced."""
    if file.exists() and not force and not confirm(f"{file} exists. Replace it?"):
        raise StorageError(f"{file} exists. Choose another name, or replace it with --force.")


def only_data_dir(name: str | None) -> Path:
    """The one server that is running, or else the only one with saved data."""
    databases = (user_data_dir() / "ftweb").glob(f"*/{DATABASE_FILE}")
    labels = {path.parent: read_label(path.parent) for path in sorted(databases)}
    labels = {
        path: label
        for path, label in labels.items()
        if (name in (None, label.name) if label else not (name or path.name.startswith("dev-")))
    }
    running = [path for path in labels if is_in_use(path)]
    # One without a label may only be a copy of another, such as a second laptop's.
    found = running or [path for path in labels if labels[path]] or list(labels)
    if len(found) == 1:
        return found[0]
    if not labels:
        raise StorageError(
            f"No saved data{f' of {name!r}' if name else ''} was found in "
            f"{user_data_dir() / 'ftweb'}. If it is elsewhere, give its directory with --data."
        )
    choices = "; ".join(_options(path, label) for path, label in labels.items())
    raise click.UsageError(f"Say which server you mean: {choices}.")


def _options(data_dir: Path, label: Label | None) -> str:
    if label is None:
        return quote_for_shell("--data", data_dir)
    return quote_for_shell("--app", label.app, "--name", label.name)


def restore_backup(file: Path, options: DataOptions, *, force: bool) -> None:
    """Run ``ftweb restore``.

    Raises:
        StorageError: the backup is damaged, or the directory is in use or has data.
    """
    with open_backup(file) as backup:
        about = backup.about
    label = about.label
    if label is not None and options.data is None:
        app_dir, name = app_here(label, options.app), options.name or label.name
        label = msgspec.structs.replace(
            label_of(app_dir, name), native=label.native, options=label.options
        )
        options = DataOptions(data=None, app=app_dir, name=name)
    data_dir = options.directory()
    if data_dir is None:
        raise click.UsageError("The backup does not name its app. Give --app or --data.")
    if not is_in_use(data_dir):
        own_app = find_app(options.app) if options.app else find_own_app(data_dir)
        if dropped := describe_dropped_work(file, data_dir, own_app):
            click.echo(dropped, err=True)
        if read_started_site(data_dir):
            click.echo(_OTHERS_FOLLOW, err=True)
    question = f"{data_dir} has data. Set it aside, and restore the backup?"
    if has_data(data_dir) and not force and not confirm(question):
        raise StorageError(
            f"{data_dir} has data, so nothing was restored. Give an empty directory with --data, "
            "or add --force, which sets that data aside."
        )
    aside = restore(file, data_dir, label=label)
    dismiss_restored_records(data_dir)
    found = survey_directory(data_dir)
    # What is still borrowed could not be put back, as on a full disk.
    missing = describe_files(found.missing + found.borrowed)
    what = "part of the data" if missing else "the data"
    click.echo(f"Restored {what} of {format_time(about.taken)} into {data_dir}.")
    if missing:
        click.echo(f"Missing or damaged: {missing}. {how_to_mend(data_dir)}", err=True)
    if aside is not None:
        click.echo(f"What was there is kept in {aside}.")
    _tell_of_ended_logins(data_dir)
    if (site := read_site(data_dir)) and not own_nodes(data_dir):
        click.echo(_CATCHES_UP, err=True)
    if site and (data_dir / SERVER_FILE).exists() and read_label(data_dir) is None:
        if _is_for_other_version(site, data_dir):
            click.echo(_NEEDS_FIRST_MACHINE, err=True)
        command = quote_for_shell("ftweb", "bridge", "--data", data_dir)
        doubt = "" if (data_dir / NATIVE_FOLDER).exists() else ", with --native if it is to host"
        click.echo(f"Start it{doubt}: {command} --native")
    elif label is not None:
        click.echo(_describe_start(label, data_dir, is_chosen=options.data is not None))


def _is_for_other_version(site: Database, data_dir: Path) -> bool:
    """Return whether a further machine's data was last migrated for other code than it has."""
    prepared = site.machine.disk.prepared_for.split() if site.machine else []
    with suppress(FtwebError):  # the start says what is wrong with its copy of the app
        if prepared and (joined := load_joined(data_dir)) is not None:
            return prepared[0] != joined[1].tab_sha256
    return False


def _describe_start(label: Label, data_dir: Path, *, is_chosen: bool) -> str:
    """Return the line with the command that starts an app on restored data."""
    where = ("--data", data_dir) if is_chosen else ()
    arguments, place = quote_for_shell(label.app), ""
    if not label.built_in and (web_app := read_web_app(Path(label.app))) is not None:
        arguments, place = format_arguments(web_app), f" in {label.app}"
    # The backup may be from before this machine had a native host.
    was_native = label.native or (data_dir / NATIVE_FOLDER).exists()
    is_native = was_native or (not label.built_in and load_native_lock(Path(label.app)).reason)
    named = quote_for_shell("--name", label.name, *where) + " --native" * bool(is_native)
    return f"Start it{place}: ftweb run {arguments} {named}"


def app_here(label: Label, given: Path | None) -> Path:
    """A backup's app on this laptop, where it may be in another place."""
    if given is not None:
        return find_app(given)
    app_dir = built_in_apps().get(label.app) if label.built_in else Path(label.app)
    if app_dir is None or not app_dir.is_dir():
        raise click.UsageError(f"The app {label.app} is not here. Say where it is with --app.")
    return app_dir


def offering_copy(run: Callable[[], None]) -> None:
    """Run a bridge. If its data has lost something, ask whether to go on from the newest copy."""
    try:
        run()
    except DataLostError as error:
        if error.copy is None or not confirm(f"{error.found}\nGo on from that copy?"):
            raise
        aside = restore(error.copy, error.data_dir)
        click.echo(f"The damaged files are kept in {aside}.", err=True)
        _tell_of_ended_logins(error.data_dir)
        run()


def _tell_of_ended_logins(data_dir: Path) -> None:
    """Say which logins a restore has ended, if the app has a database or a folder."""
    with read_database(data_dir) as restored:
        if restored.machine is not None and restored.machine.disk.files:
            click.echo(f"Visitors who have logged in since then {LOG_IN_AGAIN}", err=True)
