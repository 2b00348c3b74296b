"""docs/reference/limits.md has the code's values."""

import re
import runpy
from pathlib import Path

import pytest

SCRIPT = runpy.run_path(str(Path(__file__).parents[2] / "scripts" / "generate_limits_docs.py"))
TEXT = SCRIPT["PAGE"].read_text("utf-8")
CONSTANTS = SCRIPT["read_constants"]()
render_page = SCRIPT["render_page"]


def test_the_page_is_current():
    is_current = render_page(TEXT, CONSTANTS) == TEXT
    assert is_current, "run scripts/generate_limits_docs.py"


def test_a_changed_constant_changes_its_row_and_no_other():
    changed = render_page(TEXT, {**CONSTANTS, "voting.STATE_BYTES": 7 * 2**20})
    (row,) = set(changed.splitlines()) - set(TEXT.splitlines())
    assert "| 7 MiB |" in row
    assert row.endswith("| `voting.STATE_BYTES` |")


def test_no_row_with_a_constant_is_passed_over():
    named = re.findall(r"^\|.*\|[^|]*`[^|]*\|$", TEXT, re.MULTILINE)
    changed = render_page(TEXT, dict.fromkeys(CONSTANTS, 77)).splitlines()
    assert named
    assert set(named) & set(changed) == set()


def test_an_unknown_name_is_refused():
    with pytest.raises(SystemExit, match=r"names voting\.LECTURES, which is in none of"):
        render_page(TEXT.replace("`voting.LESSONS`", "`voting.LECTURES`"), CONSTANTS)


@pytest.mark.parametrize(
    "name, value, shown",
    [
        ("STATE_BYTES_MOST", 12 * 2**20, "12 MiB"),
        ("voting.RUNS_BYTES", 5632 * 1024, "5.5 MiB"),
        ("voting.POLL_BYTES", 300_000, "300 kB"),
        ("ODD_BYTES", 1_234, "1,234 bytes"),
        ("INFLATED_BYTES_PER_SECOND", 12_500_000, "12.5 MB a second"),
        ("voting.FILE_MB", 100, "100 MB"),
        ("voting.QUESTION_CHARS", 2_000, "2,000 characters"),
        ("JOBS_CHARS", 2**20, "1 MiB"),
        ("SESSION_SECONDS", 12 * 3600, "12 hours"),
        ("HANDLER_SECONDS", 1.0, "1 second"),
        ("ELECTION_MS", 1_500, "1.5 seconds"),
        ("SESSIONS", 50_000, "50,000"),
    ],
)
def test_a_value_has_the_unit_of_its_name(name, value, shown):
    assert SCRIPT["format_value"](name, value) == shown
