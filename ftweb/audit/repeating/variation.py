"""Changes, on purpose, what may differ between two devices that run the same handler.

A second process alone would leave much to luck: a set of two has the same order in every other
one, and a clock shows the same minute. So the app's own files are compiled with a hook at each
loop, and at each call that may matter. A hook notes the *site*, and if that is varied:

- a set is walked backwards, or from its second member;
- ``hash()`` and ``id()`` give other numbers;
- the clock is a year ahead, or a year behind. Otherwise it shows the time of the request.

Random numbers are only noted, since they differ anyway (:mod:`.entropy`). Nothing changes that is
alike on all devices, such as the order of a set of small numbers. Libraries have no hooks.
"""

from __future__ import annotations

import ast
import builtins
import os
import random
import sys
import time
from collections.abc import Callable, Collection, Iterator
from datetime import UTC, date
from functools import lru_cache
from types import CodeType, FrameType
from typing import Any, Final, NamedTuple

from ftweb.app.api.transaction import CURRENT
from ftweb.audit.repeating.messages import Cause

TURNS: Final = (1, -1)
"""The two ways to vary a site. What one leaves as it is, the other changes."""

_SHIFT_SECONDS: Final = 400 * 86_400 + 13 * 3_600 + 31 * 60 + 31.5
"""It changes every field of a date."""

_TICK_SECONDS: Final = 0.001
"""The clock advances only when it is read, so two runs agree and a loop that waits for it ends."""

_SMALL: Final = range(2**31 - 1)
"""The numbers that are their own hash on 32 bits too."""

_HOOKS: Final = "__ftweb_variation__"

_WALKING: Final = frozenset(
    {"list", "tuple", "dict", "iter", "enumerate", "zip", "map", "filter", "sum", "str", "repr"}
    | {"join", "format", "extend", "extendleft", "fromkeys", "Counter", "OrderedDict", "deque"}
    | {"chain", "islice", "cycle", "batched", "pairwise", "groupby", "accumulate", "reduce"}
    | {"product", "combinations", "permutations", "zip_longest", "nlargest", "nsmallest"}
    | {"send"}
)
"""Functions of Python and ftweb that walk a set, and neither change nor store it."""

_SORTING: Final = frozenset({"sorted", "min", "max"})
"""They depend on the order only where a key leaves ties."""

_SECONDS: Final = frozenset({"time", "monotonic", "perf_counter", "process_time"})
_CLOCKS: Final = _SECONDS | {f"{name}_ns" for name in _SECONDS}
_FORMATTING: Final = frozenset({"localtime", "gmtime", "ctime", "asctime", "strftime"})
_DATES: Final = frozenset({"now", "utcnow", "today"})
_CHANCE: Final = frozenset(
    {*random.__all__, "urandom", "uuid1", "uuid4", "uuid6", "uuid7", "randbelow", "randbits"}
    | {"token_bytes", "token_hex", "token_urlsafe"}
)
_NAMES: Final = (
    _WALKING | _SORTING | _CLOCKS | _FORMATTING | _DATES | _CHANCE | {"hash", "id", "pop"}
)


class VariableSite(NamedTuple):
    """A line of the app that has used something which may differ."""

    cause: Cause
    what: str
    file: str
    line: int


type SiteFilter = Callable[[VariableSite], bool]


class _ReorderedSet(set[Any]):
    """A copy of a set that is walked in another order."""

    def __init__(self, members: Collection[Any], turn: int) -> None:
        super().__init__(members)
        order = list(members)
        self._order = order[::-1] if turn > 0 else [*order[1:], order[0]]

    def __iter__(self) -> Iterator[Any]:
        return iter(self._order)

    def __repr__(self) -> str:
        return f"{{{repr(self._order)[1:-1]}}}"


