"""Records the data of two laptops that have parted, as an earlier release saved it.

Copy this file and tests/bridge/laptops.py into tests/bridge of that release's checkout. Then:

    RECORD=tests/versions/NUMBER python -m pytest tests/bridge/record_parted.py

If the release has an archive, the first laptop has since taught two classes alone.
"""

import os
import shutil

import pytest

import ftweb
from tests.bridge.laptops import WEEK, Laptops
from tests.bridge.test_bridges import on_phones

__all__ = ["on_phones"]


@pytest.mark.usefixtures("on_phones")
async def test_record(config, monkeypatch, tmp_path):
    laptops = Laptops(config, monkeypatch)
    laptops.wait(-3 * WEEK)
    await laptops.share_a_lesson(phones_leave=True)
    for _ in range(2 * hasattr(ftweb.Server, "archive")):
        laptops.wait(WEEK)
        await laptops.teach_alone(laptops.first)
    for name in ("data", "data-second"):
        without = shutil.ignore_patterns("copies", "bridges.json")
        shutil.copytree(tmp_path / name, tmp_path / "parted" / name, ignore=without)
    shutil.make_archive(f"{os.environ['RECORD']}/parted", "zip", tmp_path / "parted")
