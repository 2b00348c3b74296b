"""Finds the environment variables that a Python file reads, without running it."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator
from string import Template
from typing import Final

from ftweb.cli.checks.python_source import PythonSource

ENV_FILE: Final = ".env"
"""Stands among the names for all that this file sets, as ``load_dotenv()`` reads it."""

NAMED_FILE: Final = "./"
"""Begins a name that is no variable's, but the path of such a file as the source spells it."""

ANY_VARIANT: Final = "./.env.*"
"""Stands among the names for a file whose ending is computed, as in ``f".env.{stage}"``."""

FILE_VALUES: Final = "dotenv_values()"
"""Stands among the names for a call that takes values from an env file, not from variables."""

ANY_NAME: Final = "any name"
"""Stands among the names for a read whose name comes from elsewhere, as in a helper."""

MAY_READ: Final = re.compile(rb"env|config|BaseSettings|expandvars")
"""Every way to read a variable has one of these words."""

ENV_PATH: Final = re.compile(
    r"(?!/)([\w.-]+/)*\.(env|flaskenv)([.-](?!example|sample|template|dist)[\w-]+)*"
)

_VARIABLE_NAME: Final = re.compile(r"[A-Z][A-Z0-9_]+")

_ENVIRON: Final = "os.environ"

_READER: Final = re.compile(
    r"(os\.)?getenv|os\.environ(\.get|\.setdefault)?|env(\.\w+)?|(decouple\.)?config"
)
"""The standard library's ways, and those of django-environ, environs and python-decouple."""

_DEFAULT_NAMES: Final = {
    **dict.fromkeys(("dj_database_url.config", "env.db", "env.db_url"), "DATABASE_URL"),
    **{
        f"env.{kind}{ending}": f"{kind.upper()}_URL"
        for kind in ("cache", "channels", "email", "search")
        for ending in ("", "_url")
    },
}
"""The variables that dj-database-url and django-environ read when a call names none."""

_LOADER: Final = re.compile(r"(.+\.)?(load_dotenv|dotenv_values|read_env)")


def walk_app_code(node: ast.AST) -> Iterator[ast.AST]:
    """Yield a node and all below it, except what runs only in a script."""
    if isinstance(node, ast.If) and re.fullmatch("__name__ == .__main__.", ast.unparse(node.test)):
        return
    yield node
    for child in ast.iter_child_nodes(node):
        yield from walk_app_code(child)


def find_spelled_names(tree: ast.Module) -> Iterator[tuple[int, str]]:
    """Yield each line with a string that may be passed on as a variable's name, and that string.

    A single word, such as the role "EDITOR", counts only as an argument or an item of a loop.
    """
    for node in walk_app_code(tree):
        match node:
            case ast.Call(_, arguments, options):
                values = [*arguments, *(one.value for one in options)]
            case ast.For(iter=items) | ast.comprehension(iter=items):
                values = getattr(items, "elts", [])
            case ast.Constant(str(text)) if "_" in text:
                values = [node]
            case _:
                continue
        for value in values:
            if isinstance(value, ast.Constant) and _VARIABLE_NAME.fullmatch(str(value.value)):
                yield value.lineno, str(value.value)


