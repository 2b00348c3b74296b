"""docs/reference/pages.md is right about what pages at a LAN address lack."""

from __future__ import annotations

import re
from typing import Any

from tests.e2e.classroom import ROOT
from tests.lan.diagnosis import chromium


async def test_features_are_missing_as_the_documentation_says() -> None:
    whole = (ROOT / "docs" / "reference/pages.md").read_text("utf-8")
    text = whole.partition("## What phones lack\n")[2].partition("\n## ")[0]
    rows = re.findall(r"^\| (`.*?) \|", text, re.MULTILINE)
    missing = re.findall(r"`([\w.]+)`", " ".join(rows))
    there = re.findall(r"`([\w.]+)`", text.partition("These work:")[2].partition("\n\n")[0])
    assert len(missing) > 10
    assert len(there) > 5

    async def serve(route: Any) -> None:
        await route.fulfill(body="<p>a page", content_type="text/html")

    async with chromium() as browser:
        page = await browser.new_page()
        await page.route("http://192.0.2.1/", serve)  # nothing is sent there
        await page.goto("http://192.0.2.1/")
        found = {name: await page.evaluate(f"{name} !== undefined") for name in missing + there}
    assert found == dict.fromkeys(missing, False) | dict.fromkeys(there, True)
