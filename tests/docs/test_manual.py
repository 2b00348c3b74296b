"""Each of the manual's readers can find and read their part."""

import re
import tomllib
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]
PAGES = {
    path.relative_to(ROOT / "docs").as_posix(): path.read_text("utf-8")
    for path in ROOT.glob("docs/**/*.md")
}
NAVIGATION = tomllib.loads((ROOT / "zensical.toml").read_text("utf-8"))["project"]["nav"]
READERS = {
    reader: [name for entry in entries for name in entry.values()]
    for part in NAVIGATION[1:]
    for reader, entries in part.items()
}
JARGON = re.compile(
    r"\b(?:epoch|quorum|raft|replica|consensus|provisional|failover|journal)\w*", re.IGNORECASE
)


@pytest.mark.parametrize("name", READERS["For teachers"])
def test_a_teachers_page_has_no_jargon(name):
    shown = re.sub(r"\]\(.*?\)", "]", PAGES[name])  # without the addresses of links and pictures
    prose = re.sub(r"(?<!`)`[^`\n]+`(?!`)", "", shown)  # a file or an option keeps its real name
    assert JARGON.findall(prose) == []


def test_the_teachers_first_page_has_pictures():
    pictures = re.findall(r"!\[[^]]+\]\(([^)#]+)", PAGES[READERS["For teachers"][0]])
    assert pictures
    assert [name for name in pictures if not (ROOT / "docs" / "teach" / name).is_file()] == []


@pytest.mark.parametrize("reader", READERS)
def test_the_index_lists_a_parts_pages_and_the_readme_the_first(reader):
    section = PAGES["index.md"].partition(f"## {reader}\n")[2].partition("\n## ")[0]
    assert re.findall(r"\]\((.*?)\)", section) == READERS[reader]
    assert f"(docs/{READERS[reader][0]})" in (ROOT / "README.md").read_text("utf-8")


def test_every_page_that_the_code_names_exists():
    """Messages and comments send people to pages, and no build of the site checks those."""
    places = ["ftweb/**/*.py", "static/src/**/*.ts", "scripts/*.py", "examples/*/README.md"]
    texts = [path.read_text("utf-8") for place in places for path in ROOT.glob(place)]
    named = set(re.findall(r"docs/[a-z/-]+\.md", "\n".join(texts)))
    assert named
    assert [page for page in named if not (ROOT / page).is_file()] == []


@pytest.mark.parametrize("name", [name for name in PAGES if name.startswith(("teach/", "apps/"))])
def test_the_guide_has_no_remarks_on_releases(name):
    assert (
        re.findall(r"\b(?:ftweb|with|of|under|since|before) [01]\.\d\b(?![.,]\d)", PAGES[name])
        == []
    )
