"""How large the snapshot is that a student's phone loads to stand by, after so many lessons.

``tests/examples/year.py`` makes the data, and a lesson is running. ``whole_bytes`` is the snapshot
that a bridge saves, and ``standby_bytes`` what it sends. The lessons' copies get texts and seals of
their own, since equal ones would compress far better than a teacher's.

Baseline: the same with one lesson.
"""

from __future__ import annotations

import argparse
import random
import textwrap
from typing import Any

from shared.results import finish

from ftweb.testing import play
from tests.examples.standby import Standby
from tests.examples.term.page import VERSION
from tests.examples.year import EXPLANATION, KEY, VOTING, Teacher

MANUAL = VOTING.parents[1] / "docs" / "reference"


def measure(lessons: int) -> dict[str, int]:
    teacher, draw = Teacher(), random.Random(1)
    state: Any = teacher.build_state(lessons, results=False)
    words = " ".join(path.read_text("utf-8") for path in sorted(MANUAL.glob("*.md"))).split()

    def reword(text: str) -> str:
        return textwrap.shorten(" ".join(draw.sample(words, 40)), len(text), placeholder="")

    for question in state["_questions"].values():
        if "_sealed" in question:
            question["question"] = reword(question["question"])
            question["options"] = list(map(reword, question["options"]))
            question["commitment"] = draw.randbytes(32).hex()
            question |= {"_sealed": teacher.seal(KEY), "_explanation": teacher.seal(EXPLANATION)}
    for item in state["_archive"].values():
        item["about"]["amendments"] = [teacher.seal(draw.random()) for _ in range(2)]
    with play(VOTING, state=state, version=VERSION) as room:
        first = state["lessons"]["laaaaaaaa"]["_order"][0]
        room.join("teacher", presenter=True).send({"type": "open_poll", "poll_id": first})
        (snapshot,) = Standby(room).received
        return {"whole_bytes": len(room._machine.snapshot()), "standby_bytes": len(snapshot)}


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--lessons", type=int, default=200)
    many, one = measure(parser.parse_args().lessons), measure(1)
    finish({"many": many, "one": one}, ok=many["standby_bytes"] < many["whole_bytes"])


if __name__ == "__main__":
    main()
