"""Gives messages a member for each row of ``settings.py``."""

from __future__ import annotations

import inspect
from collections.abc import Callable
from typing import TYPE_CHECKING, Annotated, Any, Final, TypedDict

from msgspec import Meta, Struct, defstruct

from rules.settings import SETTINGS, Setting, list_settings


def _make_type(setting: Setting) -> Any:
    """Return what a message may have. A text's length is checked once it has been cleaned."""
    if setting.type in (int, float):
        return Annotated[setting.type, Meta(ge=setting.least, le=setting.most)]
    return setting.type


_TYPES: Final = {name: _make_type(setting) for name, setting in SETTINGS.items()}

if TYPE_CHECKING:

    class SentSettings(Struct):
        """A base for a struct that may have any setting."""

    class ComparedSettings(TypedDict):
        """A base for a dict that may have the settings that concern other classes."""

else:
    SentSettings = defstruct(
        "SentSettings", [(name, one | None, None) for name, one in _TYPES.items()], kw_only=True
    )
    _COMPARED = {name: _TYPES[name] for name in list_settings("meaning", "marking")}
    ComparedSettings = TypedDict("ComparedSettings", _COMPARED, total=False)


def accept_settings[F: Callable[..., Any]](handler: F) -> F:
    """Make each setting an optional member of a handler's message. ``**settings`` gets them."""
    signature = inspect.signature(handler)
    own = [one for one in signature.parameters.values() if one.kind is not one.VAR_KEYWORD]
    members = [
        inspect.Parameter(name, inspect.Parameter.KEYWORD_ONLY, default=None, annotation=one | None)
        for name, one in _TYPES.items()
    ]
    handler.__dict__["__signature__"] = signature.replace(parameters=[*own, *members])
    return handler
