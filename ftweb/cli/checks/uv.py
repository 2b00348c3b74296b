"""Runs uv, and reads from its errors which package has no wheel for tabs."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import Final

from ftweb.errors import AppLoadError

SHOWN_CHARS: Final = 500

_NO_WHEEL: Final = re.compile(
    r"build `([\w.-]+==[^`]+)`"
    r"|([\w.-]+)(?:\[[^\]]*\])?(?:\{[^}]*\})?(==\S+|[<>!~]\S*)? ha(?:s|ve) no (?:usable )?wheels"
)


class UvError(Exception):
    """uv has failed.

    Attributes:
        reason: its error message.
        conflict: its whole explanation, if no versions fit together; otherwise empty.
        package: the package that has no wheel and cannot be built, with its version if known.
    """

    def __init__(self, stderr: str) -> None:
        last = stderr.strip().rpartition("\n")[2]  # pyodide-build prints a traceback
        self.reason = (stderr.partition("error: ")[2] or last)[:SHOWN_CHARS]
        self.conflict = stderr.partition("No solution found")[2]
        self.package: str | None = None
        if found := _NO_WHEEL.search(" ".join(stderr.split())):
            pin = found[3] or ""
            self.package = found[1] or found[2] + (pin if pin.startswith("==") else "")


def run_uv(
    arguments: Sequence[str],
    *,
    folder: Path,
    wheels: Sequence[str] = (),
    environment: Mapping[str, str] = {},
) -> str:
    """Run uv in a folder, and return its output. It looks for packages in ``wheels`` too.

    Raises:
        UvError: it has failed.
        AppLoadError: it is not installed.
    """
    # uv would break its errors' lines at the width of the terminal.
    environment = {**os.environ, "UV_NO_WRAP": "1", **environment}
    if wheels:
        places = (environment.get("UV_FIND_LINKS"), *wheels)
        environment["UV_FIND_LINKS"] = ",".join(filter(None, places))
    done = subprocess.run(
        [_find_uv(), "--no-progress", "--color", "never", *arguments],
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        encoding="utf-8",
        errors="replace",
        cwd=folder,
        env=environment,
        check=False,
    )
    if done.returncode != 0:
        raise UvError(done.stderr)
    return done.stdout


def _find_uv() -> str:
    """Look for uv beside this Python, which may not be on PATH, and then on PATH."""
    found = shutil.which("uv", path=str(Path(sys.executable).parent)) or shutil.which("uv")
    if found is None:
        raise AppLoadError(
            "The app's packages are fetched with uv, which is not installed: pip install uv",
            code="packages_failed",
        )
    return found
