"""With "Only my devices run the class", nothing of a classmate's reaches a student's browser."""

from __future__ import annotations

import asyncio

from playwright.async_api import Response, Route, expect

from tests.e2e.accessibility import check_page
from tests.e2e.classroom import ROOT, VOTING, Classroom, Tab
from tests.e2e.scenes import scene
from tests.e2e.test_voting_remote import CONNECT
from tests.e2e.test_voting_stage import LAPTOP, write
from tests.lan.browsers import PHONE, Device

LESSON = b"""# Rivers

## Which river flows through Cairo?
Answer: Nile

## Which river flows through Vienna?
Answer: Danube

## Which river flows through Baghdad?
Answer: Tigris

## Which river flows through Timbuktu?
Answer: Niger
"""

RECORD = """
self.received = { socket: [], channel: [] };
const listen = (source, kind) => source.addEventListener("message", ({ data }) =>
    received[kind].push(typeof data === "string" ? data : "binary"));
self.WebSocket = class extends WebSocket {
    constructor(...given) { super(...given); listen(this, "socket"); }
};
self.addEventListener("message", ({ data }) => data.channel && listen(data.channel, "channel"));
"""
"""Runs first in the worker that has the socket and is given each data channel."""


class Recorder:
    """Records all that reaches a browser: over sockets, over data channels and by HTTP."""

    def __init__(self, *, with_http: bool = True) -> None:
        self._with_http = with_http  # the inspector cannot keep all that a standby loads
        self._bodies: list[asyncio.Task[bytes]] = []
        self._workers = 0

    async def attach(self, device: Device) -> None:
        script = await asyncio.to_thread((ROOT / "static/dist/net-worker.js").read_text, "utf-8")

        async def serve_worker(route: Route) -> None:
            self._workers += 1
            await route.fulfill(body=f"{{{RECORD}}}{script}", content_type="text/javascript")

        if self._with_http:
            device.context.on("response", self._on_response)
        await device.context.route("**/net-worker.js", serve_worker)

    def _on_response(self, response: Response) -> None:
        self._bodies.append(asyncio.create_task(response.body()))

    async def read(self, tab: Tab) -> dict[str, str]:
        """Return the text that has come on each kind of path, in lower case."""
        assert self._workers == 1, "an earlier worker has taken its record with it"
        (worker,) = [one for one in tab.page.workers if one.url.endswith("/net-worker.js")]
        received = await worker.evaluate("received")
        assert "binary" not in received["socket"] + received["channel"]
        received["http"] = [one.decode("latin-1") for one in await asyncio.gather(*self._bodies)]
        return {path: "\n".join(texts).lower() for path, texts in received.items()}


async def open_phone(made: Classroom, name: str, url: str, recorder: Recorder | None = None) -> Tab:
    device = Device(made.lan.host(name), name, PHONE)
    made.phones.append(device)
    await device.start(made.playwright)
    if recorder:
        await recorder.attach(device)
    made.tabs[name] = Tab(device, await device.open(url))
    return made.tabs[name]


async def ask(teacher: Tab, city: str, *answers: tuple[Tab, str]) -> None:
    """Open a question. The last answer's reply comes after all that the others have caused."""
    questions = await teacher.evaluate("connection.state._questions")
    (poll_id,) = [key for key, one in questions.items() if city in one["question"]]
    await teacher.send({"type": "open_poll", "poll_id": poll_id})
    for tab, text in answers:
        await expect(tab.get("poll-question")).to_contain_text(city)
        await write(tab.page, "text-answer", text)
        await expect(tab.get("my-vote")).to_contain_text(text)


async def import_lesson(teacher: Tab) -> None:
    await teacher.evaluate(CONNECT)
    file = {"name": "rivers.md", "mimeType": "text/markdown", "buffer": LESSON}
    await teacher.get("import").set_input_files(file)
    await expect(teacher.get("select-poll")).to_have_count(4)
    await teacher.page.locator("#notice-close").click()


async def start_class(teacher: Tab) -> None:
    await teacher.get("today-class").fill("9a")
    before = await teacher.evaluate("connection.joinUrl")
    await teacher.get("start-now").click()
    await teacher.until("connection.joinUrl !== x", argument=before)
    await expect(teacher.get("run-name")).to_have_value("9a")


async def let_in(teacher: Tab, name: str) -> None:
    await teacher.get("choose-phones").click()
    await teacher.page.get_by_role("dialog").get_by_label(name).click()
    await expect(teacher.get("choose-phones")).to_have_text("Students\u2019 phones let in: 1")
    await check_page(teacher.page, "own-devices-phones")
    await teacher.page.keyboard.press("Escape")


