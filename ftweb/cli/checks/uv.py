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

SHOWN_BUILD_LINES: Final = 4

_BUILD_OUTPUT: Final = re.compile(r"^\s*\[std(?:out|err)\]$", re.MULTILINE)

_ERROR_LINE: Final = re.compile(r"(?:error(?:\[\w+\]| C\d+)?|Exception):", re.IGNORECASE)
"""As compilers and Python write it: ``greenlet.cpp:12:4: error: …``, ``ImportError: …``."""

NO_NETWORK: Final = re.compile(r"Failed to fetch|error sending request|[Nn]etwork .*disabled")

_NO_WHEEL: Final = re.compile(
    r"build `([\w.-]+==[^`]+)`"
    r"|([\w.-]+)(?:\[[^\]]*\])?(?:\{[^}]*\})?(==\S+|[<>!~]\S*)? ha(?:s|ve) no (?:usable )?wheels"
)


class UvError(Exception):
    """uv has failed.

    Attributes:
        reason: its error message. Of a failed build's output it has the first errors and the last.
        is_build_failure: a package's own build has run, and failed.
        lacks_network: an index was not reached.
        conflict: its whole explanation, if no versions fit together; otherwise empty.
        package: the package that has no wheel and cannot be built, with its version if known.
    """

    def __init__(self, stderr: str) -> None:
        head, *output = _BUILD_OUTPUT.split(_cut_to_error(stderr))
        self.reason = head.strip()[:SHOWN_CHARS] + _summarise_build("".join(output))
        self.is_build_failure = bool(output)
        self.lacks_network = NO_NETWORK.search(head) is not None
        self.conflict = stderr.partition("No solution found")[2]
        self.package: str | None = None
        if found := _NO_WHEEL.search(" ".join(stderr.split())):
            pin = found[3] or ""
            self.package = found[1] or found[2] + (pin if pin.startswith("==") else "")


def _cut_to_error(stderr: str) -> str:
    """Return uv's error, or else the last exception of the traceback that pyodide-build prints."""
    if found := re.search(r"\berror: ", stderr):  # not in socket.gaierror
        return stderr[found.end() :]
    exceptions = re.findall(r"(?m)^[\w.]+(?:Error|Exception): .*(?:\n.+)*", stderr)
    return str(exceptions[-1]) if exceptions else stderr.strip().rpartition("\n")[2]


def _summarise_build(output: str) -> str:
    """Return the lines of a build's output that say why it has failed, each on a new line."""
    lines = [line.strip() for line in output.partition("\nhint: ")[0].splitlines() if line.strip()]
    errors = list(dict.fromkeys(filter(_ERROR_LINE.search, lines)))
    shown = errors[: SHOWN_BUILD_LINES - 1] + errors[SHOWN_BUILD_LINES - 1 :][-1:]
    return "".join(f"\n  {line[:SHOWN_CHARS]}" for line in shown or lines[-SHOWN_BUILD_LINES:])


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
