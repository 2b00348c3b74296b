"""Refuses an app that reads a variable which its owner has set, but which it would not get.

It would run on its fallback, such as the secret key "dev". Passing the variable on unasked is no
remedy: every device that may host would get it (:mod:`ftweb.bridge.base.environment`).
"""

from __future__ import annotations

import os
from collections.abc import Collection, Iterator, Mapping
from fnmatch import fnmatchcase
from pathlib import Path, PurePosixPath

from ftweb.app.web_app import read_web_app
from ftweb.bridge.base.environment import is_for_laptop_only, is_passed_on
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.cli.checks.variables_in_source import ENV_FILE, NAMED_FILE
from ftweb.cli.web_app import read_env_file
from ftweb.errors import AppLoadError

type Places = Mapping[str, tuple[str, int]]
"""The file and line that reads each variable."""


def refuse_withheld_variables(app_dir: Path, places: Places, *, native: bool) -> None:
    """Check that an app gets each variable that it reads, if the shell or a ``.env`` sets it.

    Raises:
        AppLoadError: ``option_missing``, with what to add.
    """
    web_app = read_web_app(app_dir)
    given = () if web_app is None else web_app.environment
    withheld = [
        name
        for name in os.environ
        if name not in given
        and (not is_passed_on(name) or (is_for_laptop_only(name) and not native))
    ]
    found = dict(_match_reads(places, withheld))
    # Whoever names a file has chosen what the app gets.
    is_chosen = web_app is not None and web_app.env_file
    paths = [] if is_chosen else _list_env_files(app_dir, places, is_web_app=web_app is not None)
    for path in paths:
        names = [name for name in read_env_file(path) if name not in given]
        in_file = dict(_match_reads(places, names))
        # A library's search ends at the nearest file, so one further up may be for anything.
        is_loaded = ENV_FILE in places and (path == paths[0] or ".." not in path.parts)
        if is_loaded and names and not in_file:
            in_file = {names[0]: places[ENV_FILE]}
        if in_file:
            advice = (
                f"Add: {quote_for_shell('--env-file', path)}\nTo keep some values from the "
                "devices that may host, name a copy of the file that lacks them."
                if web_app
                else "No host gets that file. Move the setting from there into the code."
            )
            raise _make_error(in_file, f"in {path}", advice)
    if not found:
        return
    if web_app is not None:
        advice = f"Add: {quote_for_shell(*(word for name in found for word in ('--env', name)))}"
    else:
        advice = (
            "An app.py gets only variables whose names begin with FTWEB_, and only with --native. "
            "Use such a name, or put the setting into the code."
        )
    raise _make_error(found, "in this shell", f"{advice}\nTo run without a variable, unset it.")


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
    paths = dict.fromkeys(folder / name for folder in folders for name in names)
    return [path for path in paths if os.path.isfile(path) and os.access(path, os.R_OK)]  # noqa: PTH113 (it never raises)


def _make_error(found: Places, where: str, advice: str) -> AppLoadError:
    lines = "".join(f"\n  {file}:{line}: {name}" for name, (file, line) in found.items())
    return AppLoadError(
        f"The app reads variables that are set {where}, but it would run without them:{lines}\n"
        f"{advice}\n",
        code="option_missing",
    )
