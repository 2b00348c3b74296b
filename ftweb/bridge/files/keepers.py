"""Tracks which browsers keep which files, and chooses who keeps one more.

- Every FILES_TOLD_SECONDS a tab reports its complete files and its free space. A report is valid
  for FILES_TOLD_LEASE_SECONDS. Tabs of one browser share its storage, so they count as one.
- If this bridge has a file of the app's state, but fewer than FILE_BROWSERS browsers do, the next
  tab that reports and has room is asked to fetch it. For FILE_COPY_SECONDS it counts as a holder;
  then another tab is asked. No tab fetches two files at a time.
- A browser on this machine is lost together with it. It counts, but is asked only if no other can
  be.
- After a start nobody is asked until all tabs have had time to report.
- If this bridge lacks a file that browsers have, it asks one tab at a time for it.
- All this is kept in memory, since tabs report again. False reports can cost a file a copy, but
  never change its content.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Final, Self, TypeGuard

from ftweb.bridge.files.store import FileStore
from ftweb.errors import FileError
from ftweb.files import Manifest
from ftweb.limits import (
    CONNECTIONS,
    FILE_BROWSERS,
    FILE_COPY_SECONDS,
    FILES_KEPT,
    FILES_TOLD_LEASE_SECONDS,
    FILES_TOLD_SECONDS,
)

GRACE_SECONDS: Final = 1.5 * FILES_TOLD_SECONDS
"""Every tab reports at least once in this time."""

_KEY = re.compile(r"[0-9a-f]{32}")
_ID = re.compile(r"[0-9a-f]{64}")


@dataclass(frozen=True, slots=True)
class FileReport:
    """A tab's report.

    Args:
        browser: an id shared by all tabs of a browser; not a secret.
        tab: one page load.
        most: the size of the largest file that it would keep for others; 0 for none.
        room: the bytes that it has left for others' files.
        files: the ids of its complete files.
    """

    browser: str
    tab: str
    most: int
    room: int
    files: frozenset[str]

    @classmethod
    def parse(cls, value: Any) -> Self:
        """Read it from JSON.

        Raises:
            FileError: ``bad_manifest``.
        """
        if isinstance(value, dict):
            browser, tab = value.get("browser"), value.get("tab")
            most, room, files = value.get("most"), value.get("room"), value.get("files")
            if (
                _is(browser, _KEY)
                and _is(tab, _KEY)
                and _is_size(most)
                and _is_size(room)
                and isinstance(files, list)
                and len(files) <= FILES_KEPT
                and all(_is(one, _ID) for one in files)
            ):
                return cls(browser, tab, most, room, frozenset(files))
        raise FileError("That does not say which files a browser keeps.", code="bad_manifest")

    def fits(self, manifest: Manifest) -> bool:
        """Whether it would keep this file for others."""
        return self.most > 0 and manifest.size <= min(self.most, self.room)


@dataclass(frozen=True, slots=True)
class Assignment:
    """What a tab is asked to do.

    Args:
        copy: the id of a file to fetch and keep; repeated until the tab has it.
        give: the ids of files to upload, because the bridge lacks chunks.
        named: the ids of its files that the app's state names.
    """

    copy: str | None = None
    give: tuple[str, ...] = ()
    named: tuple[str, ...] = ()

    def to_dict(self) -> dict[str, Any]:
        return {"copy": self.copy, "give": list(self.give), "named": list(self.named)}


@dataclass(slots=True)
class _Tab:
    report: FileReport
    local: bool
    until: float


@dataclass(frozen=True, slots=True)
class _Lease:
    browser: str
    tab: str
    until: float


class Keepers:
    """Answers the reports of one bridge's tabs. ``now`` is monotonic, in seconds."""

    def __init__(self, store: FileStore) -> None:
        self._store = store
        self._tabs: dict[str, _Tab] = {}
        self._keepers: dict[str, Counter[str]] = {}
        """File → browser → how many of its tabs have the file."""
        self._copying: dict[str, _Lease] = {}
        self._giving: dict[str, _Lease] = {}
        self._failed: dict[tuple[str, str], float] = {}
        """(File, browser) → when the browser may be asked again after a failed copy."""
        self._since = 0.0

    def browsers(self, file_id: str, now: float) -> int:
        """How many browsers report that they hold a file."""
        self._expire(now)
        return len(self._keepers.get(file_id, ()))

    def counts(self, files: Mapping[str, Manifest], now: float) -> dict[str, int]:
        """How many browsers hold each of these files. Omits files that none holds."""
        self._expire(now)
        return {one: len(browsers) for one, browsers in self._keepers.items() if one in files}

    def record(
        self, report: FileReport, files: Mapping[str, Manifest], now: float, *, local: bool
    ) -> Assignment:
        """Record a tab's report, and decide what it should do.

        Args:
            files: the files that the app's state names, by id.
            local: whether the tab runs on this machine.
        """
        self._expire(now)
        if not self._tabs:
            self._since = now
        if report.tab not in self._tabs and len(self._tabs) >= CONNECTIONS:
            return Assignment()
        named = report.files & files.keys()
        self._leave(report.tab)
        report = FileReport(report.browser, report.tab, report.most, report.room, frozenset(named))
        self._tabs[report.tab] = _Tab(report, local, now + FILES_TOLD_LEASE_SECONDS)
        for file_id in named:
            self._keepers.setdefault(file_id, Counter())[report.browser] += 1
        return Assignment(
            self._assign_copy(report, files, now, local=local),
            tuple(self._assign_uploads(report, files, now)),
            tuple(sorted(named)),
        )

    def _assign_copy(
        self, report: FileReport, files: Mapping[str, Manifest], now: float, *, local: bool
    ) -> str | None:
        """Return the id of the file that this tab should fetch and store, or None."""
        for file_id, asked in list(self._copying.items()):
            if asked.tab != report.tab:
                continue
            if file_id in files and file_id not in report.files and report.most > 0:
                return file_id
            del self._copying[file_id]
            if file_id not in report.files:
                self._failed[file_id, report.browser] = now + FILE_COPY_SECONDS
        if now - self._since < GRACE_SECONDS:
            return None
        for file_id, manifest in files.items():
            if (
                file_id not in self._copying
                and len(self._keepers.get(file_id, ())) < FILE_BROWSERS
                and self._can_store(report, file_id, manifest)
                and not self._store.list_missing(manifest)
                and not (local and self._can_another_store(file_id, manifest))
            ):
                until = now + FILE_COPY_SECONDS
                self._copying[file_id] = _Lease(report.browser, report.tab, until)
                return file_id
        return None

    def _can_store(self, report: FileReport, file_id: str, manifest: Manifest) -> bool:
        return (
            report.fits(manifest)
            and report.browser not in self._keepers.get(file_id, ())
            and (file_id, report.browser) not in self._failed
        )

    def _can_another_store(self, file_id: str, manifest: Manifest) -> bool:
        """Whether a browser on another machine could keep the file."""
        return any(
            not tab.local and self._can_store(tab.report, file_id, manifest)
            for tab in self._tabs.values()
        )

    def _assign_uploads(
        self, report: FileReport, files: Mapping[str, Manifest], now: float
    ) -> list[str]:
        """Return the ids of the files that this tab should upload, since the bridge lacks them."""
        wanted = []
        for file_id in sorted(report.files):
            asked = self._giving.get(file_id)
            if (asked is None or asked.tab == report.tab) and self._store.list_missing(
                files[file_id]
            ):
                until = now + FILES_TOLD_LEASE_SECONDS
                self._giving[file_id] = asked or _Lease(report.browser, report.tab, until)
                wanted.append(file_id)
        return wanted

    def _expire(self, now: float) -> None:
        for tab in [tab for tab, known in self._tabs.items() if known.until <= now]:
            self._leave(tab)
        for file_id, asked in list(self._copying.items()):
            if asked.tab not in self._tabs:
                del self._copying[file_id]
            elif asked.until <= now:
                del self._copying[file_id]
                self._failed[file_id, asked.browser] = now + FILE_COPY_SECONDS
        for file_id, asked in list(self._giving.items()):
            if asked.until <= now or asked.tab not in self._tabs:
                del self._giving[file_id]
        for pair in [pair for pair, until in self._failed.items() if until <= now]:
            del self._failed[pair]

    def _leave(self, tab: str) -> None:
        known = self._tabs.pop(tab, None)
        if known is None:
            return
        for file_id in known.report.files:
            keepers = self._keepers[file_id]
            keepers[known.report.browser] -= 1
            if keepers[known.report.browser] == 0:
                del keepers[known.report.browser]
            if not keepers:
                del self._keepers[file_id]


def _is(value: Any, pattern: re.Pattern[str]) -> TypeGuard[str]:
    return isinstance(value, str) and pattern.fullmatch(value) is not None


def _is_size(value: Any) -> TypeGuard[int]:
    return isinstance(value, int) and not isinstance(value, bool) and 0 <= value < 2**53
