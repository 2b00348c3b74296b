"""Finds the messages in pages that no handler would take.

It is silent about what a page computes, and about unknown types if ``on_receive`` answers those.
"""

from __future__ import annotations

import difflib
import re
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from typing import Final

from ftweb.cli.checks.check import AppFacts, MemberFacts
from ftweb.cli.checks.page_source import (
    HtmlTag,
    is_html,
    is_script,
    mask_script,
    read_object,
    read_tags,
    read_text,
)

MINIFIED_CHARS: Final = 1000
"""A script with a longer line comes from a bundler, and its names say nothing."""

_FIELDS: Final = frozenset({"input", "select", "textarea", "button"})
_SEND: Final = re.compile(r"(?<![\w$.])(?:([\w$.]+?)\??\.)?send\(\s*(?=\{)")
_CONNECTION: Final = re.compile(
    r"([\w$.]+)\s*=\s*await\s+connect\(|\bconnect\([^()]*\)\s*\.then\(\s*(?:async\s*)?\(?([\w$]+)"
)


@dataclass(frozen=True, kw_only=True, slots=True)
class _WrittenValue:
    """What the source shows of a member's value."""

    kind: str = ""
    """``text`` or ``number``, if that is known."""
    text: str | None = None
    is_field: bool = False
    is_sure: bool = True
    """False for a disabled field, which is not sent until something enables it."""


def find_message_mistakes(
    name: str, pages: Mapping[str, str], facts: AppFacts
) -> Iterator[tuple[int, str]]:
    """Yield the line and remedy of each mistake in one of the files in ``pages``."""
    if is_html(name) and "x-send" in pages[name].lower():
        tags = read_tags(pages[name])
        scripts = [text for other, text in pages.items() if is_script(other)]
        for tag in tags:
            if "x-send" in tag.attributes and tag.name in ("form", "button"):
                found = _check_sender(tag, tags, scripts, facts)
                yield from ((tag.locate("x-send"), text) for text in found)
    elif is_script(name) and "send(" in pages[name]:
        yield from _check_script(pages[name], facts)


def _check_sender(
    tag: HtmlTag, tags: list[HtmlTag], scripts: list[str], facts: AppFacts
) -> Iterator[str]:
    """Check a form or button with ``x-send``."""
    message_type, written = tag.attributes["x-send"], tag.attributes.get("x-with", "{}")
    members: dict[str, _WrittenValue] = {}
    is_whole = not tag.binds("x-with")
    for field in [tag] if tag.name == "button" else _list_fields(tag, tags):
        if field.binds("name") or "-" in field.name:  # a custom element may hold fields
            is_whole = False
        elif name := field.attributes.get("name"):
            value = _read_field(field)
            members[name] = value if members.get(name, value) == value else _WrittenValue()
    given = read_object(written, mask_script(written), 0)
    if given is None or given[2] < len(written) or not given[1]:
        members, is_whole = dict.fromkeys(members, _WrittenValue()), False
    if given is not None and given[2] == len(written):
        members |= {name: _read_value(source) for name, source in given[0].items()}
    if tag.name == "form":  # a script may add fields
        for name in facts.requests.get(message_type, {}).keys() - members.keys():
            if any(re.search(rf"""["'`]{re.escape(name)}\\?["'`]""", text) for text in scripts):
                members[name] = _WrittenValue()
    how = "it as a named field, or in x-with" if tag.name == "form" else "it in x-with"
    if tag.form is not None:
        how += ". A button sends no fields: for those, move x-send to the <form>"
    yield from _check_message(message_type, members, facts, how=how if is_whole else None)


def _list_fields(form: HtmlTag, tags: list[HtmlTag]) -> Iterator[HtmlTag]:
    for tag in tags:
        given = tag.attributes
        is_inside = (
            given["form"] == form.attributes.get("id") if "form" in given else tag.form is form
        )
        never_submits = given.get("type", "").lower() in ("button", "reset") or "x-send" in given
        is_field = (tag.name in _FIELDS and not never_submits) or "-" in tag.name
        if is_field and is_inside:
            yield tag


