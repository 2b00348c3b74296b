"""Set-up for all tests. Each folder keeps its own fixtures in its conftest.

A test is skipped if the machine lacks what it needs (a browser, network namespaces), and the
summary gives the reason. With ``FTWEB_SKIP=nothing`` it fails instead.
"""

from __future__ import annotations

import contextlib
import functools
import gc
import gzip
import inspect
import itertools
import os
from asyncio.selector_events import BaseSelectorEventLoop
from collections.abc import Callable, Generator
from importlib.machinery import SourceFileLoader
from types import SimpleNamespace

import pytest
from hypothesis import HealthCheck, settings

from ftweb.bridge.pages import assets
from tests.lan.diagnosis import describe_open
from tests.lan.lan import MissingError, become_root, check_possible
from tests.lan.lock import only_class
from tests.layout_guard import check_test
from tests.virtual_clock import use_virtual_clock

pytest_plugins = ["tests.processor_time"]

ON_VIRTUAL_CLOCK = tuple(
    f"tests/{folder}/"
    for folder in ("attacks", "bridge", "client", "disk", "files", "flyweb", "replica", "tab")
)
"""Their asynchronous tests get it, unless marked ``real_clock``, ``browser`` or ``lan``."""

# No deadlines: tests share the processor with browsers.
settings.register_profile("ftweb", deadline=None, suppress_health_check=[HealthCheck.too_slow])
settings.load_profile("ftweb")


def pytest_configure() -> None:
    """Enter a user namespace if needed. That is impossible once there are several threads."""
    try:
        check_possible()
    except MissingError:
        become_root()


@pytest.fixture(autouse=True, scope="session")
def _closed_servers_drop_late_connections() -> Generator[None]:
    """An asyncio server leaks a connection that it accepts just as it is closed (CPython issue
    109564). The client then waits, and the warning fails whichever test runs when it is collected.
    Only the tests' stand-ins are such servers: a bridge accepts by itself."""
    take = BaseSelectorEventLoop._accept_connection2

    async def take_if_serving(loop, factory, connection, extra, tls, server, *more, **named):
        if server.is_serving():
            await take(loop, factory, connection, extra, tls, server, *more, **named)
        else:
            connection.close()

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(BaseSelectorEventLoop, "_accept_connection2", take_if_serving)
        yield


@pytest.fixture(autouse=True, scope="session")
def _apps_are_compiled_and_compressed_once() -> Generator[None]:
    """Thousands of tests load the same app and serve the same pages. Both results depend on the
    bytes alone, so they are cached by these."""
    # Whatever arguments this Python passes are part of the key, so no version bypasses the cache.
    compile_source = functools.lru_cache(2000)(SourceFileLoader("", "").source_to_code)
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(SourceFileLoader, "source_to_code", staticmethod(compile_source))
        compress = functools.lru_cache(200)(gzip.compress)
        cached = SimpleNamespace(compress=compress, decompress=gzip.decompress)
        patch.setattr(assets, "gzip", cached)
        yield


@pytest.fixture(autouse=True)
def stall_machine(request: pytest.FixtureRequest) -> Generator[Callable[[float], None] | None]:
    """Put a test on the virtual clock, if it gets one. Yield the function that makes that jump."""
    test = request.node
    is_virtual = (
        test.nodeid.startswith(ON_VIRTUAL_CLOCK)
        and inspect.iscoroutinefunction(request.function)
        and not any(map(test.get_closest_marker, ("real_clock", "browser", "lan")))
    )
    with use_virtual_clock() if is_virtual else contextlib.nullcontext() as stall:
        yield stall


@pytest.hookimpl(tryfirst=True)  # before -m selects
def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Of a test marked ``sample(n)``, leave all but n evenly spread cases to a release."""
    sampled = (item for item in items if item.get_closest_marker("sample"))
    for _, group in itertools.groupby(sampled, lambda item: item.nodeid.partition("[")[0]):
        cases = list(group)
        (count,) = cases[0].get_closest_marker("sample").args
        chosen = {len(cases) - 1 - step * len(cases) // count for step in range(count)}
        for at, case in enumerate(cases):
            if at not in chosen:
                case.add_marker(pytest.mark.release(part="variants"))


def pytest_collection_finish() -> None:
    """Spare the collector the thousands of tests, which stay in memory anyway."""
    gc.freeze()
    gc.set_threshold(20_000)


@pytest.fixture(autouse=True, scope="module")
def _freeze_leftovers() -> Generator[None]:
    """Spare it what a file's tests leave behind too, or later handlers would pause for seconds."""
    yield
    gc.collect()
    gc.freeze()


@pytest.hookimpl(wrapper=True)
def pytest_runtest_setup(item: pytest.Item) -> Generator[None]:
    if item.get_closest_marker("browser") or item.get_closest_marker("packaging"):
        # Held to the end, since fixtures keep browsers open between tests.
        lock = contextlib.ExitStack()
        lock.enter_context(only_class())
        item.session.config.add_cleanup(lock.close)
    return (yield from _skipping())


@pytest.hookimpl(wrapper=True)
def pytest_runtest_call(item: pytest.Item) -> Generator[None]:
    result = yield from _skipping()
    check_test(item)  # while its fixtures' bridges still run
    return result


@pytest.fixture(autouse=True)
def _stopped_bridges_leave_only_known_files(request: pytest.FixtureRequest) -> Generator[None]:
    yield
    check_test(request.node)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport() -> Generator[None, pytest.TestReport, pytest.TestReport]:
    report = yield
    if report.failed and (text := describe_open()):
        report.sections.append(("Pages and bridges", text))
    return report


def _skipping() -> Generator[None]:
    try:
        return (yield)
    except MissingError as error:
        if os.environ.get("FTWEB_SKIP") == "nothing":
            raise
        pytest.skip(str(error))
