"""Loads an app: the directory's ``app.py`` and the one server in it, or else a web app.

Works the same under CPython and Pyodide. The directory is put at the *end* of the module search
path: the app can import its own modules, but none of them can replace a module of the standard
library, which the runtime uses too. The app's own packages take precedence over installed ones,
since it was written for those versions. It is imported with its directory as the working directory.
"""

from __future__ import annotations

import importlib.util
import os
import re
import sys
import sysconfig
import traceback
from collections.abc import Callable, Collection, Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path
from types import ModuleType
from typing import Final

from ftweb.app.api.folder import working_in
from ftweb.app.api.hints import find_hint
from ftweb.app.api.server import Server
from ftweb.app.disk.diskless import DisklessGuard
from ftweb.app.disk.image import DiskImage
from ftweb.app.disk.path_list import PART_OF_APP, STAND_IN
from ftweb.app.disk.stand_ins import UnlistedFileError, place_stand_ins, refusing_unlisted_reads
from ftweb.app.disk.workspace import IMPORTING, Workspace, watch_files
from ftweb.app.disk.writes import Write
from ftweb.app.web_app import WebApp, read_web_app
from ftweb.errors import AppLoadError

APP_FILE: Final = "app.py"
MODULE: Final = "ftweb_app"
"""The name of the app's module in ``sys.modules``."""

SITE: Final = "site-packages"
"""The folder with an app's packages. In a tab it is directly inside the app's directory."""

SHARED_LIBRARIES: Final = "ftweb.libs"
"""The folder among the packages for tabs with the libraries that compiled ones link with."""

KEPT: Final = ".ftweb"
"""The folder in an app's directory that holds its packages on a laptop."""

TABS: Final = "tabs"
HERE: Final = f"{sys.implementation.cache_tag}-{sysconfig.get_platform()}"
"""Subfolders of :data:`KEPT`: packages for tabs, and packages for this machine."""

_NAMED_FILES: Final = 5

_added: Final[set[str]] = set()
"""The apps' directories that were put on the module search path."""


def load_app(
    directory: Path | str,
    *,
    saved: DiskImage | None = None,
    outlined: bool = False,
    in_tab: bool = False,
    absent: Collection[str] = (),
) -> Server:
    """Import an app and return its server.

    Each call imports the app afresh. One with a database or a folder is imported from a temporary
    copy of its directory.

    Args:
        directory: holds ``app.py``, or a web app (:mod:`ftweb.app.web_app`).
        saved: files that take the place of the first content in that copy.
        outlined: its databases have no rows, as in a tab.
        in_tab: the directory is a copy already.
        absent: files and folders that a tab lacks. If there are any, a copy is made without them.

    Raises:
        AppLoadError: ``app_missing``, ``app_broken`` (with file and line), or ``no_handler``.
    """
    folder = Path(directory).absolute()
    path = folder / APP_FILE
    web_app = read_web_app(folder)
    if web_app is None and not path.is_file():
        what = f"no {APP_FILE} in it" if folder.is_dir() else "no such directory"
        raise AppLoadError(f"There is no app at {folder}: {what}.", code="app_missing")
    has_disk = uses_disk(folder)
    if in_tab:
        place_stand_ins(folder)
    if has_disk or in_tab:
        watch_files()  # before the import, to see which files it opens as logs
    # A tab gets that module together with sqlite3, if its app needs them.
    if has_disk or absent or (in_tab and importlib.util.find_spec("ftweb.app.disk.setup")):
        from ftweb.app.disk import setup  # late: it imports sqlite3

        _use_own_packages(folder)
        setup.manage_connections()
        workspace = (
            setup.open_workspace_in_place(folder)
            if in_tab
            else setup.open_workspace_in_copy(
                folder, saved, outlined=outlined and has_disk, absent=absent
            )
        )
        with _explaining_absence(absent), refusing_unlisted_reads():
            server = _load_in(workspace, folder, web_app, migrates=not (outlined or in_tab))
        setup.commit_open_transactions(workspace)
    else:
        plain = Workspace(folder, has_surroundings=True) if in_tab else None
        server = _load(folder)
        server.workspace = plain
    if server.has_disk and not has_disk:
        raise AppLoadError(
            f"{path}: call server.database() and server.folder() in this file, and by these "
            "names. ftweb looks for them before it imports the app."
        )
    if server.workspace is not None:
        server.workspace.importing = False
    return server


