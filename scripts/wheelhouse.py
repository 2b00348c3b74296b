"""Downloads the wheels that ftweb needs to run and to be built, for each Python on this machine.

``tests/packaging`` installs ftweb with them, as a user would, but with no network.

    python scripts/wheelhouse.py FOLDER PYTHON…
"""

from __future__ import annotations

import runpy
import subprocess
import sys
import tomllib
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent


def main() -> None:
    target, *pythons = sys.argv[1:]
    about = tomllib.loads((ROOT / "pyproject.toml").read_text(encoding="utf-8"))
    hook = runpy.run_path(str(ROOT / "hatch_build.py"))
    for python in pythons:
        command = [
            *(sys.executable, "-m", "pip", "--python", python, "download"),
            *("-qq", "--disable-pip-version-check", "--only-binary", ":all:", "-d", target),
            *("-c", str(ROOT / "requirements" / "constraints.txt")),
            *about["project"]["dependencies"],
            *about["build-system"]["requires"],
            *hook["RUNTIME_NEEDS"],
        ]
        subprocess.run(command, check=True)


if __name__ == "__main__":
    main()
