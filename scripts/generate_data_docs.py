"""Writes the table of a data directory's files into docs/reference/data-directory.md.

python scripts/generate_data_docs.py
"""

from __future__ import annotations

import re
from pathlib import Path

from ftweb.bridge.base.layout import LAYOUT, InBackup, OnRestore, Row

PAGE = Path(__file__).parents[1] / "docs" / "reference/data-directory.md"

HEAD = """\
| file | what it holds | in a backup | at a restore | set aside | deleted |
|---|---|---|---|---|---|
"""

BACKUP = {
    InBackup.NO: "no",
    InBackup.COPIED: "yes",
    InBackup.REBUILT: "yes",
    InBackup.DESCRIBED: "as part of `ftweb-backup.json`",
}

RESTORE = {
    OnRestore.MOVED: "moved",
    OnRestore.COPIED: "stays, and is copied",
    OnRestore.DELETED: "deleted",
    OnRestore.UNTOUCHED: "stays",
}


def render_row(row: Row) -> str:
    cells = (
        ", ".join(f"`{name}`" for name in row.names),
        row.holds,
        BACKUP[row.backup],
        RESTORE[row.restore],
        "yes" if row.set_aside else "no",
        row.expiry.value,
    )
    return f"| {' | '.join(cells)} |\n"


def render_page() -> str:
    """Return the page with the present table in the place of the one that it has."""
    before, head, rest = PAGE.read_text("utf-8").partition(HEAD)
    if not head:
        raise SystemExit(f"{PAGE.name} has no table that begins with:\n{HEAD}")
    return before + HEAD + "".join(map(render_row, LAYOUT)) + re.sub(r"\A(\|.*\n)*", "", rest)


if __name__ == "__main__":
    PAGE.write_text(render_page(), "utf-8", newline="\n")
