"""An app in which the presenter decides who may host: letting phones in is a tap on its page."""

from __future__ import annotations

from tests.e2e.classroom import APPS, Classroom, Tab
from tests.e2e.scenes import scene
from tests.lan.browsers import PHONE, Device


async def phone(made: Classroom, name: str) -> Tab:
    """Add a phone that offers to host."""
    device = Device(made.lan.host(name), name, PHONE)
    made.phones.append(device)
    tab = await made.open(device)
    await tab.get("offer").click()
    await tab.get("helper-number").wait_for()
    return tab


@scene(APPS / "guarded", phones=0, fresh=True, spoils=True)
async def test_only_an_admitted_phone_can_take_over(classroom: Classroom) -> None:
    ada, bob = await phone(classroom, "phone1"), await phone(classroom, "phone2")
    assert await ada.get("helper-number").inner_text() == "1"
    assert await bob.send({"add": 1}) == {"count": 1}

    await classroom.presenter.page.get_by_role("button", name="Let in: Phone 1").click()
    await ada.until("s.successors.includes(s.nodeId)")
    await classroom.kill_browser(classroom.presenter)
    await ada.until("s.hosting")
    assert await bob.send({"add": 1}) == {"count": 2}

    await classroom.open(classroom.laptop)
    await classroom.presenter.page.get_by_role("button", name="Remove: Phone 1").click()
    await classroom.presenter.until("s.hosting")
    await ada.until("!s.ready")
    assert await bob.send({"add": 1}) == {"count": 3}
    assert (await bob.status())["bootMilliseconds"] is None, "Python has run there"
