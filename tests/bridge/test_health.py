"""The contents of /healthz. test_server.py fetches it over HTTP."""

from __future__ import annotations

from types import SimpleNamespace
from typing import cast

import pytest

from ftweb.bridge import health
from ftweb.relay.connection import Registry
from ftweb.relay.identity import Hosting
from ftweb.relay.relay import Relay


class Seen:
    """The parts of a relay that the report reads."""

    def __init__(self, host: str | None, quorum: bool) -> None:
        self.hosting = Hosting(epoch=3, term=9, host=host, quorum=quorum)
        self.reach = SimpleNamespace(spare=lambda: 2, standbys=lambda: 4)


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
    found = health.report(
        name="vote",
        relay=cast(Relay, Seen(host, quorum)),
        registry=Registry(),
        failed=failed,
        storage_failed=storage_failed,
    )
    assert found["status"] == status
    assert (found["epoch"], found["term"], found["host"]) == (3, 9, host)
    assert found["storage"] == ("failed" if storage_failed else "ok")
    assert (found["nodes"], found["clients"], found["spare"]) == (1, 0, 2)
    assert found["standbys"] == 4


def test_every_field_is_documented() -> None:
    found = health.report(
        name="vote",
        relay=cast(Relay, Seen(None, True)),
        registry=Registry(),
        failed=False,
        storage_failed=False,
    )
    assert health.__doc__ is not None
    for field in found:
        assert f"``{field}``" in health.__doc__, field
