"""The presenter's tables, files and warnings, under Node, made from what the real handlers
store."""

from __future__ import annotations

import base64
import csv
import hashlib
import io
import json
import random
import re
import shutil
from pathlib import Path
from typing import Any

import openpyxl
import pytest

from ftweb.limits import PAYLOAD_BYTES
from ftweb.testing import play
from ftweb.testing.room import Page, Room
from tests.examples.conftest import teacher
from tests.examples.test_voting_pages import PAGES, poll, run

XLSX = PAGES.parents[2] / "static" / "dist" / "xlsx.js"

TABLES = """
    import { toCsv } from "./web/results/csv";
    import { tabulateByQuestion, tabulateByStudent } from "./web/results/tables";
    const tables = [tabulateByQuestion(given), tabulateByStudent(given)];
    console.log(JSON.stringify(tables.map(toCsv)));
"""

FORMULAS = ['=HYPERLINK("http://x","y")', "+1", "-1+2", "@SUM(A1)", "\uff1d1+1", " =1"]
NUMERIC = ["1/2", "3-4", "007", "1.50", "1e5", "12:30", "5 pm", "Mar 3", "50%", "(1)", "1" * 16]
PLAIN = ['say "hi", or; not', "plain", "a=b", "42", "-3", "0", "H2O", "4 apples", "two\nlines"]


def ask(boss: Page, kind: str, options: str = "", marks: str = "", **more: Any) -> str:
    """Ask a question with an option for each letter, and return its id."""
    message = {"type": "create_poll", "kind": kind, "question": f"{kind}?", "options": [*options]}
    if marks:
        commitment = hashlib.sha256(f"{marks}:salt".encode()).hexdigest()
        message["key"] = {"sealed": "sealed", "commitment": commitment}
    return str(boss.send(message | more)["poll_id"])


def vote(poll_id: str, *ballots: tuple[Page, Any]) -> None:
    for page, choice in ballots:
        page.send({"type": "vote", "poll_id": poll_id, "choice": choice})


def named(room: Room, *names: str) -> list[Page]:
    pages = [room.join(name) for name in names]
    for page, name in zip(pages, names, strict=True):
        page.send({"type": "set_name", "name": name})
    return pages


def archived(room: Room) -> Any:
    """End the class, and return its run."""
    run_id = room.state["run"]["id"]
    teacher(room).send({"type": "start_run", "lesson_id": room.state["lesson"]})
    return room.archived[run_id]


def tables(tmp_path: Path, given: Any) -> list[list[list[str]]]:
    """Both CSV files, as a script reads them."""
    texts = run(tmp_path, TABLES, given)
    assert all(text.startswith("\ufeff") and text.endswith("\r\n") for text in texts)
    return [list(csv.reader(io.StringIO(text[1:], newline=""), strict=True)) for text in texts]


def test_results_by_question_and_by_student(voting: Room, tmp_path: Path) -> None:
    boss, nameless, shy = teacher(voting), voting.join("nameless"), voting.join("shy")
    ada, rude, _ = named(voting, "Ada", "Rude", "Idle")
    ask(boss, "slide")
    for kind, marks, right, wrong in (
        ("single", "01", "1", "0"),
        ("multiple", "11", ["1", "0"], ["0"]),
    ):
        quiz = ask(boss, kind, "xy", marks)
        vote(quiz, (ada, right), (rude, wrong), *[(nameless, right)] * (kind == "single"))
        boss.send({"type": "reveal", "poll_id": quiz, "key": f"{marks}:salt"})
    vote(ask(boss, "ranking", "xyz"), (ada, ["2", "1", "0"]), (shy, ["1", "2", "0"]))
    text = ask(boss, "text", weight=0)
    vote(text, (ada, "secret"), (shy, "Secret"), (rude, "boo"))
    boss.send({"type": "moderate", "poll_id": text, "answer": "boo", "show": False})
    boss.send({"type": "remove_name", "device_id": rude.device_id})

    questions, students = tables(tmp_path, archived(voting))
    assert [",".join(line) for line in questions] == [
        "Poll,Question,Kind,Status,Option,Answer,Votes,Percent,Voters,"
        + "Right,Place,Ranking points,Hidden",
        "2,single?,single,closed,A,x,1,33,3,,,,",
        "2,single?,single,closed,B,y,2,67,3,yes,,,",
        "3,multiple?,multiple,closed,A,x,2,100,2,yes,,,",
        "3,multiple?,multiple,closed,B,y,1,50,2,yes,,,",
        "4,ranking?,ranking,closed,A,x,2,33,2,,3,2,",
        "4,ranking?,ranking,closed,B,y,5,83,2,,1,5,",
        "4,ranking?,ranking,closed,C,z,5,83,2,,1,5,",
        "5,text?,text,closed,,Secret,2,67,3,,,,",
        "5,text?,text,closed,,boo,1,33,3,,,,yes",
    ]
    assert ["|".join(line) for line in students] == [
        "Name|Points|single?|multiple?|Right|Wrong|Not answered|"
        + "Result 2: single?|Points 2|Result 3: multiple?|Points 3|Note",
        "Ada|2000|B · y|A · x, B · y|2|0|0|right|1000|right|1000|",
        "Idle|0|||0|0|2||0||0|",
        "Rude|0|A · x|A · x|0|2|0|wrong|0|wrong|0|name removed",
        "(No name 1)|1000|B · y||1|0|1|right|1000||0|",
    ]


