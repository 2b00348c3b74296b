"""``ftweb new``: copies a built-in app and renames it.

The ``typescript`` template replaces the pages of hands-up with those in ``typescript/`` beside this
module. It includes the runtime's copy of ftweb's npm package, so that need not be published.
"""

from __future__ import annotations

import json
import re
import secrets
import shutil
from pathlib import Path
from typing import Final

import click

from ftweb.app.api.server import check_name
from ftweb.bridge.pages.assets import find_runtime
from ftweb.cli.builtin import built_in_apps

ORIGIN: Final = "hands-up"

KEY: Final = b"ftweb new puts a random key here"

NAME: Final = re.compile(r'(?P<before>init_server\(\s*)"[^"]*"')
"""Matches the server's name in an app's source."""

TEST_SETTINGS: Final = """\
[pytest]
# A test fails if it runs a handler that is not repeatable. With "warn" it only says so.
ftweb_unrepeatable = error
"""


def create_app(directory: Path, template: str = ORIGIN) -> None:
    """Make a directory that holds an app.

    Args:
        directory: where to create it. The server is named after it.
        template: ``typescript``, or the name of a built-in app.

    Raises:
        UsageError: the directory is not empty, its name is invalid, or the template is unknown.
    """
    apps = built_in_apps()
    origin = ORIGIN if template == "typescript" else template
    if origin not in apps:
        raise click.UsageError(f"Templates are: {', '.join(apps)}, typescript.")
    if directory.exists() and (not directory.is_dir() or any(directory.iterdir())):
        raise click.UsageError(f"{directory} exists already and is not empty.")
    try:
        name = check_name(directory.absolute().name)
    except ValueError as error:
        raise click.UsageError(str(error)) from error
    shutil.copytree(
        apps[origin],
        directory,
        ignore=shutil.ignore_patterns("__pycache__", "node_modules", ".*"),
        dirs_exist_ok=True,
    )
    (directory / "pytest.ini").write_text(TEST_SETTINGS, "utf-8", newline="\n")
    if template == "typescript":
        shutil.copytree(Path(__file__).with_name("typescript"), directory, dirs_exist_ok=True)
        shutil.copy(find_runtime() / "ftweb.tgz", directory / "web")
        shutil.rmtree(directory / "pages")
    ours = json.dumps(name, ensure_ascii=False)
    for module in directory.glob("*.py"):
        source = module.read_bytes().replace(KEY, secrets.token_hex().encode()).decode()
        module.write_bytes(NAME.sub(lambda found: found["before"] + ours, source, count=1).encode())
