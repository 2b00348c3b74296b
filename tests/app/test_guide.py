"""The guide for app authors: its code runs and does what it says."""

from __future__ import annotations

import re
from pathlib import Path
from typing import Any

import pytest

from ftweb import limits
from ftweb.app import Source, init_server
from ftweb.app.api.transaction import CURRENT, Transaction
from ftweb.app.state.view import view
from ftweb.errors import RequestError
from ftweb.testing import play

ROOT = Path(__file__).parent.parent.parent
GUIDE = (ROOT / "docs" / "apps/handlers.md").read_text(encoding="utf-8")
LIMITS = (ROOT / "docs" / "reference/limits.md").read_text(encoding="utf-8")
TESTING = (ROOT / "docs" / "apps/testing.md").read_text(encoding="utf-8")
BLOCKS = re.findall(r"^```python\n(.*?)^```$", GUIDE + TESTING, re.MULTILINE | re.DOTALL)


def test_the_guides_app_passes_the_guides_test(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    app = BLOCKS[0]
    (trial,) = (block for block in BLOCKS if "import play" in block)
    (tmp_path / "my-app").mkdir()
    (tmp_path / "my-app" / "app.py").write_text(app, encoding="utf-8")
    monkeypatch.chdir(tmp_path)
    names: dict[str, Any] = {}
    exec(trial, names)
    names["test_a_device_has_one_ballot"]()


def test_the_guide_quotes_the_real_error_for_an_invalid_message() -> None:
    (block,) = (block for block in BLOCKS if "Meta(ge=1, le=5)" in block)
    server = init_server("ratings", state={"ratings": {}})
    exec(block, {"server": server})
    with play(server) as room, pytest.raises(RequestError) as caught:
        room.join("ada").send({"type": "rate", "name": "Ada", "stars": 6})
    assert (caught.value.code, f'"{caught.value.message}"' in " ".join(GUIDE.split())) == (
        "bad_message",
        True,
    )


def test_what_the_guide_hides_is_hidden() -> None:
    (block,) = (block for block in BLOCKS if '"_key"' in block)
    server = init_server("quiz", state={"_of": {"other": {}}})
    source, message = Source(client_id="ada", device_id="phone"), {"answer": "B"}
    transaction = Transaction(server.initial_state, message)
    token = CURRENT.set((server, transaction))
    exec(block, {"server": server, "source": source, **message})
    seen: Any = [view(server.get_state(), one) for one in ("phone", "another")]
    CURRENT.reset(token)
    assert seen == [{"answered": 2, "mine": {"answer": "B"}}, {"answered": 2}]


def test_the_guide_shows_the_browser_test_of_a_new_app() -> None:
    (shown,) = (block for block in BLOCKS if "(classroom)" in block)
    assert (
        (ROOT / "examples/hands-up/tests/test_app.py")
        .read_text("utf-8")
        .endswith(shown[shown.index("def ") :])
    )


def test_the_app_has_fifteen_lines() -> None:
    assert len([line for line in BLOCKS[0].splitlines() if line]) <= 15


def test_the_manual_states_the_real_limits() -> None:
    for row in (
        f"a reply, or a message | {limits.PAYLOAD_BYTES // 1024} KiB |",
        f"| the state | {limits.STATE_BYTES // 2**20} MiB |",
        f"| the change in one request | {limits.CHANGE_BYTES // 1024} KiB |",
        f"| levels of nesting in the state or in a payload | {limits.JSON_DEPTH} |",
        f"| a key in the state or in a payload | {limits.JSON_KEY_CHARS} characters |",
        f"messages that are kept for a page that is away | {limits.OUTBOX_REPLAY:,} |",
    ):
        assert row in LIMITS
    assert f"The state holds {limits.STATE_BYTES // 2**20} MiB" in GUIDE
    assert limits.HANDLER_SECONDS == 1
