"""How long the presenter's page takes to read a question file, in seven formats.

Chromium reads files of 500 and of 5,000 questions through ``/ftweb/questions.js``, from a bridge on
loopback. Each question has four options. The time runs from the call to the checked questions, and
includes starting the worker. Sending them to the class is not part of it. A timer in the page notes
its longest pause meanwhile.

Baselines: a file of one question, and the reader of commit 59c39e3d, from git's history. That
reader and today's are bundled alike, and take turns at 500 questions, each time in a new worker.
The run fails if today's is slower in any format by more than three standard errors.
"""

from __future__ import annotations

import argparse
import asyncio
import base64
import csv
import io
import math
import statistics
import subprocess
import tempfile
import zipfile
from pathlib import Path
from typing import Any

from playwright.async_api import Page
from shared.results import finish, machine, say

from tests.e2e.classroom import classroom

ROOT = Path(__file__).resolve().parents[1]
BASELINE = "59c39e3d"
COUNTS = (1, 500, 5_000)
MOST_MS = 2_000
"""For 500 questions."""
MOST_GROWTH = 12
"""For ten times as many."""
NOISE = 3
"""In standard errors. With seven formats, two would often be exceeded by chance."""

READ = """async ([data, runs]) => {
    const { readQuestions } = await import("/ftweb/questions.js");
    const file = new File([Uint8Array.from(atob(data), (one) => one.charCodeAt(0))], "file");
    const times = [];
    let [pause, tick, right] = [0, performance.now(), 0];
    const timer = setInterval(() => {
        pause = Math.max(pause, performance.now() - tick);
        tick = performance.now();
    }, 10);
    while (times.length < runs) {
        const start = performance.now();
        const [{ questions }] = await readQuestions([file]);
        times.push(performance.now() - start);
        right = questions.filter(({ draft }, at) =>
            draft.options.length === 4 &&
            draft.options.every((option, place) => option.right === (place === at % 4))).length;
    }
    clearInterval(timer);
    return { times, pause, right };
}"""

READ_IN_TURNS = """async ([scripts, data, pairs]) => {
    const urls = scripts.map((script) => URL.createObjectURL(new Blob([script])));
    const bytes = Uint8Array.from(atob(data), (one) => one.charCodeAt(0));
    const [times, counts] = [[[], []], new Set()];
    // The first pair only warms up. The readers swap places, so that neither gains by going first.
    for (let pair = 0; pair <= pairs; pair++) {
        for (const reader of pair % 2 ? [0, 1] : [1, 0]) {
            const start = performance.now();
            const worker = new Worker(urls[reader]);
            const { data: [{ questions }] } = await new Promise((resolve, reject) => {
                worker.onmessage = resolve;
                worker.onerror = ({ message }) => reject(new Error(message));
                // Without `revision`, the baseline would spend time on rewriting its reports.
                worker.postMessage({ files: [{ name: "file", bytes }], picked: [], revision: 3 });
            });
            if (pair > 0) times[reader].push(performance.now() - start);
            worker.terminate();
            counts.add(questions.length);
        }
    }
    return { times, counts: [...counts] };
}"""


def zipped(files: dict[str, str]) -> bytes:
    packed = io.BytesIO()
    with zipfile.ZipFile(packed, "w", zipfile.ZIP_DEFLATED) as archive:
        for name, text in files.items():
            archive.writestr(name, text)
    return packed.getvalue()


def workbook(rows: list[list[str]]) -> bytes:
    cell = '<c t="inlineStr"><is><t>{}</t></is></c>'
    sheet = "".join(f"<row>{''.join(map(cell.format, row))}</row>" for row in rows)
    return zipped(
        {
            "xl/workbook.xml": '<workbook><sheet name="Quiz" id="1"/></workbook>',
            "xl/_rels/workbook.xml.rels": '<Relationship Id="1" Target="sheet.xml"/>',
            "xl/sheet.xml": f"<worksheet>{sheet}</worksheet>",
        }
    )


