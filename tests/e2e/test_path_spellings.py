"""A site in real tabs keeps its rows and files, however it spells their paths."""

from __future__ import annotations

import pytest

from tests.e2e.websites import website

FETCH = "() => fetch('/add', {method: 'POST'}).then(async got => [got.status, await got.text()])"

SITE = """
import os, sqlite3
from contextlib import closing

HERE = os.path.dirname(os.path.abspath(__file__))
FOLDERS = [HERE, f"/{HERE}", f"//{HERE}", f"{HERE}//.", f"{HERE}/notes/.."]
URIS = [f"file:{HERE}", f"file://{HERE}", f"file:///{HERE}", f"file://localhost{HERE}"]

def app(environ, start_response):
    start_response("200 OK", [("content-type", "text/plain")])
    if environ["PATH_INFO"] != "/add":
        return [b"ready"]
    for folder in FOLDERS + URIS:
        with closing(sqlite3.connect(f"{folder}/club.db", uri=True)) as db, db:
            db.execute("CREATE TABLE IF NOT EXISTS visit (folder)")
            db.execute("INSERT INTO visit VALUES (?)", [folder])
            [[rows]] = db.execute("SELECT count(*) FROM visit")
    for folder in FOLDERS:
        with open(f"{folder}/notes/marks", "a") as file:
            file.write("x")
    return [f"{rows} rows, {os.path.getsize('notes/marks')} marks".encode()]
"""


@pytest.mark.release(part="http")
async def test_every_spelling_reaches_the_same_kept_files(tmp_path):
    (tmp_path / "club.py").write_text(SITE)
    target = ["club:app", "--database", "club.db", "--folder", "notes"]
    async with website(tmp_path, target=target) as site:
        await site.go("/")
        assert await site.page.evaluate(FETCH) == [200, "9 rows, 5 marks"]
        await site.kill_host()
        assert await site.page.evaluate(FETCH) == [200, "18 rows, 10 marks"]
