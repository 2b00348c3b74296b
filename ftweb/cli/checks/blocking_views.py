"""Finds long polls and streams that wait without ``await``, and so hold up all other visitors.

Views run one at a time. A generator that only produces, as for a download, gives way between its
pieces and is left alone. So is whatever awaits, under ASGI.
"""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from typing import Final

_POLLING_SERVERS: Final = re.compile(
    r"flask_socketio\.SocketIO|(socketio|engineio)\.(WSGIApp|Middleware)"
)
_SIGNALS: Final = re.compile(r"threading\.(Event|Condition)|queue\.\w*Queue")
_RESPONSES: Final = re.compile(r"Response$|\b(make_response|response_class|stream_with_context)$")
_WSGI_RESPONSES: Final = re.compile(r"(flask|werkzeug)\.|django\..*StreamingHttpResponse")
_DRAINS: Final = re.compile(r"not .+\.empty\(\)")
_ROUTES: Final = re.compile(r"\.(route|get|post)$")

_HOLDS: Final = "Views run one at a time, so all other visitors wait"

_POLLING_SERVER: Final = (
    f"Socket.IO under WSGI answers by long polls. {_HOLDS} during each, even an idle one. Use "
    "socketio.AsyncServer with socketio.ASGIApp, or let the page ask at intervals."
)
_STREAM: Final = (
    f"This stream waits between its pieces. {_HOLDS} meanwhile. Use an async generator under ASGI, "
    "or let the page ask at intervals."
)
_LONG_POLL: Final = (
    f"This view waits for something to happen. {_HOLDS} meanwhile. Await it in an async view under "
    "ASGI, or answer at once and let the page ask again."
)

type _Function = ast.FunctionDef | ast.AsyncFunctionDef


def find_blocking_views(tree: ast.AST, *, is_wsgi: bool) -> list[tuple[int, str]]:
    """Return each line that holds up other visitors, with the remedy.

    Args:
        is_wsgi: the app is known to run under WSGI, where Django blocks for async code too.
    """
    return sorted(set(_BlockingViews(tree, is_wsgi=is_wsgi).find()))