def test_points_are_those_of_the_server(voting: Room, tmp_path: Path) -> None:
    """Every other thousandth of the time gives half a point, which the languages round apart."""
    boss, pages = teacher(voting), named(voting, *(f"S{number}" for number in range(40)))
    quiz = ask(boss, "single", "xy", "10", seconds=100)
    for page in pages:
        voting.wait(0.7)
        vote(quiz, (page, "0"))
    boss.send({"type": "reveal", "poll_id": quiz, "key": "10:salt"})
    scores = voting.state["lessons"]["l0"]["scores"]["_of"]
    _, students = tables(tmp_path, archived(voting))
    assert [int(line[1]) for line in students[1:]] == [
        scores[page.device_id]["points"] for page in pages
    ]


def test_the_csv_is_well_formed_and_keeps_text_as_text(tmp_path: Path) -> None:
    polls = {
        "p11": poll("text", [], FORMULAS + NUMERIC + PLAIN),
        "p2": poll("single", ["Yes", "=1+1"], ["0", "0", "1"], question="Two,\tthree?"),
        "p3": poll("rating", ["low", "high"], ["5"], status="closed"),
        "p4": poll("text", [], [], status="closed"),
    }
    given = {"order": ["p1", "p2", "p3", "p4", "p11"], "polls": polls, "names": {"_of": {}}}
    (_, *lines), _ = tables(tmp_path, given)
    assert [line[0] for line in lines[:9]] == ["2"] * 2 + ["3"] * 5 + ["4", "5"]
    assert lines[0][:9] == ["2", "Two,\tthree?", "single", "open", "A", "Yes", "2", "67", "3"]
    assert lines[1][5] == "'=1+1"
    assert lines[6][3:8] == ["closed", "5", "high", "1", "100"]
    assert {line[5] for line in lines[8:]} == {
        *(f"'{text}" for text in FORMULAS),
        *(f"{text}\t" for text in NUMERIC),
        *PLAIN,
    }


def test_a_workbook_has_each_text_as_it_was_typed(tmp_path: Path) -> None:
    texts = [*FORMULAS, *NUMERIC, *PLAIN, "TRUE", "#N/A", "<b>&amp;</b>", "نور 😀", "_x0041_"]
    sheets = [
        {"name": "Q & A", "rows": [texts, [7, "", -0.5]]},
        {"name": "لكل طالب", "rows": [["bell \x07, half \ud83d"]]},
    ]
    module = shutil.copy(XLSX, tmp_path / "xlsx.mjs")
    script = f"import {{ toXlsx }} from {json.dumps(module.as_uri())};"
    script += """
        const refused = [[], [""], ["a/b"], ["x".repeat(32)], ["a", "A"], ["'a"]].map(names => {
            try { toXlsx(names.map(name => ({ name, rows: [] }))); } catch ({ name }) { return name;
            }
        });
        const bytes = Buffer.from(await toXlsx(given, { rtl: true }).arrayBuffer());
        console.log(JSON.stringify([bytes.toString("base64"), refused]));
    """
    content, refused = run(tmp_path, script, sheets)
    assert refused == ["RangeError"] * 6
    first, second = openpyxl.load_workbook(io.BytesIO(base64.b64decode(content)))
    assert [first.title, second.title] == [sheet["name"] for sheet in sheets]
    assert len(texts) > 26  # columns with two letters
    assert [(cell.value, cell.data_type, cell.number_format) for cell in first[1]] == [
        (text, "s", "@") for text in texts
    ]
    assert [cell.value for cell in first[2][:3]] == [7, None, -0.5]
    assert second["A1"].value == "bell _x0007_, half _xD83D_"  # openpyxl leaves these escaped
    assert second.sheet_view.rightToLeft


def test_file_names_differ_and_are_safe(tmp_path: Path) -> None:
    usual = {"id": "r1", "title": "Solar system", "name": "7a", "date": 1_800_000_000}
    odd = ['a/b\\c: "d"? <e>|*\x00\u202e', "con.x", "NUL .y", "..", "😀" * 80, "x. "]
    runs = [usual, usual | {"date": 1_800_000_001}, usual | {"date": None}, usual | {"name": ""}]
    runs += [usual | {"title": text, "name": text} for text in odd]
    script = """
        import { buildFileName } from "./web/results/file-names";
        process.env.TZ = "UTC";
        console.log(JSON.stringify(given.map(buildFileName)));
    """
    names = run(tmp_path, script, runs)
    assert names[:4] == [
        "Solar system, 7a, 2027-01-15 08.00.00",
        "Solar system, 7a, 2027-01-15 08.00.01",
        "Solar system, 7a, r1",
        "Solar system, 2027-01-15 08.00.00",
    ]
    for name in names:
        assert not re.search(r'[<>:"/\\|?*\x00-\x1f\u202e]|^[. ]|^(con|nul) *\.', name, re.I), name
        assert len(f"{name}, Teilnehmende.csv".encode()) <= 255


