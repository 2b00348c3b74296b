"""Writes the baseline's ``pages.json``, for ``record_release.py``.

For each app with built pages, that has their hashes, and what ``build_pages.py`` needs beside the
app to build them again: a part of the release's lock file, and a few of ftweb's own sources.
"""

import hashlib
import json
from pathlib import Path

UNUSED = "@napi-rs/canvas"
"""With this large package pdf.js draws under Node, where a build never runs it."""

RUNTIME_SOURCES = ("static/src/entry/answers.ts", "static/src/answers/*.ts")
"""The voting app's build reads these, through the paths in ``examples/tsconfig.json``."""


def hash_files(folder: Path) -> dict[str, str]:
    return {
        path.relative_to(folder).as_posix(): hashlib.sha256(path.read_bytes()).hexdigest()
        for path in sorted(folder.rglob("*"))
        if path.is_file()
    }


def resolve_package(packages: dict, importer: str, name: str) -> str:
    """Return the path in a lock file at which Node finds a package."""
    while importer and f"{importer}/node_modules/{name}" not in packages:
        importer = importer.rpartition("/node_modules/")[0]
    return f"{importer}/node_modules/{name}".lstrip("/")


def trim_lock(lock: dict, wanted: dict[str, str]) -> dict:
    """Return a lock file with only these packages and their dependencies, and with no URL."""
    packages = {"": {"devDependencies": wanted}}
    pending = [("", name) for name in wanted]
    while pending:
        path = resolve_package(lock["packages"], *pending.pop())
        if path in packages:
            continue
        entry = lock["packages"][path]
        packages[path] = {key: entry[key] for key in entry if key not in ("resolved", "funding")}
        for kind in entry.keys() & {"dependencies", "optionalDependencies"}:
            packages[path][kind] = {
                name: one for name, one in entry[kind].items() if name != UNUSED
            }
            pending += [(path, name) for name in packages[path][kind]]
    return {"lockfileVersion": lock["lockfileVersion"], "packages": dict(sorted(packages.items()))}


def record_pages(checkout: Path, target: Path) -> None:
    lock = json.loads((checkout / "package-lock.json").read_text("utf-8"))
    sources = {
        path.relative_to(checkout).as_posix(): path.read_text("utf-8")
        for pattern in RUNTIME_SOURCES
        for path in sorted(checkout.glob(pattern))
    }
    apps = {}
    for script in sorted(checkout.glob("examples/*/web/build.mjs")):
        app = script.parents[1]
        wanted = json.loads((app / "web" / "package.json").read_text("utf-8"))["devDependencies"]
        hashes = hash_files(app / "pages" / "built")
        apps[app.name] = {"sha256": hashes, "lock": trim_lock(lock, wanted), "sources": sources}
    (target / "pages.json").write_text(json.dumps(apps, indent=1) + "\n", "utf-8")
