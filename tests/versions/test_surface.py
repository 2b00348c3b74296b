"""Nothing that the baseline documented has gone, except what ``baseline/removed.txt`` lists.

tests/e2e/test_releases.py checks the part that needs a bridge and a browser.
"""

import importlib
import pkgutil
import re

import pytest

from tests.versions import surface
from tests.versions.releases import ROOT, read_baseline_surface, read_removals

KINDS = ("python ", "command ", "error ", "app ")
"""How the lines begin that need no bridge."""


@pytest.fixture(scope="module")
def today():
    return surface.without_a_bridge(ROOT)


def test_nothing_has_gone(today):
    recorded = {line for line in read_baseline_surface() if line.startswith(KINDS)}
    assert len(recorded) > 400
    removed = surface.select_under(recorded, read_removals())
    assert surface.gone(recorded - removed, today) == []


def test_each_listed_removal_was_public_and_is_gone(today):
    recorded, removals = read_baseline_surface(), read_removals()
    assert [one for one in removals if not surface.select_under(recorded, [one])] == []
    assert surface.select_under(today, removals) == set()


def test_no_removed_python_name_can_be_imported():
    """``today`` has only the names on the API's page, and would miss one that merely left it."""
    for removal in read_removals():
        if match := re.fullmatch(r"python (\S+)", removal):
            with pytest.raises((ImportError, AttributeError)):
                pkgutil.resolve_name(match[1])


def test_the_changelog_names_each_removal():
    newest = (ROOT / "CHANGELOG.md").read_text("utf-8").split("\n## ")[1]
    assert [one for one in read_removals() if f"`{one.split()[-1]}`" not in newest] == []


def test_a_removal_covers_its_parts_but_no_longer_name():
    lines = {"python a.b", "python a.b.c", "python a.b takes x", "python a.bc"}
    assert lines - surface.select_under(lines, ["python a.b"]) == {"python a.bc"}


def test_a_lost_name_and_a_new_required_argument_are_noticed():
    recorded = {"python f", "python g needs only: (a, b)", "python h needs only: (a)"}
    today = {"python g needs only: (a)", "python h needs only: (a, b)"}
    assert surface.gone(recorded, today) == ["python f", "python h needs only: (a)"]


@pytest.mark.parametrize("part", ["", ".client", ".files", ".flyweb", ".simulation", ".testing"])
def test_the_api_page_lists_all_that_a_public_module_exports(part):
    exported = {f"ftweb{part}.{name}" for name in importlib.import_module(f"ftweb{part}").__all__}
    assert exported <= set(surface.public_names())


def test_all_that_the_api_page_lists_exists(today):
    for name, members in surface.public_names().items():
        assert {f"python {name}", *(f"python {name}.{one}" for one in members or ())} <= today


def test_the_documentation_imports_only_what_the_api_page_lists():
    root = surface.API.parents[2]
    pages = [root / "README.md", *root.glob("docs/**/*.md"), *root.glob("examples/*/*.py")]
    listed = {*surface.public_names(), "ftweb.files"}
    for page in pages:
        for module, names in re.findall(r"^from (ftweb\S*) import (.*)", page.read_text(), re.M):
            assert {f"{module}.{name}" for name in names.split(", ")} <= listed, page
