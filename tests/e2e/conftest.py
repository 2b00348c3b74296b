"""End-to-end tests, in real browsers on a LAN. ``classroom.py`` is their harness."""

from __future__ import annotations

from collections.abc import Generator, Iterable, Iterator

import pytest

from tests.e2e.classroom import Bridge, Classroom


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Mark this folder's tests, so that ``-m "not browser"`` leaves them out."""
    for item in items:
        if "e2e" in item.path.parts:
            item.add_marker(pytest.mark.browser)
            item.add_marker(pytest.mark.lan)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_makereport(
    item: pytest.Item, call: pytest.CallInfo[None]
) -> Generator[None, pytest.TestReport, pytest.TestReport]:
    """Attach the bridges' logs to the report of a failed test."""
    report = yield
    if report.failed and isinstance(item, pytest.Function):
        for bridge in _bridges(item.funcargs.values()):
            if not bridge.log.exists():  # the failure was in teardown, so the LAN is gone
                continue
            lines = bridge.log.read_text(errors="replace").splitlines()
            report.sections.append((f"log of {bridge.host.name}", "\n".join(lines[-60:])))
    return report


def _bridges(values: Iterable[object]) -> Iterator[Bridge]:
    for value in values:
        match value:
            case Classroom():
                yield value.bridge
            case Bridge():
                yield value
            case tuple():
                yield from _bridges(value)
