"""Typed message handlers, and the sender of a message.

1. A message is an object. Its ``type`` says which function answers it, its other members are the
   function's arguments, by name.
2. msgspec checks them against the function's annotations, strictly: ``"3"`` is not a number. The
   sender of an invalid message is told which member is wrong and what was expected.
3. The author's mistakes are found when the function is decorated, so ``app.py`` fails to import.
"""

from __future__ import annotations

import functools
import inspect
import re
from collections.abc import Callable, Iterable
from dataclasses import dataclass
from types import SimpleNamespace
from typing import Any, Final, get_type_hints

import msgspec
from msgspec import inspect as types

from ftweb.errors import CODES, Refusal

TYPE: Final = "type"
SOURCE: Final = "source"

_BY_NAME: Final = (inspect.Parameter.POSITIONAL_OR_KEYWORD, inspect.Parameter.KEYWORD_ONLY)
_FIELD: Final = re.compile(r"Object (missing required|contains unknown) field `(.*)`", re.DOTALL)
_STEP: Final = re.compile(r"\.([^.\[]+)|\[[^\]]*\]")


@dataclass(frozen=True, kw_only=True, slots=True)
class Source:
    """Who sent a request.

    Attributes:
        client_id: one page load, or one script run.
        device_id: one browser profile: the same after a reload, and in another tab.
        presenter: whether it came with the presenter's token.
        replayed: whether another part of the network has accepted the request already, and it runs
            again because the parts have met. Any device that may host can forge it.
    """

    client_id: str
    device_id: str
    presenter: bool = False
    replayed: bool = False


class MessageHandler:
    """Answers the messages of one type by calling a function.

    Args:
        message_type: the messages' ``type``.
        function: takes their other members by name, and optionally the sender as ``source``.
        presenter: whether only presenters may send them.

    Raises:
        TypeError: the function cannot be called with what is in a message.
        NameError: an annotation names something that is not defined yet.
    """

    def __init__(self, message_type: str, function: Callable[..., Any], *, presenter: bool) -> None:
        functools.update_wrapper(self, function)
        parameters = inspect.signature(function).parameters
        self.function = function
        self._presenter = presenter
        self._takes_source = SOURCE in parameters
        self._members = msgspec.defstruct(
            "Message",
            [
                (name, annotation)
                if parameters[name].default is inspect.Parameter.empty
                else (name, annotation, msgspec.UNSET)  # the function has the default
                for name, annotation in _annotations(function, parameters.values()).items()
            ],
            tag_field=TYPE,
            tag=message_type,
            kw_only=True,
            forbid_unknown_fields=True,
        )
        described = types.type_info(self._members)
        for name in self._members.__struct_fields__:
            if isinstance(_member_type(described, name), types.CustomType):
                raise TypeError(f"`{name}` has a type that nothing in a message can have.")

    @property
    def fields(self) -> tuple[types.Field, ...]:
        """The members that a message may have, beside its ``type``."""
        return getattr(types.type_info(self._members), "fields", ())

    def __call__(self, message: Any, source: Source) -> Any:
        """Call the function.

        Raises:
            Refusal: ``presenters_only``, or ``bad_message`` with what is wrong.
        """
        if self._presenter and not source.presenter:
            raise Refusal("presenters_only", CODES["presenters_only"])
        try:
            members = msgspec.convert(message, self._members, str_keys=True)
        except msgspec.ValidationError as error:
            raise Refusal("bad_message", _explain(str(error), self._members)) from None
        arguments = {
            name: value
            for name in self._members.__struct_fields__
            if (value := getattr(members, name)) is not msgspec.UNSET
        }
        if self._takes_source:
            arguments[SOURCE] = source
        return self.function(**arguments)


