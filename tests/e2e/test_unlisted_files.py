"""A site in real tabs has its listed files, and fails on the others with the line to add."""

from __future__ import annotations

import pytest

from tests.e2e.websites import website

FETCH = "path => fetch(path).then(async got => [got.status, await got.text()])"

SITE = """
from pathlib import Path

def app(environ, start_response):
    try:
        text = "".join(path.read_text() for path in Path().glob(environ["PATH_INFO"][1:]))
    except OSError:
        text = "nothing"
    except Exception as error:
        text = str(error)
    start_response("200 OK", [("content-type", "text/plain")])
    return [text.encode()]
"""


@pytest.mark.release(part="http")
async def test_the_host_and_its_successor_name_the_line_for_an_unlisted_file(tmp_path):
    files = {"club.py": SITE, "9a.csv": "Ada", "words.txt": "one", "part-of-app.txt": "words.txt"}
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    async with website(tmp_path, target=["club:app"]) as site:

        async def check() -> None:
            assert await site.page.evaluate(FETCH, "/words.*") == [200, "one"]
            _, text = await site.page.evaluate(FETCH, "/*.csv")
            assert text.endswith("add this line to part-of-app.txt, in the app's folder: 9a.csv")

        await site.go("/words.txt")
        await check()
        await site.kill_host()
        await check()
