"""Turns ``module:app``, or a Django project's folder, and their options into a web app.

The description is saved in the project's ``.ftweb`` (:mod:`ftweb.app.web_app`). From there on the
project's folder is an app's directory like any other.
"""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Callable
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any, Final

import click
import msgspec

from ftweb.app.api.loader import APP_FILE
from ftweb.app.api.server import NAME_BYTES
from ftweb.app.web_app import MANAGE, SAVED_WEB_APP, WebApp, read_web_app
from ftweb.cli.builtin import find_app
from ftweb.errors import AppLoadError

_TARGET: Final = re.compile(r"([\w.-]+):([^\W\d][\w.]*(?:\(.*\))?)", re.DOTALL)

_OPTIONS: Final = (
    click.option(
        "--database",
        "databases",
        metavar="FILE",
        multiple=True,
        help="For MODULE:APP: a SQLite file to keep. Those of Django and Flask-SQLAlchemy are "
        "found.",
    ),
    click.option(
        "--folder",
        "folders",
        metavar="DIR",
        multiple=True,
        help="For MODULE:APP: a folder to keep, such as one for uploads.",
    ),
    click.option(
        "--env",
        "variables",
        metavar="NAME[=VALUE]",
        multiple=True,
        help="For MODULE:APP: an environment variable, by default with the value that it has here. "
        "Whoever has the join code can read it.",
    ),
    click.option(
        "--env-file", metavar="FILE", help="The same for all variables in a file such as .env."
    ),
    click.option(
        "--requirements",
        metavar="FILE",
        help="For MODULE:APP: its packages; default: requirements.txt or pyproject.toml.",
    ),
)


def web_app_options[F: Callable[..., None]](command: F) -> F:
    """Add the options that :func:`choose_app` takes."""
    for option in reversed(_OPTIONS):
        command = option(command)
    return command


@dataclass(frozen=True, kw_only=True, slots=True)
class _Given:
    databases: tuple[str, ...] = ()
    folders: tuple[str, ...] = ()
    variables: tuple[str, ...] = ()
    env_file: str | None = None
    requirements: str | None = None


def choose_app(given: Path | None, options: dict[str, Any], *, recalls: bool = False) -> Any:
    """Return the directory of the app that a command names; None if ``given`` is.

    Args:
        options: the command's. Those of :func:`web_app_options` are taken out.
        recalls: without such options, a web app has those that it was last given.

    Raises:
        click.UsageError: the options do not fit.
        AppLoadError: there is no such app, or the description cannot be saved.
    """
    chosen = _Given(**{field.name: options.pop(field.name) for field in fields(_Given)})
    has_options = chosen != _Given()
    folder, target = (None, "") if given is None else _find_project(given)
    if folder is None or not target:
        if has_options:
            raise click.UsageError(
                "--database, --folder, --env, --env-file and --requirements are for MODULE:APP or "
                "a Django project. An app.py for ftweb declares its own data."
            )
        return None if folder is None else _choose_directory(folder, recalls=recalls)
    saved = read_web_app(folder) if recalls and not has_options else None
    if saved is None or target not in (saved.target, MANAGE):
        _save(folder, _describe(folder, target, chosen))
    return folder


def _find_project(given: Path) -> tuple[Path, str]:
    """Return an app's directory, and its target unless it is to have an ``app.py`` for ftweb."""
    if not given.exists() and (found := _TARGET.fullmatch(str(given))):
        try:
            call = ast.parse(found[2], mode="eval").body
            if isinstance(call, ast.Call):
                for argument in (*call.args, *(one.value for one in call.keywords)):
                    ast.literal_eval(argument)
        except SyntaxError, ValueError:
            raise click.UsageError(f"The arguments in {given} must be plain values.") from None
        return Path(), f"{found[1].removesuffix('.py')}:{found[2]}"
    if given.name == MANAGE and given.is_file():
        return given.parent, MANAGE
    folder = find_app(given)
    is_django = "django" in _read(folder / MANAGE).lower() and not _is_for_ftweb(folder)
    return folder, MANAGE if is_django else ""


def _is_for_ftweb(folder: Path) -> bool:
    return (
        re.search(r"\bftweb\b|\bserver\.(database|mount)\(", _read(folder / APP_FILE)) is not None
    )


