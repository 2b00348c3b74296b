"""A plugin that adds each test's processor time to its report, for ``scripts/sum_up_tests.py``."""

import os

import psutil
import pytest

from tests.cli.fork_server import ForkedCommand

STARTED = pytest.StashKey[float]()


def read_processor_time(item):
    """Return the seconds of this process, and of its children that have ended.

    Browsers outlive a test and are then killed, so their time never arrives here. Their tests have
    the machine to themselves, and are charged all of its time.
    """
    if item.get_closest_marker("browser"):
        times = psutil.cpu_times()
        return times.user + times.nice + times.system
    return sum(os.times()[:4]) + ForkedCommand.processor_seconds


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_protocol(item):
    item.stash[STARTED] = read_processor_time(item)


@pytest.hookimpl(tryfirst=True)
def pytest_runtest_makereport(item, call):
    if call.when == "teardown":
        seconds = read_processor_time(item) - item.stash[STARTED]
        item.user_properties.append(("processor_seconds", round(seconds, 2)))
