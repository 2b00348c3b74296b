"""Upgrade steps, by way of ``play``."""

from __future__ import annotations

import pytest

import ftweb
from ftweb.app import Host, Machine, commands
from ftweb.errors import AppLoadError
from ftweb.limits import STATE_BYTES
from ftweb.testing import play


def make_server(third=lambda state: {**state, "steps": [*state["steps"], 3]}):
    server = ftweb.init_server("versions", state={"steps": ["new"]}, version=3)
    if third is not None:
        server.upgrade(3)(third)
    server.upgrade(2)(lambda state: state["steps"].append(2))
    server.on("get")(lambda: None)
    return server


@pytest.mark.parametrize(
    "saved, steps",
    [
        ({}, ["new"]),
        ({"state": {"steps": []}}, [2, 3]),
        ({"state": {"steps": []}, "version": 2}, [3]),
        ({"state": {"steps": []}, "version": 3}, []),
    ],
)
def test_the_missing_steps_run_once_in_order(saved, steps):
    with play(make_server(), **saved) as room:
        room.change_host()
        assert room.join("ada").state == {"steps": steps}
    assert saved.get("state", {"steps": []}) == {"steps": []}


def test_a_state_of_the_largest_size_is_upgraded():
    with play(make_server(), state={"steps": [], "text": "x" * (STATE_BYTES - 30)}) as room:
        assert room.state["steps"] == [2, 3]


@pytest.mark.parametrize(
    "third, said",
    [
        (
            lambda state: state["bids"],
            r"version 3, .*raised KeyError: 'bids' at .*test_upgrade.py:\d+",
        ),
        (lambda state: state.update(when={1}), "version 3, .* The state, at when: a set is not"),
        (lambda state: state.update(text="x" * STATE_BYTES), "would have 4194"),
        (lambda state: state.pop("steps"), "returned list, which would replace the whole state"),
        (lambda state: make_server().commit_state({}), "works only .* not .* in an upgrade"),
        (None, r"no function is under @server.upgrade\(3\)"),
    ],
)
def test_a_step_that_fails_is_named(third, said):
    with (
        pytest.raises(AppLoadError, match=said) as raised,
        play(make_server(third), state={"steps": []}),
    ):
        pass
    assert raised.value.code == "upgrade_failed"
    assert raised.value.message.endswith("Nothing was changed.")


def test_a_state_may_become_a_list_if_the_app_starts_with_one():
    server = ftweb.init_server("versions", state=[], version=2)
    server.upgrade(2)(lambda state: state["items"])
    with play(server, state={"items": [1]}) as room:
        assert room.state == [1]


def test_data_of_a_later_version_is_refused():
    with pytest.raises(AppLoadError, match=r"by version 4 .* this is version 3") as raised:
        play(make_server(), state={}, version=4).__enter__()
    assert raised.value.code == "data_too_new"


@pytest.mark.parametrize("version", [2, 4])
def test_no_tab_hosts_data_of_another_version(version):
    machine = Machine()
    machine.apply(
        1, commands.genesis(guid="g", name="n", bundle="b", state={}, at=1, version=version)
    )
    with pytest.raises(
        AppLoadError, match=f"version 3 of the app, and the data has version {version}"
    ):
        Host(make_server(), machine.copy(), clock=lambda: 1)


async def waits(state):
    pass


@pytest.mark.parametrize(
    "mistake, said",
    [
        (lambda: ftweb.init_server("a", version="2"), "a whole number from 1 up"),
        (lambda: ftweb.init_server("a", version=0), "a whole number from 1 up"),
        (lambda: ftweb.init_server("a").upgrade(2), r"Write init_server\(…, version=2\)"),
        (lambda: make_server().upgrade(1), "the first upgrade leads to version 2"),
        (lambda: make_server().upgrade(print), "needs the version that it leads to"),
        (lambda: make_server().upgrade(2)(lambda state: 0), "upgrades to version 2 already"),
        (lambda: make_server(lambda: 0), "calls it with the state"),
        (lambda: make_server(waits), "cannot be async"),
    ],
)
def test_mistakes_are_named(mistake, said):
    with pytest.raises((TypeError, ValueError), match=said):
        mistake()
