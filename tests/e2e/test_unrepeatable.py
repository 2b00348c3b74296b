"""The starter template stores the order of a set, in Pyodide on a phone, and no phone is barred."""

import asyncio
import re

from tests.e2e.classroom import PATIENCE, ROOT, Classroom
from tests.e2e.scenes import scene

CODE = """
@server.on("names")
def store_names(names: list[str]) -> None:
    with server.change() as state:
        state["names"] = list(set(names))
"""

SEND = """async names => {
    const { connect } = await import("/ftweb/client.js");
    return (await connect()).send({ type: "names", names });
}"""


@scene(ROOT / "examples" / "hands-up", code=CODE, phones=2, fresh=True, spoils=True)
async def test_the_app_is_blamed_and_the_phone_goes_on_hosting(classroom: Classroom) -> None:
    await classroom.kill_browser(classroom.presenter)
    host = await classroom.host_tab()
    assert host in classroom.phone_tabs
    await host.evaluate(SEND, [f"student {number}" for number in range(20)])
    async with asyncio.timeout(4 * PATIENCE):
        while not re.search("gave|blame", log := classroom.bridge.log.read_text()):  # noqa: ASYNC110
            await asyncio.sleep(0.1)
    assert "hosts no more" not in log
    assert "differ in state['names']" in log
    assert "Likely cause: the set at app.py:" in log
    assert "handler store_names (app.py:" in log
    assert await classroom.host_tab() is host
