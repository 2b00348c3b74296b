"""Finds what a handler does without any effect, such as changing a copy of the state.

Such code raises nothing, so :mod:`ftweb.app.api.hints` never sees it. It may also be meant, so
these are warnings, and a value that is handed on, as in ``return copy``, is left alone.
"""

from __future__ import annotations

import ast
import re
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import partial
from itertools import pairwise
from typing import Final

from ftweb.app.api.hints import USE_BRACKETS
from ftweb.cli.checks.derived_values import (
    TO_PARTS,
    is_new_container,
    list_inner_names,
    list_operands,
    unpack_value,
    walk_operands,
)
from ftweb.cli.checks.python_source import Function, PythonSource, parse_python

_COPIES: Final = frozenset({"get_state", "public_state", "initial_state"})
_COMMITS: Final = frozenset({"change", "commit_state", "commit_change"})
_HANDLERS: Final = frozenset({"on", "on_receive", "on_join", "on_leave", "job", "every"})

_ADDING: Final = frozenset({"append", "extend", "insert", "update", "add", "setdefault"})
_REMOVING: Final = frozenset({"clear", "pop", "popitem", "popleft", "remove", "discard"})
_CHANGING: Final = _ADDING | _REMOVING | {"reverse", "sort", "appendleft", "subtract", "rotate"}
_STORING: Final = frozenset({"append", "insert", "setdefault"})

_METHODS: Final = frozenset({*dir(dict), *dir(list), *dir(str)})
_BUILT: Final = ast.Dict | ast.List | ast.DictComp | ast.ListComp
_CONTAINERS: Final = frozenset(
    {"dict", "list", "set", "sorted"}
    | {f"collections.{name}" for name in ("Counter", "defaultdict", "deque", "OrderedDict")}
)

_USE_CHANGE: Final = "To change the state, do it inside `with server.change() as state:`."
_ONLY_A_COPY: Final = (
    "This changes only a copy of the state. "
    "Change the `state` that `with server.change() as state:` gives."
)
_DEEP_COPY: Final = (
    "This changes only a copy: on the state, .copy(), + and | copy the items too. "
    "To change the items, use list(…) or dict(…) for .copy(), [*a, *b] for + and {**a, **b} for |."
)
_MEMBER_TYPES: Final = frozenset({"str", "int", "float", "bool", "list", "dict", "Literal"})

type _Mistakes = Iterator[tuple[int, str]]
type _IsOrigin = Callable[[ast.expr | None], bool]
type _Bindings = dict[str, list[ast.expr | None]]
"""What each name is given, or iterates over. None stands for anything else, such as an argument."""


def find_handler_mistakes(source: bytes) -> list[tuple[int, str]]:
    """Return the line and remedy of each mistake in a module of an app."""
    tree = parse_python(source)
    return [] if tree is None else sorted(set(_HandlerSource(tree).find_mistakes()))