class VariableReads(PythonSource):
    """The places where a file reads variables, by whatever names it has given to things."""

    def __init__(self, tree: ast.Module) -> None:
        super().__init__(tree)
        self._tree = tree
        self._functions = {one.name for one in tree.body if isinstance(one, ast.FunctionDef)}
        self._texts: dict[str, str] = {}
        """The names that are assigned a string."""
        for node in self._nodes:
            match node:
                case ast.Assign([ast.Name(name)], value) | ast.AnnAssign(ast.Name(name), _, value):
                    if isinstance(value, ast.Constant) and isinstance(value.value, str):
                        self._texts[name] = value.value
                    elif value and (meaning := self._name(value)).startswith("os."):
                        self._imported[name] = meaning

    def _name(self, node: ast.expr) -> str:
        """Return the dotted name. A mapping that is made from the environment has its name."""
        match node:
            case ast.Call(ast.Attribute(original, "copy"), []) | ast.Call(
                ast.Name("dict"), [original]
            ) if self._name(original) == _ENVIRON:
                return _ENVIRON
            case ast.Dict(keys, values) if None in keys and _ENVIRON in map(self._name, values):
                return _ENVIRON
            case ast.BinOp(left, ast.BitOr(), right) if _ENVIRON in map(self._name, (left, right)):
                return _ENVIRON
        return super()._name(node).replace("os.environb", _ENVIRON)

    def _read_text(self, node: ast.expr) -> str:
        """Return the string that a literal or a constant's name stands for; otherwise nothing."""
        match node:
            case ast.Constant(str(text)):
                return text
            case ast.Constant(bytes(data)):
                return data.decode(errors="replace")
        return self._texts.get(node.id, "") if isinstance(node, ast.Name) else ""

    def _read_name(self, node: ast.expr) -> str:
        """Return a variable's name. If only its beginning is known, ``*`` stands for the rest.

        A known ending alone gives nothing: ``*_KEY`` would ask for other programs' secrets.
        """
        match node:
            case ast.JoinedStr(parts):
                texts = [self._read_name(part) or "*" for part in parts]
            case ast.BinOp(left, ast.Add(), right):
                texts = [self._read_name(part) or "*" for part in (left, right)]
            case ast.FormattedValue(value):
                return self._read_name(value)
            case ast.BinOp(template, ast.Mod()) | ast.Call(ast.Attribute(template, "format")):
                texts = [re.sub(r"[%{].*", "*", self._read_text(template))]
            case _:
                return self._read_text(node)
        beginning, rest, _ = "".join(texts).partition("*")
        return beginning and beginning + rest

    def _is_reader(self, node: ast.expr) -> bool:
        if isinstance(node, ast.Name) and node.id in self._functions:
            return False
        # As it is spelled too, since `env` and `config` may come from the app's own settings.
        return any(map(_READER.fullmatch, (self._name(node), ast.unparse(node))))

    def find(self) -> Iterator[tuple[int, str]]:
        """Yield each line that reads a variable, with its name. A name may end in ``*``."""
        for node in walk_app_code(self._tree):
            if isinstance(node, ast.ClassDef):
                yield from _find_settings_fields(node)
            elif isinstance(node, ast.expr):
                yield from ((node.lineno, name) for name in self._list_names(node) if name)

    def _list_names(self, node: ast.expr) -> Iterator[str]:
        match node:
            case ast.Call(func=ast.Attribute(attr="from_prefixed_env"), args=arguments):
                yield f"{next(_list_strings(*arguments, *node.keywords), 'FLASK')}_*"
            case ast.Call(func=reader) if _LOADER.fullmatch(self._name(reader)):
                yield from self._list_loaded(node)
            case ast.Constant(".env."):
                yield ANY_VARIANT
            case ast.Constant(str(path)) if ENV_PATH.fullmatch(path):
                yield NAMED_FILE + path
            case ast.Call(reader, arguments, options) if self._name(reader) in _DEFAULT_NAMES:
                given = [*arguments, *(one.value for one in options if one.arg in ("env", "var"))]
                yield self._read_text(given[0]) if given else _DEFAULT_NAMES[self._name(reader)]
            case ast.Call(reader, [template]) if self._name(reader) == "os.path.expandvars":
                yield from Template(self._read_text(template)).get_identifiers()
            case ast.Call(
                ast.Attribute(ast.Attribute(attr="config"), "update" | "from_mapping"), [source]
            ) if self._name(source) == _ENVIRON:
                yield from (ANY_NAME, "SECRET_KEY")  # the setting that Flask itself must not lack
            case ast.Call(ast.Attribute(ast.Name(), "startswith"), [prefix]):
                if (text := self._read_text(prefix)) and self._is_in_scan(node):
                    yield f"{text}*"
            case (
                ast.Call(func=reader, args=[name, *_])
                | ast.Call(func=reader, keywords=[ast.keyword("key", name), *_])
                | ast.Subscript(value=reader, slice=name, ctx=ast.Load())
                | ast.Compare(name, [ast.In() | ast.NotIn()], [reader])
            ) if self._is_reader(reader):
                yield self._read_name(name) or ANY_NAME

    def _list_loaded(self, call: ast.Call) -> Iterator[str]:
        """Yield the names that stand for a call which reads an env file."""
        yield ENV_FILE
        paths = [*call.args[:1], *(one.value for one in call.keywords if one.arg != "encoding")]
        parts = [one for path in paths for one in ast.walk(path) if isinstance(one, ast.Constant)]
        parts.sort(key=lambda one: (one.lineno, one.col_offset))
        if (path := "/".join(_list_strings(*parts))) and not path.startswith("/"):
            yield NAMED_FILE + path  # as in BASE_DIR / "conf" / ".env"
        around = (one for one in self._around(call) if isinstance(one, ast.expr))
        is_merged = _ENVIRON in map(self._name, around)
        if self._name(call.func).endswith("dotenv_values") and not is_merged:
            yield FILE_VALUES

    def _is_in_scan(self, node: ast.AST) -> bool:
        """Whether a node is in a loop or a comprehension over the environment."""
        loops = (one for one in self._around(node) if isinstance(one, ast.For | ast.comprehension))
        parts = (part for loop in loops for part in ast.walk(loop.iter))
        return any(isinstance(one, ast.expr) and self._name(one) == _ENVIRON for one in parts)


def _find_settings_fields(settings: ast.ClassDef) -> Iterator[tuple[int, str]]:
    """Yield the variables of a class of pydantic-settings: ``secret_key: str = "dev"``."""
    if not any("BaseSettings" in ast.unparse(base) for base in settings.bases):
        return
    options = dict(re.findall(r"(env_\w+)'?\s*[=:]\s*'(\w*)'", ast.unparse(settings)))
    for field in settings.body:
        if isinstance(field, ast.AnnAssign) and isinstance(field.target, ast.Name):
            aliases = (
                one.value
                for one in ast.walk(field)
                if isinstance(one, ast.keyword) and one.arg in ("alias", "validation_alias")
            )
            names = [*_list_strings(*aliases)] or [options.get("env_prefix", "") + field.target.id]
            if delimiter := options.get("env_nested_delimiter"):
                names += [f"{name}{delimiter}*" for name in names]
            yield from ((field.lineno, name.upper()) for name in names)


def _list_strings(*nodes: ast.AST) -> Iterator[str]:
    constants = (one for node in nodes for one in ast.walk(node) if isinstance(one, ast.Constant))
    return (one.value for one in constants if isinstance(one.value, str))
