"""How long the presenter's page takes to read a question file, in seven formats.

Chromium reads files of 500 and of 5,000 questions through ``/ftweb/questions.js``, from a bridge on
loopback. Each question has four options. The time runs from the call to the checked questions, and
includes starting the worker. Sending them to the class is not part of it. A timer in the page notes
its longest pause meanwhile.

Baseline: a file of one question.
"""

from __future__ import annotations

import argparse
import asyncio
import base64
import csv
import io
import statistics
import zipfile
from typing import Any

from playwright.async_api import Page
from shared.results import finish, machine, say

from tests.e2e.classroom import classroom

COUNTS = (1, 500, 5_000)
MOST_MS = 2_000
"""For 500 questions."""
MOST_GROWTH = 12
"""For ten times as many."""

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


async def run(runs: int) -> tuple[dict[str, Any], bool]:
    before = machine()
    async with classroom(phones=0) as made:
        result, ok = await measure(made.presenter.page, runs)
        return {"machine": before, "runs": runs, **result}, ok and made.problems() == []


def main() -> None:
    parser = argparse.ArgumentParser(
        description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter
    )
    parser.add_argument("--runs", type=int, default=3)
    result, ok = asyncio.run(run(parser.parse_args().runs))
    finish(result, ok=ok)


if __name__ == "__main__":
    main()
