"""Finds what the pages' Content Security Policy blocks (:func:`ftweb.bridge.pages.assets.policy`).

A browser says so only in its console, and the page just does nothing.
"""

from __future__ import annotations

import re
from html.parser import HTMLParser
from typing import Final

_ELSEWHERE: Final = r"(?:https?:)?//[^\s\"'`),]+"
_IN_CSS: Final = re.compile(rf"(?:url\(|@import)\s*[\"']?({_ELSEWHERE})", re.IGNORECASE)
_IN_SCRIPT: Final = re.compile(rf"\b(?:from|import)\s*\(?\s*[\"']({_ELSEWHERE})")
_COMMENT: Final = re.compile(r"/\*.*?\*/|^[ \t]*//[^\n]*", re.DOTALL | re.MULTILINE)

_RUNS: Final = re.compile(r"|module|importmap|(text|application)/(x-)?(java|ecma)script")
"""The types of ``<script>`` that are not data."""

_EVENT: Final = re.compile(r"on(?!(ce|e|ly|line)$)[a-z]+")
_LOADED: Final = frozenset({"src", "srcset", "poster"})
_LOADED_LINKS: Final = frozenset({"stylesheet", "icon", "preload", "modulepreload", "manifest"})
_FOLLOWED: Final = frozenset({"href", "action", "formaction"})

_TO_CSS: Final = 'Put it in a .css file in pages/, and load that with <link rel="stylesheet">.'
_TO_LISTENER: Final = "Use Alpine's @{event} (docs/pages.md), or addEventListener in a .js file."


def page_mistakes(name: str, content: bytes) -> list[tuple[int, str]]:
    """Each blocked thing's line and remedy, in one file of ``pages/``."""
    kind = name.rpartition(".")[2].lower()
    if kind not in ("html", "htm", "css", "js", "mjs"):
        return []
    text = content.decode(errors="replace")
    if kind.startswith("htm"):
        page = _PageParser()
        page.feed(text)
        page.close()
        return page.found
    text = _COMMENT.sub(lambda comment: "\n" * comment[0].count("\n"), text)
    return [
        (text.count("\n", 0, match.start()) + 1, _from_elsewhere(match[1]))
        for match in (_IN_CSS if kind == "css" else _IN_SCRIPT).finditer(text)
    ]


def _from_elsewhere(address: str) -> str:
    return f"{address!a:.80} is blocked: pages load nothing from other sites. Copy it into pages/."


class _PageParser(HTMLParser):
    def __init__(self) -> None:
        super().__init__()
        self.found: list[tuple[int, str]] = []

    def parse_marked_section(self, i: int, report: bool = True) -> int:
        """Browsers take ``<![…`` for a comment. Older Pythons raise an error for most of them."""
        return self.parse_bogus_comment(i)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        given = {name: (value or "").strip() for name, value in attrs}
        line = self.getpos()[0]
        if tag == "style":
            self.found.append((line, f"<style> is blocked. {_TO_CSS}"))
        if (
            tag == "script"
            and "src" not in given
            and _RUNS.fullmatch(given.get("type", "").lower())
        ):
            remedy = 'Put it in a .js file in pages/, and load that with <script src="…">.'
            self.found.append((line, f"An inline script is blocked. {remedy}"))
        source = self.get_starttag_text() or ""
        is_loaded = tag == "link" and not _LOADED_LINKS.isdisjoint(
            given.get("rel", "").lower().split()
        )
        for name, value in given.items():
            if text := _of_attribute(name, value, loads_href=is_loaded):
                at = re.search(rf"(?<=[\s\"']){re.escape(name)}\s*=", source, re.IGNORECASE)
                self.found.append((line + source.count("\n", 0, at.start() if at else 0), text))


def _of_attribute(name: str, value: str, *, loads_href: bool) -> str | None:
    if not value:
        return None
    if name == "style":
        return f"style= is blocked. Use a class instead. {_TO_CSS}"
    if _EVENT.fullmatch(name):
        return f"{name}= is blocked. {_TO_LISTENER.format(event=name[2:])}"
    if name in _FOLLOWED and value.lower().startswith("javascript:"):
        return f"A javascript: link is blocked. {_TO_LISTENER.format(event='click')}"
    if name in _LOADED or (name == "href" and loads_href):
        start = r"(?:^|,\s+)" if name == "srcset" else "^"
        if match := re.search(rf"{start}({_ELSEWHERE})", value, re.IGNORECASE):
            return _from_elsewhere(match[1])
    return None
