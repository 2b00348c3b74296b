"""The pytest plugin with the ``classroom`` fixture. pytest loads it automatically."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING

import pytest

if TYPE_CHECKING:  # every pytest run loads this module, so keep its imports light
    from ftweb.testing.classroom import Classroom


@pytest.fixture
def classroom_app(request: pytest.FixtureRequest) -> Path:
    """The app that ``classroom`` runs: the nearest directory above the test that has an app.py."""
    for folder in request.path.parents:
        if (folder / "app.py").is_file():
            return folder
    raise pytest.UsageError(
        "There is no app.py above this test. Define a fixture `classroom_app` that gives the app's "
        "directory."
    )


@pytest.fixture
def classroom(
    request: pytest.FixtureRequest, classroom_app: Path, tmp_path: Path
) -> Iterator[Classroom]:
    """Run the app on this machine, for devices with real browsers.

    The browser comes from pytest-playwright, with its options: ``--browser firefox``, ``--headed``.
    A test fails if any of its pages has an error.
    """
    try:
        new_context = request.getfixturevalue("new_context")
    except pytest.FixtureLookupError:
        raise pytest.UsageError(
            'The fixture `classroom` needs pytest-playwright: pip install "ftweb[testing]".'
        ) from None
    from ftweb.testing.classroom import open_classroom

    context = new_context(bypass_csp=True)  # the pages' own policy forbids wait_for_function
    with open_classroom(classroom_app, tmp_path / "data", context) as made:
        yield made
        assert made.errors == []
