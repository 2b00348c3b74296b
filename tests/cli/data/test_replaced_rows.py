"""Which rows an import is said to replace."""

import sqlite3
from contextlib import closing

import pytest

from ftweb.cli.data.replaced_rows import count_replaced_rows

LIVE = """
CREATE TABLE "or""ders" (id INTEGER PRIMARY KEY AUTOINCREMENT, item);
INSERT INTO "or""ders" (item) VALUES ('tea'), (CAST(x'ff' AS TEXT));
CREATE TABLE log (line);
INSERT INTO log VALUES ('same'), ('same');
"""


def make(script):
    with closing(sqlite3.connect(":memory:")) as db:
        db.executescript(script)
        return db.serialize()


@pytest.mark.parametrize(
    "edit, counts",
    [
        ("VACUUM", {}),
        ("""INSERT INTO "or""ders" (item) VALUES ('new'); ALTER TABLE log ADD at""", {}),
        ("""UPDATE "or""ders" SET item = 'coffee' WHERE id = 1""", {'or"ders': 1}),
        ("DELETE FROM log WHERE rowid = 1", {"log": 1}),
        ("""DROP TABLE log; ALTER TABLE "or""ders" DROP item""", {"log": 2, 'or"ders': 2}),
    ],
)
def test_dropped_and_changed_rows_count_and_added_ones_do_not(edit, counts):
    assert count_replaced_rows(make(LIVE), make(LIVE + edit)) == counts


@pytest.mark.parametrize("live", [b"", b"damaged" * 1000])
def test_a_database_that_cannot_be_read_has_no_rows(live):
    assert count_replaced_rows(live, make(LIVE)) == {}
