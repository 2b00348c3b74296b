"""``scripts/setup`` can be interrupted, and started again at once."""

import os
import shutil
import signal
import subprocess
import sys
import time
from pathlib import Path

import psutil
import pytest

ROOT = Path(__file__).parents[1]

TOOLS = {
    "bin/node": "",
    # Like the real one, it does not end at Ctrl-C.
    "bin/npm": 'trap "" INT; echo "npm $$" >&2; exec sleep 600',
    ".venv/bin/pip": "",
    ".venv/bin/python": f"""case $1 in
        -m) echo "pip $$" >&2; exec sleep 600 ;;
        *) exec "{sys.executable}" "$@" ;;
    esac""",
}


def make_checkout(folder):
    """Copy the scripts, and add package managers that print their ids and never finish."""
    shutil.copytree(ROOT / "scripts", folder / "scripts")
    (folder / "requirements").mkdir()
    for name in ("package.json", "package-lock.json", "pyproject.toml"):
        (folder / name).touch()
    (folder / "requirements" / "constraints.txt").touch()
    for name, code in TOOLS.items():
        tool = folder / name
        tool.parent.mkdir(parents=True, exist_ok=True)
        tool.write_text(f"#!/bin/sh\n{code}\n")
        tool.chmod(0o755)


def wait_until_awaited(tool):
    """Wait until a tool and its caller both sleep, as they do for most of a real set-up."""
    while any(one.status() != psutil.STATUS_SLEEPING for one in (tool, tool.parent())):
        time.sleep(0.01)


def is_running(pid):
    try:
        return psutil.Process(pid).status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False


@pytest.mark.parametrize("failing", [False, True], ids=["Ctrl-C", "pip fails"])
def test_a_set_up_that_stops_leaves_nothing_running(tmp_path, failing):
    make_checkout(tmp_path)
    with subprocess.Popen(
        ["sh", tmp_path / "scripts" / "setup", "app"],
        env=os.environ | {"PATH": f"{tmp_path / 'bin'}:{os.environ['PATH']}"},
        stdout=subprocess.DEVNULL,
        stderr=subprocess.PIPE,
        text=True,
        start_new_session=True,
        # A test run in the background ignores Ctrl-C, which the script would inherit.
        preexec_fn=lambda: signal.signal(signal.SIGINT, signal.SIG_DFL),
    ) as setup:
        pids = dict(setup.stderr.readline().split() for _ in range(2))
        for pid in pids.values():
            wait_until_awaited(psutil.Process(int(pid)))
        if failing:
            os.kill(int(pids["pip"]), signal.SIGKILL)
        else:
            os.killpg(setup.pid, signal.SIGINT)
        setup.wait()
        if left := [name for name, pid in pids.items() if is_running(int(pid))]:
            os.killpg(setup.pid, signal.SIGKILL)
        said = setup.stderr.read()
    assert (setup.returncode, left) == (1 if failing else 130, [])
    assert "could not be installed" in said if failing else said == "", said


BUILD = """
import signal, subprocess, sys, threading
from concurrent.futures import ThreadPoolExecutor
from build_steps import guard_build

def build_step():
    interrupted.wait()
    subprocess.run([sys.executable, "-c", "print('started')"])

interrupted = threading.Event()
with guard_build(), ThreadPoolExecutor() as pool:
    pool.submit(build_step)
    try:
        signal.raise_signal(signal.SIGINT)
    finally:
        interrupted.set()
"""


def test_no_thread_of_an_interrupted_build_starts_a_command(tmp_path):
    make_checkout(tmp_path)
    done = subprocess.run(
        [sys.executable, "-c", BUILD], cwd=tmp_path / "scripts", capture_output=True, check=False
    )
    assert (done.returncode, done.stdout, done.stderr) == (130, b"", b"")