class Variation:
    """The hooks that :func:`compile_with_hooks` calls. A process has one.

    Attributes:
        sites: those that were passed since :meth:`begin`, in order.
    """

    def __init__(self) -> None:
        self._origins: dict[str, float] = {"time": 0.0}
        self.begin()
        setattr(builtins, _HOOKS, self)

    def begin(
        self, turn: int = 0, only: SiteFilter | None = None, now: float | None = None
    ) -> None:
        """Vary all sites from now on, or only some. With ``turn`` 0 they are just noted.

        Args:
            now: what the clock shows unless it is varied; by default the real time.
        """
        self.sites: dict[VariableSite, None] = {}
        self._turn, self._only = turn, only
        self._now = time.time() if now is None else now
        self._seeded: list[object] = []

    def _note(self, cause: Cause, what: str, frame: FrameType) -> int:
        """Note a site, and return the turn by which to vary it."""
        site = VariableSite(cause, what, frame.f_code.co_filename, frame.f_lineno)
        self.sites[site] = None
        return self._turn if self._only is None or self._only(site) else 0

    def walk(self, value: Any, frame: FrameType | None = None) -> Any:
        """Return what to loop over in place of a value."""
        if type(value) not in (set, frozenset) or len(value) < 2:
            return value
        if all(isinstance(member, int) and int(member) in _SMALL for member in value):
            return value
        turn = self._note("order", "the set", frame or sys._getframe(1))
        return _ReorderedSet(value, turn) if turn else value

    def call(self, function: Any, /) -> Any:
        """Return what to call in place of a function."""
        name, frame = getattr(function, "__name__", None), sys._getframe(1)
        owner = getattr(function, "__self__", None)
        module = str(getattr(function, "__module__", None) or "builtins").partition(".")[0]
        if not isinstance(name, str) or not (
            module == "ftweb" or module in sys.stdlib_module_names
        ):
            return function
        if name in _WALKING or name in _SORTING:
            return self._wrap_walking(function, frame, needs_key=name in _SORTING)
        if name == "pop" and type(owner) is set:
            return self._wrap_pop(owner, frame)
        # An object's own hash must stay as it is, or no dictionary would find it again.
        if function in (hash, id) and frame.f_code.co_name != "__hash__":
            turn = self._note("hash", f"{name}()", frame)
            return {1: lambda one: function(one) + 1, -1: lambda one: ~function(one)}.get(
                turn, function
            )
        if owner is time or (name in _DATES and isinstance(owner, type) and date in owner.__mro__):
            return self._wrap_clock(function, frame)
        if function is random.Random:
            return self._wrap_generator(frame)
        if name == "seed" and isinstance(owner, random.Random):
            return self._wrap_seed(owner, frame)
        if self._is_chance(function, module, owner):
            self._note("chance", f"{name}()", frame)
        return function

    def _wrap_walking(self, function: Any, frame: FrameType, *, needs_key: bool) -> Any:
        def call(*given: Any, **named: Any) -> Any:
            if not needs_key or (len(given) == 1 and named.get("key")):
                given = tuple([self.walk(one, frame) for one in given])
            if function.__name__ == "send":
                named = {name: self.walk(one, frame) for name, one in named.items()}
            return function(*given, **named)

        return call

    def _wrap_pop(self, members: set[Any], frame: FrameType) -> Any:
        if (other := self.walk(members, frame)) is members:
            return members.pop

        def pop() -> Any:
            members.remove(first := next(iter(other)))
            return first

        return pop

    def _wrap_clock(self, function: Any, frame: FrameType) -> Any:
        name = function.__name__

        def read(*given: Any, **named: Any) -> Any:
            if name in _FORMATTING and len(given) > (name == "strftime"):
                return function(*given)  # it is told the time
            self._now += _TICK_SECONDS
            then = self._now + _SHIFT_SECONDS * self._note("clock", f"{name}()", frame)
            if name in _FORMATTING:
                return function(*given, time.localtime(then) if name[0] in "as" else then)
            if name == "utcnow":
                return function.__self__.fromtimestamp(then, UTC).replace(tzinfo=None)
            if name in _DATES:
                return function.__self__.fromtimestamp(then, *given, **named)
            clock = name.removesuffix("_ns")
            then += self._origins.setdefault(clock, getattr(time, clock)() - time.time())
            return then if clock == name else int(then * 1e9)

        return read if name in _CLOCKS | _FORMATTING | _DATES else function

    def _wrap_generator(self, frame: FrameType) -> Callable[..., random.Random]:
        def make(x: Any = None) -> random.Random:
            if x is None:
                self._note("chance", "Random()", frame)
            self._seeded.append(generator := random.Random(os.urandom(16) if x is None else x))
            return generator

        return make

    def _wrap_seed(self, generator: random.Random, frame: FrameType) -> Callable[..., None]:
        def seed(a: Any = None, version: int = 2) -> None:
            if a is None:
                self._note("chance", "seed()", frame)
            self._seeded.append(generator)
            generator.seed(os.urandom(16) if a is None else a, version)

        return seed

    def _is_chance(self, function: Any, module: str, owner: object) -> bool:
        if isinstance(owner, random.Random):
            current = CURRENT.get()
            is_servers = current is not None and vars(current[1]).get("generator") is owner
            return not (is_servers or owner in self._seeded)
        return function is os.urandom or (
            module in ("uuid", "secrets") and function.__name__ in _CHANCE
        )


