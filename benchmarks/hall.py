"""A full hall: the bytes of state that a student is sent for one question of the voting app.

50 and 500 students answer at even intervals within 10 s, and the teacher reveals the results. The
app's handlers and the relay's stream run on a virtual clock (tests/examples/hall.py). Counted is
the text of all state frames to the student who gets most, uncompressed. Replies, pings and what a
standby gets of the log are left out.

Baseline: the class of 50.

With 500 students no kind may take more than 20 kB, or more than twice what it takes with 50.
"""

from __future__ import annotations

import argparse

from shared import ROOT
from shared.results import finish, machine, say

from tests.examples.hall import CASES, most_bytes

LIMIT = 20_000


def measure() -> dict[str, dict[str, int]]:
    app, found = ROOT / "examples" / "voting", {}
    for case in CASES:
        found[case] = {str(students): most_bytes(app, case, students) for students in (50, 500)}
        say(f"{case}: {found[case]}")
    return found


def main() -> None:
    sent = measure()
    result = {"benchmark": "hall", "machine": machine(), "bytes": sent}
    finish(result, ok=all(one["500"] <= min(LIMIT, 2 * one["50"]) for one in sent.values()))


if __name__ == "__main__":
    argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawTextHelpFormatter
    ).parse_args()
    main()
