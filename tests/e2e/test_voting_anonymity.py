"""What a real bridge saves of anonymous answers, from a phone and from the last release."""

import asyncio
import io
import json
import zipfile

from playwright.async_api import expect

from tests.bridge.backups.backups import BackupReader
from tests.bridge.laptops import teacher_at
from tests.e2e.classroom import VOTING
from tests.e2e.shared_browser import ON_SHARED_LOOP, shared_chromium
from tests.e2e.test_voting_stage import named, open_hall, vote
from tests.versions.lessons import SECONDS, running
from tests.versions.releases import unpack_app

__all__ = ["shared_chromium"]

pytestmark = ON_SHARED_LOOP

QUESTION = {"type": "create_poll", "kind": "text", "question": "Where?"}
END = {"type": "start_run", "lesson_id": "l0"}


async def read_backup(bridge, token=None):
    """Return a new backup's database, its run r1, and that run's verdict."""
    async with BackupReader(bridge, token=token) as reader:
        content = (
            await reader.http.post("/ftweb/backup", params=await reader.make_proof())
        ).content
        run = await (await reader.open(content)).read_archived("r1")
    with zipfile.ZipFile(io.BytesIO(content)) as members:
        _, verdict = json.loads(members.read("verdicts.json"))["records"]["r1"]
        return members.read("replica.sqlite3"), run, verdict


async def visit(profile, url):
    page = await profile.new_page()
    await page.goto(url)
    return page


def is_saved(state):
    item = state["_archive"].get("r1", {})
    return "file" in item and "tied" not in item["about"]


async def test_a_phones_answer_is_saved_under_its_ticket(shared_chromium, tmp_path):
    """The presenter's page hosts, so the laptop checks what a tab's Python has computed."""
    profile, errors = await shared_chromium.new_context(), []
    profile.on("weberror", lambda event: errors.append(event.error))
    async with running(VOTING, tmp_path, flags=["--hosting", "trusted"]) as bridge:
        async with bridge.teacher() as teacher:
            await visit(profile, bridge.banner["presenter_url"])
            async with asyncio.timeout(SECONDS):
                await teacher.wait_for_status(lambda status: status.host_id)
            poll_id = (await teacher.send(QUESTION))["poll_id"]
            phone = await visit(
                profile, bridge.banner["join_url"].replace("localhost", "127.0.0.1")
            )
            for answer in ("Zanzibar", "Timbuktu"):
                await phone.reload()
                await phone.get_by_test_id("text-answer").fill(answer)
                await phone.get_by_test_id("submit-vote").click()
                await expect(phone.get_by_test_id("my-vote")).to_contain_text(answer)
            [ticket] = json.loads(await phone.evaluate("localStorage['voting-tickets']")).values()
            await phone.close()
            await teacher.send(END)
            await teacher.wait_for(is_saved, SECONDS)
        database, run, verdict = await read_backup(bridge, bridge.banner["presenter_token"])
        await profile.close()
    assert errors == []
    poll, key = run["polls"][poll_id], "?" + ticket.removesuffix(".2")
    assert (poll["_of"], poll["_at"], verdict) == ({key: "Timbuktu"}, {key: 2}, "checked")
    assert [one for one in (b"Zanzibar", b"Timbuktu", key[1:].encode()) if one in database] == []


async def test_opening_the_page_unties_the_last_releases_archive(shared_chromium, tmp_path):
    old = open_hall(shared_chromium, tmp_path, unpack_app("voting"), audits=True)
    async with old as hall, teacher_at(hall.bridge) as teacher:
        poll = await teacher.send(QUESTION)
        await hall.crowd([[named("Ada"), vote(poll["poll_id"], "Timbuktu")]])
        await teacher.send(END)
        await teacher.wait_for(is_saved, SECONDS)
        _, before, verdict = await read_backup(hall.bridge)
    [device] = before["names"]["_of"]
    assert before["polls"][poll["poll_id"]]["_of"] == {device: "Timbuktu"}
    assert verdict == "checked"
    async with open_hall(shared_chromium, tmp_path, audits=True) as hall:
        await hall.open(presenter=True)
        async with teacher_at(hall.bridge) as teacher:
            await teacher.wait_for(is_saved, SECONDS)
        _, after, later_verdict = await read_backup(hall.bridge)
    assert device not in json.dumps(after["polls"])
    assert after["polls"][poll["poll_id"]]["counts"] == {"=Timbuktu": 1}
    assert (after["names"]["_of"], later_verdict) == ({device: "Ada"}, verdict)
