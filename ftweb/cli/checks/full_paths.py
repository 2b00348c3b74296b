"""Refuses settings and arguments that lead to the project's own copy of its data.

An app runs in a copy of its project, which has the live databases and folders. Their full paths in
the project would reach the first content instead, and writes there would be in no backup.
"""

from __future__ import annotations

import os
import re
from collections.abc import Collection, Iterable
from pathlib import Path

from ftweb.app.web_app import read_web_app
from ftweb.bridge.base.environment import make_app_environment
from ftweb.errors import AppLoadError
from ftweb.native.machine_files import LOCAL_FOLDERS, list_local_folders


def refuse_full_paths_in_settings(app_dir: Path, declared: Collection[str]) -> None:
    """Check an app's variables against its databases and folders, or raise ``AppLoadError``."""
    settings = {name: os.environ[name] for name in make_app_environment() if "FTWEB_" in name}
    if (web_app := read_web_app(app_dir)) is not None:
        settings |= web_app.environment
        declared = [*declared, *web_app.databases, *web_app.folders]
    for folder in map(Path.resolve, list_local_folders(settings.pop(LOCAL_FOLDERS, ""))):
        for name in declared:
            data = (app_dir / name).resolve()
            if data.is_relative_to(folder) or folder.is_relative_to(data):
                raise AppLoadError(
                    f"{LOCAL_FOLDERS} covers {data}, which is not the live data: the app runs in a "
                    f"copy of its project. Leave {folder} out, and have the app use the relative "
                    f"path {name}."
                )
    for variable, value in settings.items():
        refuse_full_paths(app_dir, declared, [value], what=f"The variable {variable}")


def refuse_full_paths(
    app_dir: Path, declared: Collection[str], texts: Iterable[str], *, what: str
) -> None:
    """Raise AppLoadError if a text has the full path of a database or a folder in the project."""
    text = "\n".join(texts).replace("\\", "/")
    for name in (one.removesuffix("/") for one in declared):
        for path in (app_dir.absolute() / name, app_dir.resolve() / name):
            if re.search(rf"{re.escape(path.as_posix())}(?![\w.-])", text):
                raise AppLoadError(
                    f"{what} has the path {path}, which is not the live data: the app runs in a "
                    f"copy of its project. Write it as {name}."
                )