class _BlockingViews:
    def __init__(self, tree: ast.AST, *, is_wsgi: bool) -> None:
        self._is_wsgi = is_wsgi
        self._nodes = nodes = list(ast.walk(tree))
        self._imported: dict[str, str] = {}
        for node in nodes:
            if isinstance(node, ast.Import | ast.ImportFrom):
                prefix = f"{node.module}." if isinstance(node, ast.ImportFrom) else ""
                self._imported |= {one.asname or one.name: prefix + one.name for one in node.names}
        self._functions = [
            n for n in nodes if isinstance(n, ast.FunctionDef | ast.AsyncFunctionDef)
        ]
        self._signals = {
            self._resolve_name(target)
            for node in nodes
            if isinstance(node, ast.Assign)
            for target, value in zip(_unpack(node.targets[0]), _unpack(node.value), strict=False)
            if _SIGNALS.fullmatch(self._name_call(value))
        }

    def find(self) -> Iterator[tuple[int, str]]:
        streamed = set(self._list_streamed())
        for function in self._functions:
            if isinstance(function, ast.AsyncFunctionDef) and not self._is_wsgi:
                continue
            body = list(_walk_own(function))
            if any(isinstance(node, ast.Yield | ast.YieldFrom) for node in body):
                if function in streamed or self._is_view(function) or _yields_events(body):
                    yield from ((line, _STREAM) for line in self._find_waits(body)[:1])
            elif self._is_view(function):
                yield from ((line, _LONG_POLL) for line in self._find_long_polls(body)[:1])
            yield from ((line, _STREAM) for line in self._find_foreign_event_streams(body))
        for node in self._nodes:
            if isinstance(node, ast.Call) and _POLLING_SERVERS.fullmatch(self._name_call(node)):
                yield node.lineno, _POLLING_SERVER
            elif isinstance(node, ast.ImportFrom) and node.module == "flask_sse":
                yield node.lineno, _STREAM

    def _resolve_name(self, node: ast.AST) -> str:
        """Return a dotted name, with imports resolved."""
        if isinstance(node, ast.Attribute):
            return f"{self._resolve_name(node.value)}.{node.attr}"
        return self._imported.get(node.id, node.id) if isinstance(node, ast.Name) else ""

    def _name_call(self, node: ast.AST) -> str:
        return self._resolve_name(node.func) if isinstance(node, ast.Call) else ""

    def _is_view(self, function: _Function) -> bool:
        """Recognise ``@app.route("/")``, ``def poll(request)`` and a bare WSGI app."""
        first = [one.arg for one in function.args.args if one.arg != "self"][:1]
        is_routed = any(_ROUTES.search(self._name_call(one)) for one in function.decorator_list)
        return is_routed or first in (["request"], ["environ"])

    def _list_streamed(self) -> Iterator[_Function]:
        """Yield the functions whose result a view returns, as in ``Response(rows())``."""
        for view in self._functions:
            for node in _walk_own(view):
                is_returned = isinstance(node, ast.Return) and self._is_view(view)
                if is_returned or _RESPONSES.search(self._name_call(node)):
                    yield from self._find_called(node, view)

    def _find_called(self, node: ast.AST, view: _Function) -> list[_Function]:
        """Return this file's functions that an expression calls. A view's own hide the others."""
        names = {self._name_call(one).removeprefix("self.") for one in ast.walk(node)}
        named = [one for one in self._functions if one.name in names and one is not view]
        return [one for one in named if one in _walk_own(view)] or named

    def _find_waits(self, body: list[ast.AST]) -> list[int]:
        """Return the lines that wait, such as ``sleep(1)``, ``inbox.get()`` or ``bus.listen()``."""
        lines = []
        for call in (node for node in body if isinstance(node, ast.Call)):
            owner, _, method = self._name_call(call).rpartition(".")
            is_bare = not call.args and {one.arg for one in call.keywords} <= {"timeout", "block"}
            if (
                self._is_sleep(call)
                or self._is_signal_wait(call)
                or (method in ("get", "listen") and is_bare and _is_plain_name(owner))
            ):
                lines.append(call.lineno)
        return sorted(lines)

    def _find_long_polls(self, body: list[ast.AST]) -> list[int]:
        """Return the lines such as ``while not news: sleep(1)`` and ``changed.wait(25)``."""
        loops = [node for node in body if isinstance(node, ast.While)]
        looped = [one for loop in loops for one in _walk_own(loop)]
        draining = (loop for loop in loops if _DRAINS.fullmatch(ast.unparse(loop.test)))
        harmless = [one for loop in draining for one in _walk_own(loop)]
        return sorted(
            node.lineno
            for node in body
            if isinstance(node, ast.Call)
            and node not in harmless
            and (self._is_signal_wait(node) or (self._is_sleep(node) and node in looped))
        )

    def _find_foreign_event_streams(self, body: list[ast.AST]) -> Iterator[int]:
        """Yield lines such as ``Response(feed.follow(), mimetype="text/event-stream")``."""
        own = {function.name for function in self._functions}
        for node in body:
            if isinstance(node, ast.Call) and _WSGI_RESPONSES.match(name := self._name_call(node)):
                called = {self._name_call(one).removeprefix("self.") for one in ast.walk(node)}
                is_events = "text/event-stream" in ast.unparse(node)
                blocks = self._is_wsgi or not name.startswith("django.")
                if is_events and blocks and called - {name, ""} and not called & own:
                    yield node.lineno

    def _is_sleep(self, call: ast.Call) -> bool:
        is_zero = [ast.unparse(one) for one in call.args] == ["0"]
        return self._name_call(call).endswith(".sleep") and not is_zero

    def _is_signal_wait(self, call: ast.Call) -> bool:
        owner, _, method = self._name_call(call).rpartition(".")
        gives_up = "False" in ast.unparse(call)  # get(block=False)
        return owner in self._signals and method in ("wait", "wait_for", "get") and not gives_up


def _unpack(node: ast.expr) -> list[ast.expr]:
    return node.elts if isinstance(node, ast.Tuple) else [node]


def _is_plain_name(owner: str) -> bool:
    """Tell ``inbox.get()`` from Django's ``Post.objects.get()`` and ``filter(…).get()``."""
    return bool(owner) and not owner.startswith(".") and not owner.endswith(".objects")


def _yields_events(body: list[ast.AST]) -> bool:
    """Recognise ``yield f"data: {text}\\n\\n"``, whose response may be made in another file."""
    yields = (ast.unparse(node) for node in body if isinstance(node, ast.Yield))
    return any(re.search(r"(['\"]|\\n)(data|event):", text) for text in yields)


def _walk_own(node: ast.AST) -> Iterator[ast.AST]:
    """Yield the nodes inside one, without entering the functions that it defines."""
    for child in ast.iter_child_nodes(node):
        yield child
        if not isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef | ast.Lambda):
            yield from _walk_own(child)
