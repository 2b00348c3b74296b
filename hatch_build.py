"""The build hook that decides what goes into a wheel.

1. The normal wheel has the package, the built-in apps (``ftweb/_examples``) and the browser runtime
   with Pyodide (``ftweb/_dist``). So an installed ``ftweb run`` needs neither Node nor a network.
2. A source archive carries that runtime, and the voting app's built page. In a checkout, as with
   ``pip install git+URL``, the hook builds both. That takes Python and Node alone, since Windows
   has neither ``sh`` nor ``make``.
3. With ``FTWEB_BUILD=runtime`` the wheel has ``pyodide_app`` instead of those two folders.
   ``scripts/build_pyodide.py`` turns this into the wheel that Pyodide loads.
4. An editable install needs neither: it finds ``static/dist`` and ``examples`` in the work tree.
"""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

OLDEST_NODE = 26

RUNTIME_NEEDS = ["pip>=23", "pyodide-lock[wheel]>=0.2"]
"""pip fetches the wheels for tabs, and uv's environments have none."""


class FtwebBuildHook(BuildHookInterface[Any]):
    """Adds what the chosen wheel needs besides the package."""

    def dependencies(self) -> list[str]:
        return RUNTIME_NEEDS if self._builds_runtime() else []

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        root = Path(self.root)
        if version == "editable":
            return
        if os.environ.get("FTWEB_BUILD") == "runtime":
            build_data["force_include"][str(root / "pyodide_app")] = "pyodide_app"
            return
        if self._builds_runtime():
            _build_runtime(root)
        build_data["force_include"] |= _files(root / "static" / "dist", "ftweb/_dist")
        for app in sorted((root / "examples").glob("*/app.py")):
            name = app.parent.name
            build_data["force_include"] |= _files(app.parent, f"ftweb/_examples/{name}")

    def _builds_runtime(self) -> bool:
        root = Path(self.root)
        carried = (root / "PKG-INFO").is_file() and (root / "static/dist/manifest.json").is_file()
        return not carried and os.environ.get("FTWEB_BUILD") != "runtime"


def _build_runtime(root: Path) -> None:
    node, npm = shutil.which("node"), shutil.which("npm")
    if node is None or npm is None or _major_version(node) < OLDEST_NODE:
        raise SystemExit(
            f"Installing ftweb from its source needs Node.js {OLDEST_NODE} or newer with npm: get "
            "it from https://nodejs.org, then run this command again."
        )
    if subprocess.run([sys.executable, root / "scripts" / "build_dist.py"], check=False).returncode:
        raise SystemExit("ftweb's browser runtime could not be built; the reason is above.")


def _major_version(node: str) -> int:
    said = subprocess.run([node, "--version"], capture_output=True, text=True, check=False).stdout
    major = said.removeprefix("v").partition(".")[0]
    return int(major) if major.isdigit() else 0


def _files(folder: Path, target: str) -> dict[str, str]:
    """Map a folder's files to their paths in the wheel, except hidden, compiled and npm's."""
    return {
        str(path): f"{target}/{path.relative_to(folder).as_posix()}"
        for path in sorted(folder.rglob("*"))
        if path.is_file()
        and not any(part.startswith(".") for part in path.relative_to(folder).parts)
        and "node_modules" not in path.relative_to(folder).parts
        and path.suffix != ".pyc"
    }