class _HandlerSource(PythonSource):
    def __init__(self, tree: ast.Module) -> None:
        super().__init__(tree)
        self._scopes: dict[Function | None, list[ast.AST]] = defaultdict(list)
        self._inner = {name for node in self._nodes for name in list_inner_names(node)}
        for node in self._nodes:
            if node not in self._inner:
                self._scopes[self._function(node)].append(node)
        self._globals = self._list_bindings(None)
        self._servers = {
            name
            for name, values in self._globals.items()
            if any(value and "init_server(" in ast.unparse(value) for value in values)
        }
        self._async = {one.name for one in tree.body if isinstance(one, ast.AsyncFunctionDef)}
        self._first_keys = {
            node.arg if isinstance(node, ast.keyword) else node.value
            for node in self._scopes[None]
            if isinstance(node, ast.keyword | ast.Constant)
        }
        """The keys that the initial state may have."""

    def find_mistakes(self) -> _Mistakes:
        for function, nodes in self._scopes.items():
            bindings = self._list_bindings(function)
            for node in nodes:
                if text := self._explain_statement(node, bindings):
                    yield getattr(node, "lineno", 1), text
            yield from self._find_dotted_members(nodes, bindings)
            if function is not None:
                drafts = _trace_names(bindings, self._is_draft, lambda one: [_find_root(one)])
                yield from self._find_lost_changes(function, bindings, drafts)
                yield from self._find_rebound_drafts(function, bindings)
                yield from self._find_dropped_upgrade(function)
                yield from self._find_member_called_source(function)
                yield from self._find_changes_after_storing(function, drafts)
                yield from self._find_changed_defaults(function, drafts)
                if self._is_handler(function):
                    yield from self._find_changed_globals(function, bindings)

    # --- the mistakes ---------------------------------------------------------------------

    def _explain_statement(self, node: ast.AST, bindings: _Bindings) -> str | None:
        """Explain a forgotten ``@``, ``raise``, ``await`` or ``as``, and other idle statements."""
        match node:
            case ast.Expr(ast.Call(called)) if self._get_member(called) in ("on", "every"):
                return f"This does nothing without @. Write @{ast.unparse(node)} above the def."
            case ast.Expr(ast.Call(called)) if self._name(called).endswith("ftweb.Refusal"):
                return "This refuses nothing. Write `raise` before it."
            case ast.Expr(ast.Call(ast.Name(name))) if name in self._async - bindings.keys():
                return f"{name}() is async, and does not run without await. Write: await {name}(…)"
            case ast.Expr(ast.Compare(ast.Subscript(), [ast.Eq()])):
                return "This only compares. To assign, write = instead of ==."
            case ast.Expr(ast.Call(ast.Name("sorted" | "reversed" as name))):
                method = "sort" if name == "sorted" else "reverse"
                return f"{name}() changes nothing. Assign its result, or use .{method}() on a list."
            case ast.Expr(ast.Attribute(attr=method)) if method in _CHANGING:
                return f"This does nothing without parentheses. Write {ast.unparse(node)}(…)."
            case ast.With(items) if any(
                self._is_draft(one.context_expr) and not one.optional_vars for one in items
            ):
                return f"This block has no name for the state. {_USE_CHANGE}"
            case ast.Attribute(ctx=ast.Store()) if self._get_member(node) == "state":
                return f"server.state is not the state. {_USE_CHANGE}"
        return None

    def _find_dotted_members(self, nodes: list[ast.AST], bindings: _Bindings) -> _Mistakes:
        """Find ``state.ends``."""

        def is_state(value: ast.expr | None) -> bool:
            return self._is_draft(value) or self._is_copy(value)

        states = {name for name, values in bindings.items() if all(map(is_state, values))}
        for node in nodes:
            if isinstance(node, ast.Attribute) and node.attr not in _METHODS:
                owner = node.value
                if self._is_copy(owner) or (_is_among(owner, states) and owner not in self._inner):
                    yield (
                        node.lineno,
                        f"{ast.unparse(node)} fails. {USE_BRACKETS.format(node.attr)}",
                    )

    def _find_member_called_source(self, function: Function) -> _Mistakes:
        """Find ``def recipe(source: str)``, which gets the sender and not a member."""
        if not self._is_handler(function, {"on"}):
            return
        for one in [*function.args.args, *function.args.kwonlyargs]:
            if one.arg == "source" and one.annotation:
                words = set(re.findall(r"\w+", ast.unparse(one.annotation)))
                if words & _MEMBER_TYPES and "Source" not in words:
                    text = "`source` is always the sender, an ftweb.Source."
                    yield one.lineno, f"{text} Give a member of the message another name."

    def _find_lost_changes(
        self, function: Function, bindings: _Bindings, drafts: set[str]
    ) -> _Mistakes:
        """Find changes to what comes from ``server.get_state()``, or from a draft's ``.copy()``."""
        only_reads = self._is_handler(function) and not self._calls_any(function, _COMMITS)
        for line in self._find_changed_copies(function, bindings, self._is_copy, only_reads):
            yield line, _ONLY_A_COPY
        is_deep_copy = partial(_is_deep_copy, drafts=drafts)
        for line in self._find_changed_copies(function, bindings, is_deep_copy, True):
            yield line, _DEEP_COPY

    def _find_changed_copies(
        self, function: Function, bindings: _Bindings, is_copy: _IsOrigin, may_be_misled: bool
    ) -> Iterator[int]:
        """Yield the lines that change a copy, or a value derived from one, in vain.

        Args:
            may_be_misled: whether what is added to a copy was probably meant for the state.
        """
        names = _trace_names(bindings, is_copy, walk_operands)
        changes = [
            (node, root)
            for node in self._scopes[function]
            if (root := self._find_changed_root(node)) is not None
            and any(is_copy(one) or _is_among(one, names) for one in walk_operands(root))
        ]
        roots = {root for _, root in changes}
        reads = [one for one in self._list_reads(function, names) if one not in roots]
        for node, root in changes:
            if _is_change_of_new_container(node, bindings):
                continue
            is_handed_on = any(self._hands_on(one, node, names) for one in reads)
            is_unused = not isinstance(root, ast.Name) or not (
                is_handed_on
                or any(self._can_follow(one, node, self._list_own_loops(one)) for one in reads)
            )
            # Such as `state["count"] += 1`, and then `return state["count"]`.
            is_meant_to_last = may_be_misled and not is_handed_on and _is_adding(node)
            if is_unused or is_meant_to_last:
                yield root.lineno

    def _find_rebound_drafts(self, function: Function, bindings: _Bindings) -> _Mistakes:
        """Find ``state = {}`` in a block, and ``count += 1`` after ``count = state["count"]``."""
        for block in self._scopes[function]:
            for item in block.items if isinstance(block, ast.With) else ():
                if self._is_draft(item.context_expr) and isinstance(item.optional_vars, ast.Name):
                    yield from self._find_rebinding(function, block, item.optional_vars.id)

    def _find_rebinding(self, function: Function, block: ast.AST, state: str) -> _Mistakes:
        places = {state: state}
        is_written = self._calls_any(function, _COMMITS - {"change"})
        nodes = (one for one in ast.walk(block) if self._function(one) is function)
        for node in sorted(nodes, key=_get_position):
            is_written |= _is_among(self._find_changed_root(node), set(places))
            match node:
                case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(
                    ast.Name(name), _, ast.expr() as value
                ):
                    if _is_among(_find_root(value), set(places)):
                        if isinstance(value, ast.Subscript):
                            places.setdefault(name, ast.unparse(value))
                        continue
                case ast.AugAssign(ast.Name(name), _, ast.Constant() as value):
                    pass
                case _:
                    continue
            if name not in places or ast.unparse(value) == "None":
                continue
            is_read = any(self._can_follow(one, node) for one in self._list_reads(function, {name}))
            if not is_read or (name == state and isinstance(value, _BUILT) and not is_written):
                remedy = f"Assign to {places[name]} instead."
                if name == state:
                    remedy = f'Write {name}["key"] = …, or {name}.clear() and {name}.update(…).'
                yield node.lineno, f"This changes only the name {name}, not the state. {remedy}"

    def _find_dropped_upgrade(self, function: Function) -> _Mistakes:
        """Find ``state = {**state, "n": 0}`` in an upgrade that does not return it."""
        if not self._is_handler(function, {"upgrade"}):
            return
        state = [one.arg for one in (*function.args.posonlyargs, *function.args.args)][:1]
        for name, binding, value in self._list_assignments(function):
            if name not in state:
                continue
            is_new = self._is_container(value)  # so that changing it is in vain too
            reads = (
                self._list_uses(function, name) if is_new else self._list_reads(function, {name})
            )
            if not any(self._can_follow(one, binding) for one in reads):
                remedy = f"Change {name} in place, or return the new state."
                yield _get_position(binding)[0], f"This changes only the name {name}. {remedy}"

    def _find_changes_after_storing(self, function: Function, drafts: set[str]) -> _Mistakes:
        """Find ``row["a"] = 9`` after ``state["rows"].append(row)``, which stored a copy."""
        for name, binding, value in self._list_assignments(function):
            if not self._is_plain(value, drafts):
                continue
            uses = self._list_uses(function, name)
            for store in [binding, *self._list_later(binding, name)]:
                if (stored := _find_stored_name(store, name, drafts)) is None:
                    continue
                place = store.targets if isinstance(store, ast.Assign) else []
                again = "".join(
                    f": {name} = {ast.unparse(one)}"
                    for one in place
                    if isinstance(one, ast.Subscript) and self._parents[stored] is store
                )
                for change in self._list_later_changes(store, name):
                    if not any(self._may_see(use, change, binding, stored) for use in uses):
                        text = f"The state holds a copy of {name}, so this change is lost."
                        remedy = f"Store {name} after changing it, or first take it from the state"
                        yield _get_position(change)[0], f"{text} {remedy}{again}."

    def _find_changed_defaults(self, function: Function, drafts: set[str]) -> _Mistakes:
        """Find ``state.get("hands", []).append(1)``, also by way of a name."""
        changes = [
            (node, part)
            for node in self._scopes[function]
            if self._find_changed_root(node) is not None
            for part in _list_owners(node.value if isinstance(node, ast.Expr) else node)
        ]
        for name, binding, value in self._list_assignments(function):
            if _read_default(value) and not any(
                self._is_passed(use) or self._is_tested(use)
                for use in self._list_uses(function, name)
            ):
                changes += [(one, value) for one in self._list_later_changes(binding, name)]
        tests = (node for node in self._scopes[function] if isinstance(node, ast.Compare))
        asked = {(ast.unparse(one.comparators[0]), ast.unparse(one.left)) for one in tests}
        for change, part in changes:
            if not (_is_adding(change) and (found := _read_default(part))):
                continue
            owner, key, default = map(ast.unparse, found)
            is_there = (owner, key) in asked or (
                isinstance(found[1], ast.Constant) and found[1].value in self._first_keys
            )
            if _is_among(_find_root(found[0]), drafts) and not is_there:
                text = f"If {key} is missing, this changes only the default, not the state."
                remedy = f"{owner}.get({key}, {default})".replace(".get(", ".setdefault(")
                yield _get_position(change)[0], f"{text} Use {remedy}."

    def _find_changed_globals(self, function: Function, bindings: _Bindings) -> _Mistakes:
        """Find ``votes[name] = choice`` and ``count += 1`` for a variable of the module."""
        for node in self._scopes[function]:
            match node, self._find_changed_root(node):
                case ast.AugAssign(ast.Name(name)), _ if self._is_declared_global(function, name):
                    pass
                case _, ast.Name(name) if name not in bindings and any(
                    self._is_container(value) for value in self._globals.get(name, ())
                ):
                    pass
                case _:
                    continue
            if "cache" not in name.lower():
                text = f"{name} is a variable of the module, so pages never see this change"
                yield _get_position(node)[0], f"{text}, and the next host lacks it. {_USE_CHANGE}"

    # --- what the source means ------------------------------------------------------------

    def _get_member(self, node: ast.AST | None) -> str:
        """Return ``change`` for ``server.change``, and nothing for what is not a server's."""
        if not isinstance(node, ast.Attribute):
            return ""
        owner = self._name(node.value).rpartition(".")[2]
        return node.attr if owner == "server" or owner in self._servers else ""

    def _is_draft(self, node: ast.expr | None) -> bool:
        return isinstance(node, ast.Call) and self._get_member(node.func) == "change"

    def _is_copy(self, node: ast.expr | None) -> bool:
        return self._get_member(getattr(node, "func", node)) in _COPIES

    def _is_container(self, node: ast.expr | None) -> bool:
        if isinstance(node, ast.Call):
            return self._name(node.func) in _CONTAINERS
        return isinstance(node, _BUILT | ast.Set | ast.SetComp)

    def _is_plain(self, node: ast.expr, drafts: set[str]) -> bool:
        """Return whether a value is surely no draft. A capital letter suggests a TypedDict."""
        match node:
            case ast.Call(ast.Name(name)) if name[0].isupper():
                return True
            case ast.Call(ast.Attribute(attr="copy" | "deepcopy")):
                return True
            case ast.Call(ast.Attribute(owner, "pop")):
                return _is_among(_find_root(owner), drafts)
        return self._is_container(node) or _is_deep_copy(node, drafts)

    def _is_handler(self, function: Function, kinds: Collection[str] = _HANDLERS) -> bool:
        marks = (getattr(one, "func", one) for one in function.decorator_list)
        return any(self._get_member(mark) in kinds for mark in marks)

    def _calls_any(self, function: Function, members: frozenset[str]) -> bool:
        return any(self._get_member(node) in members for node in ast.walk(function))

    def _is_declared_global(self, function: Function, name: str) -> bool:
        nodes = self._scopes[function]
        return any(isinstance(node, ast.Global) and name in node.names for node in nodes)

    def _list_bindings(self, function: Function | None) -> _Bindings:
        bindings: _Bindings = defaultdict(list)
        for node in self._scopes[function]:
            match node:
                case ast.Name(name, ast.Store()):
                    bindings[name].append(self._find_bound_value(node))
                case (
                    ast.arg(name)
                    | ast.MatchAs(name=str(name))
                    | ast.FunctionDef(name)
                    | ast.alias(name)
                ):
                    bindings[name].append(None)
                case ast.Global(names) | ast.Nonlocal(names):
                    for name in names:
                        bindings[name].append(None)
        return dict(bindings)

    def _find_bound_value(self, target: ast.expr) -> ast.expr | None:
        match self._parents[target]:
            case ast.Tuple(targets) as outer:
                return unpack_value(self._find_bound_value(outer), targets.index(target))
            case ast.Assign([_], value) | ast.AnnAssign(value=ast.expr() as value):
                return value
            case ast.withitem(value):
                return value
            case ast.For(iter=items):
                return ast.Subscript(items, ast.Constant(0))
        return None

    def _find_changed_root(self, node: ast.AST) -> ast.expr | None:
        """Return ``a`` for ``a["b"][0] = 1``, ``del a["b"]`` and ``a["b"].append(1)``."""
        match node:
            case ast.Subscript(ctx=ast.Store() | ast.Del()):
                return _find_root(node)
            case ast.Expr(ast.Call(ast.Attribute(owner, method))) if method in _CHANGING:
                return _find_root(owner)
        return None

    def _list_assignments(self, function: Function) -> Iterator[tuple[str, ast.AST, ast.expr]]:
        """Yield each local name that is assigned, with the statement and the value."""
        for node in self._scopes[function]:
            match node, self._parents[node]:
                case ast.Name(name, ast.Store()), (
                    ast.Assign(value=value) | ast.AnnAssign(value=ast.expr() as value)
                ) as statement if not self._is_declared_global(function, name):
                    yield name, statement, value

    def _list_later(self, statement: ast.AST, name: str) -> Iterator[ast.AST]:
        """Yield the nodes that may run after a statement, until a jump or a new value of a name."""
        for inner, outer in pairwise([statement, *self._around(statement)]):
            if isinstance(inner, ast.FunctionDef | ast.AsyncFunctionDef):
                return
            blocks = (getattr(outer, field, []) for field in ("body", "orelse", "finalbody"))
            block = next((one for one in blocks if inner in one), [inner])
            for later in block[block.index(inner) + 1 :]:
                nodes = list(ast.walk(later))
                if isinstance(later, ast.Return | ast.Raise | ast.Continue | ast.Break) or any(
                    isinstance(one, ast.Name) and one.id == name and isinstance(one.ctx, ast.Store)
                    for one in nodes
                ):
                    return
                yield from nodes

    def _list_later_changes(self, statement: ast.AST, name: str) -> list[ast.AST]:
        later = self._list_later(statement, name)
        return [node for node in later if _is_among(self._find_changed_root(node), {name})]

    def _list_reads(self, function: Function, names: set[str]) -> list[ast.Name]:
        found = (node for node in ast.walk(function) if isinstance(node, ast.Name))
        reads = (node for node in found if node.id in names and isinstance(node.ctx, ast.Load))
        return [node for node in reads if node not in self._inner]

    def _list_own_loops(self, read: ast.Name) -> list[ast.AST]:
        """Return the loops around a name that give it a new value in each round."""
        loops = (one for one in self._around(read) if isinstance(one, ast.For))
        return [one for one in loops if any(_is_among(n, {read.id}) for n in ast.walk(one.target))]

    def _list_uses(self, function: Function, name: str) -> list[ast.Name]:
        """Return where a name is read for something else than to change its value."""
        roots = set(map(self._find_changed_root, self._scopes[function]))
        return [read for read in self._list_reads(function, {name}) if read not in roots]

    def _may_see(self, use: ast.Name, change: ast.AST, binding: ast.AST, stored: ast.AST) -> bool:
        """Return whether a use may see a change to the value that ``binding`` made."""
        if use is not stored and self._is_passed(use):
            return True
        statement = next(
            one for one in [change, *self._around(change)] if isinstance(one, ast.stmt)
        )
        if use in ast.walk(statement):
            return False
        return self._can_follow(use, change, renewed=frozenset(self._around(binding)))

    def _is_passed(self, use: ast.Name) -> bool:
        """Return whether a name's whole value goes somewhere else."""
        match self._parents[use]:
            case ast.Subscript() | ast.Attribute() | ast.Compare() | ast.Call(ast.Name("len")):
                return False
        return True

    def _is_tested(self, use: ast.Name) -> bool:
        """Return whether a condition may tell a stored value from an empty default."""
        match self._parents[use]:
            case ast.Compare(ops=[ast.NotIn()]):
                return False
        path = pairwise([use, *self._around(use)])
        return any(inner is getattr(outer, "test", None) for inner, outer in path)

    def _hands_on(self, read: ast.Name, change: ast.AST, names: set[str]) -> bool:
        """Return whether a container that may hold the change is returned, passed or stored."""
        path: ast.expr = read
        while isinstance(outer := self._parents[path], ast.expr) and _find_root(outer) is read:
            path = outer
        derived: ast.AST = read
        for around in self._around(read):
            if derived in list_operands(around):
                derived = around
        match self._parents[derived]:
            case ast.For() | ast.If() | ast.UnaryOp() | ast.Compare(ops=[ast.Is() | ast.IsNot()]):
                return False
            case ast.Call(ast.Name("len") | ast.Attribute(attr="remove" | "index")):
                return False
            case ast.Assign([target]) if _is_among(target, names):
                return False
        if not _is_among(self._find_changed_root(change), {read.id}):
            return True
        return ast.unparse(change).startswith((f"{ast.unparse(path)}[", f"{ast.unparse(path)}."))

    def _can_follow(
        self, read: ast.Name, change: ast.AST, renewed: Collection[ast.AST] = ()
    ) -> bool:
        """Return whether a name may be read after a change: further down, in a loop or later.

        Args:
            renewed: loops that give the name a new value in each round.
        """
        end = getattr(change, "end_lineno", 0), getattr(change, "end_col_offset", 0)
        if _get_position(read) >= end or self._function(read) is not self._function(change):
            return True
        loops = {one for one in self._around(change) if isinstance(one, ast.For | ast.While)}
        loops.difference_update(renewed)
        return any(one in loops or isinstance(one, ast.Lambda) for one in self._around(read))


