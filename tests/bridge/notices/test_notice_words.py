"""Pages translate notices from their English, so each wording must be one that they know."""

import copy
import importlib.util
import json
import re
import subprocess
from pathlib import Path

from msgspec.structs import replace

from ftweb.audit.ledger import Difference
from ftweb.bridge.backups.set_aside import SetAsideRecord
from ftweb.bridge.finding.moved import Audience, MoveWatch
from ftweb.bridge.notices import contents, wording
from ftweb.bridge.notices.difference import make_notice
from ftweb.rejoin.set_aside import OwnWork
from tests.examples.conftest import teacher, voting  # noqa: F401 - a fixture
from tests.examples.test_voting_describing import VOTING, prepare, save, teach

ROOT = Path(__file__).resolve().parents[3]
LAPTOP = "PC (192.0.2.7:8765)"
NAMES = "ftweb( bridge)?|Ada|three|four"
MARCH, DAY = 1_741_089_600_000, 86_400_000  # noon on 4 March 2025

SCRIPT = """
    import { readFileSync } from "node:fs";
    import { createNoticeTranslator } from "./static/src/client/notice-translator";
    import words from "./examples/voting/pages/words/presenter/ar.js";
    const { translate } = createNoticeTranslator("ar", words);
    console.log(JSON.stringify(JSON.parse(readFileSync(0, "utf8")).map(translate)));
"""


def find_untranslated(texts):
    """Return what still has English in Arabic. Names are in ``NAMES``, or in capitals."""
    esbuild = [ROOT / "node_modules" / ".bin" / "esbuild", "--bundle", "--platform=node"]
    options = {"cwd": ROOT, "capture_output": True, "encoding": "utf-8", "check": True}
    bundle = subprocess.run([*esbuild, "--charset=utf8"], input=SCRIPT, **options).stdout
    output = subprocess.run(["node", "-e", bundle], input=json.dumps(texts), **options).stdout
    return [text for text in json.loads(output) if re.search("[a-z]", re.sub(NAMES, "", text))]


def list_set_aside_texts():
    base = SetAsideRecord(kind="data", made=MARCH)
    times = [{}, {"first": MARCH}, {"first": MARCH, "last": MARCH + DAY}, {"first": 10**30}]
    records = [
        replace(base, **members, **when)
        for when in times
        for count in (1, 1200)
        for members in (
            {"left_out": count},
            {"replayed": True},
            {"from_phones": True},
            {"kind": "database", "left_out": count},
            {"kind": "requests", "left_out": count, "changed": count, "unsaved": count},
            {"kind": "requests", "changed": count},
        )
    ]
    files = [Path("/A.DB"), Path("/B.ZIP")]
    listed = contents.join_texts(["A (another version)"] * 9)
    return [
        wording.describe_set_aside(record, LAPTOP, files[:count], contents=held)
        for record in records
        for count, held in ((record.kind == "database", None), (1, ""), (2, listed))
    ]


def list_audit_texts():
    base = Difference(id="d", first="X", count=1)
    others = [{"devices": ["a" * 12]}, {"devices": ["a" * 12] * 2}, {"by_presenter": True}]
    differences = [base, *(replace(base, count=2, signed=object(), **one) for one in others)]
    notices = [make_notice(one) for one in differences]
    return [part.text for notice in notices for part in (notice, *notice.choices)]


def test_every_notice_of_a_bridge_is_translated(tmp_path):
    watch = MoveWatch(tmp_path)
    watch.update(Audience("http://192.0.2.1", 20, 1))
    moved = [watch.update(Audience("http://192.0.2.9:80", 2, at)) for at in (2, 9)][1]
    held = wording.describe_holdings(OwnWork(changes=3, after=MARCH, last=MARCH), None)
    texts = [
        moved,
        wording.describe_conflict(""),
        wording.describe_old_release(LAPTOP),
        wording.describe_other_app(LAPTOP, LAPTOP),
        *(wording.describe_choice(LAPTOP, held, is_own=is_own) for is_own in (True, False)),
        *list_set_aside_texts(),
        *list_audit_texts(),
    ]
    assert all(texts)
    assert find_untranslated([*texts, "A new sentence."]) == ["A new sentence."]


def falsify_stored(state):
    """Yield copies of a state, each with another change outside the open runs."""
    (first, question), *_ = state["_questions"].items()
    lesson_id = next(key for key, one in state["lessons"].items() if first in one["_order"])
    lesson, questions = state["lessons"][lesson_id], state["_questions"]
    edited = question | dict.fromkeys(("question", "picture", "options", "_sealed", "weight"), "X")
    yield state | {"_questions": questions | {first: edited}}
    yield state | {"_questions": {key: one for key, one in questions.items() if key != first}}
    longer = {"lessons": state["lessons"] | {lesson_id: lesson | {"_order": [first, "p99"]}}}
    yield state | longer
    yield state | longer | {"_questions": questions | {"p99": question}}
    yield state | {"_classes": state["_classes"] | {"c": {"name": "9B", "edits": ["00"]}}}
    yield state | {"settings": {}}
    yield state | {"created": -1}


def test_the_voting_apps_words_in_notices_are_translated(voting, monkeypatch):  # noqa: F811
    monkeypatch.syspath_prepend(VOTING)
    spec = importlib.util.spec_from_file_location("describing", VOTING / "describing.py")
    describing = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(describing)
    teacher(voting).send({"type": "settings", "names": True})
    prepare(voting, "", question="Q?")
    lesson, poll = prepare(voting, "CELLS", question="Q?")
    teach(voting, "9A", lesson, poll)
    signed = save(voting).state
    ballots = signed["polls"][poll["poll_id"]]["_of"]
    texts = [describing.ADVICE, contents.describe_state(VOTING, save(voting))]
    for changed in ({}, dict.fromkeys(ballots, "0")):
        logged = copy.deepcopy(signed)
        logged["polls"][poll["poll_id"]]["_of"] = changed
        for pair in ((logged, signed), (signed, logged)):
            texts.append(describing.describe_difference(*pair, list(ballots)))
    texts += [describing.describe_difference(one, signed, []) for one in falsify_stored(signed)]
    assert all(texts)
    assert len(set(texts[-7:])) == 7
    assert find_untranslated([*texts, " ".join(texts)]) == []
