"""What presenters are told when laptops meet again, and how they decide, with real bridges."""

import asyncio
import dataclasses
import re
import shlex

import pytest

from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.backups.throwaway import make_throwaway
from ftweb.bridge.base.config import load_bridge_id, load_identity
from ftweb.bridge.notices.service import LOOK_SECONDS, REPEAT_SECONDS, Terminal, choose_pause
from ftweb.cli.commands import cli
from ftweb.limits import HEAD_COUNT_SECONDS
from ftweb.protocol import frames
from tests.bridge.conftest import Bridge, eventually
from tests.bridge.group.test_links import dial, refusal
from tests.bridge.laptops import WEEK, Laptops, files_of, teacher_at
from tests.bridge.test_returning import classes_at

DAY = r"\d+ [A-Z][a-z]+( \d{4})?"


async def teach_apart(laptops):
    """Each teaches a class alone, and then both run. Returns their states."""
    await laptops.first.start()
    await laptops.start_second()
    await (await laptops.second.join()).wait(frames.State, lambda state: state.index > 0)
    await laptops.stop()
    laptops.wait(WEEK)
    states = [await laptops.teach_alone(one) for one in (laptops.first, laptops.second)]
    laptops.wait(WEEK)  # within a lesson, a laptop at a new port would miss its phones
    await laptops.first.start()
    await laptops.start_second()
    return states


@pytest.fixture
async def laptops(config, monkeypatch):
    monkeypatch.setattr("ftweb.rejoin.life.LISTEN_SECONDS", 0.2)
    monkeypatch.setattr("ftweb.bridge.notices.service.LOOK_SECONDS", 0.02)
    monkeypatch.setattr("ftweb.bridge.notices.comparing.REFRESH_SECONDS", 1.0)
    monkeypatch.setattr("ftweb.bridge.notices.comparing.WAIT_SECONDS", 60.0)
    made = Laptops(config, monkeypatch)
    yield made
    await made.stop()


async def told(teacher, *kinds):
    await eventually(lambda: tuple(one.kind for one in teacher.status.notices) == kinds)
    return teacher.status.notices


async def run(*words):
    await asyncio.to_thread(cli.main, list(map(str, words)), standalone_mode=False)


async def test_a_presenter_teaches_on_chooses_and_is_told(laptops, caplog, capsys):
    await teach_apart(laptops)
    first, there = laptops.first, laptops.second.config.data_dir
    async with teacher_at(first) as teacher:
        (conflict,) = await told(teacher, "conflict")
        here, other = conflict.choices
        assert re.search(rf":{laptops.second.port}\), has: a class, {DAY}, 2 students", other.text)
        assert "Nothing is lost" in conflict.text
        await laptops.second.join()
        student = await first.join()
        student.link.send(frames.Answer(notice=conflict.id, choice=other.id))
        teacher.answer_notice("another conflict", other.id)
        status = await student.wait(frames.Status)
        assert (len(status.bridges), status.covered) == (1, False)
        mine = await laptops.teach(first)
        await eventually(lambda: teacher.status.notices[0].choices[0].text != here.text)
        assert caplog.text.count(here.command) == 1

        await run(*shlex.split(here.command)[1:], "--yes")
        (notice,) = await told(teacher, "data")
        printed = capsys.readouterr().out
        assert re.search(rf"Set aside: Another .* has: a class, {DAY}, 2 students", printed)
        assert re.search(
            rf"set aside. It has: a class, {DAY}, 2 students.*Nothing is lost", printed
        )
        (folder,) = read_set_aside_records(there)
        assert shlex.split(notice.command) == ["ftweb", "open", str(folder)]
        assert caplog.text.count(notice.command) == 2, "in both terminals"
        assert teacher.state["_archive"] == mine["_archive"]
        await eventually(lambda: len(student.of(frames.Status)[-1].bridges) == 2)
        assert not any(welcome.notices for welcome in student.of(frames.Welcome))
        assert "2 students" not in repr(student.of(object))

        await laptops.second.stop()
        await told(teacher)
        await laptops.start_second()
        await told(teacher, "data")
        teacher.answer_notice(notice.id)
        await told(teacher)
        assert read_set_aside_records(there)[folder].dismissed


async def test_what_was_set_aside_opens_as_another_server_and_can_be_put_back(laptops, tmp_path):
    mine, theirs = await teach_apart(laptops)
    data_dir = laptops.first.config.data_dir
    async with teacher_at(laptops.first) as teacher:
        (conflict,) = await told(teacher, "conflict")
        teacher.answer_notice(conflict.id, conflict.choices[1].id)
        await eventually(lambda: files_of(teacher.state) == files_of(theirs))
    await laptops.stop()
    laptops.wait(WEEK)
    (folder,) = read_set_aside_records(data_dir)
    await run("backup", tmp_path / "undo.zip", "--data", folder)
    for source in (folder, tmp_path / "undo.zip"):
        (place := tmp_path / f"copy-{source.stem}").mkdir()
        make_throwaway(source, place)
        own = {"identity": load_identity(place), "bridge_id": load_bridge_id(place)}
        copy = Bridge(dataclasses.replace(laptops.first.config, data_dir=place, **own))
        await copy.start()
        try:
            assert not (await (await copy.join()).wait(frames.Status)).provisional
            assert "Ada" in str(await classes_at(copy, mine))
            assert (await refusal(dial(copy, guid=laptops.first.config.guid)))[0] == "other_server"
        finally:
            await copy.stop()

    await run("restore", tmp_path / "undo.zip", "--data", data_dir, "--force")
    laptops.first = Bridge(
        dataclasses.replace(laptops.first.config, bridge_id=load_bridge_id(data_dir))
    )
    await laptops.first.start()
    await laptops.start_second()
    async with teacher_at(laptops.second) as teacher:
        (conflict,) = await told(teacher, "conflict")  # and not of the data that is back
        teacher.answer_notice(conflict.id, conflict.choices[1].id)
        await eventually(lambda: files_of(teacher.state) == files_of(mine))
    assert "Ada" in str(await classes_at(laptops.first, mine))


async def test_a_laptop_with_another_version_of_the_app_is_named(bridge, app_dir):
    (app_dir / "app.py").write_text("# another\n", encoding="utf-8")
    second = bridge.another("second")
    await second.start()
    try:
        async with teacher_at(bridge) as teacher:
            (notice,) = await told(teacher, "app")
        assert f":{second.port}), and start it with the `ftweb bridge` command" in notice.text
    finally:
        await second.stop()


def test_the_terminal_repeats_a_growing_count_rarely_and_the_same_never():
    terminal = Terminal()
    counts = ((0, "1"), (1, "2"), (REPEAT_SECONDS, "3"), (9 * REPEAT_SECONDS, "3"))
    printed = [
        terminal.select_new([frames.Notice(id="n", kind="requests", text=text)], now)
        for now, text in counts
    ]
    assert printed == [["1"], [], ["3"], []]


def test_only_a_crowd_is_counted_less_often():
    assert choose_pause(0) == choose_pause(500) == LOOK_SECONDS
    assert LOOK_SECONDS < choose_pause(3_000) < choose_pause(10**6) == HEAD_COUNT_SECONDS