def _find_root(node: ast.expr | None) -> ast.expr | None:
    """Return ``a`` for ``a["b"].get("c")``."""
    while True:
        match node:
            case ast.Subscript(owner, index) if not isinstance(index, ast.Slice):
                node = owner
            case ast.Call(ast.Attribute(owner, method)) if method in TO_PARTS:
                node = owner
            case _:
                return node


def _list_owners(node: ast.AST) -> Iterator[ast.expr]:
    """Yield ``a.get("b")``, ``a.get`` and ``a`` for ``a.get("b")["c"]``."""
    while isinstance(node, ast.Subscript | ast.Attribute | ast.Call):
        node = node.func if isinstance(node, ast.Call) else node.value
        yield node


def _read_default(node: ast.expr) -> tuple[ast.expr, ast.expr, ast.expr] | None:
    """Return the owner, key and default of ``a.get("b", [])`` or ``a.get("b") or []``."""
    match node:
        case ast.Call(ast.Attribute(owner, "get"), [key, default]) | ast.BoolOp(
            ast.Or(), [ast.Call(ast.Attribute(owner, "get"), [key]), default]
        ) if isinstance(default, _BUILT):
            return owner, key, default
    return None


def _find_stored_name(node: ast.AST, name: str, drafts: set[str]) -> ast.expr | None:
    """Return where a statement puts a name's value into a draft, alone or within a literal."""
    match node:
        case ast.Assign(targets, value):
            places = [one for one in targets if isinstance(one, ast.Subscript)]
            owners, values = [one.value for one in places], [value, *targets]
        case ast.Expr(ast.Call(ast.Attribute(owner, method), [*_, value])) if method in _STORING:
            owners, values = [owner], [value]
        case _:
            return None
    if not any(_is_among(_find_root(one), drafts) for one in owners):
        return None
    values += value.values if isinstance(value, ast.Dict) else getattr(value, "elts", [])
    return next((one for one in values if _is_among(one, {name})), None)


