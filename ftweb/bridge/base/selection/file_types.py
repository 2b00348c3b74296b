"""Knows an app's code, templates and pages by their names. Only these need not be listed.

Tables, documents, text and JSON are in none of these sets, since a class list may be any of them.
"""

from __future__ import annotations

import re
from pathlib import PurePosixPath
from typing import Final

from ftweb.bridge.base.selection.pages import PAGES

_CODE_SUFFIXES: Final = frozenset({".dll", ".dylib", ".mo", ".py", ".pyd", ".pyi", ".so", ".sql"})
_CODE_NAMES: Final = frozenset({"alembic.ini", "index.html"})

_TEMPLATE_SUFFIXES: Final = frozenset({".j2", ".jinja", ".jinja2", ".mako", ".tpl"})
_TEMPLATE_FOLDERS: Final = frozenset({"jinja2", "templates"})
_TEXT_TEMPLATE_SUFFIXES: Final = frozenset({".md", ".txt", ".xml"})
"""Among templates these are mails and feeds."""

_SERVED_FOLDERS: Final = frozenset({"assets", "public", "static", "staticfiles"})
"""Where web frameworks usually serve files from, at any depth."""

_PAGE_SUFFIXES: Final = frozenset(
    {
        *(".css", ".htm", ".html", ".js", ".jsx", ".map", ".mjs", ".ts", ".tsx", ".wasm"),
        *(".apng", ".avif", ".bmp", ".gif", ".ico", ".jpeg", ".jpg", ".png", ".svg", ".webp"),
        *(".eot", ".otf", ".ttf", ".woff", ".woff2", ".webmanifest"),
        *(".m4a", ".mp3", ".mp4", ".ogg", ".opus", ".vtt", ".wav", ".webm"),
    }
)
_PAGE_NAMES: Final = re.compile(
    r"(?i)robots\.txt|sitemap\.xml|(manifest|staticfiles)\.json|(.*[.-])?licen[cs]es?(\.md|\.txt)?"
)
_COMPRESSED: Final = re.compile(r"\.(br|gz)$")


def is_code_template_or_page(name: str) -> bool:
    """Return whether an app without a list sends a file of this name, if it holds no data."""
    path = PurePosixPath(name)
    suffix = path.suffix.lower()
    if suffix in _CODE_SUFFIXES | _TEMPLATE_SUFFIXES or path.name in _CODE_NAMES:
        return not (suffix == ".sql" and is_in_served_folder(name))
    if not _TEMPLATE_FOLDERS.isdisjoint(path.parent.parts):
        return suffix in _TEXT_TEMPLATE_SUFFIXES or _is_part_of_page(path)
    return is_in_served_folder(name) and _is_part_of_page(path)


def is_in_served_folder(name: str) -> bool:
    """Return whether a file is where the bridge or a web framework gives it to anybody."""
    folders = PurePosixPath(name).parent.parts
    return name.startswith(PAGES) or not _SERVED_FOLDERS.isdisjoint(folders)


def _is_part_of_page(path: PurePosixPath) -> bool:
    name = _COMPRESSED.sub("", path.name)
    return PurePosixPath(name).suffix.lower() in _PAGE_SUFFIXES or bool(_PAGE_NAMES.fullmatch(name))