def files_of(count: int) -> dict[str, bytes]:
    """The same questions in each format. The right answer moves through the four places."""
    markdown, aiken, gift, moodle = [], [], [], []
    rows = [["Question", "Answer 1", "Answer 2", "Answer 3", "Answer 4", "Correct answer"]]
    for number in range(count):
        text = f"Which of these statements about the sample number {number} is true?"
        options = [(f"It weighs {number + at} grams", at == number % 4) for at in range(4)]
        markdown += [f"\n### Q{number + 1}. {text}\n"]
        markdown += [f"- [{'x' if right else ' '}] {one}" for one, right in options]
        aiken += [text, *(f"{'ABCD'[at]}. {one}" for at, (one, _) in enumerate(options))]
        aiken += [f"ANSWER: {'ABCD'[number % 4]}", ""]
        gift += [f"{text} {{", *(f"{'=' if right else '~'}{one}" for one, right in options), "}\n"]
        moodle += [f'<question type="multichoice"><questiontext><text>{text}</text></questiontext>']
        for one, right in options:
            moodle += [f'<answer fraction="{100 * right}"><text>{one}</text></answer>']
        moodle += ["</question>"]
        rows.append([text, *(one for one, _ in options), str(number % 4 + 1)])
    table = io.StringIO()
    csv.writer(table).writerows(rows)
    body = "".join(f"<w:p><w:r><w:t>{line}</w:t></w:r></w:p>" for line in aiken)
    return {
        "markdown": "\n".join(markdown).encode(),
        "aiken": "\n".join(aiken).encode(),
        "gift": "\n".join(gift).encode(),
        "moodle": "\n".join(["<quiz>", *moodle, "</quiz>"]).encode(),
        "csv": table.getvalue().encode(),
        "xlsx": workbook(rows),
        "docx": zipped({"word/document.xml": f"<w:document><w:body>{body}</w:body></w:document>"}),
    }


async def measure(page: Page, runs: int) -> tuple[dict[str, Any], bool]:
    formats: dict[str, Any] = {}
    ok, pause = True, 0.0
    for count in COUNTS:
        for name, data in files_of(count).items():
            got = await page.evaluate(READ, [base64.b64encode(data).decode(), runs])
            formats.setdefault(name, {})[count] = round(statistics.median(got["times"]))
            ok, pause = ok and got["right"] == count, max(pause, got["pause"])
        say(f"{count} questions")
    for times in formats.values():
        times["growth"] = round(times[5_000] / times[500], 1)
        ok = ok and times[500] <= MOST_MS and times["growth"] <= MOST_GROWTH
    return {"median_ms": formats, "longest_pause_ms": round(pause)}, ok


def bundle_reader(root: Path) -> str:
    """Return the script of the worker whose source is below ``root``."""
    entry = root / "static" / "src" / "entry" / "questions-worker.ts"
    options = ["--bundle", "--minify", "--charset=utf8", "--log-level=error"]
    command = ["npx", "--no", "--", "esbuild", str(entry), *options]
    return subprocess.check_output(command, cwd=ROOT, encoding="utf-8")


def bundle_baseline() -> str:
    with tempfile.TemporaryDirectory() as folder:
        sources = subprocess.check_output(["git", "archive", BASELINE, "static/src"], cwd=ROOT)
        subprocess.run(["tar", "x"], input=sources, cwd=folder, check=True)
        Path(folder, "node_modules").symlink_to(ROOT / "node_modules")
        return bundle_reader(Path(folder))


async def compare_readers(page: Page, pairs: int) -> tuple[dict[str, Any], bool]:
    """Time today's reader and the baseline's at 500 questions. Today's must not be slower."""
    scripts = [bundle_reader(ROOT), bundle_baseline()]
    formats: dict[str, Any] = {}
    ok = True
    for name, data in files_of(500).items():
        got = await page.evaluate(READ_IN_TURNS, [scripts, base64.b64encode(data).decode(), pairs])
        today, baseline = got["times"]
        differences = [new - old for new, old in zip(today, baseline, strict=True)]
        slower = statistics.mean(differences)
        noise = NOISE * statistics.stdev(differences) / math.sqrt(pairs)
        formats[name] = {
            "today": round(statistics.median(today)),
            "baseline": round(statistics.median(baseline)),
            "slower": round(slower, 1),
            "noise": round(noise, 1),
        }
        ok = ok and got["counts"] == [500] and slower <= noise
        say(f"{name} in turns")
    return formats, ok


async def run(runs: int, pairs: int) -> tuple[dict[str, Any], bool]:
    before = machine()
    async with classroom(phones=0) as made:
        result, ok = await measure(made.presenter.page, runs)
        blank = await made.presenter.page.context.new_page()
        in_turns, is_as_fast = await compare_readers(blank, pairs)
        await blank.close()
        result |= {"baseline": BASELINE, "pairs": pairs, "in_turns_ms": in_turns}
        return {
            "machine": before,
            "runs": runs,
            **result,
        }, ok and is_as_fast and not made.problems()


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=3)
    parser.add_argument("--pairs", type=int, default=20, help="turns of each reader, at least 2")
    options = parser.parse_args()
    result, ok = asyncio.run(run(options.runs, options.pairs))
    finish(result, ok=ok)


if __name__ == "__main__":
    main()
