"""The entry point of every child that runs an app's code (:mod:`.app_process`).

Its arguments are a module of ftweb, a name in that, and the arguments for what has that name. A
function is called, and has its own link to the bridge. A class is that of a job.
"""

from __future__ import annotations

import importlib
import os
import sys
import traceback
from importlib.machinery import PathFinder
from pathlib import Path
from types import ModuleType
from typing import Any, NoReturn

import msgspec

from ftweb.bridge.base.app_process import JOB_FILE, REFUSAL_FILE, RESULT_FILE
from ftweb.bridge.base.escapes import escape_controls
from ftweb.bridge.base.virtual_environment import VirtualEnvironment
from ftweb.errors import FtwebError
from ftweb.tab.patches import apply_patches


def main(module: str, name: str, *arguments: str) -> NoReturn:
    """Do what the arguments say, and end the process without waiting for the app's threads."""
    status = 0
    try:
        entry = getattr(_import_entry(module), name)
        if isinstance(entry, type):
            _do_job(entry, *map(Path, arguments))
        else:
            entry(*arguments)
    except KeyboardInterrupt:  # Ctrl-C reaches the parent too
        status = 130
    except BaseException as error:
        status = error.code if isinstance(error, SystemExit) and type(error.code) is int else 1
        traceback.print_exc()
    finally:
        os._exit(status)


def _import_entry(name: str) -> ModuleType:
    """Import a module with ftweb's own packages. The app then gets its versions of them."""
    venv, before = VirtualEnvironment(Path(sys.prefix)), set(sys.modules)
    if not venv.read_pins():
        return importlib.import_module(name)
    path = sys.path.copy()
    sys.path.sort(key=lambda entry: Path(entry) == venv.packages)
    module = importlib.import_module(name)
    sys.path[:] = path
    tops = {one for one in sys.modules.keys() - before - sys.stdlib_module_names if "." not in one}
    twice = {one for one in tops if PathFinder.find_spec(one, [str(venv.packages)])}
    for one in list(sys.modules):
        if one.partition(".")[0] in twice:
            del sys.modules[one]
    return module


def _do_job(kind: type[Any], folder: Path, scratch: Path) -> None:
    job = msgspec.json.decode((scratch / JOB_FILE).read_bytes(), type=kind)
    try:
        apply_patches(getattr(job, "place", "job"), folder)
        name, result = RESULT_FILE, job.run(folder)
    except FtwebError as error:
        name, result = REFUSAL_FILE, (error.code, escape_controls(error.message))
    (scratch / name).write_bytes(msgspec.json.encode(result))


if __name__ == "__main__":
    main(*sys.argv[1:])
