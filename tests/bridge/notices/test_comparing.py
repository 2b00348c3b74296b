"""Notices and commands name classes, lessons and students, with real bridges and the voting app."""

import dataclasses
import random
import re
import shutil

import msgspec
import pytest

from ftweb.app import load_app
from ftweb.app.machine.lineage import Replayable
from ftweb.bridge.backups.set_aside import FolderKeeper
from ftweb.bridge.data.label import save_label
from ftweb.bridge.notices.moved import AUDIENCE_FILE, Audience
from ftweb.cli.datadir import label_of
from ftweb.limits import BATCH_BYTES
from tests.bridge.conftest import PATIENCE, Bridge, eventually
from tests.bridge.laptops import QUESTION, VOTING, WEEK, files_of, hosting, teacher_at
from tests.bridge.notices.test_notices import DAY, laptops, run, teach_apart, told  # noqa: F401
from tests.bridge.notices.translating import translate
from tests.bridge.test_bridges import on_phones  # noqa: F401

# ruff: noqa: F811 - the fixture is imported


async def prepare(bridge, title, *, long_questions=0):
    await bridge.start()
    async with hosting(bridge) as teacher:
        lesson = await teacher.send({"type": "create_lesson", "title": title})
        noise = random.Random(1)
        for _ in range(long_questions):
            key = {"sealed": teacher.seal(noise.randbytes(1000).hex()), "commitment": "0" * 64}
            await teacher.send(QUESTION | lesson | {"open": False, "key": key})
    await bridge.stop()