def _choose_directory(folder: Path, *, recalls: bool) -> Path:
    """Return a directory that was given without a target, although it may have had one before."""
    saved = read_web_app(folder) if (folder / SAVED_WEB_APP).is_file() else None
    if saved is None or recalls:
        return folder
    if not _is_for_ftweb(folder):
        raise AppLoadError(
            f"{folder.absolute()} has no app.py for ftweb. It was last run there as: ftweb run "
            f"{format_arguments(saved)}",
            code="app_missing",
        )
    (folder / SAVED_WEB_APP).unlink()
    return folder


def format_arguments(web_app: WebApp, folder: str = ".") -> str:
    """Return the arguments that start a web app in its folder."""
    from ftweb.bridge.maintenance.check import quote_for_shell  # late: it loads the whole bridge

    words = [] if web_app.target == MANAGE else [web_app.target]
    for option, values in (
        ("--database", web_app.databases),
        ("--folder", web_app.folders),
        ("--requirements", filter(None, [web_app.requirements])),
    ):
        words += (word for value in values for word in (option, value))
    words += web_app.environment_options
    return " ".join([*[folder] * (web_app.target == MANAGE), *map(quote_for_shell, words)])


def _describe(folder: Path, target: str, chosen: _Given) -> WebApp:
    from ftweb.bridge.access.trusted_origins import parse_trusted_origins  # late, as above

    environment = _read_env_file(Path(chosen.env_file)) if chosen.env_file else {}
    typed = ["--env-file", chosen.env_file] if chosen.env_file else []
    for variable in chosen.variables:
        typed += ("--env", variable)
        name, has_value, value = variable.partition("=")
        if not name or not (has_value or name in os.environ):
            raise click.UsageError(f"--env: {name!r} is not set here. Give it as NAME=VALUE.")
        environment[name] = value if has_value else os.environ[name]
    parse_trusted_origins(environment)  # so that a check finds a mistake, and not only a bridge
    requirements = chosen.requirements or ""
    if requirements and not Path(requirements).is_file():
        raise click.UsageError(f"--requirements: there is no file {requirements}.")
    title = "".join(filter(str.isprintable, folder.resolve().name)).encode()[:NAME_BYTES]
    return WebApp(
        name=title.decode(errors="ignore").strip() or "site",
        target=target,
        databases=[_name_in(folder, path, "--database") for path in chosen.databases],
        folders=[_name_in(folder, path, "--folder") for path in chosen.folders],
        environment=environment,
        environment_options=typed,
        requirements=requirements and Path(os.path.relpath(requirements, folder)).as_posix(),
    )


def _name_in(folder: Path, path: str, option: str) -> str:
    """Return a path from the project's folder, which is how tabs know it."""
    root = folder.resolve()
    if root not in (absolute := (root / path).resolve()).parents:
        raise click.UsageError(f"{option}: {path} must be inside the project, {root}.")
    return absolute.relative_to(root).as_posix()


def _read_env_file(path: Path) -> dict[str, str]:
    from io import StringIO

    from dotenv import dotenv_values  # late: few commands need it

    from ftweb.cli.encoding import read_text

    try:
        values = dotenv_values(stream=StringIO(read_text(path)))
    except OSError as error:
        raise click.UsageError(f"--env-file: {path} cannot be read: {error.strerror}.") from None
    return {name: value for name, value in values.items() if value is not None}


def _save(folder: Path, web_app: WebApp) -> None:
    from ftweb.bridge.base.private import write_private  # late: it loads the whole bridge

    path = folder / SAVED_WEB_APP
    try:
        path.parent.mkdir(exist_ok=True)
        path.with_name(".gitignore").write_text("*\n", "utf-8")
        write_private(path, msgspec.json.encode(web_app))
    except UnicodeError:
        raise click.UsageError("A path or a variable is not valid Unicode.") from None
    except OSError as error:
        raise AppLoadError(
            f"{path} cannot be written: {error.strerror}. Copy the project to a folder of yours."
        ) from error


def _read(path: Path) -> str:
    try:
        return path.read_text("utf-8", errors="replace")
    except OSError:
        return ""