class _HookInserter(ast.NodeTransformer):
    def __init__(self, tree: ast.AST) -> None:
        imports = (node for node in ast.walk(tree) if isinstance(node, ast.alias))
        self._names = _NAMES | {one.asname for one in imports if one.name in _NAMES and one.asname}

    def visit(self, node: ast.AST) -> ast.AST:
        self.generic_visit(node)
        match node:
            case ast.Call(func=ast.Name(id=name) | ast.Attribute(attr=name)) if name in self._names:
                node.func = _insert_hook("call", node.func)
            case ast.keyword(
                arg="default_factory" | "factory",
                value=ast.Name(id=name) | ast.Attribute(attr=name),
            ) if name in self._names - _WALKING:
                node.value = _defer_call(node.value)
            case ast.For() | ast.comprehension():
                node.iter = _insert_hook("walk", node.iter)
            case (
                ast.Starred(ctx=ast.Load())
                | ast.YieldFrom()
                | ast.FormattedValue()
                | ast.AugAssign(op=ast.Add())
                | ast.Assign(targets=[ast.Tuple() | ast.List() | ast.Subscript(slice=ast.Slice())])
            ):
                node.value = _insert_hook("walk", node.value)
        return node


def _insert_hook(hook: str, node: ast.expr) -> ast.expr:
    function = ast.Attribute(ast.Name(_HOOKS, ast.Load()), hook, ast.Load())
    return ast.fix_missing_locations(ast.copy_location(ast.Call(function, [node], []), node))


def _defer_call(node: ast.expr) -> ast.expr:
    """Return a function that calls a factory with the hook, since a library would use none."""
    # A default is evaluated in place, so it sees the names of a class too.
    given = ast.arguments([], [], None, [ast.arg("factory")], [node], None, [])
    hooked = _insert_hook("call", ast.copy_location(ast.Name("factory", ast.Load()), node))
    function = ast.Lambda(given, ast.Call(hooked, [], []))
    return ast.fix_missing_locations(ast.copy_location(function, node))


@lru_cache(maxsize=1024)
def _parse_with_hooks(source: bytes) -> ast.Module:
    tree = ast.parse(source)
    _HookInserter(tree).visit(tree)
    return tree


@lru_cache(maxsize=1024)
def compile_with_hooks(source: bytes, file: str) -> CodeType:
    """Compile one of the app's modules so that it calls the process's :class:`Variation`."""
    return compile(_parse_with_hooks(source), file, "exec", dont_inherit=True)
