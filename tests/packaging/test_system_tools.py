"""``scripts/system_tools`` against various sets of stub programs."""

from __future__ import annotations

import shutil
import subprocess
from collections.abc import Callable
from pathlib import Path

import pytest

SCRIPT = Path(__file__).resolve().parent.parent.parent / "scripts" / "system_tools"

ROOT_ID = "#!/bin/sh\necho 0\n"
USER_ID = "#!/bin/sh\necho 1000\n"
BROWSER = "#!/bin/sh\n"
REFUSING = "#!/bin/sh\nexit 1\n"

type Run = Callable[..., subprocess.CompletedProcess[str]]


@pytest.fixture
def run(tmp_path: Path) -> Run:
    """Runs the script where only the given programs (name: text) exist."""
    for tool in ("sh", "env", "chmod", "cat", "uname"):
        source = shutil.which(tool)
        assert source is not None
        (tmp_path / tool).symlink_to(source)

    def run(programs: dict[str, str], *arguments: str) -> subprocess.CompletedProcess[str]:
        for name, text in programs.items():
            (tmp_path / name).write_text(text)
            (tmp_path / name).chmod(0o755)
        # The script itself adds the folders for administrators' programs; "ip" may be there.
        return subprocess.run(
            [tmp_path / "sh", SCRIPT, *arguments],
            env={"PATH": str(tmp_path)},
            capture_output=True,
            text=True,
            check=False,
        )

    return run


INSTALLED = ("chromium", "firefox-esr", "WebKitWebDriver", "Xvfb")


@pytest.fixture
def apt(tmp_path: Path) -> str:
    """An apt-get that logs its arguments and "installs" every browser."""
    true = shutil.which("true")
    assert true is not None
    (tmp_path / "true").symlink_to(true)
    lines = [f": >{tmp_path / name}\nchmod 755 {tmp_path / name}" for name in INSTALLED]
    return "\n".join(["#!/bin/sh", f'echo "$@" >>{tmp_path / "apt.log"}', *lines, ""])


@pytest.fixture
def playwright(tmp_path: Path) -> str:
    """A playwright that logs its arguments, and whose download works."""
    return f'#!/bin/sh\necho "$@" >>{tmp_path / "playwright.log"}\n'


def test_nothing_is_done_when_the_browsers_are_here(
    run: Run, apt: str, playwright: str, tmp_path: Path
) -> None:
    here = dict.fromkeys(["google-chrome", "firefox", "WebKitWebDriver", "Xvfb"], BROWSER)
    done = run({**here, "apt-get": apt, "playwright": playwright, "id": ROOT_ID}, "browsers")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    assert list(tmp_path.glob("*.log")) == []


@pytest.mark.parametrize(
    "who, wanted",
    [
        (ROOT_ID, "install --with-deps chromium firefox webkit"),
        (USER_ID, "install chromium firefox webkit"),
    ],
)
def test_playwrights_browsers_are_tried_first(
    run: Run, apt: str, playwright: str, tmp_path: Path, who: str, wanted: str
) -> None:
    done = run({"apt-get": apt, "playwright": playwright, "id": who}, "browsers")
    assert (done.returncode, done.stderr) == (0, "")
    assert (tmp_path / "playwright.log").read_text() == f"{wanted}\n"
    assert not (tmp_path / "apt.log").exists()


@pytest.mark.parametrize(
    "who",
    [
        pytest.param({"id": ROOT_ID}, id="root"),
        pytest.param(
            {"id": USER_ID, "sudo": '#!/bin/sh\n[ "$1" = -n ] || exit 1\nshift\n"$@"\n'},
            id="sudo without password",
        ),
    ],
)
def test_system_packages_are_the_fallback(
    run: Run, apt: str, tmp_path: Path, who: dict[str, str]
) -> None:
    done = run({"apt-get": apt, "playwright": REFUSING, **who}, "browsers")
    assert done.returncode == 0, done.stderr
    installed = [
        line.partition("--no-install-recommends ")[2]
        for line in (tmp_path / "apt.log").read_text().splitlines()
        if line.startswith("install")
    ]
    # The stub's first install provides all browsers, but not the shell.
    assert installed == ["chromium", "chromium-headless-shell"]


@pytest.mark.parametrize(
    "programs, hint",
    [
        pytest.param({"apt-get": BROWSER, "id": USER_ID}, "apt-get", id="no root, no sudo"),
        pytest.param(
            {"dnf": BROWSER, "id": USER_ID, "sudo": REFUSING}, "dnf", id="sudo asks a password"
        ),
        pytest.param({"id": ROOT_ID}, "no known package manager", id="no package manager"),
        pytest.param({"apt-get": REFUSING, "id": ROOT_ID}, "could not install", id="no network"),
    ],
)
def test_each_browser_that_cannot_be_installed_gets_a_hint(
    run: Run, programs: dict[str, str], hint: str
) -> None:
    done = run(programs, "browsers")
    assert done.returncode == 1
    chromium, firefox, webkit = done.stderr.splitlines()
    assert hint in chromium
    assert "Chromium" in chromium
    assert hint in firefox
    assert "Firefox" in firefox
    assert "WebKitGTK" in webkit


def test_an_unknown_argument_is_a_usage_error(run: Run) -> None:
    assert run({}, "opera").returncode == 2
