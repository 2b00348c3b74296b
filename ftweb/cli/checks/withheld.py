"""Refuses an app that reads a variable which its owner has set, but which it would not get.

It would run on its fallback, such as the secret key "dev". Passing the variable on unasked is no
remedy: every device that may host would get it (:mod:`ftweb.bridge.base.environment`).
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Mapping
from fnmatch import fnmatchcase
from itertools import product
from pathlib import Path, PurePosixPath

from ftweb.app.web_app import WebApp, read_web_app
from ftweb.bridge.base.environment import is_for_laptop_only, is_passed_on
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.cli.checks.variables_in_source import (
    ANY_VARIANT,
    ENV_FILE,
    ENV_PATH,
    FILE_VALUES,
    NAMED_FILE,
)
from ftweb.cli.env_files import read_env_file
from ftweb.errors import AppLoadError

type Places = Mapping[str, tuple[str, int]]
"""The file and line that reads each variable."""


def refuse_withheld_variables(app_dir: Path, places: Places, *, native: bool) -> None:
    """Check that an app gets each variable that it reads, if the shell or a ``.env`` sets it.

    Raises:
        AppLoadError: ``option_missing``, with what to add.
    """
    web_app = read_web_app(app_dir)
    _refuse_missed_files(app_dir, places, web_app)
    given = {} if web_app is None else web_app.environment
    # Elsewhere the shell's value would win over an env file's, so that must not do so unasked.
    settled = {name for name, value in given.items() if os.environ.get(name) == value}
    settled |= set(() if web_app is None else web_app.variables)
    withheld = [
        name
        for name in os.environ.keys() - settled
        if not is_passed_on(name) or (is_for_laptop_only(name) and not native and name not in given)
    ]
    if not (found := dict(_match_reads(places, withheld))):
        return
    if web_app is not None:
        options = quote_for_shell(*(word for name in found for word in ("--env", name)))
        advice = f"Add: {options}\nEvery device that may host gets these values."
    else:
        advice = (
            "An app.py gets only variables whose names begin with FTWEB_, and only with --native. "
            "Use such a name, or put the setting into the code."
        )
    advice += "\nIf the site does not need the shell's value, unset the variable."
    raise _make_error(found, "in this shell", advice)


def _refuse_missed_files(app_dir: Path, places: Places, web_app: WebApp | None) -> None:
    """Raise ``AppLoadError`` if the app would lack values that one of its env files has."""
    given = {} if web_app is None else web_app.environment
    chosen = app_dir / web_app.env_file if web_app is not None and web_app.env_file else None
    paths = _list_env_files(app_dir, places, is_web_app=web_app is not None)
    if FILE_VALUES in places and any(map(read_env_file, paths)):
        file, line = places[FILE_VALUES]
        raise AppLoadError(
            f"{file}:{line}: dotenv_values() would find nothing, since no host gets an env file.\n"
            "Call load_dotenv() instead, and read os.environ.\n",
            code="option_missing",
        )
    if chosen is not None:
        # Whoever names another file has chosen what the app gets. One of its own may be only half.
        beside = [path for path in paths if path.parent == chosen.parent and path != chosen]
        paths = beside if chosen in paths else []
    for path in paths:
        typed = () if web_app is None else web_app.variables
        values = read_env_file(path).items()
        names = [name for name, value in values if name not in typed and given.get(name) != value]
        in_file = dict(_match_reads(places, names))
        # A library's search ends at the nearest file, so one further up may be for anything.
        is_loaded = ENV_FILE in places and (path == paths[0] or ".." not in path.parts)
        if is_loaded and names and not in_file:
            in_file = {names[0]: places[ENV_FILE]}
        if in_file:
            files = [one for one in (chosen, *paths) if one and one.parent == path.parent]
            raise _make_error(in_file, f"in {path}", _advise_on_files(files, web_app))


def _advise_on_files(paths: list[Path], web_app: WebApp | None) -> str:
    if web_app is None:
        return "No host gets that file. Move the setting from there into the code."
    if len(paths) > 1:
        return (
            f"The app may load any of {', '.join(path.name for path in paths)}. Copy the values "
            "that the site needs into one new file, and give that to --env-file."
        )
    return (
        f"Add: {quote_for_shell('--env-file', paths[0])}\nTo keep some values from the "
        "devices that may host, name a copy of the file that lacks them."
    )


def describe_laptop_variables(app_dir: Path, places: Places) -> str:
    """Return why no tab can stand in for a native host, if the app reads what only that gets."""
    given = () if (web_app := read_web_app(app_dir)) is None else web_app.environment
    names = sorted(name for name in places if is_for_laptop_only(name) and name not in given)
    return f"The app reads {', '.join(names)}, which they do not get." if names else ""


def _match_reads(places: Places, names: Collection[str]) -> Iterator[tuple[str, tuple[str, int]]]:
    """Yield those of the names that the app reads, with the place that is surest to read each."""
    for pattern, place in places.items():
        matches = (name for name in sorted(names) if fnmatchcase(name, pattern))
        yield from ((name, places.get(name, place)) for name in matches)


def _list_env_files(app_dir: Path, places: Places, *, is_web_app: bool) -> list[Path]:
    """Return the env files beside the modules that read variables, and in folders above.

    Those in the project come first. Above it, ``load_dotenv()`` searches up to the root. Without
    such a call a tool may load the file, as Compose does, from anywhere in the repository.
    """
    inside = {folder for file, _ in places.values() for folder in PurePosixPath(file).parents}
    root = app_dir.resolve()
    above = list(root.parents)
    if ENV_FILE not in places:
        tops = (up for up, one in enumerate((root, *above)) if os.path.lexists(one / ".git"))
        above = above[: max(1, next(tops, 1)) if is_web_app else 0]
    folders = [app_dir / one for one in sorted(inside)]
    folders += (app_dir / ("../" * up) for up in range(1, len(above) + 1))
    names = [ENV_FILE, *(name for name in places if name.startswith(NAMED_FILE))]
    paths = dict.fromkeys(
        path
        for folder, name in product(folders, names)
        for path in (_list_variants(folder) if name == ANY_VARIANT else [folder / name])
    )
    return [path for path in paths if os.path.isfile(path) and os.access(path, os.R_OK)]  # noqa: PTH113 (it never raises)


def _list_variants(folder: Path) -> list[Path]:
    """Return the files such as ``.env.production`` in a folder, but no examples."""
    return sorted(path for path in folder.glob(ANY_VARIANT) if ENV_PATH.fullmatch(path.name))


def _make_error(found: Places, where: str, advice: str) -> AppLoadError:
    lines = "".join(f"\n  {file}:{line}: {name}" for name, (file, line) in found.items())
    return AppLoadError(
        f"The app reads variables that are set {where}, but it would run without them:{lines}\n"
        f"{advice}\n",
        code="option_missing",
    )
