"""Installs ``node_modules``, and builds the voting app's ``pages/built`` and the npm package.

``scripts/build_dist.py`` includes these steps. They need no Python package, so ``scripts/setup``
runs them while it installs those.
"""

from __future__ import annotations

import shutil
import subprocess
from pathlib import Path

import licenses
from build_steps import ROOT, WORK, fingerprint, guard_build, is_current, mark_current, say

VOTING = ROOT / "examples" / "voting"
NPM_PACKAGE = WORK / "ftweb.tgz"


def list_typescript_inputs() -> list[Path]:
    """Return the files that the TypeScript runtime and the npm package are built from."""
    paths = [ROOT / "package.json", ROOT / "package-lock.json", *ROOT.glob("tsconfig*.json")]
    for folder in ("src", "scripts", "licenses", "npm"):
        paths += [path for path in (ROOT / "static" / folder).rglob("*") if path.is_file()]
    return paths


def npm(*arguments: str | Path) -> None:
    """Run npm, which is ``npm.cmd`` on Windows. Packages' own scripts would need a shell."""
    command = [shutil.which("npm") or "npm", *arguments, "--ignore-scripts", "--loglevel=error"]
    subprocess.run(command, check=True, cwd=ROOT, stdout=subprocess.DEVNULL)


def install_node_packages() -> None:
    wanted = fingerprint([ROOT / "package.json", ROOT / "package-lock.json"])
    stamp = ROOT / "node_modules" / ".ftweb"
    if not stamp.exists() or stamp.read_text(encoding="ascii") != wanted:
        say("Node packages: node_modules (needs the package registry)")
        npm("ci", "--include=dev", "--prefer-offline")
        stamp.write_text(wanted, encoding="ascii")


def make_voting() -> None:
    """Build the presenter's page of the voting app."""
    sources = [ROOT / "package-lock.json"]
    for folder, inner, names in (VOTING / "web").walk():
        inner[:] = [name for name in inner if name != "node_modules"]
        sources += [folder / name for name in names if not name.startswith(".")]
    wanted = fingerprint(sources)
    if not is_current("voting", wanted, licenses.OF_VOTING):  # the file that is written last
        say("Voting app: the presenter's page")
        subprocess.run(["node", "build.mjs"], check=True, cwd=VOTING / "web")
        (WORK / "voting.stamp").write_text(wanted, encoding="ascii")


def make_npm_package() -> None:
    """Build the package that TypeScript apps install."""
    wanted = fingerprint(list_typescript_inputs())
    if not is_current("npm", wanted, NPM_PACKAGE):
        subprocess.run(["node", "static/scripts/package.mjs"], check=True, cwd=ROOT)
        npm("pack", "--pack-destination", WORK, WORK / "npm")
        next(WORK.glob("ftweb-*.tgz")).replace(NPM_PACKAGE)
        mark_current("npm", wanted)


if __name__ == "__main__":
    with guard_build():
        install_node_packages()
        make_voting()
        make_npm_package()