def watch_writes(server: Server, take_writes: Callable[[], Iterable[Write]]) -> None:
    """Give an app that was loaded ``in_tab`` its file system's reports, before it hosts."""
    assert server.workspace is not None
    server.workspace.take_writes = take_writes
    if not server.has_disk:
        server.guard = DisklessGuard(server.workspace)


def describe_absence(absent: Collection[str]) -> str:
    """Return a hint for an error that may come from files which a tab lacks."""
    files = [name for name in absent if not name.endswith(STAND_IN)]
    names = ", ".join(files[:_NAMED_FILES]) + " and others" * (len(files) > _NAMED_FILES)
    return (
        f"Tabs do not get {names}. If the app needs one, add its path to {PART_OF_APP} as a line, "
        "and see that it is not hidden, in tests/ or web/, or in not-for-tabs.txt."
    )


@contextmanager
def _explaining_absence(absent: Collection[str]) -> Iterator[None]:
    try:
        yield
    except AppLoadError as error:
        named = [name for name in absent if _names_file(error.message, Path(name).name)]
        if "OperationalError" in error.message:  # SQLite does not say which file it has missed
            named = named or list(absent)
        if not named or isinstance(error.__cause__, UnlistedFileError):
            raise
        message = f"{error.message.rstrip('.')}. {describe_absence(named)}"
        raise AppLoadError(message, code=error.code) from error.__cause__


def _names_file(message: str, name: str) -> bool:
    """Return whether an error is about a file or folder of this name.

    That excludes the place of the error, as in ``app.py:8``, and a folder's name as a plain word.
    """
    before = r"(?<![\w.-])" if "." in name else r"""(?<=['"/\\])"""
    return re.search(rf"{before}{re.escape(name)}(?![\w-]|\.\w|:\d)", message) is not None


def uses_disk(directory: Path) -> bool:
    """Whether an app declares a database or a folder, as far as its text shows.

    A web app always may, in its settings.
    """
    return read_web_app(directory) is not None or declares_disk(_read_source(directory))


def follows_gunicorn(directory: Path) -> bool:
    """Whether an app does without atomic requests, as far as its text shows."""
    switch = re.search(
        r"^[^#\n]*atomic_requests\s*=\s*False", _read_source(directory), re.MULTILINE
    )
    return switch is not None or read_web_app(directory) is not None


def _read_source(directory: Path) -> str:
    try:
        return (directory / APP_FILE).read_text(encoding="utf-8", errors="replace")
    except OSError:
        return ""


def declares_disk(text: str) -> bool:
    """Whether the source of an ``app.py`` declares a database or a folder."""
    callers = re.findall(r"^[^#\n]*?\b(\w+)\.(?:database|folder)\(", text, re.MULTILINE)
    made = r"\b{}\b[^=\n]*=\s*[\w.]*(init_server|Server)\("
    return any(name == "server" or re.search(made.format(name), text) for name in callers)


