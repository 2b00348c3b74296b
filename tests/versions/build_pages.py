"""Builds the recorded apps' ``pages/built`` into ``build/versions``, unless they are there.

    .venv/bin/python -m tests.versions.build_pages

Those pages contain other people's code, so a record has only ``pages.json`` (``record_pages.py``).
A build needs the package registry, and must give the very bytes that the release had.
"""

import json
import shutil
import subprocess
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from tempfile import TemporaryDirectory

from tests.versions.record_pages import hash_files
from tests.versions.releases import HERE, PROGRAMS, ROOT, read_checksums, unpack

CACHE = ROOT / "build" / "versions"


def has_built_pages(release: str, app: str) -> bool:
    return f"examples/{app}/web/build.mjs" in read_checksums(release)


def build_pages(release: str, app: str) -> Path:
    """Return the folder of an app's built pages. Build them if they are missing or differ."""
    recorded = json.loads((HERE / release / "pages.json").read_text("utf-8"))[app]
    target = CACHE / release / app
    if hash_files(target) == recorded["sha256"]:
        return target
    print(f"Pages of the {app} app of {release} (needs the package registry)", flush=True)
    # Within the work tree, Node would find today's packages too.
    with TemporaryDirectory() as folder:
        root = unpack(release, Path(folder), "examples/")
        for name, text in recorded["sources"].items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            (root / name).write_text(text, "utf-8")
        install_packages(recorded["lock"], root)
        subprocess.run(["node", "build.mjs"], cwd=root / "examples" / app / "web", check=True)
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(root / "examples" / app / "pages" / "built", target)
    if differing := dict(hash_files(target).items() ^ recorded["sha256"].items()):
        raise RuntimeError(f"In {target}, {sorted(differing)} are not what {release} had.")
    return target


def install_packages(lock: dict, folder: Path) -> None:
    (folder / "package.json").write_text(json.dumps(lock["packages"][""]))
    (folder / "package-lock.json").write_text(json.dumps(lock))
    shutil.copy(ROOT / ".npmrc", folder)
    flags = ["--include=dev", "--prefer-offline", "--ignore-scripts", "--loglevel=error"]
    subprocess.run(["npm", "ci", *flags], cwd=folder, check=True, stdout=subprocess.DEVNULL)


def main() -> None:
    with ThreadPoolExecutor() as pool:
        builds = [pool.submit(build_pages, *one) for one in PROGRAMS if has_built_pages(*one)]
    for build in builds:
        build.result()


if __name__ == "__main__":
    main()
