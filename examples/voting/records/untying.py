"""Unties the anonymous ballots of a run that is paused or finished (``rules/anonymity.py``).

One request may change only so much, and only a presenter's page can open the archive's files. So a
run that is too large, or whose file the migration could not open, has ``tied`` in its summary until
that page has rewritten its file (``web/classes/untying.ts``).
"""

from __future__ import annotations

from typing import Any, Final

import msgspec
from initial import server
from rules import anonymity

from ftweb import files

UNTYING_BYTES: Final = 56 * 1024
"""What untying may write in one request, about 1,300 votes. The next run needs room too."""
_OPERATION_BYTES: Final = 110
"""What one write takes of a state change, apart from its value."""


def untie_run(run: Any, room: float = UNTYING_BYTES) -> None:
    """Untie the polls of a run that fit into so many bytes, and then its roll if that fits too."""
    polls = run["polls"].copy()
    for poll_id, plain in polls.items():
        if not anonymity.is_tied(plain):
            continue
        changed = anonymity.untie_poll(plain)
        written = [one for one, value in changed.items() if value is not None]
        operations = len(written) + len(changed.keys() & plain.keys())
        size = len(msgspec.json.encode(changed)) + operations * _OPERATION_BYTES
        if size > room:
            continue
        room -= size
        poll = run["polls"][poll_id]
        for member in changed:
            poll.pop(member, None)  # a replaced value would travel as a difference, without order
        poll.update({member: changed[member] for member in written})
    if 2 * _OPERATION_BYTES * len(anonymity.list_telling_seats(run["names"], polls)) <= room:
        anonymity.untie_roll(run["names"], polls)


def is_run_tied(run: Any) -> bool:
    """Return whether a run still says anything about who has answered an anonymous poll."""
    polls = run["polls"].copy()
    has_seats = bool(anonymity.list_telling_seats(run["names"], polls))
    return has_seats or any(map(anonymity.is_tied, polls.values()))


@server.on("untie_run", presenter=True)
@server.on("automatic:untie_run", presenter=True)
def replace_tied_file(run_id: str, sha256: str, manifest: dict[str, Any] | None = None) -> None:
    """Replace the file of an archived run with its untied copy. None says that it needs none.

    All that is stored beside the file stays. Nothing happens if the run has another file by now.
    """
    file = manifest and files.check_manifest(manifest)
    with server.change() as state:
        item = state["_archive"].get(run_id, {})
        if (
            item.get("file", {}).get("sha256") == sha256
            and item["about"].pop("tied", None)
            and file
        ):
            item["file"] = file.to_dict()
