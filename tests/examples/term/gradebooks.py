"""What Moodle and Canvas make of an imported file.

The rules follow ``grade/import/csv/classes/load_data.php`` and ``lib/csvlib.class.php`` in Moodle,
with ``grade/import/lib.php``, and ``lib/gradebook_importer.rb`` in Canvas, with the page that posts
its result. Whatever would stop an import, or misplace a mark without a word, fails an
assertion here.
"""

import csv
import io
import re

NUMBER = re.compile(r"-?\d+(\.\d+)?")
MOODLE_FIELDS = {"Email address": "email", "ID number": "sisId", "Username": "username"}


def parse(text):
    header, *rows = csv.reader(io.StringIO(text, newline=""), strict=True)
    assert all(len(row) == len(header) for row in rows), "Moodle wants rows of one length"
    assert all(len(title) <= 255 for title in header)
    return header, rows


def import_into_moodle(text, accounts):
    """Return the titles, and the marks by the name of each account. None is "no grade"."""
    (field, _, *titles), rows = parse(text.removeprefix("\ufeff"))
    marks = {}
    for key, _, *cells in rows:
        assert key not in ("", "0"), "such a row would go to the student above it"
        (name,) = [one for one, ids in accounts.items() if ids.get(MOODLE_FIELDS[field]) == key]
        assert name not in marks
        # A new item gets the cell as it is: not even an empty one, or a decimal comma, is read.
        assert all(cell == "-" or NUMBER.fullmatch(cell) for cell in cells)
        marks[name] = [None if cell == "-" else float(cell) for cell in cells]
        assert all((one or 0) <= 100 for one in marks[name])
    return titles, marks


def import_into_canvas(text, accounts):
    """Return what each title is out of, and the marks by name. "?" begins an unknown name."""
    assert not text.startswith('\ufeff"'), "the mark stays in the first cell, before the quote"
    header, rows = parse(text)
    assert "Student" in header[0]
    assert header[1:5] == ["ID", "SIS User ID", "SIS Login ID", "Section"]
    titles = header[5:]
    assert len(set(header)) == len(header), "a column is found by the first title like its own"
    for title in titles:
        assert not re.search(r"\s\(\d+\)$", title), "this would be an assignment's number"
        assert not re.search(r"(Current|Final) (Score|Points|Grade)", title), "skipped as a total"
        assert not re.search(r"Override (Score|Grade|Status)", title)
    possible, marks = {}, {}
    for row in rows:
        typed, own, school, login, _, *cells = row
        if "Points Possible" in typed:
            possible = dict(zip(titles, map(float, cells), strict=True))
            continue
        # Canvas takes the first of these that fits, and trims none.
        wanted = [("id", own), ("sisId", school), ("username", login), ("name", typed)]
        found = [
            one
            for field, value in wanted
            for one, ids in accounts.items()
            if (ids | {"name": one}).get(field) == value
        ]
        name = found[0] if found else f"?{typed}"
        assert name not in marks
        assert all(cell in ("", "EX") or NUMBER.fullmatch(cell) for cell in cells)
        marks[name] = [float(cell) if NUMBER.fullmatch(cell) else cell or None for cell in cells]
    return possible, marks


class Gradebook:
    """A course's items, which imports create or overwrite. A lesson is known by its last word.

    Attributes:
        maxima: what each item is out of.
        marks: by item, and then by student.
    """

    def __init__(self, kind, accounts):
        self.kind, self.accounts, self.maxima, self.marks = kind, accounts, {}, {}

    def import_files(self, texts):
        for text in texts:
            if self.kind == "moodle":
                titles, marks = import_into_moodle(text, self.accounts)
                maxima = {title.rpartition(" (")[0]: 100 for title in titles}  # for a new item
            else:
                maxima, marks = import_into_canvas(text, self.accounts)
            for at, (title, maximum) in enumerate(maxima.items()):
                item = title.split()[-1]
                self.maxima.setdefault(item, maximum)
                # Both write a cell without a mark too.
                merged = self.marks.get(item, {}) | {name: row[at] for name, row in marks.items()}
                self.marks[item] = {name: one for name, one in merged.items() if one is not None}
