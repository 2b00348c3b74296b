"""Checks that a page in its current state passes axe-core's rules and fits the screen."""

from __future__ import annotations

import os
from pathlib import Path
from typing import Literal

from playwright.async_api import Page, ViewportSize

AXE = Path(__file__).parents[2] / "node_modules" / "axe-core" / "axe.min.js"

PHONE: ViewportSize = {"width": 360, "height": 740}
PROJECTOR: ViewportSize = {"width": 1920, "height": 1080}

LOOKS: tuple[tuple[Literal["light", "dark"], int], ...] = (("light", 100), ("dark", 200))
"""Colour scheme, and size of the text in percent."""

PROBLEMS = """async percent => {
    const root = document.documentElement;
    root.style.fontSize = `${percent}%`;
    await new Promise(done => requestAnimationFrame(() => requestAnimationFrame(done)));
    const runOnly = ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa", "wcag22aa"];
    // axe takes a control that is scrolled half under a bar at the screen's foot for a small one.
    const bars = [...document.querySelectorAll("#composer .saving, #present .steps")];
    for (const bar of bars) bar.style.position = "static";
    // Each place of the voting app is checked when it is in view.
    const { violations } = await axe.run(
        { exclude: [".places > :not([data-current])"] },
        { runOnly, resultTypes: ["violations"], preload: false });
    for (const bar of bars) bar.style.position = "";
    const found = violations.flatMap(({ id, nodes }) =>
        nodes.map(node => `${id}: ${node.html} ${node.failureSummary}`));
    // A place of the voting app cuts off what is too wide, so the page itself never scrolls.
    const frames = [root, ...document.querySelectorAll(".places > [data-current]")];
    const over = Math.max(...frames.map(one => one.scrollWidth - one.clientWidth));
    return over > 0 ? [...found, `scrolls sideways by ${over} px`] : found;
}"""


async def check_page(page: Page, name: str, size: ViewportSize = PHONE) -> None:
    """Fail if the page breaks WCAG 2.2 AA or scrolls sideways in any of the ``LOOKS``.

    Args:
        page: must be in the foreground. It keeps the new size afterwards.
        name: labels this state in failures, and in screenshots (``FTWEB_PICTURES=DIR``).
        size: the viewport size.
    """
    if not await page.evaluate("'axe' in globalThis"):
        await page.evaluate(f"() => {{ {AXE.read_text('utf-8')} }}")
    await page.set_viewport_size(size)
    try:
        for scheme, percent in LOOKS:
            await page.emulate_media(color_scheme=scheme, reduced_motion="reduce")
            problems = await page.evaluate(PROBLEMS, percent)
            if folder := os.environ.get("FTWEB_PICTURES"):
                await page.screenshot(path=Path(folder) / f"{name}-{scheme}-{percent}.png")
            assert not problems, f"{name}, {scheme}, {percent} % text:\n" + "\n".join(problems)
    finally:
        await page.evaluate("document.documentElement.style.fontSize = ''")
        await page.emulate_media(color_scheme="null", reduced_motion="null")
