"""The baseline's programs and every release's data, in a real browser with today's bridge."""

import asyncio
import contextlib
import json
import shutil

import pytest
import pytest_asyncio
from playwright.async_api import expect

from tests.lan.diagnosis import chromium
from tests.versions import surface, term
from tests.versions.build_pages import build_pages, has_built_pages
from tests.versions.lessons import (
    ACCOUNT,
    HANDOUT,
    QUESTION,
    SECONDS,
    give_lesson,
    running,
    without_chance,
)
from tests.versions.releases import (
    APPS,
    BASELINE,
    PROGRAMS,
    RELEASES,
    ROOT,
    WITH_TERM,
    read_baseline_surface,
    read_file,
    read_question_files,
    read_removals,
    unpack,
    unpack_data,
    unpack_programs,
)
from tests.versions.test_surface import KINDS

pytestmark = pytest.mark.asyncio(loop_scope="module")

REFUSING = """
import ftweb

server = ftweb.init_server("refusing")


@server.on_receive
def receive(message, source):
    if message != "who":
        raise ftweb.Refusal(message, "The app says no.")
    return source.presenter
"""


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def launched():
    async with chromium() as browser:
        yield browser


@contextlib.asynccontextmanager
async def open_profile(browser):
    """Yield a browser profile whose pages must raise no error."""
    errors = []
    async with await browser.new_context(**term.TEACHER_SETTINGS) as context:
        context.on("weberror", lambda event: errors.append(event.error))
        yield context
    assert errors == []


@pytest_asyncio.fixture(loop_scope="module")
async def profile(launched):
    async with open_profile(launched) as context:
        yield context


async def visit(profile, url):
    page = await profile.new_page()
    await page.goto(url)
    return page


async def test_nothing_has_gone_from_routes_outputs_and_javascript(profile, tmp_path):
    async with running(ROOT / "examples" / "voting", tmp_path / "data") as bridge:
        page = await visit(profile, bridge.banner["presenter_url"])
        today = await surface.with_a_bridge(bridge, page, ROOT)
        await page.close()
    recorded = {line for line in read_baseline_surface() if not line.startswith(KINDS)}
    assert len(recorded) > 100
    removed = surface.select_under(recorded, read_removals())
    assert surface.gone(recorded - removed, today) == []
    assert surface.select_under(today, read_removals()) == set()


RECORDED = pytest.mark.release(part="recorded")


def prepare_app(name, folder):
    """Unpack an app of the baseline, and add the packages and pages that ``make setup`` made."""
    app = unpack_programs(folder, f"examples/{name}/") / "examples" / name
    if (app / "requirements.txt").exists():
        shutil.copytree(ROOT / "examples" / name / ".ftweb", app / ".ftweb")
    if has_built_pages(name):
        shutil.copytree(build_pages(name), app / "pages" / "built")
    return app


@pytest.mark.parametrize(
    "name", [pytest.param(app, marks=[] if app == "voting" else RECORDED) for app in PROGRAMS]
)
async def test_an_example_gives_the_same_lesson(profile, name, tmp_path):
    async with running(prepare_app(name, tmp_path), tmp_path / "data") as bridge:
        presenter = await visit(profile, bridge.banner["presenter_url"])
        state = await give_lesson(bridge)
        recorded = json.loads(read_file(RELEASES[-1], f"data/{name}.json"))
        assert without_chance(state) == without_chance(recorded)
        phone = await visit(profile, bridge.banner["join_url"].replace("localhost", "127.0.0.1"))
        await phone.wait_for_function("() => globalThis.ftweb?.status().state === 'connected'")
        if name == "voting":
            await expect(phone.get_by_text(QUESTION).first).to_be_visible()
            await phone.close()  # or it would load Python to stand by
            await check_imports(bridge, presenter)
        for page in profile.pages:
            await page.close()  # before the bridge stops under their downloads


@pytest.mark.parametrize(
    "release, pages", [*((release, "today") for release in WITH_TERM), (RELEASES[-1], "baseline")]
)
async def test_a_saved_term_has_its_list_codes_and_marks(profile, release, pages, tmp_path):
    old = unpack(release, tmp_path, "term/")
    recorded = json.loads((old / "term" / "results.json").read_text())
    app = ROOT / "examples" / "voting"
    if pages == "baseline":
        app = prepare_app("voting", tmp_path)
    async with running(app, old / "term" / "data") as bridge:
        teacher = await visit(profile, bridge.banner["presenter_url"])
        results = await term.read_results(teacher)
        await teacher.close()
    assert results["codes"] == recorded["codes"]
    for name, rows in recorded["tables"].items():
        columns = rows[0].keys()  # a later release may add others
        assert [{key: row[key] for key in columns} for row in results["tables"][name]] == rows


READ_QUESTIONS = """async ([given, options]) => {
  const { readQuestions } = await import("/ftweb/questions.js");
  const toFile = ([name, bytes]) => new File([Uint8Array.from(bytes)], name);
  const files = Object.entries(JSON.parse(given)).map(toFile);
  const reports = await readQuestions(files, undefined, options);
  return JSON.stringify(reports.map(({ source, ...report }) => report));
}"""
READER_LIMITS = {
    "questionChars": 2000,
    "optionChars": 300,
    "options": 20,
    "leastSeconds": 5,
    "mostSeconds": 3600,
    "weight": 10,
    "accepted": 50,
    "acceptedChars": 200,
    "unitChars": 30,
    "explanationChars": 2000,
}
READER_OPTIONS = {"revision": 3, "limits": READER_LIMITS}
"""What the baseline's voting app passes to the reader."""


