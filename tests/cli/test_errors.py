"""Errors as one line and an exit status."""

from __future__ import annotations

import click
import pytest

from ftweb.cli.errors import is_debugging, report
from ftweb.errors import FtwebError, StorageError


def test_an_ftweb_error_shows_its_code(capsys: pytest.CaptureFixture[str]) -> None:
    assert report(StorageError("The disk\nis full.")) == 1
    assert capsys.readouterr().err == "error: The disk is full. (storage_failed)\n"


def test_an_ftweb_error_is_found_inside_exception_groups(
    capsys: pytest.CaptureFixture[str],
) -> None:
    inner = ExceptionGroup("tasks", [FtwebError("Ours.", code="port_in_use")])
    assert report(ExceptionGroup("tasks", [ValueError("other"), inner])) == 1
    assert capsys.readouterr().err == "error: Ours. (port_in_use)\n"


def test_a_usage_error_points_to_the_help(capsys: pytest.CaptureFixture[str]) -> None:
    assert report(click.UsageError("No such option.")) == 2
    assert capsys.readouterr().err == "error: No such option. See `ftweb --help`.\n"


def test_an_unexpected_error_mentions_ftweb_debug(capsys: pytest.CaptureFixture[str]) -> None:
    assert report(ZeroDivisionError("division by zero")) == 1
    said = capsys.readouterr().err
    assert said.startswith("error: ZeroDivisionError: division by zero.")
    assert "FTWEB_DEBUG=1" in said
    assert len(said.splitlines()) == 1


@pytest.mark.parametrize("value,expected", [("", False), ("0", False), ("1", True)])
def test_ftweb_debug_turns_on_debugging(
    monkeypatch: pytest.MonkeyPatch, value: str, expected: bool
) -> None:
    monkeypatch.setenv("FTWEB_DEBUG", value)
    assert is_debugging() is expected
