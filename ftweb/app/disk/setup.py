"""Prepares the real files for an app's import, and reads back what the import has done to them.

An import may open its database before it declares it, and by any path. So outside a tab the app is
imported from a copy of its whole directory, and the user's own files never change.
"""

from __future__ import annotations

import importlib.util
import shutil
import tempfile
import weakref
from collections.abc import Collection
from contextlib import ExitStack, suppress
from functools import partial
from pathlib import Path

import msgspec

from ftweb.app.disk import connections, schema
from ftweb.app.disk.first_content import copy_missing_content
from ftweb.app.disk.image import DiskImage
from ftweb.app.disk.path_list import PART_OF_APP, STAND_IN, is_listed, is_path, parse_paths
from ftweb.app.disk.stand_ins import place_stand_ins
from ftweb.app.disk.workspace import COPY_PREFIX, Workspace, write_file
from ftweb.app.disk.writes import SIDE_FILES, TOOL_FOLDERS
from ftweb.app.web_app import WEB_APP_FILE, read_web_app
from ftweb.errors import AppLoadError


def manage_connections() -> None:
    """Make new SQLite connections follow ftweb's rules. The app's packages must be on the path."""
    connections.install()
    if importlib.util.find_spec("apsw"):
        with suppress(ImportError):  # if the app needs it, its own import reports that
            from ftweb.app.disk import apsw_connections

            apsw_connections.install()


def open_workspace_in_place(directory: Path) -> Workspace:
    """Return a workspace in the app's directory itself. This is for a tab, which has a copy."""
    _expand_outlines(directory)
    workspace = Workspace(directory, has_surroundings=True)
    _allow_reading(workspace, _read_part_of_app(directory))
    return workspace


def open_workspace_in_copy(
    directory: Path, saved: DiskImage | None, *, outlined: bool, absent: Collection[str] = ()
) -> Workspace:
    """Copy an app's directory to a temporary one, and return a workspace there.

    The copy is deleted together with the workspace.

    Args:
        directory: the app's directory.
        saved: files from earlier runs, which replace those that come with the app.
        outlined: leave out the databases' rows, as in a tab (:mod:`ftweb.app.disk.schema`).
        absent: files to leave out, folders with a slash at the end, and the markers of stand-ins.

    Raises:
        AppLoadError: the app cannot be copied.
    """
    top = tempfile.mkdtemp(prefix=COPY_PREFIX)
    root = Path(top, directory.resolve().name)
    try:
        with ExitStack() as on_failure:
            on_failure.callback(shutil.rmtree, top, ignore_errors=True)
            listed = _read_part_of_app(directory)
            _copy_app(directory, root, listed, absent, outlined=outlined)
            # Only now, since whatever is opened in a workspace counts as opened by the app.
            workspace = Workspace(root, has_surroundings=True)
            weakref.finalize(workspace, on_failure.pop_all().close)
        _allow_reading(workspace, listed)
        workspace.origin = origin = directory.resolve()
        if not outlined:
            live = () if saved is None else saved.files.keys()
            workspace.on_declare = partial(copy_missing_content, origin, workspace.root, live)
        if saved is not None:
            _restore_saved_files(saved, workspace)
    except OSError as error:
        raise AppLoadError(f"The app cannot be copied to {top}: {error}.") from None
    return workspace


def _copy_app(
    directory: Path, root: Path, listed: list[str], absent: Collection[str], *, outlined: bool
) -> None:
    for folder, folders, files in directory.walk():
        if "identity.json" in files and "bridge-id" in files:
            # A data directory. Even reading its database would release a bridge's lock on it.
            files[:] = [name for name in files if not name.startswith("replica.")]
        folders[:] = [one for one in folders if one[0] != "." and one not in TOOL_FOLDERS]
        place = f"{folder.relative_to(directory).as_posix()}/".removeprefix("./")
        folders[:] = [one for one in folders if f"{place}{one}/" not in absent]
        files[:] = [one for one in files if place + one not in absent]
        (target := root / folder.relative_to(directory)).mkdir()
        for path in (folder / name for name in files if name[0] != "."):
            has_rows_for_tabs = is_listed(path.relative_to(directory).as_posix(), listed)
            if outlined and not has_rows_for_tabs and schema.is_database(path):
                schema.write_outline(target / path.name, schema.make_outline(path))
            elif path.is_file() and not (outlined and path.name.endswith(SIDE_FILES)):
                copy = Path(shutil.copyfile(path, target / path.name))
                if may_run := path.stat().st_mode & 0o111:
                    copy.chmod(copy.stat().st_mode | may_run)
    for name in absent:
        if name.endswith(STAND_IN) and (root / name).parent.is_dir():
            (root / name).touch()
    place_stand_ins(root)
    if (web_app := read_web_app(directory)) is not None:
        (root / WEB_APP_FILE).write_bytes(msgspec.json.encode(web_app))
    _expand_outlines(root)  # the app may have come from a tab


