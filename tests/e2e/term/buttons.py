"""Finds the buttons in the source of the teacher's page, and records which of them are pressed.

The term runs a copy of the app in which each ``<button>``, ``<Button>`` and ``<Switch>`` names its
line of the source. Every such line must be pressed, whether or not it has appeared. A line that
draws several buttons must be pressed under each handle with which it has appeared, and that of a
dialog's main button under each label. The kit's join panel and notices are not in this source.
"""

from __future__ import annotations

import re
import shutil
import subprocess
from pathlib import Path

from playwright.async_api import BrowserContext

from tests.e2e.classroom import VOTING

TAG = re.compile(r"<(button|Button|Switch)(?=[\s>]|$)")
DEFINITIONS = "ui/controls.tsx"
"""Its components pass on the attribute of the line that uses them."""

RECORD = """{
    const describe = ({ dataset: { source, testid }, name, textContent }) => {
        const handle = testid === "confirm-delete" ? textContent : testid;
        return [source, [handle, name].filter(Boolean).join(" ")];
    };
    const seen = new Set();
    new MutationObserver(() => {
        for (const one of document.querySelectorAll("[data-source]:enabled:not([hidden])")) {
            const button = describe(one);
            if (!seen.has(button.join())) onButtonSeen(...button);
            seen.add(button.join());
        }
    }).observe(document, {
        subtree: true, childList: true, attributeFilter: ["data-testid", "hidden", "disabled"],
    });
    addEventListener("click", ({ target, isTrusted }) => {
        const one = target.closest("[data-source]:not([aria-disabled=true])");
        if (one && isTrusted) onButtonPressed(...describe(one));
    }, true);
}"""


class ButtonLog:
    """A button is its line and its handle. An empty handle stands for any."""

    def __init__(self) -> None:
        self._known: set[tuple[str, str]] = set()
        self._pressed: set[tuple[str, str]] = set()

    def build_app(self, folder: Path) -> Path:
        """Build a copy of the voting app whose buttons name their lines, and return its path."""
        ignored = shutil.ignore_patterns("built", "node_modules", "__pycache__", ".*")
        app = shutil.copytree(VOTING, folder / "voting", ignore=ignored)
        (folder / "node_modules").symlink_to(VOTING.parents[1] / "node_modules")
        for path in (app / "web").rglob("*.tsx"):
            if (name := path.relative_to(app / "web").as_posix()) != DEFINITIONS:
                path.write_text(self._label_buttons(name, path.read_text("utf-8")), "utf-8")
        assert self._known, "The page's source has no buttons."
        subprocess.run(["node", "build.mjs"], cwd=app / "web", check=True)
        return app

    def _label_buttons(self, name: str, text: str) -> str:
        def label(tag: re.Match[str]) -> str:
            source = f"{name}:{text.count('\n', 0, tag.start()) + 1}"
            self._known.add((source, ""))
            return f'{tag[0]} data-source="{source}"'

        return TAG.sub(label, text)

    async def watch(self, context: BrowserContext) -> None:
        await context.expose_function("onButtonSeen", self._on_seen)
        await context.expose_function("onButtonPressed", self._on_pressed)
        await context.add_init_script(RECORD)

    def _on_seen(self, source: str, handle: str) -> None:
        self._known.add((source, handle))

    def _on_pressed(self, source: str, handle: str) -> None:
        self._pressed |= {(source, handle), (source, "")}

    def list_unpressed(self) -> list[str]:
        return sorted(" ".join(button).strip() for button in self._known - self._pressed)