async def import_file(bridge, page, name, content, count):
    """Choose a file on the presenter's page. Returns the kinds and texts of the questions."""
    await page.wait_for_function("() => globalThis.ftweb?.status().hosting")
    file = {"name": name, "mimeType": "text/plain", "buffer": content}
    async with bridge.teacher() as teacher:
        before = set((await teacher.wait_for(bool, SECONDS))["_questions"])
        await page.get_by_test_id("import").set_input_files(file)
        await expect(page.get_by_test_id("select-poll")).to_have_count(count)
        total = len(before) + count
        state = await teacher.wait_for(lambda state: len(state["_questions"]) == total, SECONDS)
    added = [one for key, one in state["_questions"].items() if key not in before]
    return [(one["kind"], one["question"]) for one in added]


async def check_imports(bridge, page):
    """Check that the baseline's voting app imports what it imported in its day."""
    files = read_question_files()
    recorded = json.loads((BASELINE / "imports.json").read_text("utf-8"))
    (gift,) = [report for report in recorded if report["file"] == "kinds.gift"]
    expected = [(one["draft"]["kind"], one["draft"]["question"]) for one in gift["questions"]]
    async with bridge.teacher() as teacher:
        lesson = await teacher.send({"type": "create_lesson"})
        await teacher.send({"type": "select_lesson", **lesson})
    await expect(page.get_by_test_id("select-poll")).to_have_count(0)
    content = bytes(files["kinds.gift"])
    assert await import_file(bridge, page, "kinds.gift", content, len(expected)) == expected
    reports = await page.evaluate(READ_QUESTIONS, [json.dumps(files), READER_OPTIONS])
    assert json.loads(reports) == recorded


async def test_saved_accounts_rows_and_uploads_are_served(launched, tmp_path):
    releases = [release for release, app in APPS if app == "flask"]
    assert releases
    cores = asyncio.Semaphore(2)  # a site with its one tab keeps only one of them busy

    async def check(release):
        try:
            async with cores, open_profile(launched) as profile:
                await check_saved_site(profile, release, tmp_path / release)
        except Exception as error:
            error.add_note(f"The data is that of {release}.")
            raise

    async with asyncio.TaskGroup() as checks:
        for release in releases:
            checks.create_task(check(release))


async def check_saved_site(profile, release, folder):
    app, data = prepare_app("flask", folder), unpack_data(release, "flask", folder)
    async with running(app, data) as bridge, bridge.browser() as http:
        page = await visit(profile, bridge.banner["presenter_url"])
        await page.wait_for_function("() => globalThis.ftweb?.status().hosting")
        assert (await http.post("/login", data=ACCOUNT)).status_code == 303
        assert QUESTION in (await http.get("/")).text
        assert (await http.get("/notes/1/file")).content == HANDOUT
        await page.close()


@pytest_asyncio.fixture(loop_scope="module", scope="module")
async def refusing(tmp_path_factory):
    app = tmp_path_factory.mktemp("refusing")
    (app / "pages").mkdir()
    (app / "pages" / "index.html").write_text("<!doctype html><title>Refusing</title>")
    (app / "app.py").write_text(REFUSING)
    async with running(app, tmp_path_factory.mktemp("data")) as bridge:
        yield bridge


CONNECT = """async (options) => {
  globalThis.connection = await (await import("/ftweb/client.js")).connect("", options);
}"""


async def test_an_apps_refusal_reaches_its_page_whatever_its_code(profile, refusing):
    page = await visit(profile, refusing.banner["join_url"])
    await page.evaluate(CONNECT, {})
    codes = ["session_expired", "aborted", "handler_failed", "too_large", "closed"]
    got = await page.evaluate(
        """async (codes) => {
          const { errorInWords } = await import("/ftweb/kit.js");
          const refused = (error) => [error.code, error.refusal, errorInWords(error)];
          return Promise.all(codes.map((code) => connection.send(code).catch(refused)));
        }""",
        codes,
    )
    assert got == [[code, True, "The app says no."] for code in codes]


@pytest.mark.parametrize("in_address", [True, False], ids=["after #join=", "as token"])
async def test_the_presenter_token_works_as_the_join_token_and_is_never_sent(
    profile, refusing, in_address
):
    token, sent = refusing.banner["presenter_token"], []
    page = await profile.new_page()
    page.on("websocket", lambda socket: socket.on("framesent", lambda data: sent.append(data)))
    profile.on("request", lambda request: sent.append(str(request.headers)))
    await page.goto(f"{refusing.origin}/{f'#join={token}' if in_address else ''}")
    await page.evaluate(CONNECT, {} if in_address else {"token": token})
    assert await page.evaluate("connection.send('who')") is True
    assert await page.evaluate("connection.seal(7).then((text) => connection.open(text))") == 7
    assert (await page.evaluate("connection.presenterUrl")).endswith(f"#presenter={token}")
    await page.evaluate(
        "import('/ftweb/files.js').then(({ share }) => share(new File(['a'], 'a.txt')).done)"
    )
    assert token not in await page.evaluate("location.href + localStorage['ftweb.join']")
    assert any('"hello"' in str(frame) for frame in sent)
    assert not any(token in str(frame) for frame in sent)
    await page.reload()
    await page.evaluate(CONNECT, {})
    assert await page.evaluate("connection.presenter") is True
