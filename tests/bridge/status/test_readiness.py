"""``/ftweb/ready``. tests/cli/test_full_disk.py asks it on real disks."""

import asyncio
from types import SimpleNamespace as Some

import pytest

from ftweb.bridge.status.readiness import TAKEOVER_SECONDS, Readiness
from ftweb.limits import HTTP_HOST_SECONDS
from ftweb.rejoin.life import Joining, Listening, NoQuorum, Running
from tests.bridge.conftest import PATIENCE

WELL = {
    "host": "n",
    "quorum": True,
    "is_led": True,
    "phase": Running(),
    "is_current": True,
    "failed": False,
    "is_full": False,
    "channel": "open",
    "other_bridge": None,
}


def make_parts(**changes):
    facts = Some(**WELL | changes)
    reach = Some(find_bridge_of=lambda _: facts.other_bridge)
    status = Some(quorum=facts.is_led, failed=facts.failed)
    member = Some(
        relay=Some(hosting=facts, life=facts, reach=reach), replica=Some(status=status, node=facts)
    )
    return facts, Readiness(member, facts, Some(find_host_channel=lambda: facts.channel), True)


@pytest.mark.parametrize(
    "changes, obstacle",
    [
        ({}, None),
        ({"channel": None, "other_bridge": "b"}, None),
        ({"channel": None}, "no_host"),
        ({"host": None}, "no_host"),
        ({"is_led": False, "phase": NoQuorum(0)}, "no_host"),
        ({"quorum": False, "phase": NoQuorum(0)}, "no_quorum"),
        ({"quorum": False, "phase": Listening(0)}, "no_quorum"),
        ({"phase": Listening(0)}, "catching_up"),
        ({"phase": Joining(None, claimed=False, since=0, seen=0)}, "catching_up"),
        ({"is_current": False}, "catching_up"),
        ({"failed": True}, "failed"),
        ({"failed": True, "is_full": True}, "disk_full"),
    ],
)
def test_each_obstacle_is_named(changes, obstacle):
    assert make_parts(**changes)[1].find_obstacle(0.0) == obstacle


def test_a_takeover_goes_unnoticed_but_a_full_disk_and_a_stop_do_not():
    assert TAKEOVER_SECONDS < HTTP_HOST_SECONDS
    facts, readiness = make_parts()
    assert readiness.find_obstacle(10.0) is None
    facts.host = None
    assert readiness.find_obstacle(11.0) is None
    assert readiness.find_obstacle(10.1 + TAKEOVER_SECONDS) == "no_host"
    facts.host = "next"
    assert readiness.find_obstacle(20.0) is None
    facts.is_full = True
    assert readiness.find_obstacle(20.0) == "disk_full"
    readiness.is_stopping = True
    assert readiness.find_obstacle(20.0) == "stopping"


async def test_a_bridge_is_ready_only_while_it_has_a_host(bridge):
    async def until_it_answers(status, text):
        async with asyncio.timeout(PATIENCE):
            while (answer := await bridge.get("/ftweb/ready")).text != text:  # noqa: ASYNC110
                await asyncio.sleep(0.2)
        assert (answer.status_code, answer.headers["cache-control"]) == (status, "no-store")
        assert (await bridge.get("/healthz")).status_code == 200

    await until_it_answers(503, "no_host\n")
    tab = await bridge.tab()
    await until_it_answers(200, "ok\n")
    await tab.kill()
    assert (await bridge.get("/ftweb/ready")).status_code == 200
    await until_it_answers(503, "no_host\n")
