"""Reads a web app's env file, such as ``.env``."""

from __future__ import annotations

import os
from io import StringIO
from pathlib import Path

import click

from ftweb.app.web_app import WebApp
from ftweb.cli.encoding import read_text


def read_env_file(path: Path, advice: str = "") -> dict[str, str]:
    """Return the variables in a file, or raise ``click.UsageError`` with this further advice."""
    from dotenv import dotenv_values  # late: few commands need it

    try:
        values = dotenv_values(stream=StringIO(read_text(path)))
    except OSError as error:
        message = f"--env-file: {path} cannot be read: {error.strerror}.{advice}"
        raise click.UsageError(message) from None
    return {name: value for name, value in values.items() if value is not None}


def name_env_file(web_app: WebApp) -> str:
    """Return the path of the file in which an app's owner would change a variable."""
    return web_app.env_file or ".env"


def read_overridden_values(app_dir: Path, web_app: WebApp) -> dict[str, str]:
    """Return the values in an app's env file for which ``--env`` gives it others."""
    path = app_dir / name_env_file(web_app)
    if not (web_app.variables and os.path.isfile(path) and os.access(path, os.R_OK)):  # noqa: PTH113 (it never raises)
        return {}
    return {
        name: value
        for name, value in read_env_file(path).items()
        if name in web_app.variables and value != web_app.environment[name]
    }