@scene(VOTING, phones=0, fresh=True, spoils=True)
async def test_a_student_gets_nothing_of_a_classmate_through_takeovers(classroom: Classroom):
    laptop, recorder = classroom.presenter, Recorder()
    await import_lesson(laptop)
    await laptop.get("own-devices").click()
    await expect(laptop.get("own-survives")).to_contain_text("neither this tab closing nor")
    await start_class(laptop)
    origin = classroom.bridge.join_url.partition("#")[0]
    token = classroom.bridge.presenter_url.partition("#")[2].partition("&")[0]
    link = f"{origin}#{(await laptop.evaluate('connection.joinUrl')).partition('#')[2]}"
    remote, ada, bob = await asyncio.gather(
        open_phone(classroom, "phone1", f"{origin}presenter.html?place=start#{token}"),
        open_phone(classroom, "phone2", link, recorder),
        open_phone(classroom, "phone3", link),
    )
    for tab, name in ((ada, "Ada"), (bob, "Bob")):
        await write(tab.page, "name", name)
        await expect(tab.get("my-name")).to_have_text(name)
    await remote.evaluate(CONNECT)
    await ask(laptop, "Cairo", (bob, "bobsfirst"), (ada, "adasfirst"))
    await laptop.get("to-start").click()
    await expect(laptop.get("own-survives")).to_contain_text("this tab closing, but not the laptop")
    await check_page(laptop.page, "own-devices", LAPTOP)

    await classroom.can_lose(1)
    await classroom.kill_browser(laptop)
    await remote.until("s.hosting")
    await ask(remote, "Vienna", (bob, "bobssecond"), (ada, "adassecond"))

    await let_in(remote, "Bob")
    await expect(remote.get("own-survives")).to_contain_text("closing or the laptop failing")
    await ada.until("s.channels > 0")
    # As a member he has joined anew. A way back comes only over a channel to the remote.
    await bob.until("s.standby === 'ready' && s.waysBack > 0")
    classroom.bridge.kill()
    await ada.until("s.state === 'no-bridge'")
    await ask(remote, "Baghdad", (bob, "bobsthird"), (ada, "adasthird"))

    roll = await remote.evaluate("connection.state.lessons[connection.state.lesson].names")
    codes = {roll["_students"][key]["name"]: code.lower() for key, code in roll["_codes"].items()}
    await ada.evaluate(CONNECT)  # a reply may overtake its change
    await ada.until("JSON.stringify(connection.state).includes('adasthird')")
    received = await recorder.read(ada)
    for own in ("adasfirst", "adassecond", codes["Ada"]):
        assert own in received["socket"]
    assert "adasthird" in received["channel"]
    assert 'data-testid="status"' in received["http"]
    secrets = ["bobsfirst", "bobssecond", "bobsthird", codes["Bob"], "timbuktu"]
    assert [(one, path) for one in secrets for path in received if one in received[path]] == []
    # These frames carry the log and snapshots, which a search might not see through.
    assert '"type":"raft"' not in received["socket"] + received["channel"]


@scene(VOTING, phones=0, fresh=True, spoils=True)
async def test_marked_work_takes_the_phones_out_until_its_class_ends(classroom: Classroom):
    laptop, recorder = classroom.presenter, Recorder(with_http=False)
    await import_lesson(laptop)
    await start_class(laptop)
    origin = classroom.bridge.join_url.partition("#")[0]
    link = f"{origin}#{(await laptop.evaluate('connection.joinUrl')).partition('#')[2]}"
    ada, bob = await asyncio.gather(
        open_phone(classroom, "phone1", link, recorder), open_phone(classroom, "phone2", link)
    )
    for tab, name in ((ada, "Ada"), (bob, "Bob")):
        await write(tab.page, "name", name)
        await tab.until("s.standby === 'ready'")
    await ask(laptop, "Cairo", (bob, "bobsled"))

    await laptop.get("start-paced").click()
    await expect(laptop.get("paced-hosting")).to_contain_text("Use your phone as a remote")
    await expect(laptop.get("paced-phones")).not_to_be_checked()
    await check_page(laptop.page, "paced-start-marked", LAPTOP)
    await laptop.get("confirm-delete").click()
    await bob.get("paced-overview").click()
    await bob.get("paced-step").nth(1).click()
    await write(bob.page, "text-answer", "bobsmarked")
    await expect(bob.get("my-vote")).to_contain_text("bobsmarked")
    await ada.until("s.standby === 'unable'")
    await laptop.get("to-start").click()
    await laptop.get("own-survives").scroll_into_view_if_needed()
    await expect(laptop.get("own-devices")).to_be_disabled()
    await check_page(laptop.page, "own-devices-paced", LAPTOP)
    received = await recorder.read(ada)
    assert "bobsled" in received["socket"], "she stood by in the led lesson"
    assert [path for path in received if "bobsmarked" in received[path]] == []

    lesson_id = await laptop.evaluate("connection.state.lesson")
    await laptop.send({"type": "start_run", "lesson_id": lesson_id, "name": "9b"})
    for tab in (ada, bob):
        await tab.until("s.standby === 'ready'")
    await expect(laptop.get("own-devices")).not_to_be_checked()
    await classroom.can_lose(1)
    await classroom.kill_browser(laptop)
    assert await classroom.host_tab() in (ada, bob)
