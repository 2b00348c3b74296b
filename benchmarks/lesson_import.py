"""How long a teacher waits from choosing a file until its lessons are saved.

The presenter's page, which also hosts, imports a Markdown quiz of 500 or 5,000 questions, or a PDF
of 100 pages. The page's clock runs from the choice until the report is drawn; for the PDF, until
the first slide is drawn and until all are ready. Each run has a new bridge on loopback.

Baseline: the 500 questions in the last release's voting app, from ``tests/versions/baseline``. It
runs on today's ftweb, so ``importing.py`` compares the readers.
"""

from __future__ import annotations

import argparse
import asyncio
import shutil
import statistics
import tempfile
from pathlib import Path
from typing import Any

from importing import files_of
from playwright.async_api import Browser, expect
from shared.results import finish, machine, say

from tests.e2e.classroom import VOTING
from tests.e2e.pdf import make_pdf
from tests.lan.diagnosis import chromium
from tests.versions.build_pages import build_pages
from tests.versions.lessons import running
from tests.versions.releases import unpack_programs

MOST_SHARE = 1.1
"""Of the baseline's time."""
MOST_GROWTH = 12
"""For ten times as many questions."""

REPORT = "[data-testid=undo-import]"
SLIDES = {
    "first_slide": "[data-testid=slides-progress] [data-drawn]",
    "all_slides": "[data-testid=slides-ready]",
}
WATCH = """ends => addEventListener("change", () => {
    const start = performance.now();
    window.times = {};
    new MutationObserver(() => {
        for (const [name, selector] of Object.entries(ends))
            if (document.querySelector(selector)) times[name] ??= performance.now() - start;
    }).observe(document.body, { subtree: true, childList: true, attributes: true });
}, { capture: true, once: true })"""
SAVED = """async () => {
    const connection = await (await import("/ftweb/client.js")).connect();
    const { _questions } = await new Promise(done => connection.onState(done));
    return Object.values(_questions).filter(one => one.commitment || one.page).length;
}"""


def unpack_baseline(folder: Path) -> Path:
    app = unpack_programs(folder, "examples/voting/") / "examples" / "voting"
    shutil.copytree(build_pages("voting"), app / "pages" / "built")
    return app


async def measure(
    browser: Browser, app: Path, content: bytes, count: int, ends: dict[str, str]
) -> tuple[dict[str, float], bool]:
    """Return when each of ``ends`` appeared, and whether all was saved without an error."""
    with tempfile.TemporaryDirectory() as data:
        async with running(app, Path(data)) as bridge, await browser.new_context() as context:
            page = await context.new_page()
            await page.goto(bridge.banner["presenter_url"])
            status = page.get_by_test_id("status")
            await expect(status).to_have_attribute("data-state", "connected", timeout=60_000)
            await page.evaluate(WATCH, ends)
            await page.get_by_test_id("import").set_input_files(
                {"name": "lesson", "mimeType": "application/octet-stream", "buffer": content}
            )
            done = f"() => Object.keys(times).length === {len(ends)}"
            await page.wait_for_function(done, polling=200, timeout=120_000)
            ok = await page.evaluate(SAVED) == count and not await page.page_errors()
            return await page.evaluate("times"), ok


async def run(baseline: Path, runs: int) -> tuple[dict[str, Any], bool]:
    before, few = machine(), files_of(500)["markdown"]
    cases = [
        (baseline, few, 500, {"baseline": REPORT}),
        (VOTING, few, 500, {"few": REPORT}),
        (VOTING, files_of(5_000)["markdown"], 5_000, {"many": REPORT}),
        (VOTING, make_pdf(100), 100, SLIDES),
    ]
    times: dict[str, list[float]] = {}
    ok = True
    async with chromium() as browser:
        for case in cases * runs:
            found, saved = await measure(browser, *case)
            ok = ok and saved
            for name, time in found.items():
                times.setdefault(name, []).append(time)
                say(f"{name}: {time:.0f} ms" + ("" if saved else ", with errors"))
    ms = {name: round(statistics.median(some)) for name, some in times.items()}
    share, growth = ms["few"] / ms["baseline"], ms["many"] / ms["few"]
    ratios = {"share": round(share, 2), "growth": round(growth, 1)}
    met = share <= MOST_SHARE and growth <= MOST_GROWTH and ms["first_slide"] < ms["all_slides"]
    return {"machine": before, "runs": runs, "median_ms": ms, **ratios}, ok and met


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=3)
    runs = parser.parse_args().runs
    with tempfile.TemporaryDirectory() as folder:
        result, ok = asyncio.run(run(unpack_baseline(Path(folder)), runs))
    finish(result, ok=ok)


if __name__ == "__main__":
    main()
