"""The laptop returns with another release of ftweb while the class's pages are open."""

from tests.e2e.classroom import Classroom
from tests.e2e.returning import phones_go_on
from tests.e2e.scenes import LEDGER, scene

NEXT_RELEASE = """
import runpy, sys
from ftweb.protocol import frames
frames.PROTOCOL_VERSION += 1
del sys.argv[0]
if sys.argv[0] == "-m":
    runpy.run_module(sys.argv.pop(1), run_name="__main__")
else:
    runpy.run_path(sys.argv[0], run_name="__main__")
"""


@scene(LEDGER, phones=2, spoils=True)
async def test_votes_without_the_laptop_reach_its_disk_before_pages_are_refused(
    classroom: Classroom, monkeypatch
):
    bridge, tabs = classroom.bridge, classroom.phone_tabs
    bridge.kill()
    await classroom.close_tab(classroom.presenter)
    await phones_go_on(classroom)
    for tab in tabs:
        for number in (1, 2):
            assert await tab.send({"type": "vote", "n": number}) == {"accepted": True}
    confirmed = {((await tab.status())["clientId"], number) for tab in tabs for number in (1, 2)}

    python, *ftweb = classroom.lan.ftweb
    monkeypatch.setattr(classroom.lan, "ftweb", (python, "-c", NEXT_RELEASE, *ftweb))
    await bridge.start()
    for tab in tabs:
        await tab.until("s.error?.code === 'version_mismatch'", 60)
        await classroom.close_tab(tab)
    await bridge.stop()

    # Only this release has pages. No phone opens one, so nothing comes from their storage.
    monkeypatch.undo()
    await bridge.start()
    teacher = await classroom.open(classroom.laptop)
    votes = "Object.values(globalThis.connection?.state?.counted ?? {}).flatMap(Object.keys)"
    await teacher.until(f"{votes}.length === x", 60, len(confirmed))
    counted = await teacher.evaluate("connection.state.counted")
    assert counted == {client: {"1": 1, "2": 1} for client, _ in confirmed}
    assert (await teacher.status())["notices"] == []
