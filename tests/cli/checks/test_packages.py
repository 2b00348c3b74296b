"""Packages from an app's requirements.txt. A local folder serves as the registry."""

from __future__ import annotations

import io
import json
import shutil
import subprocess
import sys
import tarfile
import zipfile
from collections.abc import Callable
from pathlib import Path

import pytest

from ftweb.app.api.loader import HERE
from ftweb.cli.checks.uv import UvError
from tests.cli.conftest import GOOD_APP, Ftweb

BACKEND = """
import os, zipfile

NAME = "{name}-1-{tag}.whl"


def build_wheel(folder, config_settings=None, metadata_directory=None):
    with zipfile.ZipFile(os.path.join(folder, NAME), "w") as wheel:
        wheel.writestr("{name}.py", "COMPILER = %r" % os.environ.get("CC"))
        info = "{name}-1.dist-info"
        wheel.write("PKG-INFO", info + "/METADATA")
        wheel.writestr(info + "/WHEEL", "Wheel-Version: 1.0\\nTag: {tag}\\n")
        wheel.writestr(info + "/RECORD", "")
    return NAME
"""


class Registry:
    """A folder of packages, which uv is told to use."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        folder.mkdir()
        self.settings = {"UV_NO_INDEX": "1", "UV_FIND_LINKS": str(folder), "UV_OFFLINE": "1"}

    def wheel(
        self,
        name: str,
        source: str = "",
        *needs: str,
        tag: str = "py3-none-any",
        version: str = "1",
    ) -> None:
        info = f"{name}-{version}.dist-info"
        needed = "".join(f"Requires-Dist: {need}\n" for need in needs)
        with zipfile.ZipFile(self.folder / f"{name}-{version}-{tag}.whl", "w") as wheel:
            wheel.writestr(f"{name}.py", source)
            wheel.writestr(
                f"{info}/METADATA",
                f"Metadata-Version: 2.1\nName: {name}\nVersion: {version}\n{needed}",
            )
            wheel.writestr(f"{info}/WHEEL", f"Wheel-Version: 1.0\nTag: {tag}\n")
            wheel.writestr(f"{info}/RECORD", "")

    def source(self, name: str, *, tag: str = "py3-none-any", backend: str = BACKEND) -> None:
        """A package that has no wheel; building it gives one with this tag."""
        files = {
            "PKG-INFO": f"Metadata-Version: 2.2\nName: {name}\nVersion: 1\n",
            "backend.py": backend.format(name=name, tag=tag),
            "pyproject.toml": f'[project]\nname = "{name}"\nversion = "1"\n[build-system]\n'
            'requires = []\nbuild-backend = "backend"\nbackend-path = ["."]\n',
        }
        with tarfile.open(self.folder / f"{name}-1.tar.gz", "w:gz") as archive:
            for path, text in files.items():
                entry = tarfile.TarInfo(f"{name}-1/{path}")
                entry.size = len(text.encode())
                archive.addfile(entry, io.BytesIO(text.encode()))


@pytest.fixture
def registry(tmp_path: Path) -> Registry:
    return Registry(tmp_path / "registry")


@pytest.fixture
def asks(make_app: Callable[[str], Path]) -> Callable[..., Path]:
    """Makes an app that imports and requires these packages."""

    def make(*names: str, source: str = "") -> Path:
        imports = "".join(f"import {name}\n" for name in names)
        app = make_app(f"{imports}{source}{GOOD_APP}")
        (app / "requirements.txt").write_text("".join(f"{name}\n" for name in names))
        return app

    return make


def test_packages_for_tabs_are_installed_and_cached(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    needs = ("in_tabs; sys_platform == 'emscripten'", "elsewhere; sys_platform != 'emscripten'")
    registry.wheel("asked", "import in_tabs", *needs)
    registry.wheel("in_tabs")
    app = asks("asked")
    first = ftweb("check", app, "--json", **registry.settings)
    assert json.loads(first.stdout)["packages"] == ["asked==1", "in-tabs==1"], first.stderr
    assert "requirements.txt" in first.stderr
    assert "://" not in (app / "requirements.lock").read_text()
    (compiled,) = (app / ".ftweb").rglob("asked.*.pyc")
    assert compiled.is_relative_to(app / ".ftweb" / HERE), "tabs have another Python"

    shutil.rmtree(registry.folder)
    again = ftweb("check", app, "--json", **registry.settings)
    assert (again.stdout, again.stderr) == (first.stdout, "")

    (app / "requirements.txt").unlink()
    assert "'asked'. An app can import" in ftweb("check", app).stderr


def test_a_source_package_is_built_without_a_compiler(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    registry.source("optional_c")
    app = asks("optional_c")
    done = ftweb("check", app, **registry.settings)
    assert done.returncode == 0, done.stderr
    kept = app / ".ftweb" / "tabs" / "site-packages" / "optional_c.py"
    assert kept.read_text() == "COMPILER = 'false'"


def test_a_package_with_compiled_code_is_refused_by_name(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    registry.source("all_c", tag="cp312-cp312-linux_x86_64")
    done = ftweb("check", asks("all_c"), **registry.settings)
    assert done.returncode == 1
    assert "Tabs cannot run all-c==1: it has compiled code" in done.stderr
    assert done.stderr.endswith("(packages_failed)\n")


def test_a_wheel_beside_the_app_is_used(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    """pyodide-build leaves it there. This machine uses another wheel of the same version."""
    registry.wheel("built", "FOR = 'tabs'", tag="cp314-cp314-pyemscripten_2026_0_wasm32")
    app = asks("built")
    registry.folder.rename(app / "wheels")
    registry.folder.mkdir()
    registry.wheel("built", "FOR = 'this machine'")
    done = ftweb("check", app, **registry.settings)
    assert done.returncode == 0, done.stderr
    kept = app / ".ftweb" / "tabs" / "site-packages" / "built.py"
    assert kept.read_text() == "FOR = 'tabs'"


def test_a_package_that_cannot_be_imported_in_a_tab_is_named(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    registry.wheel("mail", "import imaplib")
    done = ftweb("check", asks("mail"), **registry.settings)
    assert "Tabs have no module 'imaplib', which " in done.stderr
    assert "mail.py needs" in done.stderr


def test_without_uv_it_says_how_to_get_it(
    ftweb: Ftweb, asks: Callable[..., Path], monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    from ftweb.cli.checks import packages
    from ftweb.errors import AppLoadError

    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr("sys.executable", str(tmp_path / "python"))
    with pytest.raises(AppLoadError, match="pip install uv"):
        packages.prepare(asks("anything"))


@pytest.mark.parametrize("older, chosen", [("0.0.10", "0.15.2"), ("0.15.1", "0.15.1")])
def test_wheels_are_preferred_only_within_the_newest_series(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path], older: str, chosen: str
) -> None:
    registry.wheel("framework", version=older)
    registry.wheel("framework", "", "optional_c", "uvloop", version="0.15.2")
    registry.source("optional_c")
    done = ftweb("check", asks("framework"), "--json", **registry.settings)
    assert f"framework=={chosen}" in json.loads(done.stdout)["packages"], done.stderr


def test_packages_bring_more_modules_within_reach(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    registry.wheel(
        "itsdangerous",
        "import sys; sys.modules['itsdangerous.exc'] = sys.modules[__name__]\nBadSignature = 1",
    )
    registry.wheel("server", "import multiprocessing.synchronize")
    app = asks(
        "itsdangerous", "server", source="import starlette.middleware.sessions, logging.config\n"
    )
    done = ftweb("check", app, **registry.settings)
    assert done.returncode == 0, done.stderr


def test_a_package_cannot_import_what_only_this_machine_has(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    registry.wheel("careless", "import click")
    done = ftweb("check", asks("careless"), **registry.settings)
    assert "Tabs have no module 'click', which " in done.stderr


def test_what_a_tab_does_without_a_thread_is_accepted(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    source = """
import concurrent.futures, logging.handlers, queue
records, kept = queue.SimpleQueue(), logging.handlers.BufferingHandler(9)
logging.handlers.QueueListener(records, kept).start()
logging.handlers.QueueHandler(records).emit(logging.makeLogRecord({}))
assert concurrent.futures.ThreadPoolExecutor().submit(len, kept.buffer).result() == 1
"""
    registry.wheel("threaded", source)
    done = ftweb("check", asks("threaded"), **registry.settings)
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize(
    "modes", [("--no-native",) * 2, ("--native",) * 2, ("--no-native", "--native")]
)
def test_only_a_requirement_whose_line_has_changed_is_resolved_anew(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path], modes: tuple[str, str]
) -> None:
    def resolve(requirements: str, mode: str) -> list[str]:
        (app / "requirements.txt").write_text(requirements)
        done = ftweb("check", app, mode, "--json", **registry.settings)
        return [one for one in json.loads(done.stdout)["packages"] if "msgspec" not in one]

    app = asks()
    for name in ("freed", "inner", "same"):
        registry.wheel(name, "", *["inner"] * (name == "same"))
    registry.wheel("msgspec", version="99")
    assert resolve("freed==1\ninner==1\nsame", modes[0]) == ["freed==1", "inner==1", "same==1"]
    for name in ("freed", "inner", "same"):
        registry.wheel(name, version="2")
    assert resolve("Same  # as before\nfreed", modes[1]) == ["freed==2", "inner==2", "same==1"]


def test_a_package_that_needs_a_module_of_an_older_python_is_to_be_updated(
    ftweb: Ftweb, registry: Registry, asks: Callable[..., Path]
) -> None:
    registry.wheel("aged", "import distutils.version")
    said = " ".join(ftweb("check", asks("aged"), **registry.settings).stderr.split())
    assert "aged.py needs. Python itself no longer has it, so take a newer version" in said


def test_only_the_last_exception_of_a_tools_traceback_is_shown() -> None:
    script = """
import socket
try:
    raise socket.gaierror("unknown name")
except OSError as error:
    raise ConnectionError("no index") from error
"""
    failed = subprocess.run(
        [sys.executable, "-c", script], capture_output=True, text=True, check=False
    )
    assert UvError(failed.stderr).reason == "ConnectionError: no index"