def _load_in(
    workspace: Workspace, folder: Path, web_app: WebApp | None, *, migrates: bool
) -> Server:
    if (root := str(workspace.root)) != str(folder):
        _unload_modules(folder)
        gone = {one for one in _added if not Path(one).exists()}
        sys.path[:] = [one for one in sys.path if one not in gone]
        # Under `python -m pytest` the original is on the path, and must not be found first.
        same = (i for i, one in enumerate(sys.path) if Path(one).absolute() == folder)
        sys.path.insert(next(same, len(sys.path)), root)
        _added.add(root)
    token = IMPORTING.set(workspace)
    try:
        if web_app is None:
            server = _load(workspace.root)
        else:
            server = _load_web_app(web_app, workspace.root, migrates=migrates)
    except AppLoadError as error:
        message = error.message.replace(root, str(folder))
        raise AppLoadError(message, code=error.code) from error.__cause__
    finally:
        IMPORTING.reset(token)
    for name in server.folders:
        # In the project, and not in its copy, where a visitor's upload may have that name.
        code = folder / name / "__init__.py"
        if (module := _find_imported_file(workspace.root / name)) is not None:
            code = folder / module.relative_to(workspace.root)
        if code.is_file():
            raise AppLoadError(
                f"{code} is in the folder {name}, which tabs do not have when they import the app. "
                f"Give {'--folder' if web_app else 'server.folder()'} one that holds only data."
            )
    server.workspace = workspace
    return server


def _find_imported_file(folder: Path) -> Path | None:
    """Return a file in a folder that has been imported. Other Python there may be an upload."""
    files = (
        getattr(module, "__dict__", {}).get("__file__") for module in sys.modules.copy().values()
    )
    imported = (Path(one) for one in files if isinstance(one, str) and one.startswith(str(folder)))
    return next((one for one in imported if one.is_relative_to(folder)), None)


def _load_web_app(web_app: WebApp, folder: Path, *, migrates: bool) -> Server:
    from ftweb.app.api.mounting import mount_web_app  # late: other apps' tabs lack it

    with _importing(folder, folder):
        server = mount_web_app(web_app, folder, migrates=migrates)
    server.directory, server.is_web_app = folder, True
    return server


def _load(folder: Path) -> Server:
    path = folder / APP_FILE
    servers = _find_servers(_import(path, folder))
    if not servers:
        raise AppLoadError(
            f"{path}: no server. Make one at the top level: server = ftweb.init_server(…). "
            "For a Flask or FastAPI app, give its module and variable, as in: ftweb run app:app"
        )
    if len(servers) > 1:
        names = ", ".join(repr(name) for name in servers)
        raise AppLoadError(f"{path}: an app has one server, this one has several: {names}.")
    server = next(iter(servers.values()))
    if server.web is None and not (
        server.handler_names or server.hooks.jobs or server.hooks.presence
    ):
        raise AppLoadError(
            f'{path}: server {server.name!r} has no handler. Put @server.on("vote") on the '
            'function that answers messages of type "vote".',
            code="no_handler",
        )
    server.directory = folder
    return server


def packages_of(folder: Path) -> Path | None:
    """The folder with an app's packages, if it has any."""
    places = (folder / SITE, folder / KEPT / HERE / SITE)
    return next((place for place in places if place.is_dir()), None)


def use_packages(folder: Path) -> Path | None:
    """Put an app's packages on ``sys.path``, ahead of installed ones. Returns their folder."""
    packages = packages_of(folder)
    if packages is not None and str(packages) not in sys.path:
        installed = (i for i, path in enumerate(sys.path) if path.endswith(SITE))
        sys.path.insert(next(installed, len(sys.path)), str(packages))
    return packages


def _use_own_packages(folder: Path) -> None:
    if use_packages(folder):
        # Django refuses SQL in an event loop's thread, and a tab has no other.
        os.environ.setdefault("DJANGO_ALLOW_ASYNC_UNSAFE", "1")


def _import(path: Path, folder: Path) -> ModuleType:
    with _importing(path, folder):
        spec = importlib.util.spec_from_file_location(MODULE, path)
        assert spec is not None
        assert spec.loader is not None
        module = sys.modules[MODULE] = importlib.util.module_from_spec(spec)
        spec.loader.exec_module(module)
    return module


