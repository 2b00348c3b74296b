"""Finds what an app's Python does that works on a laptop, but fails in a class.

The source cannot tell whether a line is ever reached, or whether a task only reads. So these are
warnings. What stands in a ``try`` that catches the failure is left alone.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Callable, Iterator
from itertools import pairwise
from typing import Final

from ftweb.cli.checks.python_source import PythonSource, parse_python
from ftweb.limits import HANDLER_SECONDS
from ftweb.testing.tab import TASKS

_THREADS: Final = frozenset(
    {"threading.Thread", "threading.Timer", "_thread.start_new_thread"}
    | {"signal.alarm", "signal.setitimer", "sched.scheduler"}
)
_LATER: Final = frozenset({"create_task", "ensure_future", "call_later", "call_at", "call_soon"})
"""Recognised on any object, since an event loop may have any name."""

_OUTGOING: Final = re.compile(
    r"(requests|httpx)\.(get|post|put|patch|delete|request)|urllib\.request\.urlopen"
    r"|smtplib\.SMTP(_SSL)?|socket\.create_connection"
)

_UNREPEATABLE: Final = {
    "server.time()": re.compile(
        r"time\.(time|time_ns|monotonic|localtime|gmtime|ctime|asctime)/0|time\.strftime/1"
        r"|datetime\.date(time)?\.(now|utcnow|today)/\d+"
    ),
    "server.random": re.compile(
        r"random\.(System)?Random/0|uuid\.uuid[147]/\d+"
        r"|(random\.[a-z]\w+|secrets\.(token_\w+|choice|rand\w+)|os\.urandom)/\d+"
    ),
}
"""By what replaces them. A name is followed by its number of arguments, since one may be a seed."""

_DIFFERS: Final = (
    "differs when the laptop runs a handler again (audit=True, docs/reference/checking.md), so its "
    "results could not be checked."
)

_PRINTS: Final = re.compile(
    r"print|pprint\.pprint|(.*log.*)?\.(debug|info|warning|error|exception|critical|log)", re.I
)
"""The owner has no name in ``logging.getLogger().info``."""

_SLEEPS: Final = ("time.sleep", "asyncio.sleep")
_INSTEAD: Final = "Use server.after() or @server.every()."
_CATCH_ALL: Final = frozenset({"Exception", "BaseException"})


def python_mistakes(
    source: bytes, lacks: Callable[[str], bool], *, atomic: bool = True, audits: bool = False
) -> list[tuple[int, str]]:
    """Each mistake's line and remedy.

    Args:
        lacks: says whether tabs lack a module.
        atomic: False for an app that follows gunicorn's rules.
        audits: the laptop checks the app's results, so its handlers must be repeatable.
    """
    tree = parse_python(source)
    if tree is None:
        return []
    file = _File(tree, atomic=atomic)
    return sorted({*file.mistakes(lacks), *(file.find_unrepeatable_calls() if audits else ())})


class _File(PythonSource):
    def __init__(self, tree: ast.Module, *, atomic: bool) -> None:
        super().__init__(tree)
        self._atomic = atomic
        self._threads = _THREADS if atomic else _THREADS - {"threading.Timer"}
        self._instead = _INSTEAD if atomic else "Do the work in a view, or in a threading.Timer."
        self._packages = {name.partition(".")[0] for name in self._imported.values()}

    def mistakes(self, lacks: Callable[[str], bool]) -> Iterator[tuple[int, str]]:
        for node in self._nodes:
            if isinstance(node, ast.Call) and (text := self._of_call(node)):
                yield node.lineno, text
            elif isinstance(node, ast.ClassDef):
                for name in self._threads.intersection(map(self._name, node.bases)):
                    yield node.lineno, f"{name} does not work in a tab. {self._instead}"
            elif isinstance(node, ast.Import | ast.ImportFrom) and self._function(node):
                # Those at the top level are checked by importing the app.
                for name in filter(lacks, _modules(node)):
                    if not self._is_caught(node, "ImportError", "ModuleNotFoundError"):
                        yield node.lineno, f"Tabs have no module {name!r}, so this import fails."

    def find_unrepeatable_calls(self) -> Iterator[tuple[int, str]]:
        """Only in a file with handlers: the others may be tests, or run on the laptop alone."""
        if not any(self._is_handler(node) for node in self._nodes):
            return
        for call in (node for node in self._nodes if isinstance(node, ast.Call)):
            name, arguments = self._name(call.func), len(call.args) + len(call.keywords)
            is_imported = name.partition(".")[0] in self._packages
            for remedy, pattern in _UNREPEATABLE.items():
                differs = is_imported and pattern.fullmatch(f"{name}/{arguments}")
                if differs and not self._is_only_printed(call, set()):
                    yield call.lineno, f"{name}() {_DIFFERS} Use {remedy}."

    def _is_only_printed(self, value: ast.AST, followed: set[str]) -> bool:
        """Return whether a value ends in ``print`` or a log alone, also by way of local names."""
        for outer in self._around(value):
            match outer, self._function(outer):
                case ast.Call(called), _ if _PRINTS.fullmatch(self._name(called)):
                    return True
                case ast.Assign([ast.Name(name)]), function if function:
                    if name in followed:
                        return True
                    followed.add(name)
                    nodes = list(ast.walk(function))
                    return not any(isinstance(n, ast.Global | ast.Nonlocal) for n in nodes) and all(
                        self._is_only_printed(n, followed)
                        for n in nodes
                        if isinstance(n, ast.Name) and n.id == name and isinstance(n.ctx, ast.Load)
                    )
        return False

    def _is_handler(self, node: ast.AST) -> bool:
        """Whether it is a function under one of a server's decorators."""
        if not isinstance(node, ast.FunctionDef | ast.AsyncFunctionDef):
            return False
        marks = (getattr(one, "func", one) for one in node.decorator_list)
        return any(self._name(mark).startswith("server.") for mark in marks)

    def _of_call(self, call: ast.Call) -> str | None:
        name = self._name(call.func)
        method = name.rpartition(".")[2]
        if name in self._threads and not self._is_caught(call, "RuntimeError"):
            return f"{name} does not work in a tab. {self._instead}"
        if not self._atomic:
            is_outgoing = _OUTGOING.fullmatch(name) and self._function(call)
            return (
                f"{name}() fails in a tab, which cannot reach other servers."
                if is_outgoing
                else None
            )
        if method in _LATER and "." in name and not self._is_awaited(call):
            return f"{method}() starts something that nothing here waits for. {TASKS}"
        if name in _SLEEPS and self._sleeps_too_long(call, blocks=name == "time.sleep"):
            return f"{name}() takes too long: a handler has {HANDLER_SECONDS:g} s. {_INSTEAD}"
        return None

    def _is_caught(self, node: ast.AST, *errors: str) -> bool:
        path = [node, *self._around(node)]
        for inner, outer in pairwise(path):
            if isinstance(outer, ast.Try) and inner in outer.body:
                for handler in outer.handlers:
                    if handler.type is None or _names(handler.type) & {*errors, *_CATCH_ALL}:
                        return True
        return False

    def _is_awaited(self, call: ast.Call) -> bool:
        """Whether the task is awaited at once, by its variable, or by its group."""
        names = _names(call.func)
        for outer in self._around(call):
            if isinstance(outer, ast.Await):
                return True
            if isinstance(outer, ast.AsyncWith):
                groups = (item.optional_vars for item in outer.items if item.optional_vars)
                if any(_names(group) & names for group in groups):
                    return True
        parent = self._parents[call]
        kept: set[str] = set()
        if isinstance(parent, ast.Call) and isinstance(parent.func, ast.Attribute):
            kept = _names(parent.func)  # tasks.append(…)
        for outer in self._around(call):
            if isinstance(outer, ast.Assign):
                kept = kept.union(*map(_names, outer.targets))
        nodes = ast.walk(self._function(call) or call)
        return any(isinstance(node, ast.Await) and _names(node) & kept for node in nodes)

    def _sleeps_too_long(self, call: ast.Call, *, blocks: bool) -> bool:
        """A route may await for long, so that counts only under one of a server's decorators."""
        match call.args, self._function(call):
            case [ast.Constant(value=int() | float() as seconds), *_], function if function:
                return seconds >= HANDLER_SECONDS and (blocks or self._is_handler(function))
        return False


def _names(node: ast.AST) -> set[str]:
    return {one.id for one in ast.walk(node) if isinstance(one, ast.Name)}


def _modules(node: ast.Import | ast.ImportFrom) -> list[str]:
    if isinstance(node, ast.Import):
        return [alias.name for alias in node.names]
    return [node.module] if node.module and not node.level else []
