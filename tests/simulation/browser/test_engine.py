"""The JavaScript engine: its fallback, its absence, threads and memory."""

from __future__ import annotations

import json
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor

import pytest

from ftweb.simulation.browser import engine
from ftweb.simulation.schedule.plan import draw_plan
from ftweb.simulation.schedule.run import run

COUNTER = """
const simulation = {
  open: (count) => (kind) => String(kind === "pages" ? pages.size : ++count),
};
"""

ENGINES = ("quickjs", "py_mini_racer")


def ftweb_without(modules: tuple[str, ...], *arguments: str) -> subprocess.CompletedProcess[str]:
    program = (
        f"import sys; sys.modules.update(dict.fromkeys({modules}))\n"
        "import ftweb.bridge.server, ftweb.cli.serve.run, ftweb.testing\n"
        "ftweb.cli.main()"
    )
    command = [sys.executable, "-c", program, *arguments]
    # No timeout: scripts/test gives this folder the lowest priority, so it can wait for minutes.
    # That script ends a test that hangs.
    return subprocess.run(command, capture_output=True, text=True, check=False)


def test_the_fallback_leaves_the_same_trace() -> None:
    done = ftweb_without(ENGINES[:1], "simulate", "--replay", "2", "--json")
    assert (done.returncode, done.stderr) == (0, ""), done.stderr
    assert json.loads(done.stdout)["digest"] == run(draw_plan(2)).digest


def test_a_missing_engine_is_an_error_that_names_the_remedy() -> None:
    done = ftweb_without(ENGINES, "simulate", "--schedules", "1")
    assert (done.returncode, done.stdout) == (1, "")
    assert "pip install quickjs-ng" in " ".join(done.stderr.split())
    assert "Traceback" not in done.stderr


def test_threads_do_not_share_an_engine(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(engine, "source", lambda: COUNTER)

    def count_from(start: int) -> str:
        assert engine.load() is not own
        step = engine.open_page(start)
        return [step("", "", "", 0, 0) for _ in range(1_000)][-1]

    own = engine.load()
    with ThreadPoolExecutor(4) as pool:
        assert list(pool.map(count_from, range(8))) == [str(1_000 + n) for n in range(8)]


def test_a_page_that_another_thread_drops_is_closed_by_its_own(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(engine, "source", lambda: COUNTER)
    kept, *dropped = (engine.open_page(0) for _ in range(4))
    with ThreadPoolExecutor() as pool:
        pool.submit(dropped.clear)
    assert kept("pages", "", "", 0, 0) == "4"
    assert engine.open_page(0)("pages", "", "", 0, 0) == "2"