def _read_field(field: HtmlTag) -> _WrittenValue:
    """Follows ``membersOf`` in static/src/alpine/fields.ts."""
    given, kind = field.attributes, "text"
    field_type = given.get("type", "").lower()
    if field_type in ("number", "range") or "data-number" in given:
        kind = "number"
    is_computed = field.binds("type") or field.binds("data-number")
    if is_computed or field_type == "checkbox" or "multiple" in given:
        kind = ""
    is_disabled = "disabled" in given or any(
        "disabled" in one.attributes or one.binds("disabled") for one in field.fieldsets
    )
    return _WrittenValue(kind=kind, is_field=True, is_sure=not is_disabled)


def _read_value(source: str) -> _WrittenValue:
    if (text := read_text(source)) is not None:
        return _WrittenValue(kind="text", text=text)
    # JSON leaves out a member that is undefined.
    is_number = re.fullmatch(r"-?[\d.]+", source)
    return _WrittenValue(kind="number" if is_number else "", is_sure=source != "undefined")


def _check_script(text: str, facts: AppFacts) -> Iterator[tuple[int, str]]:
    """Check each ``connection.send({ type: "…" })``."""
    if max(map(len, text.splitlines())) > MINIFIED_CHARS:
        return
    masked = mask_script(text)
    connections = {"connection"}
    if is_client := "/ftweb/client.js" in text:
        connections |= {found[1] or found[2] for found in _CONNECTION.finditer(masked)}
    for call in _SEND.finditer(masked):
        given = read_object(text, masked, call.end())
        if given is None or not re.match(r"\s*[,)]", masked[given[2] : given[2] + 200]):
            continue
        message_type = read_text(given[0].pop("type", ""))
        if message_type is None:
            continue
        if call[1] in connections:
            members = {name: _read_value(source) for name, source in given[0].items()}
        elif call[1] is None and is_client and _suggest(message_type, facts.requests):
            members = None  # the page's own send() may add and remove members
        else:
            continue
        how = "it to the message" if given[1] else None
        for found in _check_message(message_type, members, facts, how=how):
            yield text.count("\n", 0, call.start()) + 1, found


def _check_message(
    message_type: str,
    members: Mapping[str, _WrittenValue] | None,
    facts: AppFacts,
    *,
    how: str | None,
) -> Iterator[str]:
    """Compare a message with its handler.

    Args:
        members: None if nothing is known of them.
        how: says how to add a member; None if the message may have further ones.
    """
    wanted, quoted = facts.requests.get(message_type), f'"{message_type}"'
    if wanted is None:
        if not facts.takes_any_message:
            advice = _suggest(message_type, facts.requests) or f"Add @server.on({quoted})."
            yield f"No handler answers {quoted}. {advice}"
        return
    if members is None:
        return
    absent = [name for name in wanted if name not in members]
    for name, value in members.items():
        if name in wanted:
            if text := _compare_value(value, wanted[name]):
                yield f"{name} of {quoted} must be {text}"
        elif value.is_sure:
            advice = _suggest(name, absent) or f"It takes {', '.join(wanted) or 'nothing'}."
            yield f"The handler of {quoted} has no parameter {name}. {advice}"
            absent = [one for one in absent if not _suggest(name, [one])]
    for name in absent:
        if how is not None and wanted[name]["required"]:
            yield f"The handler of {quoted} needs {name}, which is not sent. Add {how}."


def _compare_value(value: _WrittenValue, wanted: MemberFacts) -> str | None:
    """Return what a value must be, if it is not that."""
    if (value.kind, wanted["kind"]) == ("text", "number"):
        remedy = 'Give the field type="number" or data-number' if value.is_field else "Unquote it"
        return f"a number, but text is sent. {remedy}."
    if (value.kind, wanted["kind"]) == ("number", "text"):
        return "text, but a number is sent. Annotate the parameter with int or float."
    if wanted["choices"] and value.text is not None and value.text not in wanted["choices"]:
        return f'one of {", ".join(wanted["choices"])}, not "{value.text}".'
    return None


def _suggest(name: str, known: Collection[str]) -> str:
    nearest = difflib.get_close_matches(name, known, n=1)
    return f'Did you mean "{nearest[0]}"?' if nearest else ""