@contextmanager
def _importing(path: Path, folder: Path) -> Iterator[None]:
    """Let a block import the app's modules afresh. Its errors become ``AppLoadError``."""
    _unload_modules(folder)
    _use_own_packages(folder)
    if str(folder) not in sys.path:
        sys.path.append(str(folder))
        _added.add(str(folder))
    _put_before_other_apps(folder)
    importlib.invalidate_caches()
    # Byte code would hide an edit that keeps a file's size and comes within the same second.
    writes, sys.dont_write_bytecode = sys.dont_write_bytecode, True
    try:
        with working_in(folder):
            yield
    except KeyboardInterrupt:
        raise
    except BaseException as error:
        _unload_modules(folder)
        if isinstance(error, AppLoadError):
            raise
        raise AppLoadError(explain_error(error, path, folder)) from error
    finally:
        sys.dont_write_bytecode = writes


def _put_before_other_apps(folder: Path) -> None:
    """Tests load several apps in one process. Where module names collide, the last app wins."""
    others = _added - {str(folder)}
    if not others:
        return
    sys.path.sort(key=lambda entry: entry in others)
    names = {path.stem for path in folder.iterdir()}
    prefixes = tuple(one + os.sep for one in others)
    for name, module in list(sys.modules.items()):
        if name.partition(".")[0] in names:
            file = getattr(module, "__file__", None)
            if isinstance(file, str) and file.startswith(prefixes) and SITE not in Path(file).parts:
                del sys.modules[name]


def _find_servers(module: ModuleType) -> dict[str, Server]:
    """The servers at the top level of a module, each once, by the name of its variable."""
    found: dict[str, Server] = {}
    for name, value in vars(module).items():
        if isinstance(value, Server) and not any(value is other for other in found.values()):
            found[name] = value
    return found


def _unload_modules(folder: Path) -> None:
    """Drop modules that were imported from the app's directory: they may have changed."""
    sys.modules.pop(MODULE, None)
    inside = os.path.normcase(folder)
    for name, module in list(sys.modules.items()):
        file = getattr(module, "__file__", None)
        # A path for each of a thousand modules would take most of a simulation's time.
        near = isinstance(file, str) and os.path.normcase(file).startswith(inside)
        if near and is_own(Path(str(file)), folder):
            del sys.modules[name]


def is_own(file: Path, folder: Path) -> bool:
    """Whether a file is the app's own: within its directory, but not in an environment there."""
    return folder in file.parents and "site-packages" not in file.parts


def explain_error(error: BaseException, path: Path, folder: Path) -> str:
    """Return the place and the text of an error in the app's code, and any likely cause."""
    text = f"{_locate_error(error, path, folder)}: {_describe_error(error)}"
    if hint := find_hint(error):
        return f"{text}. {hint}"
    files = [frame.filename for frame in traceback.extract_tb(error.__traceback__)]
    packages = re.findall(r"site-packages[/\\](?!ftweb)(\w+)", "\n".join(files))
    is_own_line = any(is_own(Path(file), folder) for file in files[-1:])
    signs = AssertionError | AttributeError | ImportError | SyntaxError | TypeError
    is_explained = "Name its package" in text or "Tabs have no module" in text
    if packages and isinstance(error, signs) and not (is_own_line or is_explained):
        version = sysconfig.get_python_version()
        text = text.rstrip(".") + (
            f". That happened inside the package {packages[-1]}. If its version is from before "
            f"Python {version}, update it in the app's requirements."
        )
    return text


def _locate_error(error: BaseException, path: Path, folder: Path) -> str:
    """The file and line of a syntax error, or else of the innermost frame in the app's code."""
    if isinstance(error, SyntaxError) and error.filename and error.lineno:
        return f"{error.filename}:{error.lineno}"
    for frame in reversed(traceback.extract_tb(error.__traceback__)):
        if is_own(Path(frame.filename), folder):
            return f"{frame.filename}:{frame.lineno}"
    return str(path)


def _describe_error(error: BaseException) -> str:
    if isinstance(error, SystemExit) and isinstance(error.code, int) and error.__context__:
        error = error.__context__  # as Flask-Migrate exits after Alembic's errors
    text = error.msg if isinstance(error, SyntaxError) else str(error)
    return f"{type(error).__name__}: {text}" if text else type(error).__name__
