"""Prints the end of a test run, from the JUnit reports of its stages.

    python scripts/sum_up_tests.py FOLDER [FAILED_STAGE…]

That is the costliest files, what was left out, what failed, and one line of totals. The processor
time of all files goes to ``processor-time.txt`` in the folder.
"""

from __future__ import annotations

import sys
from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Literal
from xml.etree import ElementTree

SHOWN_FILES = 10

type Outcome = Literal["passed", "failed", "skipped"]


@dataclass(frozen=True, kw_only=True)
class ReportedTest:
    file: str
    name: str
    outcome: Outcome
    reason: str
    """Why it was skipped."""
    processor_seconds: float


def read_report(path: Path) -> Iterator[ReportedTest]:
    """Yield the tests in a report of pytest's or Node's."""
    try:
        report = ElementTree.parse(path)
    except ElementTree.ParseError as error:
        print(f"The totals lack {path}, which cannot be read: {error}")
        return
    for case in report.iter("testcase"):
        skipped = case.find("skipped")
        outcome: Outcome = "passed" if skipped is None else "skipped"
        if any(child.tag in ("failure", "error") for child in case):
            outcome = "failed"
        times = case.findall("properties/property[@name='processor_seconds']")
        yield ReportedTest(
            file=case.get("file", "static/test"),
            name=case.get("name", ""),
            outcome=outcome,
            reason="" if skipped is None else skipped.get("message", ""),
            processor_seconds=sum(float(time.attrib["value"]) for time in times),
        )


def rank_files(tests: list[ReportedTest]) -> list[str]:
    """Return a line with each file's processor time, the costliest first."""
    by_file: defaultdict[str, float] = defaultdict(float)
    for test in tests:
        by_file[test.file] += test.processor_seconds
    ranked = sorted(by_file.items(), key=lambda item: -item[1])
    return [f"{seconds:6.1f} s  {file}" for file, seconds in ranked if seconds]


def print_list(title: str, lines: list[str]) -> None:
    if lines:
        print(f"\n{title}:", *lines, sep="\n  ")


def main() -> None:
    folder, failed_stages = Path(sys.argv[1]), sys.argv[2:]
    tests = [test for path in sorted(folder.glob("*.xml")) for test in read_report(path)]
    ranking, table = rank_files(tests), folder / "processor-time.txt"
    table.write_text("".join(f"{line}\n" for line in ranking), encoding="utf-8")
    print_list(f"Processor time by file (all are in {table})", ranking[:SHOWN_FILES])
    print_list(
        "Left out on this machine",
        [f"{test.file}::{test.name}: {test.reason}" for test in tests if test.outcome == "skipped"],
    )
    print_list(
        "Failed tests", [f"{test.file}::{test.name}" for test in tests if test.outcome == "failed"]
    )
    print_list("Failed stages", failed_stages)
    counts = Counter(test.outcome for test in tests)
    # A stage can fail without a failed test, as lint does.
    failed = max(counts["failed"], len(failed_stages))
    print(f"\nftweb: {counts['passed']} passed, {failed} failed, {counts['skipped']} skipped")
    sys.exit(1 if failed else 0)


if __name__ == "__main__":
    main()
