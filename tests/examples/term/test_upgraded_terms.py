"""Terms that a release has taught show the tables that its own pages made of them."""

import gzip
import json

import pytest

from tests.examples.term.page import School
from tests.versions.releases import HERE


def read_terms(release):
    return json.loads(gzip.decompress((HERE / release / "terms.json.gz").read_bytes()))


TERMS = read_terms("1.2-final")
RECORDED = [
    pytest.param(term, version, id=f"{release}-{number}")
    for release, version in {"1.2-final": 4, "1.3": 6, "1.4": 6}.items()
    for number, term in enumerate(read_terms(release))
]
"""Each term, with the version that the voting app had in its release."""


def check_tables(school, tables, names):
    for call, subject, expected in tables:
        found = school.page(call, names.get(subject, subject))
        if call == "list":
            assert list_codes(expected).items() <= list_codes(found).items()
        else:
            assert found == drop_catch_up_notes(expected)


def drop_catch_up_notes(table):
    """Return a table without the note "caught up": such a run is now a sitting like any other."""
    header, *rows = [list(row) for row in table]
    if "Note" not in header:
        return table
    at = header.index("Note")
    for row in rows:
        entries = row[at].replace("caught up, ", "").split("; ")
        row[at] = "; ".join(one for one in entries if not one.endswith("caught up"))
    # A term has that column only for notes.
    is_unused = "Attended" in header and not any(row[at] for row in rows)
    return [row[:at] if is_unused else row for row in (header, *rows)]


def list_codes(students):
    return {
        one["name"]: one["code"] for one in students if "code" in one and not one.get("deleted")
    }


@pytest.mark.parametrize("term, version", RECORDED)
def test_a_recorded_term_stays_the_same(script, term, version, monkeypatch):
    monkeypatch.setenv("TZ", "UTC")  # the headings have dates
    with School(script, term["state"], version=version) as school:
        school.files |= term["files"]
        check_tables(school, term["tables"], {})
        school.start("")
        _, first_class, _ = term["tables"][0]
        names = {first_class: "Renamed"}
        school.do("rename_class", name=first_class, to="Renamed")
        check_tables(school, term["tables"], names)
        for run_id in [subject for call, subject, _ in term["tables"] if call == "byStudent"]:
            school.page("reopen", run_id)
            school.page("sendList")
        school.start("")
        check_tables(school, term["tables"], names)
