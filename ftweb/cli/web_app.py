"""Turns ``module:app``, or a Django project's folder, and their options into a web app.

The description is saved in the project's ``.ftweb`` (:mod:`ftweb.app.web_app`). From there on the
project's folder is an app's directory like any other. A site's options outlast its restarts
(:mod:`.remembered_options`).
"""

from __future__ import annotations

import ast
import os
import re
from collections.abc import Callable, Collection
from dataclasses import dataclass, fields
from pathlib import Path
from typing import Any, Final, Literal

import click
import msgspec

from ftweb.app.api.loader import APP_FILE
from ftweb.app.api.server import NAME_BYTES
from ftweb.app.web_app import MANAGE, SAVED_WEB_APP, WebApp, read_web_app
from ftweb.cli.builtin import find_app
from ftweb.cli.env_files import read_env_file
from ftweb.errors import AppLoadError

_TARGET: Final = re.compile(r"([\w.-]+):([^\W\d][\w.]*(?:\(.*\))?)", re.DOTALL)

_RECALLED: Final = " The site was last run with that file. Put it back, or name another."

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
        "Every device that may host can read it.",
    ),
    click.option(
        "--env-file",
        metavar="FILE",
        multiple=True,
        callback=lambda _context, _option, files: _take_only_file(files),
        help="The same for all variables in one file such as .env.",
    ),
    click.option(
        "--requirements",
        metavar="FILE",
        help="For MODULE:APP: its packages; default: requirements.txt or pyproject.toml.",
    ),
)


def _take_only_file(files: tuple[str, ...]) -> str | None:
    """Return the file of ``--env-file``. Of several, click would keep only the last."""
    if len(set(files)) > 1:
        raise click.UsageError("--env-file takes one file. Copy them into one, and give that.")
    return files[0] if files else None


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


def choose_app(
    given: Path | None,
    options: dict[str, Any],
    *,
    use: Literal["run", "check", "data", "dev"] = "check",
    name: str | None = None,
    data: Path | None = None,
) -> Any:
    """Return the directory of the app that a command names; None if ``given`` is.

    Args:
        options: the command's. Those of :func:`web_app_options` are taken out.
        use: for ``run`` and ``check``, a web app gets its site's earlier options too. For work on
            ``data`` without any options, it stays as it was last run. ``dev`` takes only what is
            given.
        name: with ``data``, the command's options that choose the site.

    Raises:
        click.UsageError: the options do not fit.
        AppLoadError: there is no such app, an option is missing, or the description cannot be
            saved.
        UnclearDataError: for ``run``, if it is unclear whose options the app is to get.
    """
    forgets = options.pop("forget_options", False)
    chosen = _Given(**{field.name: options.pop(field.name) for field in fields(_Given)})
    has_options = chosen != _Given()
    folder, target = (None, "") if given is None else _find_project(given)
    if folder is None or not target:
        if has_options:
            raise click.UsageError(
                "--database, --folder, --env, --env-file and --requirements are for MODULE:APP or "
                "a Django project. An app.py for ftweb declares its own data."
            )
        if folder is None or (saved := _choose_saved(folder, recalls=use == "data")) is None:
            return folder
        target = saved.target
    # Late, as below: these load the whole bridge.
    from ftweb.bridge.data.label import read_label
    from ftweb.cli import remembered_options, sites

    saved, web_app = read_web_app(folder), _describe(folder, target, chosen)
    # The folder may have been renamed. A refused start since then has saved the new name.
    earlier = (one.name for one in (saved, *reversed(sites.read_sites(folder).values())) if one)
    own_name = next((one for one in earlier if sites.has_site_named(folder, one)), web_app.name)
    site = None if use == "dev" else data
    if site is not None and (label := read_label(site)) is not None:
        own_name = label.name
    web_app = msgspec.structs.replace(web_app, name=own_name)
    if site is None:
        try:
            site = sites.find_site(folder, name or web_app.name, is_named=name is not None)
        except sites.UnclearDataError:
            if use == "run":  # any other command that needs the data says so after its check
                raise
    before = None if site is None else sites.read_sites(folder).get(site.resolve())
    if site is not None and saved is not None and before is None:
        remembered_options.note_options_in_label(site, saved)
    if use == "data" and not has_options and (last := before or saved) is not None:
        web_app = last if target in (last.target, MANAGE) else _recall(folder, web_app, before)
    elif use != "dev" and not forgets:
        typed, web_app = web_app.variables, _recall(folder, web_app, before)
        if use != "data" and site is not None:
            remembered_options.refuse_missing_options(site, web_app)
            if before is not None:
                _refuse_stale_variables(folder, site, web_app, before, typed)
    elif forgets and before is not None:
        remembered_options.announce_forgotten(web_app, before)
    save_web_app(folder, web_app)
    return folder


