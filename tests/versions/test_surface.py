"""Nothing that was public in a release has gone. tests/e2e/test_releases.py checks the part that
needs a bridge and a browser."""

import importlib
import re

import pytest

from tests.versions import surface
from tests.versions.releases import RELEASES, recorded_surface

KINDS = ("python ", "command ", "error ", "frame ")


@pytest.fixture(scope="module")
def today():
    return surface.without_a_bridge()


@pytest.mark.parametrize("release", RELEASES)
def test_nothing_has_gone(release, today):
    recorded = {line for line in recorded_surface(release) if line.startswith(KINDS)}
    assert len(recorded) > 400
    assert surface.gone(recorded, today) == []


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
