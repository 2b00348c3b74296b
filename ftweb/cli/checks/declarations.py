"""``ftweb types``: the TypeScript ``Requests`` interface, from the annotations of an app's
handlers.

- A type is what its values look like as JSON, as msgspec reads them. One that says nothing about
  that, or a reply without an annotation, is ``Json``.
- Aliases and classes keep their names, so they may be recursive or generic.
- This reads annotations itself: ``msgspec.inspect`` refuses recursive aliases and most unions of
  objects, which replies may well be.
"""

from __future__ import annotations

import dataclasses
import datetime
import decimal
import enum
import inspect
import json
import re
import types
import typing
import uuid
from collections.abc import Callable, Collection, Hashable, Iterable, Mapping
from typing import Annotated, Any, Final, Literal, NotRequired, Required, get_args, get_origin

import msgspec

from ftweb.app.api.messages import SOURCE
from ftweb.app.api.server import Server
from ftweb.errors import AppLoadError

HEADING: Final = '// Written by "ftweb types" from the handlers in app.py. Do not edit it.'

JSON: Final = "Json"
_JSON_DECLARED: Final = (
    "export type Json =\n"
    "  null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };"
)

_PLAIN: Final[dict[Any, str]] = {
    None: "null",
    types.NoneType: "null",
    bool: "boolean",
    int: "number",
    float: "number",
    **dict.fromkeys((typing.Never, typing.NoReturn, msgspec.UnsetType), "never"),
    typing.LiteralString: "string",
    **dict.fromkeys((str, bytes, bytearray, uuid.UUID, decimal.Decimal), "string"),
    **dict.fromkeys(
        (datetime.datetime, datetime.date, datetime.time, datetime.timedelta), "string"
    ),
}


def declarations(server: Server) -> str:
    """The text of a TypeScript module that exports ``Requests``.

    Raises:
        AppLoadError: an annotation names something that is not defined at run time.
    """
    writer = _Writer()
    methods = []
    for name, function in server.message_functions.items():
        try:
            methods.append(writer.method(name, function))
        except NameError as error:
            raise AppLoadError(
                f"The types of the handler for {name!r} cannot be read: {error}. Define or import "
                "it at the top level of its module, and not only under TYPE_CHECKING."
            ) from None
    requests = "\n".join(["export interface Requests {", *methods, "}"])
    if not methods:
        requests = "/** No handler has @server.on, so any message may be sent. */\n"
        requests += "export type Requests = unknown;"
    elif server.handler is not None:
        requests = f"/** Without the messages for @server.on_receive. */\n{requests}"
    return "\n\n".join([HEADING, requests, *writer.declared.values()]) + "\n"