async def test_a_laptop_without_the_app_names_both_sides_and_what_the_other_set_aside(
    laptops, monkeypatch
):
    monkeypatch.setattr("ftweb.bridge.notices.comparing.BATCH_BYTES", BATCH_BYTES // 32)
    await teach_apart(laptops)
    await laptops.stop()
    await prepare(laptops.first, "Fractions")
    await prepare(laptops.second, "Cells", long_questions=5)  # so its state has several pieces
    laptops.wait(WEEK)
    await laptops.first.start()
    await laptops.start_second()
    async with teacher_at(laptops.second) as teacher:
        (conflict,) = await told(teacher, "conflict")
        here, other = (choice.text for choice in conflict.choices)
        assert re.fullmatch(rf"This .* has: a class, {DAY}, 2 students; the lesson Cells.*", here)
        assert re.fullmatch(rf"Another .*, {DAY}, 2 students; the lesson Fractions.*", other)
        teacher.answer_notice(conflict.id, conflict.choices[0].id)
        (notice,) = await told(teacher, "data")
    assert "the lesson Fractions" in notice.text
    assert "Cells" not in notice.text


async def test_a_title_that_looks_like_a_date_reaches_the_other_laptops_page(laptops):
    await teach_apart(laptops)
    await laptops.stop()
    await prepare(laptops.first, "3 Marktwirtschaft, 4 March")
    laptops.wait(WEEK)
    await laptops.first.start()
    await laptops.start_second()
    async with teacher_at(laptops.second) as teacher:
        (conflict,) = await told(teacher, "conflict")
        teacher.answer_notice(conflict.id, conflict.choices[0].id)
        (notice,) = await told(teacher, "data")
    for language, texts in translate([conflict.choices[1], notice]).items():
        for text in texts:
            assert "the lesson" not in text, language
            assert "⟦3 Marktwirtschaft, 4 March⟧" in text, language
            assert f":{laptops.first.port})⟧" in text, language


@pytest.mark.release(part="variants")
async def test_without_words_changes_are_counted(laptops, tmp_path):
    app_dir = shutil.copytree(VOTING, tmp_path / "voting")
    (app_dir / "describing.py").write_text("def list_items(state): return 7\n", "utf-8")
    laptops.first = Bridge(dataclasses.replace(laptops.first.config, app_dir=app_dir))
    await teach_apart(laptops)
    async with teacher_at(laptops.first) as teacher:
        (conflict,) = await told(teacher, "conflict")
    assert all("has 7 changes of its own since" in choice.text for choice in conflict.choices)


@pytest.mark.parametrize("has_label", [True, False])
async def test_a_restore_says_first_what_it_drops(laptops, tmp_path, capsys, has_label):
    bridge, backup = laptops.first, tmp_path / "term.zip"
    data_dir = bridge.config.data_dir
    if has_label:
        save_label(data_dir, label_of(VOTING, "Physics"))
    await prepare(bridge, "Fractions")
    await run("backup", backup, "--data", data_dir)
    await prepare(bridge, "Cells \u202e")
    await laptops.teach_alone(bridge)
    wanted = r"has: 8 changes of its own since"
    if has_label:
        wanted = rf"has:\n  a class, {DAY}, 2 students\n  the lesson Cells\n"
    with pytest.raises(Exception, match="nothing was restored"):
        await run("restore", backup, "--data", data_dir)
    assert re.search(wanted, capsys.readouterr().err)
    await run("restore", backup, "--data", data_dir, "--force")
    said = capsys.readouterr().err
    assert re.search(wanted, said)
    assert "Fractions" not in said
    await run("restore", backup, "--data", data_dir, "--force")
    assert "lacks" not in capsys.readouterr().err


async def test_a_late_vote_is_listed_with_its_student_question_and_answer(laptops, capsys):
    bridge = laptops.first
    data_dir = bridge.config.data_dir
    save_label(data_dir, label_of(VOTING, "Physics"))
    await bridge.start()
    async with hosting(bridge) as teacher:
        await teacher.send({"type": "settings", "names": True})
        await teacher.send({"type": "start_run", "lesson_id": "l0", "name": "9a"})
        asked = await teacher.send(QUESTION | {"question": "Half of 8?", "options": ["3", "four"]})
        # A reply may arrive before the state that it has changed.
        state = await teacher.wait_for(lambda state: asked["poll_id"] in state["polls"], PATIENCE)
        vote = {"type": "vote", **asked, "choice": "1", "run": state["run"]["id"]}
        ada = await bridge.join(prover := bridge.prover())
        await ada.request({"type": "set_name", "name": "Ada"})
        await teacher.send({"type": "start_run", "lesson_id": "l0"})
        await teacher.wait_for(files_of, PATIENCE)
    await bridge.stop()
    late = [
        Replayable(
            client_id="c",
            session=1,
            serial=serial,
            request=message,
            proof=prover.request(
                guid=bridge.config.guid, session=1, serial=serial, payload=message
            ),
        )
        for serial, message in enumerate([vote, vote | {"choice": "\x1b[2J"}, {"type": "?"}], 1)
    ]
    keeper = FolderKeeper(None, data_dir)
    keeper.set_aside_requests("late", late)
    await run("open", *keeper.records)
    printed = capsys.readouterr().out
    assert re.search(rf'\n  Ada answered "four" to "Half of 8\?" \(9a, {DAY}\)\.\n', printed)
    assert "\x1b" not in printed
    assert 'sent:         {"type": "?"}' in printed, "the app has no words for it"


async def start_with_phones(bridge):
    await bridge.start()
    tabs = [await bridge.tab(load_app(VOTING)) for _ in range(2)]
    await eventually(lambda: any(len(tab.replica.status.voters) >= 3 for tab in tabs))


@pytest.mark.usefixtures("on_phones")
async def test_a_class_that_has_ended_is_not_missed_after_a_restart(laptops):
    bridge = laptops.first
    saved = bridge.config.data_dir / AUDIENCE_FILE

    def count_expected():
        return saved.exists() and msgspec.json.decode(saved.read_bytes(), type=Audience).devices

    await start_with_phones(bridge)
    async with teacher_at(bridge) as teacher:
        await teacher.send(QUESTION)
        await eventually(count_expected)
        await teacher.send({"type": "start_run", "lesson_id": "l0"})
        await eventually(lambda: not count_expected())
    await bridge.stop()
    await bridge.start()
    async with hosting(bridge) as teacher:
        await teacher.send(QUESTION)
        assert (teacher.status.provisional, teacher.status.state) == (True, "connected")
        assert not teacher.status.notices


@pytest.mark.usefixtures("on_phones")
async def test_a_running_class_is_missed_after_a_restart_until_it_is_ended(laptops):
    bridge = laptops.first
    await start_with_phones(bridge)
    async with teacher_at(bridge) as teacher:
        await teacher.send(QUESTION)
    await bridge.stop()
    await bridge.start()
    async with hosting(bridge) as teacher:
        await eventually(lambda: teacher.status.state == "provisional")
        await teacher.send({"type": "start_run", "lesson_id": "l0"})
        await eventually(lambda: teacher.status.state == "connected")
