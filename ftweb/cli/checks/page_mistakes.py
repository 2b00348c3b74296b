"""Finds what keeps a page's scripts and styles from working.

That is what the Content Security Policy blocks (:func:`ftweb.bridge.pages.assets.policy`), files
that are not loaded, and values that never show. A browser says so at most in its console.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterator, Mapping
from posixpath import basename, dirname, splitext
from typing import Final
from urllib.parse import unquote, urljoin

from ftweb.cli.checks.page_source import HtmlTag, is_html, is_script, mask_script, read_tags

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

_ENTRIES: Final = ("index.html", "presenter.html")
_ALPINE: Final = re.compile(r"x-(send|text|show|if|for|data|model|on|bind)\b")
_FTWEB_MODULE: Final = re.compile(r"/ftweb/(?!flyweb\.js)[\w-]+\.js")
_MODULE_SYNTAX: Final = re.compile(r"""(?:^|;)[ \t]*(?:import(?:\s*[{*"']|\s+\w)|export\s)""", re.M)
_NOT_AWAITED: Final = re.compile(r"\b(?:const|let|var)\s+([\w$]+)\s*=\s*connect\([^()]*\)(?!\s*\.)")

_EXPRESSIONS: Final = ("x-", ":", "@")
_HIDDEN: Final = re.compile(r"(?<![\w$.])(?:state|mine|ours)(?:\??\.\w+|\[[^\]]*\])*?\??\.(_\w*)")
_PLACEHOLDER: Final = re.compile(
    r"<!--.*?-->|<(code|pre|script|textarea)\b.*?</\1|\{\{\s*((?:state|mine|ours)\b[^{}\n]*)\}\}",
    re.DOTALL,
)
"""``{{ state.name }}``, or a part of a page in which that may be meant."""

_TO_CSS: Final = 'Put it in a .css file in pages/, and load that with <link rel="stylesheet">.'
_TO_LISTENER: Final = (
    "Use Alpine's @{event} (docs/apps/pages.md), or addEventListener in a .js file."
)


def page_mistakes(name: str, content: bytes) -> list[tuple[int, str]]:
    """Each blocked thing's line and remedy, in one file of ``pages/``."""
    kind = name.rpartition(".")[2].lower()
    if kind not in ("html", "htm", "css", "js", "mjs"):
        return []
    text = content.decode(errors="replace")
    if kind.startswith("htm"):
        return [found for tag in read_tags(text) for found in _find_blocked_parts(tag)]
    text = _COMMENT.sub(lambda comment: "\n" * comment[0].count("\n"), text)
    return [
        (text.count("\n", 0, match.start()) + 1, _from_elsewhere(match[1]))
        for match in (_IN_CSS if kind == "css" else _IN_SCRIPT).finditer(text)
    ]


def _from_elsewhere(address: str) -> str:
    return f"{address!a:.80} is blocked: pages load nothing from other sites. Copy it into pages/."


def _find_blocked_parts(tag: HtmlTag) -> Iterator[tuple[int, str]]:
    given = tag.attributes
    if tag.name == "style":
        yield tag.line, f"<style> is blocked. {_TO_CSS}"
    if _is_script_tag(tag) and "src" not in given:
        remedy = 'Put it in a .js file in pages/, and load that with <script src="…">.'
        yield tag.line, f"An inline script is blocked. {remedy}"
    is_loaded = tag.name == "link" and not _LOADED_LINKS.isdisjoint(
        given.get("rel", "").lower().split()
    )
    for name, value in given.items():
        if text := _of_attribute(name, value, loads_href=is_loaded):
            yield tag.locate(name), text


def _is_script_tag(tag: HtmlTag) -> bool:
    return tag.name == "script" and bool(_RUNS.fullmatch(tag.attributes.get("type", "").lower()))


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


def find_script_mistakes(name: str, pages: Mapping[str, str]) -> Iterator[tuple[int, str]]:
    """Yield the line and remedy for each script that one of ``pages`` lacks, or cannot run.

    Args:
        pages: the text of each HTML and JavaScript file, by its path within ``pages/``.
    """
    if is_html(name):
        tags = read_tags(pages[name])
        scripts = {tag: _resolve_source(name, tag) for tag in tags if _is_script_tag(tag)}
        for tag, path in scripts.items():
            is_classic = tag.attributes.get("type", "").lower() != "module"
            if is_classic and "nomodule" not in tag.attributes and _is_module(path, pages):
                yield tag.line, f'{basename(path)} is a module. Add type="module" to its <script>.'
        has_alpine = any(_may_load_alpine(path, pages) for path in scripts.values())
        if _is_whole_page(name, tags) and not has_alpine:
            used = ((tag, one) for tag in tags for one in tag.attributes if _ALPINE.match(one))
            if first := next(used, None):
                remedy = _advise_loading("/ftweb/alpine.js")
                yield first[0].locate(first[1]), f"{first[1]} does nothing without Alpine. {remedy}"
    elif "/ftweb/client.js" in (text := pages[name]):
        masked = mask_script(text)
        if _is_never_loaded(name, pages):
            yield 1, f"No page loads this script. {_advise_loading(f'/{name}')}"
        for found in _NOT_AWAITED.finditer(masked):
            if re.search(rf"(?<![\w$.]){re.escape(found[1])}\.(send|on[A-Z]|state)", masked):
                line = text.count("\n", 0, found.start()) + 1
                yield line, "connect() gives a promise. Write `await connect()`."


def find_display_mistakes(
    name: str, text: str, files: Collection[str], *, has_routes: bool
) -> Iterator[tuple[int, str]]:
    """Yield the line and remedy for each value or style that a page asks for and never gets.

    Args:
        files: the paths within ``pages/``.
        has_routes: the app answers HTTP, so it may serve further files, and fill in templates.
    """
    if not is_html(name) or not _is_whole_page(name, tags := read_tags(text)):
        return
    if name == "index.html" and "presenter.html" in files:
        yield from _find_hidden_members(tags)
    if has_routes:
        return
    folders = {dirname(f"/{one}") for one in files}  # any other may be made by a build
    for tag in tags:
        if tag.name == "link" and "stylesheet" in tag.attributes.get("rel", "").lower().split():
            path = _resolve_source(name, tag, "href")
            if dirname(path) in folders and path[1:] not in files:
                yield tag.locate("href"), f"There is no pages{path}, so its styles are missing."
    if not _has_own_script(name, tags):  # which may be a library that fills these in
        for found in _PLACEHOLDER.finditer(text):
            if value := (found[2] or "").strip():
                line = text.count("\n", 0, found.start()) + 1
                yield line, f'{found[0]} is shown as it is. Write <span x-text="{value}"></span>.'


def _find_hidden_members(tags: list[HtmlTag]) -> Iterator[tuple[int, str]]:
    """Find ``state._key`` in the phones' page, unless that page asks who is a presenter."""
    expressions = [
        (tag.locate(name), mask_script(value))
        for tag in tags
        for name, value in tag.attributes.items()
        if name.startswith(_EXPRESSIONS)
    ]
    if any("presenter" in code.lower() for _, code in expressions):
        return
    remedy = "Read `mine`, or let a handler publish the value under a name without the underscore."
    for line, code in expressions:
        if found := _HIDDEN.search(code):
            yield line, f"Phones never get {found[1]}, which is hidden. {remedy}"


def _is_whole_page(name: str, tags: list[HtmlTag]) -> bool:
    return name in _ENTRIES or any(tag.name in ("html", "head", "body") for tag in tags)


def _has_own_script(page: str, tags: list[HtmlTag]) -> bool:
    scripts = filter(_is_script_tag, tags)
    return any(not _resolve_source(page, tag).startswith("/ftweb/") for tag in scripts)


def _advise_loading(path: str) -> str:
    return f'Add <script type="module" src="{path}"></script> to the page.'


def _resolve_source(page: str, tag: HtmlTag, attribute: str = "src") -> str:
    """Return the path that a tag loads, such as ``/main.js``; nothing if it is inline."""
    address = re.split(r"[?#]", tag.attributes.get(attribute, ""))[0]
    return address if not address or "//" in address else unquote(urljoin(f"/{page}", address))


def _is_module(path: str, pages: Mapping[str, str]) -> bool:
    text = pages.get(path.removeprefix("/"), "")
    is_own_module = _MODULE_SYNTAX.search(text) and _MODULE_SYNTAX.search(mask_script(text))
    return bool(is_own_module or _FTWEB_MODULE.fullmatch(path))


def _may_load_alpine(path: str, pages: Mapping[str, str]) -> bool:
    """A script that is not among the pages may be anything, and any other may import Alpine."""
    if path.startswith("/ftweb/"):
        return path == "/ftweb/alpine.js"
    if path.removeprefix("/") not in pages:
        return bool(path)
    return any(is_script(name) and "alpine" in text.lower() for name, text in pages.items())


def _is_never_loaded(script: str, pages: Mapping[str, str]) -> bool:
    """Only if a page has no script of its own: a script may compute the names of others."""
    stem = re.compile(rf"[/\"'`=]{re.escape(splitext(basename(script))[0])}\.m?js")
    if "/" in script or any(stem.search(text) for name, text in pages.items() if name != script):
        return False
    return any(
        not _has_own_script(name, read_tags(pages[name])) for name in _ENTRIES if name in pages
    )