class _Writer:
    """Translates annotations, and collects the declarations of the named types in them."""

    def __init__(self) -> None:
        self.declared: dict[str, str] = {}
        self._names: dict[Any, str] = {}

    def method(self, name: str, function: Callable[..., Any]) -> str:
        signature = inspect.signature(function)
        parameters = {key: one for key, one in signature.parameters.items() if key != SOURCE}
        written = {key: one.annotation for key, one in parameters.items()}
        if signature.return_annotation is not signature.empty:
            written["return"] = signature.return_annotation
        hints = typing.get_type_hints(
            types.SimpleNamespace(__annotations__=written),
            getattr(inspect.unwrap(function), "__globals__", {}),
        )
        members = [
            self._member(key, hints[key], required=one.default is one.empty)
            for key, one in parameters.items()
        ]
        sent = f"sent: {_braces(members)}" if members else ""
        summary = " ".join((function.__doc__ or "").strip().split("\n\n")[0].split())
        comment = f"  /** {summary.replace('*/', '* /')} */\n" if summary else ""
        return f"{comment}  {_key(name)}({sent}): {self._type(hints.get('return', Any))};"

    def _member(self, name: str, hint: Any, *, required: bool) -> str:
        return f"{_key(name)}{'' if required else '?'}: {self._type(hint)}"

    def _type(self, hint: Any) -> str:
        origin, arguments = get_origin(hint) or hint, get_args(hint)
        if origin in (Annotated, Required, NotRequired, Final):
            return self._type(arguments[0] if arguments else Any)
        if origin in (typing.Union, types.UnionType):
            return _either(self._type(one) for one in arguments)
        if origin is Literal:
            return _either(_literal(one) for one in arguments)
        if isinstance(origin, typing.NewType):
            return self._type(origin.__supertype__)
        if isinstance(origin, typing.TypeVar):
            return origin.__name__
        if isinstance(origin, typing.TypeAliasType) or _is_record(origin):
            given = [self._type(one) for one in arguments]
            return self._declare(origin) + (f"<{', '.join(given)}>" if given else "")
        if isinstance(origin, Hashable) and origin in _PLAIN:
            return _PLAIN[origin]
        return self._container(origin, arguments) if isinstance(origin, type) else self._json()

    def _container(self, origin: Any, arguments: tuple[Any, ...]) -> str:
        if issubclass(origin, enum.Enum):
            return _either(_literal(one) for one in origin)
        if issubclass(origin, Mapping):
            key, value = arguments if len(arguments) == 2 else (str, Any)
            if get_origin(key) is Literal:
                return f"{{ [key in {self._type(key)}]?: {self._type(value)} }}"
            return f"{{ [key: string]: {self._type(value)} }}"
        if origin is tuple and arguments and ... not in arguments:
            return f"readonly [{', '.join(self._type(one) for one in arguments)}]"
        if issubclass(origin, Collection):
            item = self._type(arguments[0] if arguments else Any)
            return f"readonly {item}[]" if item.isidentifier() else f"readonly ({item})[]"
        return self._json()

    def _json(self) -> str:
        self.declared.setdefault(JSON, _JSON_DECLARED)
        return JSON

    def _declare(self, named: Any) -> str:
        if named in self._names:
            return self._names[named]
        # With a capital, no name is one of TypeScript's own words.
        first: str = named.__name__[0].upper() + named.__name__[1:]
        name, number = first, 1
        while name in (JSON, "Requests", *self._names.values()):
            number += 1
            name = f"{first}{number}"
        self._names[named] = name  # before its parts, which may refer to it
        generic = getattr(named, "__parameters__", ())
        given = ", ".join(f"{one.__name__} = {self._json()}" for one in generic)
        alias = isinstance(named, typing.TypeAliasType)
        body = self._type(named.__value__) if alias else self._record(named)
        self.declared[name] = f"export type {name}{f'<{given}>' if given else ''} = {body};"
        return name

    def _record(self, record: Any) -> str:
        known = {one.__name__: one for one in getattr(record, "__type_params__", ())}
        hints = typing.get_type_hints(record, localns=known or None, include_extras=True)
        fields: list[tuple[str, Any, bool]]
        as_list = False
        if issubclass(record, msgspec.Struct):
            config = record.__struct_config__
            found = msgspec.structs.fields(record)
            fields = [(one.encode_name, hints[one.name], one.required) for one in found]
            if config.tag_field is not None:
                tag: Any = Literal
                fields.insert(0, (config.tag_field, tag[config.tag], True))
            as_list = config.array_like
        elif dataclasses.is_dataclass(record):
            fields = [
                (one.name, hints[one.name], one.default is one.default_factory)  # both MISSING
                for one in dataclasses.fields(record)
            ]
        elif typing.is_typeddict(record):
            fields = [(key, hint, _is_required(record, key, hint)) for key, hint in hints.items()]
        else:
            defaults = record._field_defaults
            fields = [(key, hints.get(key, Any), key not in defaults) for key in record._fields]
            as_list = True
        if as_list:
            items = (self._type(h) if must else f"({self._type(h)})?" for _, h, must in fields)
            return f"readonly [{', '.join(items)}]"
        return _braces([self._member(key, hint, required=must) for key, hint, must in fields])


def _is_record(kind: Any) -> bool:
    return isinstance(kind, type) and (
        issubclass(kind, msgspec.Struct)
        or dataclasses.is_dataclass(kind)
        or typing.is_typeddict(kind)
        or (issubclass(kind, tuple) and hasattr(kind, "_fields"))
    )


def _is_required(record: Any, key: str, hint: Any) -> bool:
    """``__required_keys__`` overlooks ``NotRequired`` in annotations that are strings."""
    origin = get_origin(hint)
    return origin is Required or (origin is not NotRequired and key in record.__required_keys__)


def _literal(value: Any) -> str:
    return json.dumps(value.value if isinstance(value, enum.Enum) else value, ensure_ascii=False)


def _either(choices: Iterable[str]) -> str:
    return " | ".join(one for one in dict.fromkeys(choices) if one != "never") or "never"


def _braces(members: list[str]) -> str:
    return f"{{ {'; '.join(members)} }}" if members else "{ [key: string]: never }"


def _key(name: str) -> str:
    """In an interface, a bare ``new(…)`` would declare a constructor."""
    bare = re.fullmatch(r"[A-Za-z_$][\w$]*", name, re.ASCII) and name != "new"
    return name if bare else _literal(name)
