"""Works out which new database rows may get other keys when their requests are replayed.

Both branches of a split may have given the same key to different rows. An HTTP request in a journal
has a *footprint*, which lists the rows that it wrote (:mod:`ftweb.app.host.stamping`). A new row
may move to another key only if no later request refers to it. A host sees one replayed request at a
time, so the bridge marks such rows beforehand.

A later request *refers* to a row in these cases:

- It updates or deletes the row, or writes the row's key into a column or a file's name.
- The row may be the account under which it acts, and it writes elsewhere than to the row's table.
  That is assumed if its cookie or token dates from right after the row was added, or from any later
  time if the table looks like one of accounts.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from ftweb.app.machine.lineage import Replayable
from ftweb.protocol.stamps import FILES, Footprint, Key, RowChange

type _RowId = tuple[str, Key]


def prepare_footprints(journal: Sequence[Replayable]) -> list[Replayable]:
    """Return a journal whose footprints say which new rows may get other keys."""
    footprints = _fold_background_tasks(journal)
    footprints = _mark_movable_rows(journal, footprints)
    prepared = list(journal)
    for place, footprint in _ignore_own_changes(footprints).items():
        stamp = journal[place].stamp
        assert stamp is not None
        prepared[place] = replace(journal[place], stamp=replace(stamp, footprint=footprint))
    return prepared


def _fold_background_tasks(journal: Sequence[Replayable]) -> dict[int, Footprint]:
    """Return the footprints by their places in the journal.

    A background task's rows count as its request's, since the task runs again as part of that
    request.
    """
    footprints: dict[int, Footprint] = {}
    places: dict[str, int] = {}
    parents: dict[str, str] = {}
    for place, item in enumerate(journal):
        if item.stamp is None or (own := item.stamp.footprint) is None:
            continue
        parent = parents.get(own.parent, own.parent)
        if (first := places.get(own.continues)) is None:
            places[f"{item.client_id}/{item.serial}"] = place
            footprints[place] = replace(own, parent=parent)
            continue
        rows = _join_rows(footprints[first].rows, own.rows)
        footprints[first] = replace(footprints[first], rows=rows, digest="")
        if item.stamp.id is not None:
            parents[item.stamp.id] = parent
    return footprints


def _join_rows(
    first: list[RowChange] | None, later: list[RowChange] | None
) -> list[RowChange] | None:
    if first is None or later is None:
        return None
    rows = {(row.table, row.key): row for row in first}
    for row in later:
        if (known := rows.setdefault((row.table, row.key), row)) is not row:
            links, values = known.links + row.links, known.values + row.values
            rows[row.table, row.key] = replace(
                known, links=links, values=values, targets=known.targets + row.targets
            )
    return list(rows.values())


class _LaterRequests:
    """Collects what requests refer to, while the journal is read from its end backwards."""

    def __init__(self) -> None:
        self._are_unknown = False
        self._rows: set[_RowId] = set()
        self._tables_by_value: defaultdict[Key, set[str]] = defaultdict(set)
        self._logins: defaultdict[str | None, set[int]] = defaultdict(set)
        """The places of the logins of requests that have written to just one table, by that table.
        Those of all other requests are under None."""
        self._newest_login: dict[str | None, int] = {}

    def add(self, rows: list[RowChange] | None, logins: list[int]) -> None:
        self._are_unknown |= rows is None
        for row in rows or ():
            # A counter under a name is the same counter, whichever side has begun it.
            if row.kind != "insert" and not (row.is_increment and isinstance(row.key, str)):
                self._rows.add((row.table, row.key))
            self._rows.update(row.links)
            for value in row.values:
                self._tables_by_value[value].add(row.table)
        tables = {row.table for row in rows or ()} - {FILES}
        only = tables.pop() if len(tables) == 1 else None
        self._logins[only].update(logins)
        self._newest_login[only] = max([*logins, self._newest_login.get(only, -1)])

    def may_refer_to(self, row: RowChange, place: int) -> bool:
        if self._are_unknown or (row.table, row.key) in self._rows:
            return True
        if self._tables_by_value.get(row.key, set()) - {row.table}:
            return True
        return row.table != FILES and any(
            self._newest_login[table] >= place if row.may_be_account else place in logins
            for table, logins in self._logins.items()
            if table != row.table
        )


def _mark_movable_rows(
    journal: Sequence[Replayable], footprints: dict[int, Footprint]
) -> dict[int, Footprint]:
    """Set ``may_move`` on each inserted row that no later request refers to."""
    stamps = ((place, item.stamp) for place, item in enumerate(journal) if item.stamp)
    places = {write_id: place for place, stamp in stamps for write_id in stamp.ids}
    later, marked = _LaterRequests(), {}
    for place, footprint in reversed(footprints.items()):
        rows = footprint.rows and [
            replace(row, may_move=row.kind == "insert" and not later.may_refer_to(row, place))
            for row in footprint.rows
        ]
        marked[place] = replace(footprint, rows=rows)
        later.add(rows, [places[login] for login in footprint.logins if login in places])
    return dict(reversed(marked.items()))


def _ignore_own_changes(footprints: dict[int, Footprint]) -> dict[int, Footprint]:
    """Let a column match any value once this history has written it.

    A replay may write another time or salt there, and the row is still the same.
    """
    added: set[_RowId] = set()
    written: defaultdict[_RowId, set[int]] = defaultdict(set)

    def relax_rows(rows: Iterable[RowChange]) -> list[RowChange]:
        relaxed = []
        for row in rows:
            name = row.table, row.key
            before = [0 if at in written[name] else one for at, one in enumerate(row.before)]
            targets = [one for one in row.targets if one[:2] not in added and not written[one[:2]]]
            relaxed.append(replace(row, before=[] if name in added else before, targets=targets))
            written[name].update(row.changed)
            if row.kind == "insert":
                added.add(name)
        return relaxed

    return {
        place: replace(footprint, rows=footprint.rows and relax_rows(footprint.rows))
        for place, footprint in footprints.items()
    }
