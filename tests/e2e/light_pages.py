"""Makes pages cheaper to test, if the host runs in the test's process."""

import shutil
from pathlib import Path

DIST = Path(__file__).parents[2] / "static" / "dist"

WITHOUT_CLICK_COVERS = """{
    const sheet = new CSSStyleSheet();
    sheet.replaceSync('div[style*="z-index: 9999"][style*="touch-action"] { display: none }');
    document.adoptedStyleSheets.push(sheet);
}"""
"""The kit covers a clicked spot against double clicks, and the next click there would wait."""


def copy_runtime_without_python(folder: Path) -> Path:
    """Return a runtime whose pages never stand by, which spares each seconds of processor time.

    A worker's worker loads Python, and no script in the page can reach that.
    """
    shutil.copytree(DIST, folder, ignore=shutil.ignore_patterns("node-worker.js*", "pyodide"))
    (folder / "node-worker.js").write_text("export {};", encoding="utf-8")
    return folder
