"""``make docs``: the pages become a site in which every link leads somewhere."""

from __future__ import annotations

import re
import subprocess
import sys
from collections.abc import Iterator
from html import unescape
from pathlib import Path
from urllib.parse import unquote, urldefrag

import pytest

ROOT = Path(__file__).parents[2]
PAGES = sorted(ROOT.glob("docs/*.md"))


@pytest.fixture(scope="module")
def site() -> dict[str, str]:
    """Each page's HTML, by its name."""
    built = subprocess.run(
        [sys.executable, "-m", "zensical", "build", "--strict"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert built.returncode == 0, built.stdout + built.stderr
    folder = ROOT / "build" / "site"
    return {path.stem: (folder / f"{path.stem}.html").read_text("utf-8") for path in PAGES}


def links(page: str) -> Iterator[tuple[str, str]]:
    """The target page and anchor of each internal link."""
    for link in re.findall(r'<a [^>]*href="([^"]+)"', page):
        target, part = urldefrag(unescape(link))
        if not re.match(r"\w+:", target):
            yield Path(target).stem, unquote(part)


def test_every_link_leads_somewhere(site: dict[str, str]) -> None:
    for name, page in site.items():
        for target, part in links(page):
            there = site[target or name]
            assert not part or f'id="{part}"' in there, f"{name}: {target}#{part}"


def test_every_page_is_in_the_navigation(site: dict[str, str]) -> None:
    assert site.keys() <= {target for target, _ in links(site["tutorial"])}


def test_the_api_is_explained(site: dict[str, str]) -> None:
    for name in ("Server.on", "Server.time", "connect", "testing.play"):
        assert f'id="ftweb.{name}"' in site["python-api"]
    assert ":func:" not in site["python-api"]
