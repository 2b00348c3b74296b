"""Builds ftweb as one file for this system, with Python inside (CONTRIBUTING.md).

    python scripts/build_standalone.py [FOLDER]

It packs the ftweb that this Python imports: the work tree, or an installed wheel.
"""

from __future__ import annotations

import shutil
import sys
from importlib.util import find_spec
from pathlib import Path
from tempfile import TemporaryDirectory

import licenses
import PyInstaller.__main__
from PyInstaller.building.api import EXE, PYZ
from PyInstaller.building.build_main import Analysis
from PyInstaller.utils.hooks import collect_all, collect_submodules, copy_metadata

import ftweb
from ftweb.bridge.pages.assets import find_runtime
from ftweb.cli.builtin import built_in_apps

PACKAGE = Path(ftweb.__file__).parent

LEFT_OUT = (
    *("ftweb.testing.classroom", "ftweb.testing.plugin", "pytest", "_pytest"),
    *("setuptools", "tkinter", "readline", "attr", "httpx"),
    *("jinja2", "markdown_it", "psutil", "pygments", "yaml"),
)
"""Optional imports that ftweb never reaches. PyInstaller would pack them if they are installed."""


def modules() -> list[str]:
    """What PyInstaller cannot see: ftweb's lazy imports, and all that an app may import."""
    paths = (path.relative_to(PACKAGE.parent) for path in PACKAGE.rglob("[a-z]*.py"))
    ours = [".".join(path.with_suffix("").parts) for path in paths if "_examples" not in path.parts]
    in_tabs = (find_runtime() / "pyodide" / "modules.txt").read_text("ascii").split()
    here = {*sys.stdlib_module_names, "anyio", "idna", "msgspec", "starlette"}
    for_apps = [name for name in in_tabs if name.partition(".")[0] in here and exists(name)]
    return [name for name in ours + for_apps if not name.startswith(("_", *LEFT_OUT))]


def exists(module: str) -> bool:
    """Whether this Python has the module. The Python in tabs is another version."""
    try:
        return find_spec(module) is not None
    except ImportError, ValueError:
        return False


def copy_data(target: Path) -> None:
    """Lay out the data files as the wheel does."""
    hidden = shutil.ignore_patterns(".*", "__pycache__", "node_modules")
    shutil.copytree(find_runtime(), target / "_dist", ignore=hidden)
    shutil.copytree(PACKAGE / "cli" / "typescript", target / "cli" / "typescript")
    shutil.copytree(PACKAGE / "cli/rehearsal/app", target / "cli/rehearsal/app", ignore=hidden)
    for name, app in built_in_apps().items():
        shutil.copytree(app, target / "_examples" / name, ignore=hidden)


def assemble(data: Path) -> None:
    """The body of PyInstaller's spec file. The licences depend on what the analysis finds."""
    engine = "quickjs" if exists("quickjs") else "py_mini_racer"  # the simulator's
    engine_data, engine_binaries, engine_modules = collect_all(engine, include_py_files=False)
    found = Analysis(
        [str(PACKAGE / "cli" / "standalone.py")],
        pathex=[str(PACKAGE.parent)],
        datas=[(str(data), "ftweb"), *copy_metadata("ftweb", recursive=True), *engine_data],
        binaries=engine_binaries,
        # zeroconf is compiled, so its imports cannot be read.
        hiddenimports=modules() + engine_modules + collect_submodules("zeroconf"),
        excludes=list(LEFT_OUT),
    )
    packed = [*found.scripts, *found.pure, *found.binaries]
    notices = data / "LICENSES.txt"
    notices.write_text(
        (find_runtime() / "LICENSES.txt").read_text("utf-8")
        + licenses.of_standalone(
            files={source for _, source, _ in packed if source},
            libraries={source for _, source, kind in packed if kind == "BINARY"},
        ),
        encoding="utf-8",
    )
    more = [("ftweb/LICENSES.txt", str(notices), "DATA"), ("X utf8", None, "OPTION")]
    # direct_url.json names the folder that ftweb was installed from.
    datas = [entry for entry in found.datas if not entry[0].endswith("direct_url.json")]
    EXE(PYZ(found.pure), found.scripts, found.binaries, datas, more, name="ftweb", upx=False)


def main(folder: str = "dist") -> None:
    with TemporaryDirectory() as work:
        data, spec = Path(work) / "data", Path(work) / "ftweb.spec"
        copy_data(data)
        call = f"from __main__ import Path, assemble\nassemble(Path({str(data)!r}))\n"
        spec.write_text(call, encoding="utf-8")
        options = ("--log-level", "WARN", "--distpath", folder, "--workpath", work)
        PyInstaller.__main__.run([str(spec), *options])


if __name__ == "__main__":
    main(*sys.argv[1:])
