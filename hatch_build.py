"""The build hook that decides what goes into a wheel.

1. The normal wheel (``make build``) has the package, the built-in apps (``ftweb/_examples``) and
   the browser runtime with Pyodide (``ftweb/_dist``). So an installed ``ftweb run`` needs neither
   Node nor a network. The build fails if ``static/dist`` is missing.
2. With ``FTWEB_BUILD=runtime`` it has ``pyodide_app`` instead of those two folders.
   ``scripts/build_pyodide.py`` turns this into the wheel that Pyodide loads.
3. An editable install needs neither: it finds ``static/dist`` and ``examples`` in the work tree.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface


class FtwebBuildHook(BuildHookInterface[Any]):
    """Adds what the chosen wheel needs besides the package."""

    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        root = Path(self.root)
        if version == "editable":
            return
        if os.environ.get("FTWEB_BUILD") == "runtime":
            build_data["force_include"][str(root / "pyodide_app")] = "pyodide_app"
            return
        dist = root / "static" / "dist"
        if not (dist / "manifest.json").is_file():
            raise SystemExit(
                "The browser runtime is not built (static/dist/manifest.json is missing). "
                "Run 'make setup' first, then 'make build'."
            )
        build_data["force_include"] |= _files(dist, "ftweb/_dist")
        for app in sorted((root / "examples").glob("*/app.py")):
            name = app.parent.name
            build_data["force_include"] |= _files(app.parent, f"ftweb/_examples/{name}")


def _files(folder: Path, target: str) -> dict[str, str]:
    """Map a folder's files to their paths in the wheel, except hidden and compiled ones."""
    return {
        str(path): f"{target}/{path.relative_to(folder).as_posix()}"
        for path in sorted(folder.rglob("*"))
        if path.is_file()
        and not any(part.startswith(".") for part in path.relative_to(folder).parts)
        and path.suffix != ".pyc"
    }
