"""What phones have confirmed without the laptop counts, although its app has changed meanwhile."""

import pytest

from tests.e2e.classroom import until
from tests.e2e.ledger import compare, report_of
from tests.e2e.scenes import LEDGER, scene

UPGRADE = 'server.upgrade(2)(lambda state: {**state, "is_new": True})\n'

CHANGES = {
    "edited": lambda source: source + "# another bundle\n",
    "upgraded": lambda source: source.replace('"ledger",', '"ledger", version=2,') + UPGRADE,
}

# A scene with code has a copy of the app, which the test may change.
MODES = [
    pytest.param(
        mode, marks=scene(LEDGER, code=f"server.on_quorum_loss = {mode!r}", fresh=True, spoils=True)
    )
    for mode in ("continue", "wait")
]


@pytest.mark.parametrize("change", CHANGES)
@pytest.mark.parametrize("mode", MODES)
async def test_votes_of_phones_outlast_a_changed_app(classroom, mode, change):
    bridge, tabs = classroom.bridge, classroom.phone_tabs
    bridge.kill()
    await classroom.kill_browser(classroom.presenter)
    for tab in tabs:
        await tab.evaluate("votes.start(25)")
    for tab in tabs:
        await tab.until("votes.acknowledged.length >= 10")
    reports = [await report_of(tab) for tab in tabs]
    source = bridge.app / "app.py"
    source.write_text(CHANGES[change](source.read_text()))
    await bridge.start()
    reader = tabs[0]
    for tab in tabs:
        await tab.until("s.bridge !== null && s.quorum")

    async def read_outcome():
        await reader.send({"type": "ballot", "choice": "A"})
        return compare(reports, await reader.evaluate("connection.state"))

    async def has_all():
        return not (await read_outcome()).lost

    await until(has_all)
    outcome = await read_outcome()
    assert (outcome.doubled, outcome.invented) == ([], [])
    assert await reader.evaluate("'is_new' in connection.state") == (change == "upgraded")
