"""The pytest plugin: the ``classroom`` fixture, and the setting ``ftweb_unrepeatable``.

pytest loads it automatically.
"""

from __future__ import annotations

import warnings
from collections.abc import Iterator
from pathlib import Path
from typing import TYPE_CHECKING, Final

import pytest

from ftweb.testing.reporting import REPORTERS, SUMMARIES, report_unrepeatable

if TYPE_CHECKING:  # every pytest run loads this module, so keep its imports light
    from ftweb.testing.classroom import Classroom

SETTING: Final = "ftweb_unrepeatable"


class UnrepeatableHandlerWarning(UserWarning):
    """Names the finding in pytest's summary. It is never raised."""


class _UnrepeatableReporter:
    """Fails a test that has run an unrepeatable handler, or adds a warning to the summary."""

    def __init__(self, config: pytest.Config, *, fails: bool) -> None:
        self._config, self._fails = config, fails
        self._test = ""

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        self._test = nodeid

    def report(self, text: str) -> None:
        __tracebackhide__ = True
        if self._fails:
            pytest.fail(text)
        self.warn(f"{text}\nTo make this an error, set {SETTING} = error in pytest.ini.")

    def warn(self, text: str) -> None:
        kind = UnrepeatableHandlerWarning
        message = warnings.WarningMessage(kind(text), kind, "ftweb", 0)
        self._config.hook.pytest_warning_recorded.call_historic(
            kwargs={
                "warning_message": message,
                "when": "runtest",
                "nodeid": self._test,
                "location": None,
            }
        )


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addini(SETTING, "warn, error or ignore: a handler is not repeatable", default="warn")


def pytest_configure(config: pytest.Config) -> None:
    if (choice := config.getini(SETTING)) not in ("warn", "error", "ignore"):
        raise pytest.UsageError(f"{SETTING} is warn, error or ignore, not {choice!r}.")
    reporter = _UnrepeatableReporter(config, fails=choice == "error")
    config.pluginmanager.register(reporter, SETTING)
    REPORTERS.append(None if choice == "ignore" else reporter.report)
    SUMMARIES.append(reporter.warn)


def pytest_unconfigure(config: pytest.Config) -> None:
    if config.pluginmanager.has_plugin(SETTING):
        REPORTERS.pop()
        SUMMARIES.pop()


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
        report_unrepeatable(made._fetch_unrepeatable())
