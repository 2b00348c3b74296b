"""What a real bridge saves of anonymous answers, from a phone and from the last release."""

import asyncio
import io
import json
import zipfile

import pytest
from playwright.async_api import expect

from tests.bridge.backups.backups import BackupReader
from tests.e2e.test_releases import launched, prepare_app, profile, visit  # noqa: F401
from tests.versions.lessons import SECONDS, running
from tests.versions.releases import ROOT

pytestmark = pytest.mark.asyncio(loop_scope="module")

VOTING = ROOT / "examples" / "voting"
QUESTION = {"type": "create_poll", "kind": "text", "question": "Where?"}
END = {"type": "start_run", "lesson_id": "l0"}


async def read_backup(bridge):
    """Return a new backup's database, its run r1, and that run's verdict."""
    async with BackupReader(bridge, token=bridge.banner["presenter_token"]) as reader:
        content = (
            await reader.http.post("/ftweb/backup", params=await reader.make_proof())
        ).content
        run = await (await reader.open(content)).read_archived("r1")
    with zipfile.ZipFile(io.BytesIO(content)) as members:
        _, verdict = json.loads(members.read("verdicts.json"))["records"]["r1"]
        return members.read("replica.sqlite3"), run, verdict


async def open_host(context, bridge, teacher):
    """Open the presenter's page, and wait until it hosts."""
    page = await visit(context, bridge.banner["presenter_url"])
    async with asyncio.timeout(SECONDS):
        await teacher.wait_for_status(lambda status: status.host_id)
    return page


def is_saved(state):
    item = state["_archive"].get("r1", {})
    return "file" in item and "tied" not in item["about"]


async def test_a_phones_answer_is_saved_under_its_ticket(profile, tmp_path):  # noqa: F811
    async with running(VOTING, tmp_path, flags=["--hosting", "trusted"]) as bridge:
        async with bridge.teacher() as teacher:
            page = await open_host(profile, bridge, teacher)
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
        database, run, verdict = await read_backup(bridge)
        await page.close()
    poll, key = run["polls"][poll_id], "?" + ticket.removesuffix(".2")
    assert (poll["_of"], poll["_at"], verdict) == ({key: "Timbuktu"}, {key: 2}, "checked")
    assert [one for one in (b"Zanzibar", b"Timbuktu", key[1:].encode()) if one in database] == []


async def test_opening_the_page_unties_the_last_releases_archive(profile, tmp_path):  # noqa: F811
    data = tmp_path / "data"
    async with running(prepare_app("voting", tmp_path), data) as bridge:
        async with bridge.teacher() as teacher, bridge.student() as ada:
            page = await open_host(profile, bridge, teacher)
            await ada.send({"type": "set_name", "name": "Ada"})
            poll = await teacher.send(QUESTION)
            await ada.send({"type": "vote", **poll, "choice": "Timbuktu"})
            await teacher.send(END)
            await teacher.wait_for(is_saved, SECONDS)
        _, before, verdict = await read_backup(bridge)
        await page.close()
    [device] = before["names"]["_of"]
    assert before["polls"][poll["poll_id"]]["_of"] == {device: "Timbuktu"}
    async with running(VOTING, data) as bridge:
        page = await visit(profile, bridge.banner["presenter_url"])
        async with bridge.teacher() as teacher:
            await teacher.wait_for(is_saved, SECONDS)
        _, after, later_verdict = await read_backup(bridge)
        await page.close()
    assert device not in json.dumps(after["polls"])
    assert after["polls"][poll["poll_id"]]["counts"] == {"=Timbuktu": 1}
    assert (after["names"]["_of"], later_verdict) == ({device: "Ada"}, verdict)