def _trace_names(
    bindings: _Bindings,
    is_origin: _IsOrigin,
    list_roots: Callable[[ast.expr | None], Iterable[ast.expr | None]],
) -> set[str]:
    """Return the names that only ever hold values with such an origin among their roots."""
    names: set[str] = set()
    while more := {
        name
        for name, values in bindings.items()
        if name not in names
        and all(
            any(is_origin(one) or _is_among(one, names) for one in list_roots(value))
            for value in values
        )
    }:
        names |= more
    return names


def _is_among(node: ast.AST | None, names: set[str]) -> bool:
    return isinstance(node, ast.Name) and node.id in names


def _is_adding(change: ast.AST) -> bool:
    """Return whether a change puts something in. Removing and sorting often just shape a reply."""
    match change:
        case ast.Expr(ast.Call(ast.Attribute(attr=method))):
            return method in _ADDING
    return isinstance(getattr(change, "ctx", None), ast.Store)


def _is_deep_copy(node: ast.expr | None, drafts: set[str]) -> bool:
    """Return whether a value is a draft's ``.copy()``, ``+`` or ``|``."""
    match node:
        case ast.Call(ast.Attribute(attr="copy")) | ast.BinOp():
            return any(_is_among(_find_root(one), drafts) for one in list_operands(node))
    return False


def _is_change_of_new_container(change: ast.AST, bindings: _Bindings) -> bool:
    """Return whether a change is like ``rows.pop()`` after ``rows = sorted(…)``, and so meant."""
    match change:
        case ast.Subscript(ast.Name(name)) | ast.Expr(ast.Call(ast.Attribute(ast.Name(name)))):
            return any(map(is_new_container, bindings[name]))
        case ast.Subscript(owner) | ast.Expr(ast.Call(ast.Attribute(owner))):
            return is_new_container(owner)
    return False


def _get_position(node: ast.AST) -> tuple[int, int]:
    return getattr(node, "lineno", 0), getattr(node, "col_offset", 0)
