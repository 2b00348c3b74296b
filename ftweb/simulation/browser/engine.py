"""Runs the page's TypeScript (``static/src/simulation``) in an embedded JavaScript engine.

- The engine is QuickJS, or V8 on systems for which QuickJS has no wheel. Under Pyodide it is the
  one that runs Python. All give the same traces.
- Each thread has an engine of its own, since QuickJS has no lock. Python's collector may free a
  page in any thread, so pages are only numbers here, and their own thread closes them later.
"""

from __future__ import annotations

import atexit
import json
import sys
import threading
import weakref
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from functools import cache, partial
from importlib import import_module
from itertools import count
from pathlib import Path
from typing import Any, Final

from ftweb.errors import FtwebError

type Step = Callable[[str, str, str, float, float], str]
"""Takes an event's kind, handle and text, and both clocks. Returns what the page has done."""

_PAGES: Final = """
const pages = new Map();
return (page, kind, handle, text, now, wall) => {
  if (kind === "open page") pages.set(page, simulation.open(handle));
  else if (kind === "close page") pages.delete(page);
  else return pages.get(page)(kind, handle, text, now, wall);
};
"""


class _Engine:
    def __init__(self, script: str) -> None:
        self.script = script
        self._call = _compile(f"(() => {{{script}{_PAGES}}})()")
        self._numbers = count()
        self._unused: list[int] = []

    def open_page(self, seed: int) -> Step:
        while self._unused:
            self._call(self._unused.pop(), "close page")
        number = next(self._numbers)
        self._call(number, "open page", seed)
        step = partial(self._call, number)
        weakref.finalize(step, self._unused.append, number)
        return step


class _Thread(threading.local):
    engine: _Engine | None = None


_thread: Final = _Thread()


@cache
def source() -> str:
    """The runtime as one script."""
    package = Path(__file__).parents[2]
    for folder in (package / "_dist", package.parent / "static" / "dist"):
        if (path := folder / "simulation.js").exists():
            return path.read_text(encoding="utf-8")
    raise FtwebError("The page's code has not been built. Run `make setup`.", code="app_missing")


def load() -> _Engine:
    """This thread's engine. Call it before a schedule, in which any error counts as a violation.

    Raises:
        FtwebError: ``engine_missing``, or ``app_missing`` if the runtime is not built.
    """
    script = source()
    if _thread.engine is None or _thread.engine.script != script:
        _thread.engine = _Engine(script)
    return _thread.engine


def open_page(seed: int) -> Step:
    """Open a page, which only this thread may use."""
    return load().open_page(seed)


def _compile(function: str) -> Any:
    """Turn the text of a JavaScript function into one that Python can call."""
    if sys.platform == "emscripten":
        return import_module("pyodide.code").run_js(function)
    reasons = []
    for compile_in in (_in_quickjs, _in_v8):
        try:
            return compile_in(function)
        except ImportError as error:
            reasons.append(str(error))
    raise FtwebError(
        f"The simulator needs a JavaScript engine ({'; '.join(reasons)}). Run `pip install "
        "quickjs-ng`, which needs a C compiler on some systems.",
        code="engine_missing",
    )


def _in_quickjs(function: str) -> Any:
    return import_module("quickjs").Context().eval(function)


def _in_v8(function: str) -> Any:
    v8 = import_module("py_mini_racer")
    v8.init_mini_racer(ignore_duplicate_init=True)  # on Linux, it crashes in older threads
    with ThreadPoolExecutor() as pool:  # or it would depend on the caller's event loop
        racer = pool.submit(v8.MiniRacer).result()
    atexit.register(racer.close)  # any later, it would wait for a thread that cannot run
    racer.eval(f"const call = {function}")
    # As text, since each argument of a real call costs a trip to V8's thread.
    return lambda *arguments: racer.eval(f"call(...{json.dumps(arguments)})")
