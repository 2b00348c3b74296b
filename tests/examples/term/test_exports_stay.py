"""What the presenter's page saves does not reach phones from a copy of the app."""

import base64
import io
import zipfile

import pytest

from ftweb.bridge.base.bundle import make_bundle
from ftweb.cli.new import create_app
from tests.examples.term.laptops import Laptop
from tests.examples.term.test_gradebook import FROM_CANVAS
from tests.examples.term.test_term_files import find_class_ids

OPTIONS = [{"text": "Paris", "right": True}, {"text": "Rome", "right": False}]
DRAFTS = [{"kind": "single", "question": "Capital?", "options": OPTIONS}]


@pytest.fixture(scope="module")
def exports(script):
    with Laptop(script) as laptop:
        lesson = laptop.prepare("Europe", questions=('"Name", or\nPoints?',))
        run = laptop.teach("9a", lesson, {"Zoë Müller": 0, "Al Bo": 1})
        laptop.page("pasteList", "9a", FROM_CANVAS)
        tables = {
            "students": laptop.page("byStudent", run),
            "questions": laptop.page("byQuestion", run),
            "term": laptop.page("term", "9a"),
        }
        saved = {
            "a.ftweb-term": laptop.page("saveTermFile", find_class_ids(laptop, "9a"), True),
            "a.ftweb-lesson": laptop.page("saveLessonFile", lesson),
            "term.xlsx": laptop.page("saveXlsx", tables["term"]),
        }
        saved |= {f"{name}.csv": laptop.page("saveCsv", rows) for name, rows in tables.items()}
        saved |= {f"a.{end}": text for end, text in laptop.page("saveQuestions", "Europe", DRAFTS)}
        files = {name: base64.b64decode(text) for name, text in saved.items()}
        for at, (gradebook, options) in enumerate(
            [
                ("canvas", {}),
                ("moodle", {"field": "sisId"}),
                ("moodle", {"field": "username", "outOf": 100}),
            ]
        ):
            text = laptop.page("saveGradebook", "9a", gradebook, options)["text"]
            files[f"{gradebook} {at}.csv"] = text.encode()
    zipped = io.BytesIO()
    with zipfile.ZipFile(zipped, "w") as archive:
        archive.writestr("old/a", files["a.ftweb-term"])
    return files | {"cut short": files["a.ftweb-term"][:-30], "zipped": zipped.getvalue()}


@pytest.mark.parametrize("has_list", [True, False], ids=["a new copy", "a copy of 1.3"])
def test_every_export_stays_on_the_laptop(tmp_path, exports, has_list):
    create_app(app := tmp_path / "mine", "voting")
    if not has_list:
        (app / "part-of-app.txt").unlink()
    before = make_bundle(app)
    names = {
        f"{folder}{name}": content
        for folder in ("", "pages/", "pages/built/", "pages/lib/")
        for name, content in exports.items()
    }
    for name, content in names.items():
        (app / name).write_bytes(content)
    after = make_bundle(app)
    assert {one.name for one in after.selection.withheld} == set(names)
    assert after.selection.sent == before.selection.sent
    assert after.pages == before.pages
    assert after == before or not has_list, "only the names of exported lessons are sent"