def _refuse_stale_variables(
    folder: Path, site: Path, now: WebApp, before: WebApp, typed: Collection[str]
) -> None:
    """Check that the shell and the env file have not changed under the remembered variables."""
    from ftweb.cli import remembered_options, sites  # late, as above

    remembered_options.refuse_lost_variables(folder, now, before)
    remembered_options.refuse_outdated_values(now, typed)
    overridden = sites.recall_overridden_values(folder, site)
    remembered_options.refuse_changed_file(folder, now, typed, overridden)


def _recall(folder: Path, web_app: WebApp, before: WebApp | None) -> WebApp:
    """Return a description with the options of the last start added, and say which those are."""
    from ftweb.cli.remembered_options import announce_recalled, merge_options  # late, as above

    if before is None:
        return web_app
    in_file = {}
    if before.env_file and not web_app.env_file:
        names = ", ".join(name for name in before.environment if name not in before.variables)
        cost = f" With --forget-options the app would run without {names or 'it'}."
        in_file = read_env_file(folder / before.env_file, advice=_RECALLED + cost)
    merged = merge_options(web_app, before, in_file)
    if merged.requirements and not (folder / merged.requirements).is_file():
        raise click.UsageError(
            f"--requirements: there is no file {folder / merged.requirements}.{_RECALLED}"
        )
    announce_recalled(merged, web_app)
    return merged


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


def _choose_saved(folder: Path, *, recalls: bool) -> WebApp | None:
    """Return the web app that counts in a directory which was given without a target, if any."""
    saved = read_web_app(folder) if (folder / SAVED_WEB_APP).is_file() else None
    if saved is None or recalls:
        return saved
    if not _is_for_ftweb(folder):
        raise AppLoadError(
            f"{folder.absolute()} has no app.py for ftweb. It was last run there as: ftweb run "
            f"{format_arguments(saved)}",
            code="app_missing",
        )
    (folder / SAVED_WEB_APP).unlink()
    return None


def format_arguments(web_app: WebApp, folder: Path = Path()) -> str:
    """Return the arguments that start a web app, whose project is at the path ``folder``."""
    from ftweb.bridge.maintenance.check import quote_for_shell  # late: it loads the whole bridge

    words: list[str | Path] = [folder if web_app.target == MANAGE else web_app.target]
    for option, value in web_app.list_options():
        if option in ("--env-file", "--requirements"):
            words += (option, folder / value)
        else:
            words += (option, web_app.variables[value] if option == "--env" else value)
    return quote_for_shell(*words)


def _describe(folder: Path, target: str, chosen: _Given) -> WebApp:
    from ftweb.bridge.access.trusted_origins import parse_trusted_origins  # late, as above

    environment = read_env_file(Path(chosen.env_file)) if chosen.env_file else {}
    typed = ["--env-file", _locate_file(folder, chosen.env_file)] if chosen.env_file else []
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
        environment=dict(sorted(environment.items())),
        environment_options=typed,
        requirements=requirements and Path(os.path.relpath(requirements, folder)).as_posix(),
    )


def _name_in(folder: Path, path: str, option: str) -> str:
    """Return a path from the project's folder, which is how tabs know it."""
    root = folder.resolve()
    if root not in (absolute := (root / path).resolve()).parents:
        raise click.UsageError(f"{option}: {path} must be inside the project, {root}.")
    return absolute.relative_to(root).as_posix()


def _locate_file(folder: Path, path: str) -> str:
    """Return a file's path from the project's folder if it is inside, and else from the root."""
    # The file itself may be a link that is to be followed anew each time.
    root, absolute = folder.resolve(), Path(path).parent.resolve() / Path(path).name
    return absolute.relative_to(root).as_posix() if root in absolute.parents else str(absolute)


def save_web_app(folder: Path, web_app: WebApp) -> None:
    """Save the description by which a project is imported from now on."""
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
