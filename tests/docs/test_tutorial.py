"""The tutorial builds examples/auction. tests/e2e/test_new_app.py runs its tests."""

import re
from pathlib import Path

ROOT = Path(__file__).parents[2]
AUCTION = ROOT / "examples" / "auction"
TITLED = re.findall(
    r'^```(\w+) title="(.*?)"\n(.*?)^```$',
    (ROOT / "docs" / "apps/tutorial.md").read_text("utf-8"),
    re.MULTILINE | re.DOTALL,
)


def first_version():
    return {name: text for language, name, text in TITLED if language != "diff"}


def test_its_second_version_is_the_example():
    files = first_version()
    assert list(files) == ["app.py", "pages/index.html", "tests/test_app.py", "simulation.py"]
    for language, name, text in TITLED:
        if language == "diff":
            lines = text.splitlines(keepends=True)
            old, new = ("".join(one[1:] for one in lines if one[0] != skip) for skip in "+-")
            assert files[name].count(old) == 1
            files[name] = files[name].replace(old, new)
    for name in ("app.py", "pages/index.html"):
        assert files[name] == (AUCTION / name).read_text("utf-8")
    assert (AUCTION / "simulation.py").read_text("utf-8").endswith(files["simulation.py"])


def test_the_auction_has_at_most_100_lines_and_no_javascript():
    assert [path.name for path in (AUCTION / "pages").iterdir()] == ["index.html"]
    app, page = ((AUCTION / name).read_text("utf-8") for name in ("app.py", "pages/index.html"))
    lines = (app + page).splitlines()
    assert len(lines) <= 100
    assert max(map(len, lines)) <= 100
    assert re.findall("<script.*", page) == [
        '<script type="module" src="/ftweb/alpine.js"></script>'
    ]


def test_pages_md_lists_the_names_that_expressions_have():
    source = (ROOT / "static/src/alpine/scope.ts").read_text("utf-8").partition("  return {\n")[2]
    table = (
        (ROOT / "docs/reference/pages.md")
        .read_text("utf-8")
        .partition("| name |")[2]
        .partition("\n\n")[0]
    )
    assert re.findall(r"^\| `(\w+)", table, re.M) == re.findall(
        r"^    (?:get )?(\w+)", source, re.M
    )
