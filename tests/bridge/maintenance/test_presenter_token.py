"""A term goes on after its presenter token has been replaced."""

from __future__ import annotations

import dataclasses

import httpx

from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from ftweb.bridge.maintenance.presenter_token import replace_presenter_token
from ftweb.cli.data.audit import audit
from ftweb.files import parse_manifest
from ftweb.protocol import frames
from tests.bridge.conftest import PATIENCE, Bridge
from tests.bridge.data.test_classes import PICTURE, serves, teach, teaching, two_classes
from tests.bridge.test_archivist import config
from tests.bridge.test_door import inside, order

__all__ = ["config"]


async def read_class(bridge: Bridge, teacher, manifest) -> str:
    answer: httpx.Response = await bridge.get(f"/ftweb/files/{manifest.id}")
    return teacher.open(answer.text)["name"]


async def test_finished_classes_open_and_a_second_laptop_gets_them(config: BridgeConfig) -> None:
    otters, _ = await two_classes(config)
    async with teaching(config) as (bridge, _):
        await order(await bridge.join(bridge.prover(presenter=True)), "lock")

    config = replace_presenter_token(config, "bundle")
    async with teaching(config) as (bridge, teacher):
        second = bridge.another("second")
        await second.start()
        try:
            assert (await inside(second)).page.of(frames.Welcome)[0].door is None
            await teacher.send(
                {"type": "start_run", "lesson_id": next(iter(teacher.state["lessons"]))}
            )
            await teach(bridge, teacher, "Wrens")
            await teacher.send(
                {"type": "start_run", "lesson_id": next(iter(teacher.state["lessons"]))}
            )
            state = await teacher.wait_for(
                lambda s: sum("file" in one for one in s["_archive"].values()) == 3, PATIENCE
            )
            wrens = parse_manifest(list(state["_archive"].values())[-1]["file"])
            await serves(second, otters, wrens, PICTURE)
            names = [await read_class(second, teacher, one) for one in (otters, wrens)]
            assert names == ["Otters", "Wrens"]
        finally:
            await second.stop()


async def test_an_audit_accuses_no_host_of_the_earlier_signatures(config: BridgeConfig) -> None:
    config = dataclasses.replace(config, audit=True)
    await two_classes(config)
    server = load_app(config.app_dir)
    before = await audit(config.data_dir, server, "")
    replace_presenter_token(config, "bundle")
    after = await audit(config.data_dir, server, "")
    assert (after.wrong, after.confirmed) == ([], before.confirmed)
