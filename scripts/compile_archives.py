"""Turns archives of Python source into archives of byte code. Runs inside Pyodide.

    node scripts/in_pyodide.mjs scripts/compile_archives.py LEVEL [SOURCE TARGET]…

A source is a wheel, the standard library's zip, or Pyodide's binary. That is only compressed, with
this level of Zstandard. In an archive:

1. ``module.pyc`` replaces ``module.py`` (the sourceless layout). It has an unchecked hash instead
   of a timestamp, so imports check nothing and the build is reproducible.
2. Every entry has the same date and the entries are sorted, and the zip is written by Pyodide's
   own zlib: the output depends on the source alone, not on the machine that built it.
3. The standard library loses docstrings and assertions (level 2, which it is tested with) and
   modules that a tab cannot use (``_left_out``). ftweb loses its docstrings. It and Pyodide's
   stubs of JavaScript's types have annotations only in their classes' fields. Other code keeps
   both. All code has line numbers, but no columns.
4. anyio is not compiled, because its lazy imports read its own source.
5. Wheels keep their data, licences and metadata. The README in the metadata, type stubs and
   ``*.data`` (shell scripts) are dropped. ``RECORD`` is regenerated, without hashes: they do not
   compress, and the lock file has one for the whole wheel.
"""

from __future__ import annotations

import ast
import importlib.util
import itertools
import runpy
import sys
import zipfile
from importlib._bootstrap_external import _code_to_hash_pyc  # type: ignore[attr-defined]
from pathlib import Path

LEFT_OUT_PACKAGES = (
    # They need processes, terminals, raw sockets or another system, or serve development only.
    "__phello__",
    "_pyio",
    "_pyrepl",
    "asyncio/proactor_events",
    "asyncio/windows_events",
    "asyncio/windows_utils",
    "bdb",
    "cProfile",
    "ctypes/macholib",
    "doctest",
    "ftplib",
    "http/server",
    "imaplib",
    "mailbox",
    "multiprocessing",
    "pdb",
    "pickletools",
    "poplib",
    "profile",
    "pstats",
    "pydoc",
    "smtplib",
    "socketserver",
    "sqlite3",  # it has a wheel of its own
    "unittest",
    "wsgiref",
    "xmlrpc",
)
"""Modules and packages of the standard library that are not shipped to tabs: a third of its size,
which every phone would load over the room's Wi-Fi."""

ENCODINGS = (
    *("__init__", "aliases", "ascii", "base64_codec", "charmap", "cp1250", "cp1251", "cp1252"),
    *("cp1253", "cp1254", "cp1257", "cp437", "cp850", "hex_codec", "idna", "iso8859_1"),
    *("iso8859_15", "iso8859_2", "latin_1", "punycode", "raw_unicode_escape", "undefined"),
    *("unicode_escape", "utf_16", "utf_16_be", "utf_16_le", "utf_32", "utf_32_be", "utf_32_le"),
    *("utf_7", "utf_8", "utf_8_sig", "zlib_codec"),
)
"""Encodings that are shipped: Unicode's, and those of text files that a class may bring along. The
other eighty tables are a sixth of the standard library."""

DATE = (1980, 1, 1, 0, 0, 0)

type Function = ast.FunctionDef | ast.AsyncFunctionDef


def _left_out(name: str) -> bool:
    """Whether tabs do without this file of the standard library."""
    stem = name.removesuffix(".py")
    if any(stem == package or stem.startswith(f"{package}/") for package in LEFT_OUT_PACKAGES):
        return True
    folder, _, module = stem.rpartition("/")
    return folder == "encodings" and module not in ENCODINGS


