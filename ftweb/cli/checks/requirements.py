"""Reads which packages an app asks for, as one text in the form of a ``requirements.txt``.

An app with an ``app.py`` has that file. A web app may have a ``pyproject.toml`` instead, or name
any file with ``--requirements``. The ``uv.lock`` beside a ``pyproject.toml`` has exact versions.
"""

from __future__ import annotations

import hashlib
import re
import tomllib
from dataclasses import dataclass
from pathlib import Path
from typing import Any, Final
from urllib.parse import urlsplit
from urllib.request import url2pathname

from ftweb.app.web_app import read_web_app
from ftweb.bridge.base.selection.walk import list_folder
from ftweb.cli.checks.uv import UvError, run_uv
from ftweb.cli.encoding import read_text
from ftweb.errors import AppLoadError

WANTED: Final = "requirements.txt"
PYPROJECT: Final = "pyproject.toml"
UV_LOCK: Final = "uv.lock"

_OTHER_FILE: Final = re.compile(
    r"^\s*(-r|--requirement|-c|--constraint)[\s=]*(?!\w+://)([^\s#]+).*$", re.MULTILINE
)

_PROJECT_ITSELF: Final = re.compile(r"^\s*(?:-e\s*)?\./?(?:\[.*\])?\s*$", re.MULTILINE)

_EDITABLE: Final = re.compile(r"^[ \t]*(?:-e|--editable)[ \t=]*", re.MULTILINE)
"""An editable package would stay behind on this machine, so it is installed as any other."""

_CONSTRAINTS: Final = re.compile(r"^-c (file:\S+)$", re.MULTILINE)

_PIN: Final = re.compile(r"^([\w.-]+)==([^\s;]+)", re.MULTILINE)

_NAME: Final = re.compile(r"\w[\w.-]*(?=\s*(?:[\[(<>=!~;@]|--hash|$))")

_ASKED: Final = "# Asked for:"

_BUILT: Final = re.compile(r"(?:^|/)(?:build|dist|[^/]+\.egg-info)/")
"""What building a local package leaves in its folder."""


@dataclass(frozen=True, kw_only=True, slots=True)
class Requirements:
    """What an app asks for. Each text has the form of a ``requirements.txt``."""

    wanted: str
    constraints: str
    """The content of the files that are named with ``-c``."""
    locked: str
    """The versions in ``uv.lock``, with their hashes."""
    has_local: bool
    """Whether one is a folder or a file of this machine."""
    digest: str
    """It changes with any of these, and with the files of a local package."""

    @property
    def native_stamp(self) -> str:
        """The first line of the pins that were chosen for a native host from these."""
        return f"# For requirements {self.digest}\n"

    @property
    def asked_comment(self) -> str:
        """The line of a lock by which :meth:`drop_changed` tells what has changed since."""
        return " ".join([_ASKED, *sorted(self._mark_lines())]) + "\n"

    def drop_changed(self, lock: str) -> str:
        """Return a lock's entries, without the packages whose lines have changed, come or gone.

        uv keeps any locked version that still fits, such as that of a pin which was removed.
        """
        found = re.search(rf"(?m)^{_ASKED}(.*)$", lock)
        marks = self._mark_lines().symmetric_difference(found[1].split()) if found else ()
        changed = {mark.partition(":")[0] for mark in marks}
        return "".join(f"{one}\n" for one in list_entries(lock) if _get_name(one) not in changed)

    def _mark_lines(self) -> set[str]:
        """Return each line's package with a digest, since the line may have a path or a token."""
        return {
            f"{name}:{hashlib.sha256(rest.encode()).hexdigest()[:8]}"
            for entry in list_entries(f"{self.wanted}\n{self.constraints}")
            if (name := _get_name(entry))
            for rest in [_NAME.sub("", entry, count=1).replace(" ", "")]
        }


def _get_name(entry: str) -> str:
    """Return the package that a requirement names; empty for an option or a path."""
    return normalise_name(found[0]) if (found := _NAME.match(entry)) else ""


