"""The class finds its laptop again, or another one."""

import asyncio
import contextlib
import re
import shlex

import pytest
from playwright.async_api import expect

from ftweb.bridge.backups.set_aside import read_set_aside_records
from ftweb.bridge.rescue.histories import read_history
from tests.e2e import finding
from tests.e2e.accessibility import check_page
from tests.e2e.classroom import VOTING, Bridge, Classroom, Tab, until
from tests.e2e.ledger import compare, report_of, voting
from tests.e2e.returning import phones_go_on, time_to_one_class
from tests.e2e.scenes import LEDGER, scene
from tests.e2e.test_voting import recorded
from tests.e2e.test_voting_lesson import step, write

KEPT = """new Promise(resolve => {
    indexedDB.open("ftweb-requests").onsuccess = ({ target: { result } }) => {
        const asked = result.transaction("batches").objectStore("batches").getAll();
        asked.onsuccess = () => resolve(asked.result);
    };
})"""


async def nothing_is_kept(tabs) -> None:
    async def is_empty() -> bool:
        return not any(await asyncio.gather(*(tab.evaluate(KEPT) for tab in tabs)))

    await until(is_empty)


@scene(LEDGER, spoils=True)
async def test_one_phone_finds_a_new_address_by_name_and_a_new_port_is_typed(classroom: Classroom):
    laptop, before = classroom.bridge.host, classroom.bridge.host.address
    async with finding.one_phone_resolves_names(classroom) as avahi:
        pages = [(await tab.status())["clientId"] for tab in classroom.phone_tabs]
        try:
            await finding.new_address(classroom, avahi)
            await classroom.settled()
            await finding.new_port(classroom)
            origin = f"http://{laptop.address}:{classroom.bridge.port}"
            for tab, page in zip(classroom.phone_tabs, pages, strict=True):
                await tab.until("s.bridge === x[0] && s.clientId === x[1]", argument=[origin, page])
            await classroom.presenter.until("s.notices.length === 0")
            await nothing_is_kept(classroom.phone_tabs)
        finally:
            laptop.change_address(before)


@pytest.mark.release(part="failover")
@scene(VOTING, phones=1, spoils=True)
async def test_a_page_that_may_not_follow_to_a_private_address_says_so(classroom: Classroom):
    """Chrome takes the tests' LAN, 192.0.2.0/24, for a public one."""
    classroom.lan.demand_hosts()
    bridge, (phone,), (tab,) = classroom.bridge, classroom.phones, classroom.phone_tabs
    before, link = bridge.host.address, bridge.join_url
    phone.host.run("ip", "addr", "add", "10.9.0.2/24", "dev", "eth0")
    try:
        bridge.kill()
        bridge.host.change_address("10.9.0.1")
        await bridge.start()
        await finding.type_address(tab, f"10.9.0.1:{bridge.port}")
        await expect(tab.get("find-result")).to_contain_text("scan the laptop’s QR code again")
        await check_page(tab.page, "address-blocked")
        await tab.page.goto(link.replace(before, "10.9.0.1"))
        await tab.until("s.bridge?.includes('10.9.0.1')")
    finally:
        bridge.host.change_address(before)
        phone.host.run("ip", "addr", "del", "10.9.0.2/24", "dev", "eth0")


@scene(LEDGER)
async def test_a_false_bridge_gets_nothing_even_with_the_real_proof(classroom: Classroom):
    bridge, prankster, heard = classroom.bridge, classroom.lan.host("prankster"), []
    real, tab = f"{bridge.host.address}:{bridge.port}", classroom.phone_tabs[0]

    async def relay(reader, writer):
        with contextlib.closing(writer), prankster.connect(bridge.host.address, bridge.port) as to:
            line = (await reader.readuntil(b"\r\n\r\n")).decode().splitlines()[0]
            heard.append(line.partition("?")[0])
            to.sendall(f"{line}\r\nHost: {real}\r\nConnection: close\r\n\r\n".encode())
            answer = b"".join(iter(lambda: to.recv(4096), b"")).decode()
            answer = re.sub(r"content-length: \d+\r\n", "", answer)
            writer.write((answer.replace(real, false) if len(heard) == 1 else answer).encode())

    listener = prankster.new_socket()
    listener.bind((prankster.address, 0))
    false = f"{prankster.address}:{listener.getsockname()[1]}"
    find = "x => connection.findBridge(x).then(() => ftweb.status().bridge, ({ code }) => code)"
    async with await asyncio.start_server(relay, sock=listener):
        assert await tab.evaluate(find, false) == "wrong_bridge"
        assert await tab.evaluate(find, false) == f"http://{real}"
        assert await tab.send({"type": "ballot", "choice": "A"}) == {"accepted": True}
    assert heard == ["GET /ftweb/proof"] * 2


@scene(LEDGER, phones=2, spoils=True)
async def test_votes_outlast_all_tabs_being_closed(classroom: Classroom):
    classroom.bridge.kill()
    await classroom.close_tab(classroom.presenter)
    await phones_go_on(classroom)
    tabs = classroom.phone_tabs
    for tab in tabs:
        await tab.evaluate("votes.start(50)")
        await tab.until("votes.acknowledged.length >= 5")
    reports = await asyncio.gather(*map(report_of, tabs))
    for tab in tabs:
        stored = await tab.evaluate(KEPT)
        assert stored
        assert all(batch["key"] and "'vote'" not in str(batch) for batch in stored)
    await asyncio.gather(*map(classroom.close_tab, tabs))
    await classroom.bridge.start()
    tabs = [await classroom.open(phone) for phone in classroom.phones]
    for tab in tabs:
        await tab.until("s.ready && s.hostId", 60)
    await nothing_is_kept(tabs)
    compare(reports, (await classroom.script())["state"]).assert_in_order()


