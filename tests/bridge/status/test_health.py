"""The contents of /healthz. test_server.py fetches it over HTTP."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ftweb.bridge.status import health
from ftweb.relay.connection import Registry
from ftweb.relay.identity import Hosting


def report(
    host: str | None, quorum: bool, failed: bool, storage_failed: bool, catching_up: bool = False
) -> dict:
    relay = SimpleNamespace(
        hosting=Hosting(epoch=3, term=9, host=host, quorum=quorum),
        reach=SimpleNamespace(spare=lambda: 2, standbys=lambda: 4, list_native_nodes=set),
        life=SimpleNamespace(is_catching_up=catching_up, machines=2),
        early=SimpleNamespace(report=lambda: None),
    )
    replica = SimpleNamespace(status=SimpleNamespace(failed=failed))
    return health.Health(
        name="vote",
        member=SimpleNamespace(relay=relay, replica=replica),
        registry=Registry(),
        storage=SimpleNamespace(failed=storage_failed),
        group=SimpleNamespace(report=dict, local_name=None),
        hosts=SimpleNamespace(reached=False),
    ).report()


@pytest.mark.parametrize(
    "host, quorum, failed, storage_failed, status",
    [
        ("n", True, False, False, "ok"),
        (None, True, False, False, "waiting"),
        (None, False, False, False, "no_quorum"),
        ("n", False, False, False, "no_quorum"),
        ("n", True, True, False, "failed"),
        (None, False, True, True, "failed"),
    ],
)
def test_status(
    host: str | None, quorum: bool, failed: bool, storage_failed: bool, status: str
) -> None:
    found = report(host, quorum, failed, storage_failed)
    assert found["status"] == status
    assert (found["epoch"], found["term"], found["host"]) == (3, 9, host)
    assert found["storage"] == ("failed" if storage_failed else "ok")
    assert (found["nodes"], found["clients"], found["spare"]) == (1, 0, 2)
    assert found["standbys"] == 4
    assert "catching_up" not in found


def test_every_field_is_documented() -> None:
    found = report(None, quorum=True, failed=False, storage_failed=False, catching_up=True)
    assert found["catching_up"] is True
    assert health.__doc__ is not None
    for field in found:
        assert f"``{field}``" in health.__doc__, field
