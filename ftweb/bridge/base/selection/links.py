"""Finds the addresses and paths in pages, scripts and settings files."""

from __future__ import annotations

import html
import re
from typing import Final
from urllib.parse import unquote

_DOWNLOAD_NAME: Final = re.compile(
    r"""(?:\sdownload=|\.download\s*=\s*|\(["']download["'],\s*)(?:(["'`]).*?\1|[^\s>;]+)"""
)
"""What a browser calls the file that it saves. It says nothing about where that comes from."""

_QUOTED: Final = re.compile(r"""(["'`])(?=(.{1,300}?)\1)""")
"""Every quote counts as an opening one, so an apostrophe in prose hides nothing."""

_UNQUOTED: Final = re.compile(r"""(?i)\b(?:data|href|src)=([^\s"'<>]+)""")

_PLACEHOLDER: Final = re.compile(
    r"""\$\{[^{}\n]*\}|\{\{[^{}\n]*\}\}|["']\s*\+[^"'`;\n]{1,80}\+\s*["']"""
)
"""In a template, or between two strings that are added up."""

_APPENDED: Final = re.compile(r"""/(["'])\s*\+""")


def find_links(text: str) -> set[str]:
    """Return the strings and links of a page or script, with ``*`` for what is filled in later.

    Prose and expressions do not count: ``return data.json`` names no file.
    """
    plain = _DOWNLOAD_NAME.sub(" ", text).replace("*", " ")
    filled = _APPENDED.sub(r"/*\1", _PLACEHOLDER.sub("*", plain))
    links: set[str] = set()
    for variant in {plain, filled}:  # a placeholder may itself hold a string
        links.update(match[2] for match in _QUOTED.finditer(variant))
        links.update(_UNQUOTED.findall(variant))
    return {unquote(html.unescape(link).partition("#")[0]) for link in links}


def find_settings(text: str) -> set[str]:
    """Return what may be a path in a settings file, where quotes are optional."""
    values = re.findall(r"[^\s=,;()\[\]\"']+", text) + re.split(r"[=\n]|[:-] ", text)
    return find_links(text) | {value.strip() for value in values}