def _read_part_of_app(directory: Path) -> list[str]:
    listing = directory / PART_OF_APP
    lines = parse_paths(listing.read_bytes()) if listing.is_file() else []
    return [line for line in lines if is_path(line)]


def _allow_reading(workspace: Workspace, listed: list[str]) -> None:
    """Let the app read the databases that it lists in ``part-of-app.txt``.

    Merely opening a database that has a write-ahead log would write beside it. So each one is
    switched to a rollback journal.
    """
    workspace.listed_paths = listed
    for top in (workspace.root / name for name in listed):
        for path in filter(schema.is_database, [top, *top.rglob("*")]):
            if path.resolve().is_relative_to(workspace.root) and not Path(f"{path}-wal").exists():
                with path.open("r+b") as file:
                    file.seek(18)
                    file.write(b"\1\1")


def _expand_outlines(root: Path) -> None:
    """Replace each outline file with the empty database that it describes."""
    for folder, folders, files in root.walk():
        folders[:] = [one for one in folders if one not in TOOL_FOLDERS]
        for name in files:
            if name.endswith(schema.OUTLINE):
                database = folder / name.removesuffix(schema.OUTLINE)
                if not database.exists():
                    schema.write_outline(database, (folder / name).read_bytes().decode())
                (folder / name).unlink()


def _restore_saved_files(saved: DiskImage, workspace: Workspace) -> None:
    """Write the saved databases and folders over those that come with the app."""
    root, folders = workspace.root, [name for name in saved.files if name.endswith("/")]
    for name in folders:
        shutil.rmtree(root / name, ignore_errors=True)
    workspace.aliases.choose(saved.files.keys() - saved.databases)
    for name, file in saved.files.items():
        if name in saved.databases:
            for side in SIDE_FILES:
                (root / f"{name}{side}").unlink(missing_ok=True)
            write_file(root, name, file)
        else:
            with suppress(OSError):  # Windows refuses long paths; such a file stays as it is saved
                write_file(root, name, file)
    workspace.folders, workspace.databases = folders, saved.databases
    workspace.restored = workspace.read_folders()
    workspace.folders, workspace.databases = [], []


def commit_open_transactions(workspace: Workspace) -> None:
    """Commit what the import has left open, as the app's first ``commit()`` would."""
    for connection in list(workspace.connections.values()):
        connection.ftweb_read_ahead()
        connection.commit()
    workspace.end_transactions()


def capture_disk(workspace: Workspace, saved: DiskImage) -> DiskImage:
    """Return a copy of the saved disk with the changes that the import has made.

    Saved files that the app no longer declares stay as they are.

    Raises:
        AppLoadError: a database is damaged, or tabs could not open it.
        LimitError: the disk would be too large.
    """
    disk, restored, found = saved.copy(), workspace.restored.files, workspace.read_folders().files
    for name in restored.keys() - found.keys():
        if workspace.is_declared(name):
            disk.remove(name)
    for name, file in found.items():
        if name not in restored or restored[name].data != file.data:
            disk.put(name, file.data, file.modified)
    for name in workspace.databases:
        (workspace.root / name).touch()
        disk.put(name, schema.read_database(workspace.root / name, name, saved.read(name)))
    disk.databases = list(dict.fromkeys([*workspace.databases, *saved.databases]))
    disk.prepared_for = "import"
    return disk
