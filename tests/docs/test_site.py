"""``make docs``: the pages become a site whose links lead somewhere and whose pictures show."""

from __future__ import annotations

import posixpath
import re
import subprocess
import sys
from collections.abc import Iterator
from html import unescape
from pathlib import Path
from urllib.parse import unquote, urldefrag
from xml.etree import ElementTree

import pytest

ROOT = Path(__file__).parents[2]
DOCS = ROOT / "docs"
PAGES = [path.relative_to(DOCS).with_suffix("").as_posix() for path in sorted(DOCS.rglob("*.md"))]
SITE = ROOT / "build" / "site"
DIAGRAMS = sorted(ROOT.glob("docs/diagrams/*.svg"))
SVG = "{http://www.w3.org/2000/svg}"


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
    return {name: (SITE / f"{name}.html").read_text("utf-8") for name in PAGES}


def resolve_link(name: str, target: str) -> str:
    """Return the path in the site to which a link on the named page leads."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(name), target))


def links(name: str, page: str) -> Iterator[tuple[str, str]]:
    """The target page and anchor of each internal link."""
    for link in re.findall(r'<a [^>]*href="([^"]+)"', page):
        target, part = urldefrag(unescape(link))
        if not re.match(r"\w+:", target):
            there = resolve_link(name, target).removesuffix(".html") if target else name
            there = "index" if there == "." else there
            yield there, unquote(part)


def test_every_link_leads_somewhere(site: dict[str, str]) -> None:
    for name, page in site.items():
        for target, part in links(name, page):
            there = site[target]
            assert not part or f'id="{part}"' in there, f"{name}: {target}#{part}"


def test_every_page_is_in_the_navigation(site: dict[str, str]) -> None:
    assert site.keys() <= {target for target, _ in links("apps/tutorial", site["apps/tutorial"])}


def test_the_api_is_explained(site: dict[str, str]) -> None:
    for name in ("Server.on", "Server.time", "connect", "testing.play"):
        assert f'id="ftweb.{name}"' in site["reference/python-api"]
    assert ":func:" not in site["reference/python-api"]


def test_every_picture_is_part_of_the_site_and_has_a_text(site: dict[str, str]) -> None:
    shown = set()
    for name, page in site.items():
        for tag in re.findall(r"<img [^>]*>", page):
            attributes = dict(re.findall(r'(\w+)="([^"]*)"', tag))
            file = resolve_link(name, urldefrag(attributes["src"]).url)
            assert (SITE / file).is_file(), f"{name}: {file}"
            assert attributes.get("alt"), f"{name}: {file}"
            shown.add(ROOT / "docs" / file)
    assert shown >= set(DIAGRAMS)


def test_the_readmes_pictures_exist() -> None:
    pictures = re.findall(r"!\[[^]]+\]\(([^)#]+)", (ROOT / "README.md").read_text("utf-8"))
    assert "docs/diagrams/parts.svg" in pictures
    assert [name for name in pictures if not (ROOT / name).is_file()] == []


def test_no_diagram_needs_the_internet(site: dict[str, str]) -> None:
    """The site's theme would fetch Mermaid from a CDN to draw such a block."""
    assert [name for name, page in site.items() if 'class="mermaid"' in page] == []


@pytest.mark.parametrize("path", DIAGRAMS, ids=lambda path: path.name)
def test_a_browser_can_draw_a_diagram(path: Path) -> None:
    """As an image, an SVG must be well-formed XML in its namespace, and may load nothing else."""
    source = path.read_text("utf-8")
    drawing = ElementTree.fromstring(source)
    assert drawing.tag == f"{SVG}svg"
    assert drawing.get("viewBox")  # or it is cut off on a phone instead of scaled
    assert not re.search(r"href=|url\((?!#)|@import", source)
    # This query follows the system in some browsers, even if the site's switch says otherwise.
    assert "prefers-color-scheme" not in source


@pytest.mark.parametrize("name", ["architecture.md", "epochs.md", "requests.md"])
def test_the_files_that_a_contributor_is_sent_to_exist(name: str) -> None:
    text = (DOCS / "internals" / name).read_text("utf-8")
    paths = re.findall(r"`((?:ftweb|static|examples|pyodide_app|scripts|tests)/[^`]*)`", text)
    assert paths
    assert [path for path in paths if not (ROOT / path).exists()] == []
