"""The voting app's limits, kinds and settings, and the pages' copy of them."""

import io
import re
import runpy
import shutil
import subprocess
import sys
import zipfile

import pytest

from ftweb.bridge.base.absent import find_absent_files
from ftweb.bridge.base.bundle import make_bundle
from ftweb.testing import play
from tests.examples.conftest import EXAMPLES, refused

VOTING = EXAMPLES / "voting"


def generate(app, *flags):
    """Run the generator without site-packages, as a teacher's own Python would."""
    command = [sys.executable, "-S", app / "web" / "generate.py", *flags]
    return subprocess.run(command, capture_output=True, text=True, check=False)


@pytest.fixture
def copy(tmp_path):
    ignored = shutil.ignore_patterns("built", "node_modules", "__pycache__", ".ftweb")
    return shutil.copytree(VOTING, tmp_path / "app", ignore=ignored)


def set_limit(app, name, value):
    path = app / "rules" / "limits.py"
    text, count = re.subn(rf"(?m)^{name}: .*", f"{name} = {value}", path.read_text("utf-8"))
    assert count == 1
    path.write_text(text, "utf-8")
    shutil.rmtree(app / "rules" / "__pycache__", ignore_errors=True)


def test_the_generated_files_are_current():
    done = generate(VOTING, "--check")
    assert done.returncode == 0, done.stderr


def test_using_a_trait_changes_no_global():
    """Otherwise the trials of handlers would import the app anew, several times for each test."""
    trait = runpy.run_path(str(VOTING / "rules" / "kinds.py"))["VOTED"]
    before = dict(vars(trait))
    assert "single" in trait
    assert "single" in list(trait)
    assert ["single"] not in trait
    assert vars(trait) == before


def test_no_tab_loads_the_generator():
    with zipfile.ZipFile(io.BytesIO(make_bundle(VOTING).tab_data)) as bundle:
        assert not [name for name in bundle.namelist() if name.endswith("generate.py")]
    assert find_absent_files(VOTING) == ()


def test_a_changed_limit_reaches_both_pages(copy):
    set_limit(copy, "OPTIONS", 26)
    set_limit(copy, "CLOUD_WORDS", 4)
    assert re.search(r"is stale\. Run: python .*generate\.py", generate(copy, "--check").stderr)
    assert generate(copy).returncode == 0
    assert generate(copy, "--check").returncode == 0
    assert "OPTIONS = 26;" in (copy / "web/rules/generated.ts").read_text("utf-8")
    phone = (copy / "pages/lib/generated.js").read_text("utf-8")
    assert "CLOUD_WORDS = 4;" in phone
    assert "ARCHIVED_RUNS" not in phone


def test_no_translated_refusal_has_a_limit_of_its_own():
    for path in (VOTING / "pages" / "words").rglob("*.js"):
        refusals = re.findall(r"(?m)^  [a-z]+_[a-z_]+: (.*)", path.read_text("utf-8"))
        assert not [text for text in refusals if re.search(r"\b\d\d+\b", text)], path


@pytest.mark.parametrize(
    "name, value, error",
    [
        ("OPTIONS", 27, "each option has a letter"),
        ("QUESTION_CHARS", 9_000, "at most RAW_CHARS"),
        ("ROUNDS", 0, "above 0"),
    ],
)
def test_a_limit_that_cannot_work_is_refused(copy, name, value, error):
    set_limit(copy, name, value)
    assert error in generate(copy).stderr


@pytest.mark.parametrize(
    "name, row, error",
    [
        ("hint", 'type=str, effect="display", kinds=VOTED', "needs `most`"),
        ("hint", 'type=list, effect="display", kinds=VOTED, most=9', "as its type"),
        ("hint", 'type=bool, effect="shown", kinds=VOTED', "one of these effects"),
        ("hint", 'type=bool, effect="display", kinds="single"', "a tuple of the kinds"),
        ("hint", 'type=bool, effect="display", kinds=VOTED, default=True', "no default"),
        ("bonus", 'type=int, effect="marking", kinds=VOTED, most=9', "needs a default"),
        ("shown", 'type=bool, effect="display", kinds=VOTED', "another member"),
        ("_hint", 'type=bool, effect="display", kinds=VOTED', "small letters"),
    ],
)
def test_a_setting_that_cannot_work_is_refused(copy, name, row, error):
    with (copy / "rules" / "settings.py").open("a", encoding="utf-8") as file:
        file.write(f'SETTINGS["{name}"] = Setting("About.", {row})\n')
    assert re.search(f"The setting `{name}` .*{error}", generate(copy).stderr)


def test_a_lesson_from_before_a_limit_was_lowered_can_be_taught(copy):
    question = {"kind": "single", "question": "Why?", "options": [*"abcd"]}
    with play(VOTING) as room:
        message = {"type": "add_polls", "lesson_id": "l0", "questions": [question] * 4}
        poll_id = room.join("teacher", presenter=True).send(message)["poll_ids"][-1]
        saved = room.state
    set_limit(copy, "LESSON_QUESTIONS", 3)
    set_limit(copy, "OPTIONS", 3)
    with play(copy, state=saved, version=7) as room:
        teacher = room.join("teacher", presenter=True)
        teacher.send({"type": "open_poll", "poll_id": poll_id})
        room.join("ada").send({"type": "vote", "poll_id": poll_id, "choice": "3"})
        teacher.send({"type": "ask_again", "poll_id": poll_id})
        rating = {"kind": "rating", "question": "Clear?"}
        teacher.send({"type": "quick_poll", **rating})
        assert refused(teacher, {"type": "create_poll", **rating}) == "too_many_polls"
