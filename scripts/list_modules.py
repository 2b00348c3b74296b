"""Lists every module that a tab can import, one per line. Runs inside Pyodide.

    node scripts/in_pyodide.mjs --runtime FOLDER scripts/list_modules.py FOLDER

It writes ``modules.txt`` there, and ``more_modules.txt`` for a tab that has ``more-stdlib`` too.

It tries to import each module, because some depend on one that is left out. The list comes from
``sys.modules``, so it includes names that have no file, such as ``os.path``.
"""

from __future__ import annotations

import contextlib
import http
import importlib
import io
import pkgutil
import shutil
import site
import sys
import warnings
from collections.abc import Iterator, Sequence
from pathlib import Path


def found(paths: Sequence[str], package: str = "") -> Iterator[str]:
    """The names of all modules below these paths, without importing their packages."""
    for module in pkgutil.iter_modules(paths):
        name = package + module.name
        yield name
        if module.ispkg:
            yield from found([f"{path}/{module.name}" for path in paths], f"{name}.")


def list_modules() -> str:
    http.__path__ = pkgutil.extend_path(http.__path__, "http")  # as in pyodide_app/boot.py
    for name in sorted({*sys.builtin_module_names, *found(sys.path)}):
        if name.endswith("__main__"):
            continue  # a program
        # An import that fails here would fail in an app too. The module "this" prints a poem.
        with contextlib.suppress(Exception), contextlib.redirect_stdout(io.StringIO()):
            importlib.import_module(name)
    return "".join(f"{name}\n" for name in sorted(sys.modules))


def main() -> None:
    warnings.simplefilter("ignore")
    folder = Path(sys.argv[1])
    (folder / "modules.txt").write_text(list_modules(), encoding="ascii")
    (wheel,) = folder.glob("more_stdlib-*.whl")
    shutil.unpack_archive(wheel, site.getsitepackages()[0], "zip")
    importlib.invalidate_caches()
    (folder / "more_modules.txt").write_text(list_modules(), encoding="ascii")


if __name__ == "__main__":
    main()