@scene(VOTING, phones=3, fresh=True, spoils=True)
async def test_a_quiz_is_rescued_and_the_first_laptop_joins_later(classroom: Classroom):
    lost, teacher, (ada, ben, cleo) = classroom.bridge, classroom.presenter, classroom.phone_tabs
    classroom.lan.demand_hosts()
    await teacher.get("manage").locator("summary").click()
    await teacher.get("import").set_input_files(VOTING.parent / "solar-system.md")
    await expect(teacher.get("select-poll")).to_have_count(6)
    await teacher.get("next").click()
    await write(ada, "name", "Ada")
    await ada.option("1").click()
    await recorded(ada, "B")
    remote = lost.presenter_url.replace("localhost", lost.host.address)
    await cleo.page.goto(remote)
    await cleo.until("s.presenter && s.ready")
    await classroom.settled()

    lost.kill()
    await classroom.close_tab(teacher)
    await ben.option("0").click()
    await recorded(ben, "A")
    await cleo.get("rescue").click()
    await cleo.get("show-rescue").click()
    *command, link = shlex.split(await cleo.get("rescue-command").inner_text())
    assert command == ["ftweb", "rescue", "voting"]
    new = finding.Rescuer(classroom.lan.host("laptop2"), lost, link)
    classroom.further.append(new)
    await finding.type_address(ben, f"{new.host.address}:{new.port}")
    await new.start()
    assert new.info["join_code"] == lost.info["join_code"]
    assert "taken over on the word of" in new.log.read_text()

    newcomer = Tab(classroom.laptop, await classroom.laptop.open(new.join_url))
    await newcomer.option("1").click()
    await recorded(newcomer, "B")
    page = await classroom.laptop.open(new.presenter_url.replace("localhost", new.host.address))
    classroom.tabs["laptop"] = teacher = Tab(classroom.laptop, page)
    await step(classroom, "Reveal")
    await expect(teacher.tally("1", 2)).to_be_visible()
    await expect(teacher.tally("0", 1)).to_be_visible()
    await expect(ada.get("verdict")).to_have_text(re.compile("Correct!"))
    await expect(ada.get("my-name")).to_have_text("Ada")

    await lost.start()
    await teacher.until("s.bridges.length === 2 && s.bridges.every(b => s.successors.includes(b))")
    assert (await teacher.status())["notices"] == []


@scene(VOTING, phones=2, fresh=True, spoils=True)
async def test_a_quiz_is_rescued_onto_a_laptop_with_forty_prepared_questions(
    classroom: Classroom, tmp_path
):
    lost, teacher, (ada, ben) = classroom.bridge, classroom.presenter, classroom.phone_tabs
    classroom.lan.demand_hosts()
    home, backup = Bridge(classroom.lan.host("laptop2"), VOTING, port=lost.port), tmp_path / "b.zip"
    lost.host.run(*classroom.lan.ftweb, "backup", backup, "--data", lost.data)
    home.host.run(*classroom.lan.ftweb, "restore", backup, "--data", home.data)
    await finding.prepare_at_home(classroom, home, questions=40)

    await teacher.get("manage").locator("summary").click()
    await teacher.get("import").set_input_files(VOTING.parent / "solar-system.md")
    await expect(teacher.get("select-poll")).to_have_count(6)
    await teacher.get("next").click()
    await write(ada, "name", "Ada")
    await ada.option("1").click()
    await recorded(ada, "B")
    await classroom.settled()
    link = lost.presenter_url.replace("localhost", lost.host.address)
    lost.kill()
    await classroom.close_tab(teacher)
    await ben.option("0").click()
    await recorded(ben, "A")

    new = finding.Rescuer(home.host, lost, link)
    new.data = home.data
    classroom.further.append(new)
    await finding.type_address(ben, f"{new.host.address}:{new.port}")
    await new.start()
    page = await classroom.laptop.open(new.presenter_url.replace("localhost", new.host.address))
    classroom.tabs["laptop"] = teacher = Tab(classroom.laptop, page)
    await step(classroom, "Reveal")
    await expect(teacher.tally("1", 1)).to_be_visible()
    await expect(teacher.tally("0", 1)).to_be_visible()
    await expect(ada.get("verdict")).to_have_text(re.compile("Correct!"))
    await expect(ada.get("my-name")).to_have_text("Ada")
    await expect(teacher.get("select-poll")).to_have_count(6)
    await teacher.until("s.notices.some(({kind, text}) => kind === 'data' && /lesson/.test(text))")
    ((folder, record),) = read_set_aside_records(new.data).items()
    assert (record.kind, record.replayed) == ("data", False)
    assert len(read_history(folder).machine.state["_questions"]) == 40


@pytest.mark.release(part="failover")
@scene(LEDGER, fresh=True, spoils=True)
async def test_a_restored_backup_catches_up_with_the_phones(classroom: Classroom, tmp_path):
    lost, tabs, backup = classroom.bridge, classroom.phone_tabs, tmp_path / "term.zip"
    new = Bridge(classroom.lan.host("laptop2"), lost.app, port=lost.port)
    lost.host.run(*classroom.lan.ftweb, "backup", backup, "--data", lost.data)
    new.host.run(*classroom.lan.ftweb, "restore", backup, "--data", new.data)
    async with voting(classroom, tabs, interval=500) as outcome:
        lost.kill()
        await classroom.close_tab(classroom.presenter)
        await phones_go_on(classroom)
        classroom.bridge = new
        await new.start()
        await tabs[0].evaluate("x => connection.findBridge(x)", f"{new.host.address}:{new.port}")
        await time_to_one_class(tabs)
    outcome.assert_exactly_once()
    assert "data was behind" in new.log.read_text()
