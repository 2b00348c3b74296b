"""Reads which packages an app asks for, as one text in the form of a ``requirements.txt``.

An app with an ``app.py`` has that file. A web app may have a ``pyproject.toml`` instead, or name
any file with ``--requirements``.
"""

from __future__ import annotations

import re
import tomllib
from pathlib import Path
from typing import Any, Final

from ftweb.app.web_app import read_web_app
from ftweb.bridge.base.selection.walk import list_folder
from ftweb.cli.encoding import read_text
from ftweb.errors import AppLoadError

WANTED: Final = "requirements.txt"
PYPROJECT: Final = "pyproject.toml"

_OTHER_FILE: Final = re.compile(
    r"^\s*(-r|--requirement|-c|--constraint)[\s=]*(?!\w+://)([^\s#]+).*$", re.MULTILINE
)

_PROJECT_ITSELF: Final = re.compile(r"^\s*(?:-e\s*)?\./?(?:\[.*\])?\s*$", re.MULTILINE)


def find_requirements(app_dir: Path) -> Path | None:
    """Return the file that lists an app's packages, if it has one."""
    web_app = read_web_app(app_dir)
    names = [WANTED] if web_app is None else [web_app.requirements, WANTED, PYPROJECT]
    return next((app_dir / name for name in names if (app_dir / name).is_file()), None)


def read_requirements(app_dir: Path, path: Path) -> str:
    """Return the requirements in a file, with those of the files that it includes.

    Raises:
        AppLoadError: ``packages_failed``: one cannot be read.
    """
    try:
        text = _read_pyproject(path) if path.suffix == ".toml" else _expand(path, ())
        if read_web_app(app_dir) is None:
            return text
        if (app_dir / PYPROJECT).is_file():  # the project is there already, but not what it needs
            text = _PROJECT_ITSELF.sub(lambda _: _read_pyproject(app_dir / PYPROJECT), text)
        sources = (file for file in list_folder(app_dir).files.values() if file.suffix == ".py")
        has_zones = any(b"zoneinfo" in file.read_bytes() for file in sources)
    except OSError as error:
        message = f"{error.filename} cannot be read: {error.strerror}."
        raise AppLoadError(message, code="packages_failed") from None
    except (ValueError, TypeError, AttributeError) as error:
        raise AppLoadError(f"{path} is not valid: {error}.", code="packages_failed") from None
    return _PROJECT_ITSELF.sub("", text) + "\ntzdata\n" * has_zones  # tabs have no zones' files


def _expand(path: Path, including: tuple[Path, ...]) -> str:
    if path.resolve() in including:
        return ""

    def include(found: re.Match[str]) -> str:
        other = path.parent / found[2]
        if found[1] in ("-c", "--constraint"):
            return f"-c {other.resolve().as_uri()}"
        return _expand(other, (*including, path.resolve()))

    return _OTHER_FILE.sub(include, read_text(path))


def _read_pyproject(path: Path) -> str:
    document = tomllib.loads(read_text(path))
    lines = list(document.get("project", {}).get("dependencies", []))
    poetry = document.get("tool", {}).get("poetry", {}).get("dependencies", {})
    lines += (_convert_poetry(name, wanted) for name, wanted in poetry.items() if name != "python")
    return "".join(f"{line}\n" for line in lines)


def _convert_poetry(name: str, wanted: Any) -> str:
    """Return one of Poetry's dependencies as a standard requirement."""
    table = wanted if isinstance(wanted, dict) else {"version": wanted}
    version = table.get("version")
    if table.get("optional"):
        return ""
    if not isinstance(version, str):
        raise TypeError(
            f"{name} has no plain version. Give --requirements what `poetry export` writes"
        )
    name += f"[{','.join(table['extras'])}]" if table.get("extras") else ""
    if found := re.fullmatch(r"([\^~])\s*(\d+(?:\.\d+)*)", version):
        parts = found[2].split(".")
        first_not_zero = next((i for i, part in enumerate(parts) if int(part)), len(parts) - 1)
        series = parts[: first_not_zero + 1 if found[1] == "^" else 2]
        return f"{name}>={found[2]},=={'.'.join(series)}.*"
    return name + ("" if version == "*" else "==" * version[:1].isdigit() + version)
