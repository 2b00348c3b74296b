"""Set-up for all tests. Each folder keeps its own fixtures in its conftest.

A test is skipped if the machine lacks what it needs (a browser, network namespaces), and the
summary gives the reason. With ``FTWEB_SKIP=nothing`` it fails instead.
"""

from __future__ import annotations

import gc
import os
from collections.abc import Generator

import pytest
from hypothesis import HealthCheck, settings

from tests.lan.lan import MissingError, become_root, check_possible

# No deadlines: tests share the processor with browsers.
settings.register_profile("ftweb", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("ftweb")


def pytest_configure() -> None:
    """Enter a user namespace if needed. That is impossible once there are several threads."""
    try:
        check_possible()
    except MissingError:
        become_root()


def pytest_collection_finish() -> None:
    """Spare the collector the thousands of tests, which stay in memory anyway."""
    gc.freeze()
    gc.set_threshold(20_000)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup() -> Generator[None]:
    return (yield from _skipping())


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call() -> Generator[None]:
    return (yield from _skipping())


def _skipping() -> Generator[None]:
    try:
        return (yield)
    except MissingError as error:
        if os.environ.get("FTWEB_SKIP") == "nothing":
            raise
        pytest.skip(str(error))
