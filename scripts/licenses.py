"""Collects the licences of what a build contains (docs/reference/versions.md).

The lists come from the builds themselves, so a new dependency needs no entry here. A package
without a licence file stops the build. Texts that packages lack are kept in static/licenses:
Pyodide's, and those of npm packages in its folder npm.
"""

from __future__ import annotations

import json
import os
import platform
import re
import shutil
import subprocess
import sys
import sysconfig
import zipfile
from collections.abc import Iterable, Iterator
from importlib import metadata
from pathlib import Path

ROOT = Path(__file__).resolve().parent.parent
OF_VOTING = ROOT / "examples" / "voting" / "pages" / "built" / "LICENSES.txt"
LICENSE_FILE = re.compile(r"licen[cs]e|copying|notice", re.IGNORECASE)


def section(title: str, texts: Iterable[str]) -> str:
    body = "\n\n".join(text.strip("\n") for text in texts)
    if not body:
        sys.exit(f"ftweb: {title} has no licence file, so it cannot be shipped.")
    return f"\n##### {title} #####\n\n{body}\n\n"


def read(paths: Iterable[Path]) -> list[str]:
    return [path.read_text("utf-8", "replace") for path in sorted(paths) if path.is_file()]


def of_runtime(dist: Path) -> str:
    """The licences for static/dist: the tabs' wheels, the bundled npm packages, and Pyodide."""
    parts = ["The licences of ftweb and of the software that it sends to browsers.\n"]
    for wheel in sorted(dist.glob("pyodide/*.whl")):
        name, version = wheel.name.split("-")[:2]
        if not name.endswith("_stdlib"):  # a part of CPython
            with zipfile.ZipFile(wheel) as archive:
                files = [file for file in archive.namelist() if ".dist-info/licenses/" in file]
                texts = [archive.read(file).decode() for file in files]
            parts.append(section(f"{name} {version}", texts))
    for folder in sorted((ROOT / "build" / "bundled.txt").read_text("utf-8").splitlines()):
        about = json.loads((ROOT / folder / "package.json").read_bytes())
        texts = read(path for path in (ROOT / folder).iterdir() if LICENSE_FILE.match(path.name))
        kept = ROOT / "static" / "licenses" / "npm" / f"{about['name'].replace('/', '+')}.txt"
        parts.append(section(f"{about['name']} {about['version']}", texts or read([kept])))
    parts.append(OF_VOTING.read_text("utf-8"))
    pyodide = json.loads((ROOT / "node_modules" / "pyodide" / "package.json").read_bytes())
    for path in sorted((ROOT / "static" / "licenses").glob("*.txt")):
        parts.append(section(f"{path.stem} (Pyodide {pyodide['version']})", read([path])))
    return "".join(parts)


def of_standalone(*, files: set[str], libraries: set[str]) -> str:
    """The licences for the ``files`` that PyInstaller adds, including shared ``libraries``."""
    python = (
        Path(home) / "LICENSE.txt" for home in (sysconfig.get_path("stdlib"), sys.base_prefix)
    )
    parts = [
        "\nThe standalone file also contains the following.\n",
        section(f"Python {platform.python_version()}", read(python)),
    ]
    # PyInstaller resolves the symbolic links in some of its paths, and not in others.
    files = {os.path.realpath(path) for path in files}
    for package in sorted(metadata.distributions(), key=lambda package: package.name.lower()):
        owned = {os.path.realpath(file.locate()) for file in package.files or ()}
        if package.name != "ftweb" and owned & files:
            parts.append(_python_package(package))
            libraries = {path for path in libraries if os.path.realpath(path) not in owned}
    system = [Path(path) for path in libraries if "python" not in Path(path).name.lower()]
    return "".join([*parts, *_system_libraries(system)])


def _python_package(package: metadata.Distribution) -> str:
    info = [file for file in package.files or () if file.parts[0].endswith(".dist-info")]
    texts = read(Path(file.locate()) for file in info if LICENSE_FILE.search(str(file)))
    lines = set()
    for bill in (file for file in info if "sboms" in file.parts):
        for part in json.loads(bill.read_text()).get("components", []):
            terms = [each.get("expression", "") for each in part.get("licenses", [])]
            lines.add(" ".join(["Built with", part["name"], part.get("version", ""), *terms]))
    return section(f"{package.name} {package.version}", texts) + "\n".join([*sorted(lines), ""])


def _system_libraries(libraries: list[Path]) -> Iterator[str]:
    """Yield Debian's copyright files and the licences they cite. On other systems, only warn."""
    owners = ""
    if libraries and shutil.which("dpkg-query"):
        command = ["dpkg-query", "--search", *(f"*/{path.name}" for path in libraries)]
        owners = subprocess.run(command, capture_output=True, text=True, check=False).stdout
    common: set[str] = set()
    for name in sorted(path.name for path in libraries):
        packages = set(re.findall(rf"^([^:\s]+):.*/{re.escape(name)}$", owners, re.MULTILINE))
        texts = read(Path("/usr/share/doc", package, "copyright") for package in packages)
        if not texts:
            texts = [f"No licence text was found for the system library {name}."]
            print(f"ftweb: {texts[0]} Add it when you pass the file on.", file=sys.stderr)
        common.update(re.findall(r"/usr/share/common-licenses/[\w.-]*\w", "".join(texts)))
        yield section(name, texts)
    for path in sorted(common):
        if texts := read([Path(path)]):
            yield section(path, texts)
