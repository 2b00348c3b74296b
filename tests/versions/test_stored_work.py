"""A marked test that the last release has stored stays off the phones."""

import contextlib

import ftweb
from ftweb.app import load_app
from tests.bridge.conftest import PATIENCE, runtime_dir
from tests.bridge.laptops import VOTING, files_of
from tests.examples.test_voting_pacing import QUIZ
from tests.versions.bridges import make_config, run_bridge
from tests.versions.lessons import ADA
from tests.versions.releases import unpack_app

__all__ = ["runtime_dir"]


@contextlib.asynccontextmanager
async def host_app(app_dir, data, **options):
    """Yield a bridge on which a presenter's tab hosts this app, and a presenter's connection."""
    server = load_app(app_dir)
    config = make_config(app_dir, server, data, on_quorum_loss="continue", **options)
    async with run_bridge(config) as (bridge, teacher):
        await (await bridge.tab(server, bridge.prover(presenter=True))).hosts()
        yield bridge, teacher


async def store_test(data, left, **options):
    """Let Ada answer a self-paced test in the last release's app."""
    async with host_app(unpack_app("voting"), data, **options) as (bridge, teacher):
        await teacher.send({"type": "rename_run", "run_id": "r1", "name": "9a"})
        key = QUIZ["key"] | {"sealed": teacher.seal("01:salt")}
        draft = {"type": "create_poll", "question": "?", "open": False}
        poll = await teacher.send(draft | QUIZ | {"key": key})
        await teacher.send({"type": "start_paced"})
        token = bridge.config.identity.join_token
        async with ftweb.connect(bridge.origin, token=token, device_key=ADA) as ada:
            await ada.send({"type": "set_name", "name": "Ada"})
            await ada.send({"type": "vote", **poll, "choice": "1"})
        if left == "paused":
            lesson = await teacher.send({"type": "create_lesson"})
            await teacher.send({"type": "select_lesson", **lesson})
        elif left == "archived":
            await teacher.send({"type": "start_run", "lesson_id": "l0"})
            await teacher.wait_for(files_of, PATIENCE)
        assert "_ftweb_hosting" not in teacher.state


async def test_work_that_is_in_progress_stays_off_the_phones(tmp_path, runtime_dir):
    await store_test(data := tmp_path / "data", "in progress", runtime_dir=runtime_dir)
    config = make_config(VOTING, load_app(VOTING), data, runtime_dir=runtime_dir)
    async with run_bridge(config) as (_, teacher):
        assert teacher.state["_ftweb_hosting"] == "trusted"


async def test_paused_work_takes_the_phones_out_when_it_goes_on(tmp_path, runtime_dir):
    await store_test(data := tmp_path / "data", "paused", runtime_dir=runtime_dir)
    async with host_app(VOTING, data, runtime_dir=runtime_dir) as (_, teacher):
        assert "_ftweb_hosting" not in teacher.state
        await teacher.send({"type": "select_lesson", "lesson_id": "l0"})
        state = await teacher.wait_for(lambda state: state["polls"], PATIENCE)
        assert state["_ftweb_hosting"] == "trusted"