def crowd(count: int) -> list[str]:
    return [hashlib.sha256(bytes(number)).hexdigest()[:32] for number in range(count)]


def lecture(boss: Page) -> dict[str, Any]:
    """Ten timed quiz questions with 400 ballots each."""
    rng, devices = random.Random(1), crowd(400)
    return {
        ask(boss, "single", "wxyz", "0100", seconds=20): {
            "_of": {device: str(rng.randrange(4)) for device in devices},
            "_left": {device: round(rng.random(), 3) for device in devices},
            "voters": 400,
        }
        for _ in range(10)
    }


def essays(boss: Page) -> dict[str, Any]:
    """As many written answers as a poll takes, long and short, each with a verdict."""
    long = {device: [f'{device}/~"{"語" * 88}'] for device in crowd(1000)}
    short = {device: [f"{at}{end}" for end in "abc"] for at, device in enumerate(crowd(2000))}
    return {
        ask(boss, kind): {
            "_of": ballots,
            "counts": {f"={text}": 1 for texts in ballots.values() for text in texts},
            "_approved": [text for texts in ballots.values() for text in texts],
            "voters": len(ballots),
        }
        for kind, ballots in (("questions", long), ("cloud", short))
    }


@pytest.mark.parametrize("fill", [lambda _: {}, lecture, essays], ids=["small", "400", "written"])
def test_the_parts_of_a_run_bring_it_back_whole(voting: Room, tmp_path: Path, fill: Any) -> None:
    boss = teacher(voting)
    vote(ask(boss, "text"), (boss, "mine"))
    boxes, state = fill(boss), voting.state
    for poll_id, box in boxes.items():
        state["polls"][poll_id] |= box
    names = {device: f"Student {device[:8]}" for device in crowd(400 if boxes else 1)}
    state["lessons"]["l0"]["names"] = {"_of": names}
    with play(PAGES.parent, state=state, version=3) as room:
        boss, whole = teacher(room), archived(room)
        seen = json.loads(json.dumps(whole))
        seen["polls"]["p1"]["mine"] = "mine"  # as this presenter sees a run that is waiting
        script = """
            import { splitIntoParts, removeMine } from "./web/classes/reopen-parts";
            console.log(JSON.stringify(splitIntoParts(removeMine(given))));
        """
        parts = run(tmp_path, script, seen)
        assert (len(parts) > 1) == bool(boxes)
        for number, part in enumerate(parts):
            assert len(json.dumps(part, ensure_ascii=False).encode()) < 0.6 * PAYLOAD_BYTES
            boss.send({"type": "reopen_part", "run_id": whole["id"], "part": number, **part})
        boss.send({"type": "reopen_run", "run_id": whole["id"], "parts": len(parts)})
        assert list(room.state["polls"]) == list(whole["polls"])
        del room.archived[whole["id"]]
        again = archived(room)
        for one in (*whole["polls"].values(), *again["polls"].values()):
            one.get("digest", {}).pop("edition", None)  # each new digest has the next
        assert again == whole


def test_the_presenter_is_warned_before_each_limit(voting: Room, tmp_path: Path) -> None:
    boss = teacher(voting)
    boss.send({"type": "keep_open", "poll_id": ask(boss, "questions")})
    ask(boss, "rating")
    script = """
        import { LIMITS, findNearLimits } from "./web/alerts/limits";
        const many = count => Object.fromEntries(Array.from({ length: count }, (_, at) => [at,
        {}])); const near = share => {
            const state = structuredClone(given), lesson = state.lessons.l0;
            Object.assign(state.lessons, many(share * LIMITS.lessons - 1));
            state._archive = many(share * LIMITS.archive);
            lesson.names._of = many(share * LIMITS.names);
            lesson._files = many(share * LIMITS.files);
            lesson._order = Object.keys(many(share * (LIMITS.questions + LIMITS.slides)));
            for (const id in many(share * LIMITS.slides)) state._questions[id] = { page: {} };
            lesson._handouts = Object.values(many(share * LIMITS.handouts));
            state.polls.p1._bytes = share * LIMITS.answers;
            const bytes = { storage: share * LIMITS.storage, runs: share * LIMITS.runs };
            return findNearLimits(state, "l0", bytes).map(({ limit }) => limit);
        };
        console.log(JSON.stringify([LIMITS, near(0.5), near(0.9)]));
    """
    limits, at_half, nearly_full = run(tmp_path, script, boss.state)
    assert (at_half, nearly_full) == ([], list(limits))
