"""An app in which the presenter decides who may host: letting phones in is a tap on its page."""

from __future__ import annotations

from tests.e2e.classroom import APPS, Classroom, Tab, classroom
from tests.lan.browsers import PHONE, Device


async def phone(made: Classroom, name: str) -> Tab:
    """Add a phone that offers to host."""
    device = Device(made.lan.host(name), name, PHONE)
    made.phones.append(device)
    tab = await made.open(device)
    await tab.get("offer").click()
    await tab.get("helper-number").wait_for()
    return tab


async def test_only_an_admitted_phone_can_take_over() -> None:
    async with classroom(APPS / "guarded", phones=0) as made:
        ada, bob = await phone(made, "phone1"), await phone(made, "phone2")
        assert await ada.get("helper-number").inner_text() == "1"
        assert await bob.send({"add": 1}) == {"count": 1}

        await made.presenter.page.get_by_role("button", name="Let in: Phone 1").click()
        await ada.until("s.successors.includes(s.nodeId)")
        await made.kill_browser(made.presenter)
        await ada.until("s.hosting")
        assert await bob.send({"add": 1}) == {"count": 2}

        await made.open(made.laptop)
        await made.presenter.page.get_by_role("button", name="Remove: Phone 1").click()
        await made.presenter.until("s.hosting")
        await ada.until("!s.ready")
        assert await bob.send({"add": 1}) == {"count": 3}
        assert (await bob.status())["bootMilliseconds"] is None, "Python has run there"
        assert made.problems() == []
