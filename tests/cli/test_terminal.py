import ctypes
import io
import logging
import sys
import threading
from pathlib import PureWindowsPath
from types import SimpleNamespace

import pytest

from ftweb.cli import terminal
from ftweb.cli.terminal import has_colours, logs_in_background, quote_path


def test_a_console_that_blocks_holds_up_nobody_and_loses_nothing(monkeypatch):
    released = threading.Event()

    class Selected(io.StringIO):
        def write(self, text):
            released.wait(10)
            return super().write(text)

    console = Selected()
    monkeypatch.setattr(sys, "stderr", console)
    with logs_in_background():
        logging.getLogger("ftweb.cli").warning("%d phones", 30)
        assert console.getvalue() == ""
        released.set()
    assert console.getvalue().endswith("  30 phones\n")


@pytest.mark.parametrize("obeys", [True, False])
def test_windows_console_gets_escape_codes_only_if_it_obeys_them(monkeypatch, obeys):
    modes = []
    kernel = SimpleNamespace(
        GetConsoleMode=lambda *_: 1, SetConsoleMode=lambda _, mode: modes.append(mode) or obeys
    )
    monkeypatch.setattr(terminal, "sys", SimpleNamespace(platform="win32"))
    monkeypatch.setattr(ctypes, "windll", SimpleNamespace(kernel32=kernel), raising=False)
    monkeypatch.setitem(sys.modules, "msvcrt", SimpleNamespace(get_osfhandle=int))
    monkeypatch.delenv("NO_COLOR", raising=False)
    monkeypatch.delenv("TERM", raising=False)
    assert has_colours(SimpleNamespace(isatty=lambda: True, fileno=lambda: 1)) == obeys
    assert modes == [4]


def test_paths_are_quoted_for_the_systems_shell():
    assert quote_path(PureWindowsPath(r"C:\Schüler\app"), "win32") == r"C:\Schüler\app"
    assert quote_path(PureWindowsPath(r"C:\Q&A 1"), "win32") == r'"C:\Q&A 1"'
    assert quote_path("my app", "darwin") == "'my app'"


def test_a_log_record_cannot_steer_the_terminal(capsys: pytest.CaptureFixture[str]) -> None:
    with logs_in_background():
        logging.getLogger("ftweb.app").error("It failed.", exc_info=ValueError("\x1b]0;Zoë\x07"))
    assert capsys.readouterr().err.endswith("It failed.\nValueError: \\x1b]0;Zoë\\x07\n")
