"""Builds ``static/dist/pyodide``: everything that a tab loads to run Python.

    python scripts/build_pyodide.py TARGET_FOLDER

1. Pyodide's own files come from the npm package, unchanged.
2. The standard library is compiled to ``.pyc`` (see ``scripts/compile_archives.py``), because
   compiling it in each tab takes two thirds of a stock boot. The stock archive is shipped too, as
   ``python_stdlib_stock.zip``: the worker boots from it if the compiled one fails.
3. The wheels are compiled too: ftweb without ``NOT_FOR_TABS``, those pinned in
   ``requirements/pyodide.txt``, ``more-stdlib`` for apps with their own packages, and
   ``sqlite-stdlib`` for those with a database.
4. ``ftweb-lock.json`` names just these wheels, with their hashes, so that ``loadPyodide`` loads
   them from the bridge; Pyodide's own lock points to a server on the internet.
5. ``modules.txt`` lists what an app can import in a tab, and ``more_modules.txt`` what its packages
   can. They are for ``ftweb check``; no tab loads them.
6. ``snapshot.bin.zst`` is Python's memory with ftweb imported, and the modules that are not in it.
   Tabs start from this and ``pyodide.asm.wasm.zst``, which they decompress with ``zstd.wasm``. The
   plain binary and the archives above are their fallback.
7. The same inputs give the same bytes. Nothing here needs a network once the wheels of step 3
   are in ``build/wheels``.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import shutil
import subprocess
import sys
import zipfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from pyodide_lock import PyodideLockSpec
from pyodide_lock.utils import add_wheels_to_spec, update_package_sha256

ROOT = Path(__file__).resolve().parent.parent
WORK = ROOT / "build"
STAGE = WORK / "stage"
NPM = ROOT / "node_modules" / "pyodide"
REQUIREMENTS = ROOT / "requirements" / "pyodide.txt"
ZSTD = ROOT / "node_modules" / "zstddec" / "dist" / "zstddec.mjs"
SNAPSHOT_SCRIPT = ROOT / "static" / "scripts" / "snapshot.ts"

ZSTD_LEVEL = "19" if os.environ.get("FTWEB_COMPRESSION") == "best" else "12"
"""``make release`` asks for the best. It saves a standby 0.6 MB, and takes several times longer."""

PLATFORM = "pyemscripten_2026_0_wasm32"
"""PyPI's platform tag for this Pyodide's ABI. Pyodide's lock names the same platform after its
compiler, so the build renames binary wheels."""

NOT_FOR_TABS = (
    "ftweb/__main__.py",
    "ftweb/app/api/describer.py",
    "ftweb/app/api/upgrade.py",
    "ftweb/app/disk/held_threads.py",
    "ftweb/app/disk/late_clean_up.py",
    "ftweb/app/native_lock.py",
    "ftweb/audit/",
    "ftweb/bridge/",
    "ftweb/cli/",
    "ftweb/client/",
    "ftweb/flyweb/manage.py",
    "ftweb/flyweb/prepare.py",
    "ftweb/mdns/",
    "ftweb/native/",
    *(f"ftweb/protocol/{name}.py" for name in ("keys", "proof", "tokens", "whereabouts")),
    *(f"ftweb/rejoin/{name}.py" for name in ("life", "resignation", "verdict")),
    *(f"ftweb/relay/{name}.py" for name in ("balance", "bridge_relay", "disputes", "early")),
    *(f"ftweb/relay/{name}.py" for name in ("host_watch", "invitations", "proof_filter")),
    "ftweb/simulation/",
    "ftweb/testing/",
)
"""Modules that a tab never imports. They would only add to every phone's download."""

MORE_STDLIB = (
    *("_pyrepl", "bdb", "doctest", "http/server", "multiprocessing", "pdb", "pydoc", "smtplib"),
    *("cProfile", "profile", "pstats", "socketserver", "unittest", "wsgiref", "xmlrpc"),
)
"""Modules that web frameworks import eagerly, though a tab can hardly use them."""

SQLITE = ("sqlite3/__init__", "sqlite3/dbapi2", "sqlite3/dump")
"""SQLite itself is in Pyodide's binary."""

WITH_SQLITE = tuple(
    f"ftweb/app/{name}"
    for name in (
        *("api/django_files", "api/django_site", "api/mounting"),
        *("disk/apsw_connections", "disk/btree"),
        *("disk/connections", "disk/raw_connections", "disk/rows", "disk/schema"),
        *("disk/setup", "disk/tables"),
    )
)
"""ftweb's modules that only an app with ``sqlite3`` needs, or one without ``app.py``. They are in
that wheel, to spare others the download."""

NO_PROCESSES = """
class SemLock:
    SEM_VALUE_MAX = 2**31 - 1

    def __init__(self, *args):
        raise OSError("Tabs have no processes, and so no locks between them.")


def sem_unlink(name):
    pass
"""
"""Stands in for ``_multiprocessing``. Without it ``multiprocessing.synchronize`` cannot even be
imported, as Quart does for an annotation."""