def _strip_scope(scope: ast.Module | ast.ClassDef | Function) -> None:
    """Remove docstrings and annotations, except those that define a class's fields."""
    for statement in scope.body:
        match statement:
            case ast.Expr(value=ast.Constant(value=str()) as docstring):
                docstring.value = ""
            case ast.AnnAssign() if isinstance(scope, ast.Module):
                statement.simple = 0  # so the module does not store it
            case ast.ClassDef():
                _strip_scope(statement)
            case ast.FunctionDef(args=taken) | ast.AsyncFunctionDef(args=taken):
                statement.returns = None
                named = (*taken.posonlyargs, *taken.args, *taken.kwonlyargs)
                for argument in filter(None, (*named, taken.vararg, taken.kwarg)):
                    argument.annotation = None
                _strip_scope(statement)


def _compiled(source: bytes, path: str, *, optimize: int) -> bytes:
    module: bytes | ast.Module = source
    is_own = path.startswith(("site-packages/ftweb/", "site-packages/pyodide_app/"))
    if is_own or path.endswith("/_pyodide/_core_docs.py"):
        module = ast.parse(source, path)
        _strip_scope(module)  # level 2 would drop the assertions too
    code = compile(module, path, "exec", dont_inherit=True, optimize=optimize)
    data: bytes = _code_to_hash_pyc(code, importlib.util.source_hash(source), False)
    return data


def _write(path: Path, files: dict[str, bytes], *, compression: int) -> None:
    with zipfile.ZipFile(path, "w") as archive:
        for name, data in files.items():
            entry = zipfile.ZipInfo(name, DATE)
            entry.compress_type = compression
            entry.external_attr = 0o644 << 16
            archive.writestr(entry, data)


def compile_stdlib(source: Path, target: Path) -> None:
    """Compile the standard library into a zip that Pyodide imports from directly."""
    where = f"/lib/python{sys.version_info.major}{sys.version_info.minor}.zip"
    files = {}
    with zipfile.ZipFile(source) as archive:
        for name in sorted(archive.namelist()):
            if name.endswith(".py") and not _left_out(name):
                files[f"{name}c"] = _compiled(archive.read(name), f"{where}/{name}", optimize=2)
    # Uncompressed, since the bridge sends it with gzip. That is a tenth smaller than a compressed
    # zip, and the browser decompresses faster than Python would at each import.
    _write(target, files, compression=zipfile.ZIP_STORED)


def compile_wheel(source: Path, target: Path) -> None:
    """Compile a wheel for Pyodide to unpack into site-packages."""
    files = {}
    optimize = 2 if "_stdlib-" in target.name else 0  # like the rest of the stdlib
    with zipfile.ZipFile(source) as archive:
        info = next(name for name in archive.namelist() if name.endswith(".dist-info/WHEEL"))
        info = info.removesuffix("WHEEL")
        tag = "-".join(target.stem.split("-")[-3:])
        for name in sorted(archive.namelist()):
            data = archive.read(name)
            if name.startswith(info):
                if name == f"{info}WHEEL":
                    kept = [x for x in data.decode().splitlines() if x and "Tag:" not in x]
                    data = "\n".join([*kept, f"Tag: {tag}", ""]).encode()
                elif name == f"{info}METADATA":
                    data = data.partition(b"\n\n")[0] + b"\n"  # without the README
                elif "licenses/" not in name:
                    continue
            elif name.endswith(("/", ".pyi")) or ".data/" in name:
                continue
            elif name.endswith(".py") and not name.startswith("anyio/"):
                data = _compiled(data, f"site-packages/{name}", optimize=optimize)
                name = f"{name}c"
            files[name] = data
    record = "".join(f"{name},,{len(data)}\n" for name, data in files.items())
    files[f"{info}RECORD"] = f"{record}{info}RECORD,,\n".encode()
    _write(target, files, compression=zipfile.ZIP_DEFLATED)


def main() -> None:
    level, *paths = sys.argv[1:]
    for source, target in itertools.batched(map(Path, paths), 2):
        if source.suffix == ".whl":
            compile_wheel(source, target)
        elif source.suffix == ".zip":
            compile_stdlib(source, target)
        else:
            pack = runpy.run_path("scripts/pack.py")["pack"]
            target.write_bytes(pack(source.read_bytes(), int(level)))


if __name__ == "__main__":
    main()
