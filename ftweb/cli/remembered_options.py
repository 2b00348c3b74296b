"""Gives a web app the options of its site's last start, unless the command replaces them.

- Databases, folders and variables add up. A new ``--env-file`` or ``--requirements`` replaces the
  old one. ``--forget-options`` drops them all.
- The file of ``--env-file`` is read again. ``--env NAME`` keeps its value if the shell has none.
  A start is refused if a variable has left the file, or if the shell or a change to the file
  contradicts a remembered ``--env``.
- If the project has lost its record (:mod:`.sites`), as in a new checkout, the label of the data
  still names the options, without values. A start that lacks one is refused.
"""

from __future__ import annotations

import os
from collections.abc import Collection
from pathlib import Path

import click
import msgspec

from ftweb.app.web_app import WebApp
from ftweb.bridge.base.environment import is_passed_on
from ftweb.bridge.data.label import read_label, save_label
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.cli.env_files import name_env_file, read_overridden_values
from ftweb.errors import AppLoadError


def merge_options(now: WebApp, before: WebApp, in_old_file: dict[str, str]) -> WebApp:
    """Return a description with the earlier options that ``now`` does not replace.

    Args:
        in_old_file: what the earlier ``--env-file`` holds today, if it is to stay.
    """
    has_new_file = now.env_file not in ("", before.env_file)
    replaced = now.environment if has_new_file else now.variables
    kept = {name: word for name, word in before.variables.items() if name not in replaced}
    values = {
        name: before.environment[name]
        if "=" in word
        else os.environ.get(name, before.environment[name])
        for name, word in kept.items()
    }
    env_file = now.env_file or before.env_file
    # In the earlier order, so that the same options make the same bundle.
    words = [
        now.variables.get(name) or kept[name]
        for name in before.variables | now.variables
        if name in now.variables or name in kept
    ]
    return msgspec.structs.replace(
        now,
        databases=list(dict.fromkeys(before.databases + now.databases)),
        folders=list(dict.fromkeys(before.folders + now.folders)),
        environment=dict(sorted((in_old_file | now.environment | values).items())),
        environment_options=[
            *(("--env-file", env_file) if env_file else ()),
            *(part for word in words for part in ("--env", word)),
        ],
        requirements=now.requirements or before.requirements,
    )


def announce_recalled(merged: WebApp, given: WebApp) -> None:
    """Name the options that were not typed this time."""
    if recalled := [one for one in merged.list_options() if one not in [*given.list_options()]]:
        click.echo(f"As last time: {_format(recalled)}", err=True)


def announce_forgotten(now: WebApp, before: WebApp) -> None:
    """Name the options that ``--forget-options`` drops."""
    if dropped := [one for one in before.list_options() if one not in [*now.list_options()]]:
        click.echo(f"Without these options of last time: {_format(dropped)}", err=True)
    if any(option in ("--database", "--folder") for option, _ in dropped):
        click.echo("Their saved data stays, but the app gets it only with them.", err=True)


def note_options_in_label(data_dir: Path, web_app: WebApp) -> None:
    """Have a label that names no options take those that its project was last given."""
    if (label := read_label(data_dir)) is not None and label.options is None:
        save_label(data_dir, msgspec.structs.replace(label, options=list(web_app.list_options())))


def refuse_missing_options(data_dir: Path, web_app: WebApp) -> None:
    """Check that a web app has all the options with which its data was last run.

    Raises:
        AppLoadError: ``option_missing``, with those to add.
    """
    label = read_label(data_dir)
    given = {*web_app.list_options(), *(("--env", name) for name in web_app.environment)}
    replaceable = {option for option, _ in given} & {"--env-file", "--requirements"}
    needed = label.options if label and label.options else []
    if missing := [one for one in needed if one not in given and one[0] not in replaceable]:
        raise AppLoadError(
            f"The data in {data_dir} was last run with options that this command lacks. Add:\n"
            f"  {_format(missing)}\nTo do without them, add --forget-options.\n",
            code="option_missing",
        )


def refuse_lost_variables(app_dir: Path, now: WebApp, before: WebApp) -> None:
    """Check that the file of ``--env-file`` still has what it gave to the app at the last start.

    Each variable counts, since a view or a package may read one in a way that no check sees.

    Raises:
        AppLoadError: ``option_missing``, with the variables.
    """
    lost = sorted(before.environment.keys() - now.environment.keys())
    if lost and now.env_file == before.env_file:
        raise AppLoadError(
            f"The site was last run with variables that have since left {app_dir / now.env_file}: "
            f"{', '.join(lost)}\nPut them back, or add: "
            f"{_format([('--env', f'{name}=VALUE') for name in lost])}\n"
            "To do without them, start once with: "
            f"--forget-options {_format(_list_as_typed(now))}\n",
            code="option_missing",
        )


def refuse_outdated_values(now: WebApp, typed: Collection[str]) -> None:
    """Check that the shell has no other value for a remembered ``--env NAME=VALUE``.

    It may be a secret that its owner has replaced.

    Args:
        typed: the names that this command has given to ``--env``.

    Raises:
        AppLoadError: ``option_missing``, with the variables.
    """
    outdated = [
        name
        for name in now.variables
        if name not in typed
        and not is_passed_on(name)  # every shell has these, such as LANG
        and os.environ.get(name, now.environment[name]) != now.environment[name]
    ]
    if outdated:
        raise AppLoadError(
            f"This shell has other values than the site's last start for: {', '.join(outdated)}\n"
            f"To use the shell's, add: {_format([('--env', name) for name in outdated])}\n"
            "To keep the site's, unset them.\n",
            code="option_missing",
        )


def refuse_changed_file(
    app_dir: Path, now: WebApp, typed: Collection[str], overridden: dict[str, str]
) -> None:
    """Check that a remembered ``--env`` hides no value that is new in the env file.

    Args:
        typed: the names that this command has given to ``--env``.
        overridden: the file's values that ``--env`` hid at the last start, such as placeholders.

    Raises:
        AppLoadError: ``option_missing``, with the variables.
    """
    changed = [
        name
        for name, value in read_overridden_values(app_dir, now).items()
        if name not in typed and value != overridden.get(name)
    ]
    if not changed:
        return
    file = name_env_file(now)
    dropped = {("--env-file", file), *(("--env", now.variables[name]) for name in changed)}
    others = [option for option in _list_as_typed(now) if option not in dropped]
    raise AppLoadError(
        f"{app_dir / file} has new values, but the site would keep those of an earlier --env: "
        f"{', '.join(changed)}\nTo use the file's, start once with: "
        f"--forget-options {_format([*others, ('--env-file', file)])}\n"
        "To keep the site's, give them to --env again.\n",
        code="option_missing",
    )


def _list_as_typed(web_app: WebApp) -> list[tuple[str, str]]:
    return [
        (option, web_app.variables[value] if option == "--env" else value)
        for option, value in web_app.list_options()
    ]


def _format(options: list[tuple[str, str]]) -> str:
    return quote_for_shell(*(word for option in options for word in option))
