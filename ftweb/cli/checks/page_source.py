"""Reads the HTML and JavaScript of pages for those who look for mistakes in them."""

from __future__ import annotations

import re
from dataclasses import dataclass
from html.parser import HTMLParser
from typing import Final

_NOT_CODE: Final = re.compile(
    r"""//[^\n]*|/\*.*?(?:\*/|\Z)"""
    r"""|(["'])(?:\\.|(?!\1)[^\\\n])*\1?|(`)(?:\\.|[^\\`])*`?"""
    r"""|(?:(?<=[(,=])|(?<=[(,=] ))(/)(?:\\.|[^\\/\n])+/""",
    re.DOTALL,
)
"""A comment, a text, or a regular expression where most stand."""

_MEMBER: Final = re.compile(r"""\s*(?:([\w$]+)|"([^"\\]*)"|'([^'\\]*)')\s*(:|\Z)""")
_TEXT: Final = re.compile(r""""([^"\\]*)"|'([^'\\]*)'|`([^`\\$]*)`""")


@dataclass(frozen=True, kw_only=True, slots=True, eq=False)
class HtmlTag:
    """A start tag."""

    name: str
    attributes: dict[str, str]
    line: int
    text: str
    form: HtmlTag | None
    """The form around it."""
    fieldsets: tuple[HtmlTag, ...]
    """The fieldsets around it."""

    def locate(self, attribute: str) -> int:
        """Return the line of an attribute."""
        at = re.search(rf"(?<=[\s\"']){re.escape(attribute)}\s*=", self.text, re.IGNORECASE)
        return self.line + self.text.count("\n", 0, at.start() if at else 0)

    def binds(self, attribute: str) -> bool:
        """Return whether Alpine computes an attribute."""
        return f":{attribute}" in self.attributes or f"x-bind:{attribute}" in self.attributes


def is_html(name: str) -> bool:
    return name.lower().endswith((".html", ".htm"))


def is_script(name: str) -> bool:
    return name.lower().endswith((".js", ".mjs"))


def read_tags(text: str) -> list[HtmlTag]:
    """Return the start tags of a page."""
    parser = _TagParser()
    parser.feed(text)
    parser.close()
    return parser.tags


class _TagParser(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.tags: list[HtmlTag] = []
        self._form: HtmlTag | None = None
        self._fieldsets: tuple[HtmlTag, ...] = ()

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: (value or "").strip() for name, value in attrs}
        line, text = self.getpos()[0], self.get_starttag_text() or ""
        self.tags.append(
            HtmlTag(
                name=tag,
                attributes=given,
                line=line,
                text=text,
                form=self._form,
                fieldsets=self._fieldsets,
            )
        )
        if tag == "form":
            self._form = self.tags[-1]
        elif tag == "fieldset":
            self._fieldsets += (self.tags[-1],)

    def handle_endtag(self, tag: str) -> None:
        if tag == "form":
            self._form = None
        elif tag == "fieldset":
            self._fieldsets = self._fieldsets[:-1]


def mask_script(text: str) -> str:
    """Return JavaScript with its comments blanked and its texts filled with quotation marks.

    Everything keeps its position, so what is found in the result can be read from the original.
    """
    return _NOT_CODE.sub(lambda found: ('"' if found.lastindex else " ") * len(found[0]), text)


def read_object(text: str, masked: str, start: int) -> tuple[dict[str, str], bool, int] | None:
    """Read the object literal at a position, if there is one.

    Returns:
        The source of each member's value, whether these are all of its members, and its end.
    """
    if not masked.startswith("{", start):
        return None
    members: dict[str, str] = {}
    depth, is_whole, after = 0, True, start + 1
    for mark in re.compile(r"[\[\]{}(),]").finditer(masked, start):
        depth += (mark[0] in "[{(") - (mark[0] in "]})")
        if depth == 0 or (depth == 1 and mark[0] == ","):
            code = masked[after : mark.start()]
            begins, ends = mark.start() - len(code.lstrip()), after + len(code.rstrip())
            if member := _MEMBER.match(text, begins, ends):
                name = member[1] or member[2] or member[3] or ""
                members[name] = text[member.end() : ends].strip() if member[4] else name
            elif code.strip():  # `...rest` or `[name]: value`, which may replace earlier values
                members, is_whole = dict.fromkeys(members, ""), False
            after = mark.end()
        if depth == 0:
            return members, is_whole, after
    return None


def read_text(source: str) -> str | None:
    """Return the value of an expression that is one plain text, and None for any other."""
    found = _TEXT.fullmatch(source)
    return found and found[found.lastindex or 0]