def load_requirements(app_dir: Path, path: Path) -> Requirements:
    """Read all that a file says about an app's packages.

    Raises:
        AppLoadError: ``packages_failed``: some of it cannot be read.
    """
    wanted, exported = read_requirements(app_dir, path), _export_lock(app_dir, path)
    # uv.lock also says where a package from Git or from a folder is.
    wanted += "".join(f"{one}\n" for one in exported if not _PIN.match(one))
    locked = "".join(f"{one}\n" for one in exported if _PIN.match(one))
    constraints = ""
    try:
        for uri in _CONSTRAINTS.findall(wanted):
            constraints += _CONSTRAINTS.sub("", _expand(_convert_uri(uri), ())) + "\n"
        wanted = _EDITABLE.sub("", _CONSTRAINTS.sub("", wanted))
        digest = hashlib.sha256(f"{wanted}{constraints}{locked}".encode())
        local = list(filter(None, (find_local(app_dir, one) for one in list_entries(wanted))))
        for source in local:
            files = list_folder(source).files if source.is_dir() else {source.name: source}
            for name in sorted(name for name in files if not _BUILT.search(name)):
                digest.update(name.encode(errors="replace") + files[name].read_bytes())
    except OSError as error:
        raise _make_read_error(error) from None
    return Requirements(
        wanted=wanted,
        constraints=constraints,
        locked=locked,
        has_local=bool(local),
        digest=digest.hexdigest()[:16],
    )


def list_entries(text: str) -> list[str]:
    """Return the requirements and options in a text, each as one line, without comments."""
    lines = re.sub(r"(?m)(?:^|\s)#.*$", "", re.sub(r"\\\r?\n", " ", text)).splitlines()
    return [" ".join(line.split()) for line in lines if line.strip()]


def list_pins(text: str) -> list[str]:
    """Return the names and versions in a lock: ``fastapi==0.168.3``."""
    return [found[0] for found in _PIN.finditer(text)]


def normalise_name(package: str) -> str:
    """Return a package's name as registries compare it, without a version."""
    return re.sub(r"[-_.]+", "-", package.partition("==")[0]).lower()


def find_local(app_dir: Path, entry: str) -> Path | None:
    """Return the folder or file that a requirement names, as ``./libs/mail[tls]`` does."""
    place = re.split(r"\s*;|\s--hash|\[[^/]*$|#", entry.rpartition(" @ ")[2])[0].strip()
    if place.startswith("file:"):
        return app_dir / _convert_uri(place)
    is_path = re.search(r"^\.|[/\\]|\.(?:whl|zip|tar\.gz)$", place) and "://" not in place
    return app_dir / place if is_path and (app_dir / place).exists() else None


def _convert_uri(uri: str) -> Path:
    return Path(url2pathname(urlsplit(uri).path))


def _export_lock(app_dir: Path, path: Path) -> list[str]:
    """Return the entries of the ``uv.lock`` that goes with a list, without those for developers."""
    is_project = path.name in (PYPROJECT, UV_LOCK)
    folder = path.parent if is_project else app_dir
    if read_web_app(app_dir) is None or not (folder / UV_LOCK).is_file():
        return []
    if not (is_project or _PROJECT_ITSELF.search(_expand(path, ()))):
        return []
    command = (
        *("export", "--frozen", "--no-default-groups", "--no-emit-project", "--no-editable"),
        *("--prune", "ftweb", "--format", "requirements.txt"),
    )
    try:
        return list_entries(run_uv(command, folder=folder))
    except UvError as error:
        message = f"{folder / UV_LOCK} cannot be read: {error.reason}"
        raise AppLoadError(message, code="packages_failed") from None


def _make_read_error(error: OSError) -> AppLoadError:
    message = f"{error.filename} cannot be read: {error.strerror}."
    return AppLoadError(message, code="packages_failed")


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
    if path.name == UV_LOCK:
        path = path.with_name(PYPROJECT)
    try:
        text = _read_pyproject(path) if path.suffix == ".toml" else _expand(path, ())
        if read_web_app(app_dir) is None:
            return text
        if (app_dir / PYPROJECT).is_file():  # the project is there already, but not what it needs
            text = _PROJECT_ITSELF.sub(lambda _: _read_pyproject(app_dir / PYPROJECT), text)
        sources = (file for file in list_folder(app_dir).files.values() if file.suffix == ".py")
        has_zones = any(b"zoneinfo" in file.read_bytes() for file in sources)
    except OSError as error:
        raise _make_read_error(error) from None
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
