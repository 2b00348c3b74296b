"""Builds the baseline's ``pages/built`` into ``build/baseline``, unless they are there.

    .venv/bin/python -m tests.versions.build_pages

Those pages contain other people's code, so the baseline has only ``pages.json``
(``record_pages.py``). A build needs the package registry, and must give the release's very bytes.
"""

import json
import shutil
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.versions.record_pages import hash_files
from tests.versions.releases import BASELINE, PROGRAM_FILES, PROGRAMS, ROOT, unpack_programs

CACHE = ROOT / "build" / "baseline"


def has_built_pages(app: str) -> bool:
    return f"examples/{app}/web/build.mjs" in PROGRAM_FILES


def build_pages(app: str) -> Path:
    """Return the folder of an app's built pages. Build them if they are missing or differ."""
    recorded = json.loads((BASELINE / "pages.json").read_text("utf-8"))[app]
    target = CACHE / app
    if hash_files(target) == recorded["sha256"]:
        return target
    print(f"Pages of the baseline's {app} app (needs the package registry)", file=sys.stderr)
    # Within the work tree, Node would find today's packages too.
    with TemporaryDirectory() as folder:
        root = unpack_programs(Path(folder), "examples/")
        for name, text in recorded["sources"].items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text, "utf-8")
        install_packages(recorded["lock"], root)
        subprocess.run(["node", "build.mjs"], cwd=root / "examples" / app / "web", check=True)
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(root / "examples" / app / "pages" / "built", target)
    if differing := dict(hash_files(target).items() ^ recorded["sha256"].items()):
        raise RuntimeError(f"In {target}, {sorted(differing)} are not what the release had.")
    return target


def install_packages(lock: dict, folder: Path) -> None:
    (folder / "package.json").write_text(json.dumps(lock["packages"][""]))
    (folder / "package-lock.json").write_text(json.dumps(lock))
    shutil.copy(ROOT / ".npmrc", folder)
    flags = ["--include=dev", "--prefer-offline", "--ignore-scripts", "--loglevel=error"]
    subprocess.run(["npm", "ci", *flags], cwd=folder, check=True, stdout=subprocess.DEVNULL)


def main() -> None:
    for app in filter(has_built_pages, PROGRAMS):
        build_pages(app)


if __name__ == "__main__":
    main()