def _annotations(
    function: Callable[..., Any], parameters: Iterable[inspect.Parameter]
) -> dict[str, Any]:
    """The resolved type of each parameter that comes from the message."""
    written: dict[str, Any] = {}
    for parameter in parameters:
        name = parameter.name
        if parameter.kind not in _BY_NAME:
            raise TypeError(f"`{parameter}` cannot be given by name, so no message can supply it.")
        if name == TYPE:
            raise TypeError("`type` is what tells messages apart; give the parameter another name.")
        if name == SOURCE:
            continue
        if parameter.annotation is inspect.Parameter.empty:
            raise TypeError(f"`{name}` needs an annotation that says what it is, like {name}: str.")
        written[name] = parameter.annotation
    # Skip the return annotation, which may be defined only for type checkers.
    known = getattr(inspect.unwrap(function), "__globals__", {})
    hints = get_type_hints(SimpleNamespace(__annotations__=written), known, include_extras=True)
    for name, hint in hints.items():
        if hint is Source:
            raise TypeError(f"`{name}` must be called `source` to be given the sender.")
    return hints


# --- validation errors ----------------------------------------------------------------------------


def _explain(error: str, members: type[msgspec.Struct]) -> str:
    """Reword a validation error for the sender.

    Args:
        error: msgspec's message, such as "Expected … - at `$.quiz[0].text`".
    """
    what, _, place = error.partition(" - at `$.")
    place = place.removesuffix("`")
    field = _FIELD.fullmatch(what)
    if field is not None:
        name = f"{place}.{field[2]}" if place else field[2]
        return f"`{name}` is missing." if field[1] == "missing required" else f"Unknown: `{name}`."
    wanted: types.Type | None = types.type_info(members)
    for step in _STEP.finditer(f".{place}"):
        wanted = _member_type(wanted, step[1])
    return f"`{place}` must be {_describe_type(wanted)}."


def _member_type(outer: types.Type | None, name: str | None) -> types.Type | None:
    """The type of a member, or of the items; None if it is not known."""
    if isinstance(outer, types.Metadata):
        return _member_type(outer.type, name)
    if isinstance(outer, types.UnionType):
        return next(filter(None, (_member_type(one, name) for one in outer.types)), None)
    if name is None:
        inner: types.Type | None = getattr(outer, "item_type", getattr(outer, "value_type", None))
        return inner
    fields: tuple[types.Field, ...] = getattr(outer, "fields", ())
    return next((field.type for field in fields if field.encode_name == name), None)


def _describe_type(wanted: types.Type | None) -> str:
    match wanted:
        case types.Metadata():
            text = (wanted.extra_json_schema or {}).get("description")
            return str(text) if text else _describe_type(wanted.type)
        case types.BoolType():
            return "true or false"
        case types.IntType():
            return f"a whole number{_describe_range(wanted)}"
        case types.FloatType():
            return f"a number{_describe_range(wanted)}"
        case types.StrType():
            return f"text{_describe_length(wanted, 'characters')}"
        case types.ListType():
            return f"a list{_describe_length(wanted, 'items')}"
        case types.DictType() | types.TypedDictType() | types.StructType() | types.DataclassType():
            return "an object"
        case types.LiteralType():
            return _join_choices([f"`{value}`" for value in wanted.values])
        case types.UnionType():
            return _join_choices([_describe_type(one) for one in wanted.types])
        case types.NoneType():
            return "null"
    return f"a valid {type(wanted).__name__.removesuffix('Type')}"  # DateTime, UUID and others


def _join_choices(choices: list[str]) -> str:
    *others, last = choices
    return f"{', '.join(others)} or {last}" if others else last


def _describe_range(wanted: types.IntType | types.FloatType) -> str:
    bounds = {
        "at least": wanted.ge,
        "more than": wanted.gt,
        "at most": wanted.le,
        "less than": wanted.lt,
    }
    text = " and ".join(f"{word} {bound}" for word, bound in bounds.items() if bound is not None)
    return f", {text}" if text else ""


def _describe_length(wanted: types.StrType | types.ListType, unit: str) -> str:
    least, most = wanted.min_length, wanted.max_length
    if most is None:
        return f" of {least} or more {unit}" if least else ""
    return f" of {least} to {most} {unit}" if least else f" of up to {most} {unit}"