def for_tabs(name: str) -> bool:
    """Whether a file, given by its path in the wheel, belongs in the tabs' wheel."""
    return not name.startswith(NOT_FOR_TABS)


def fetch_wheels() -> list[Path]:
    """The pinned wheels of step 3, downloaded once."""
    pins = REQUIREMENTS.read_bytes()
    folder = WORK / "wheels" / hashlib.sha256(pins).hexdigest()[:16]
    if not (folder / "complete").exists():
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        python = _lock_info()["python"].rpartition(".")[0]
        command = [
            *(sys.executable, "-m", "pip", "download", "-qq", "--disable-pip-version-check"),
            *("--no-deps", "--require-hashes", "--only-binary", ":all:", "-d", str(folder)),
            *("--platform", PLATFORM, "--python-version", python),
            *("--implementation", "cp", "--abi", f"cp{python.replace('.', '')}"),
            *("-r", str(REQUIREMENTS)),
        ]
        subprocess.run(command, check=True)
        (folder / "complete").touch()
    return sorted(folder.glob("*.whl"))


def own_wheel(folder: Path) -> Path:
    """Build the project's wheel for tabs, without ``NOT_FOR_TABS`` and ``WITH_SQLITE``."""
    command = [sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", str(folder)]
    environment = {**os.environ, "FTWEB_BUILD": "runtime"}
    subprocess.run(command, check=True, cwd=ROOT, env=environment, capture_output=True)
    (wheel,) = folder.glob("ftweb-*.whl")
    slim = wheel.with_suffix(".slim")
    with zipfile.ZipFile(wheel) as source, zipfile.ZipFile(slim, "w") as target:
        for name in source.namelist():
            if for_tabs(name) and name.removesuffix(".py") not in WITH_SQLITE:
                target.writestr(name, source.read(name))
    return slim.rename(wheel)


def stdlib_wheel(folder: Path, part: str, modules: tuple[str, ...], **added: str) -> Path:
    """Build a wheel of modules from Pyodide's own archive, and of these ``added`` sources."""
    version = _lock_info()["python"]
    info = f"{part}_stdlib-{version}.dist-info"
    wheel = folder / f"{part}_stdlib-{version}-py3-none-any.whl"
    with (
        zipfile.ZipFile(NPM / "python_stdlib.zip") as source,
        zipfile.ZipFile(wheel, "w") as target,
    ):
        for name in source.namelist():
            if name.endswith(".py") and name.removesuffix(".py").startswith(modules):
                target.writestr(name, source.read(name))
        for name, text in added.items():
            target.writestr(f"{name}.py", text)
        target.writestr(
            f"{info}/METADATA", f"Metadata-Version: 2.1\nName: {part}-stdlib\nVersion: {version}\n"
        )
        target.writestr(f"{info}/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\n")
    return wheel


def _lock_info() -> dict[str, str]:
    lock = json.loads((NPM / "pyodide-lock.json").read_text(encoding="utf-8"))
    info: dict[str, str] = lock["info"]
    return info


def _final_name(wheel: Path, info: dict[str, str]) -> str:
    """The file name of a compiled wheel. Its tag names the Python that the byte code needs."""
    name, version, _python, _abi, platform = wheel.stem.split("-")
    minor = "".join(info["python"].split(".")[:2])
    if platform == "any":
        return f"{name}-{version}-py{minor}-none-any.whl"
    return f"{name}-{version}-cp{minor}-cp{minor}-{info['platform']}_{info['arch']}.whl"


def build(target: Path) -> None:
    """Fills ``target``, which must not exist yet."""
    _copy_runtime(target)
    shutil.copyfile(NPM / "python_stdlib.zip", target / "python_stdlib_stock.zip")
    with ThreadPoolExecutor() as pool:
        interpreter = pool.submit(_add_interpreter, target)
        sources = _sources()
        _compile_archives({source: target / source.name for source in sources})
        lock = _lock(sources)
        interpreter.result()
    for package in lock.packages.values():
        update_package_sha256(package, target / package.file_name)
    lock.to_json(target / "ftweb-lock.json", indent=1)
    _describe_distribution(target / "distribution.json")
    wheels = [target / lock.packages[name].file_name for name in ("ftweb", "msgspec")]
    with ThreadPoolExecutor() as pool:
        snapshot = pool.submit(_snapshot, target, wheels)
        in_pyodide("--runtime", _inside(target), "scripts/list_modules.py", _inside(target))
        snapshot.result()
    for path in target.iterdir():
        path.chmod(0o644)  # Pyodide's file system has no umask, and one npm file is executable


def _add_interpreter(target: Path) -> None:
    """Add the compiled standard library and the compressed binary. Both are cached."""
    stdlib, binary = _cached("python_stdlib.zip"), _cached("pyodide.asm.wasm")
    if not (stdlib.exists() and binary.exists()):
        _compile_archives({NPM / "python_stdlib.zip": stdlib, NPM / "pyodide.asm.wasm": binary})
    shutil.copyfile(stdlib, target / "python_stdlib.zip")
    shutil.copyfile(binary, target / "pyodide.asm.wasm.zst")


def _compile_archives(targets: dict[Path, Path]) -> None:
    paths = [_inside(path) for pair in targets.items() for path in pair]
    in_pyodide("scripts/compile_archives.py", ZSTD_LEVEL, *paths)


def _describe_distribution(target: Path) -> None:
    """Write where Pyodide's own packages are, and the hashes of those that are compiled."""
    version = json.loads((NPM / "package.json").read_bytes())["version"]
    (url,) = re.findall(
        r"`(https://[^`]+/v)\$\{\w+\}/full/`", (NPM / "pyodide.mjs").read_text("utf-8")
    )
    listed = json.loads((NPM / "pyodide-lock.json").read_bytes())["packages"]
    packages = {
        name: {key: one[key] for key in ("version", "file_name", "sha256", "depends", "imports")}
        for name, one in listed.items()
        if one["file_name"].endswith("wasm32.whl") or one["package_type"] == "shared_library"
    }
    described = {"url": f"{url}{version}/full/", "packages": packages}
    target.write_text(json.dumps(described), encoding="utf-8")


def build_stock(target: Path) -> None:
    """Build with nothing compiled, as the baseline for ``benchmarks/startup.py``."""
    _copy_runtime(target)
    shutil.copyfile(NPM / "python_stdlib.zip", target / "python_stdlib.zip")
    sources = _sources()
    for source in sources:
        shutil.copyfile(source, target / source.name)
    _lock(sources).to_json(target / "ftweb-lock.json", indent=1)


def _snapshot(target: Path, wheels: list[Path]) -> None:
    """Step 6: take the memory snapshot, and add what a tab needs to restore it."""
    site, script = STAGE / "site", STAGE / "snapshot.mjs"
    for wheel in wheels:
        shutil.unpack_archive(wheel, site, "zip")
    options = {"bundle": True, "format": "esm", "platform": "node", "logLevel": "warning"}
    job = json.dumps({**options, "entryPoints": [str(SNAPSHOT_SCRIPT)], "outfile": str(script)})
    # Not esbuild's command, which is a script or a program, depending on how it was installed.
    bundle = f"require('esbuild').buildSync({job})"
    subprocess.run(["node", "--input-type=commonjs", "--eval", bundle], check=True, cwd=ROOT)
    # Pyodide takes the folder both as a path and as a URL, which must not begin with a drive.
    folder = f"/{target.relative_to(target.anchor).as_posix()}"
    subprocess.run(["node", script, folder, site, ZSTD_LEVEL], check=True, cwd=ROOT)
    (decoder,) = re.findall(rb"AGFzbQ[\w+/=]+", ZSTD.read_bytes())  # "\0asm" in Base64
    (target / "zstd.wasm").write_bytes(base64.b64decode(decoder))
    zipfile.ZipFile(target / "empty.zip", "w").close()


def _copy_runtime(target: Path) -> None:
    target.mkdir(parents=True)
    for name in ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm"):
        shutil.copyfile(NPM / name, target / name)


def _sources() -> list[Path]:
    """Stage all wheels, still uncompiled, under their final names."""
    info = _lock_info()
    shutil.rmtree(STAGE, ignore_errors=True)
    (STAGE / "own").mkdir(parents=True)
    sources = []
    more = stdlib_wheel(STAGE / "own", "more", MORE_STDLIB, _multiprocessing=NO_PROCESSES)
    own = {name: (ROOT / f"{name}.py").read_text("utf-8") for name in WITH_SQLITE}
    sqlite = stdlib_wheel(STAGE / "own", "sqlite", SQLITE, **own)
    for wheel in (own_wheel(STAGE / "own"), more, sqlite, *fetch_wheels()):
        source = STAGE / _final_name(wheel, info)
        shutil.copyfile(wheel, source)
        sources.append(source)
    return sources


def _lock(sources: list[Path]) -> PyodideLockSpec:
    """Lock these wheels. They must be uncompiled: the tool finds import names by ``.py`` files."""
    empty = PyodideLockSpec.from_json(NPM / "pyodide-lock.json")
    empty.packages = {}
    return add_wheels_to_spec(empty, sources, base_path=STAGE)


def _cached(name: str) -> Path:
    """The cache path of what is made from a file of Pyodide, keyed by it and the scripts."""
    key = hashlib.sha256((NPM / name).read_bytes() + ZSTD_LEVEL.encode())
    for script in ("compile_archives.py", "in_pyodide.mjs", "pack.py"):
        key.update((ROOT / "scripts" / script).read_bytes())
    folder = WORK / "stdlib"
    folder.mkdir(parents=True, exist_ok=True)
    return folder / f"{key.hexdigest()[:16]}-{name}"


def _inside(path: Path) -> str:
    return path.relative_to(ROOT).as_posix()


def in_pyodide(*arguments: str) -> None:
    """Runs a script of the work tree inside Pyodide (see ``scripts/in_pyodide.mjs``)."""
    subprocess.run(["node", "scripts/in_pyodide.mjs", *arguments], check=True, cwd=ROOT)


if __name__ == "__main__":
    build(Path(sys.argv[1]).resolve())
