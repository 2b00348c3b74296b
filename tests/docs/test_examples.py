"""The code in the documentation runs: every fenced block is compiled, the apps are run for real."""

from __future__ import annotations

import ast
import asyncio
import re
import shlex
import shutil
import subprocess
from collections.abc import Callable
from contextlib import redirect_stdout
from io import StringIO
from pathlib import Path
from typing import Any

import httpx
import pytest

import ftweb
from ftweb.app import load_app
from ftweb.bridge import BridgeConfig
from ftweb.cli.checks.check import check_app
from ftweb.cli.commands import cli
from ftweb.errors import RequestError
from ftweb.files import describe
from ftweb.simulation.schedule.runner import run_many
from ftweb.testing import play
from tests.bridge.conftest import PATIENCE, Bridge

ROOT = Path(__file__).parents[2]
PAGES = [ROOT / "README.md", ROOT / "CONTRIBUTING.md", *sorted(ROOT.glob("docs/**/*.md"))]
PAGES += sorted(ROOT.glob("examples/*/README.md"))
BLOCK = re.compile(r"^```(\w*)[^\n`]*\n(.*?)^```$", re.MULTILINE | re.DOTALL)


def blocks(page: str, language: str) -> list[str]:
    text = (ROOT / page).read_text(encoding="utf-8")
    return [code for found, code in BLOCK.findall(text) if found == language]


def find_block(page: str, text: str) -> str:
    """Return the one block of Python on a page that contains the text."""
    (code,) = [code for code in blocks(f"docs/{page}", "python") if text in code]
    return code


def everywhere(language: str) -> list[Any]:
    return [
        pytest.param(code, id=f"{page.relative_to(ROOT)}-{number}")
        for page in PAGES
        for number, code in enumerate(blocks(str(page.relative_to(ROOT)), language))
    ]


# --- every block ------------------------------------------------------------------------------


def compiled(code: str) -> Any:
    return compile(code, "<docs>", "exec", flags=ast.PyCF_ALLOW_TOP_LEVEL_AWAIT)


@pytest.mark.parametrize("code", everywhere("python"))
def test_python_compiles(code: str) -> None:
    compiled(code)


@pytest.mark.parametrize("code", everywhere("js"))
def test_javascript_parses(code: str) -> None:
    node = shutil.which("node")
    assert node, "Node is needed, see CONTRIBUTING.md"
    done = subprocess.run(
        [node, "--input-type=module", "--check", "-"],
        input=code,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr


@pytest.mark.parametrize("code", everywhere("sh"))
def test_commands_are_understood(code: str) -> None:
    for line in code.splitlines():
        words = shlex.split(line, comments=True)
        while words and re.match(r"[A-Z_]+=", words[0]):
            del words[0]
        if words[:1] == ["ftweb"]:
            # Raises click.UsageError for unknown arguments.
            cli.commands[words[1]].make_context(words[1], words[2:])
        elif words[:1] == ["make"]:
            assert re.search(rf"^{words[1]}:", (ROOT / "Makefile").read_text(), re.MULTILINE)


# --- the apps, for real -----------------------------------------------------------------------


def write(folder: Path, **files: str) -> Path:
    folder.mkdir(parents=True, exist_ok=True)
    for name, code in files.items():
        (folder / f"{name}.py").write_text(code, encoding="utf-8")
    return folder


@pytest.fixture
def guide_app(tmp_path: Path) -> Path:
    """The guide's app, with its HTTP route and its simulation."""
    python = blocks("docs/apps/handlers.md", "python")
    http = find_block("reference/handlers.md", "server.mount(")
    (simulation,) = [c for c in blocks("docs/apps/testing.md", "python") if "@invariant" in c]
    return write(tmp_path / "my-app", app=f"{python[0]}\n{http}", simulation=simulation)


async def hosted(app: Path, data: Path, use: Callable[[Bridge], Any]) -> None:
    """Serve an app from a real bridge, and host it in a tab without a browser."""
    facts = check_app(app)
    bridge = Bridge(
        BridgeConfig.create(
            name=facts.name,
            app_dir=app,
            data_dir=data,
            initial_state=facts.state,
            version=facts.version,
            on_quorum_loss=facts.options["on_quorum_loss"],
            host="127.0.0.1",
            port=0,
            mdns=False,
            serves_http=facts.serves_http,
        )
    )
    await bridge.start()
    try:
        tab = await bridge.tab(load_app(app))
        await tab.hosts()
        await asyncio.wait_for(use(bridge), PATIENCE)
    finally:
        await bridge.stop()


def test_the_guides_app_answers_scripts_and_curl(guide_app: Path, tmp_path: Path) -> None:
    script = find_block("reference/handlers.md", "ftweb.connect(")
    table = []

    async def use(bridge: Bridge) -> None:
        assert bridge.started is not None
        names: dict[str, Any] = {}
        address = f"{bridge.origin}/#join={bridge.started.join_token}"
        body = script.replace("http://localhost:8765/#join=TOKEN", address)
        exec(compiled(body.replace("asyncio.run(main())", "")), names)
        await names["main"]()
        async with httpx.AsyncClient(verify=False) as client:
            answer = await client.get(f"{bridge.origin}/ballots.csv")
        table.append((answer.status_code, answer.headers["content-type"], answer.text))

    with redirect_stdout(StringIO()) as out:
        asyncio.run(hosted(guide_app, tmp_path / "data", use))
    assert "{'accepted': True}\n" in out.getvalue()
    assert "told {'type': 'tally', 'counts': {'A': 1}}\n" in out.getvalue()
    assert out.getvalue().endswith("1 have voted\n")
    ((status, kind, text),) = table
    assert status == 200
    assert kind.startswith("text/csv")
    assert re.fullmatch(r"[0-9a-f]{32},A\r\n", text)


@pytest.mark.parametrize("page", ["docs/apps/testing.md", "docs/internals/simulation.md"])
def test_the_guides_app_can_be_simulated(page: str, guide_app: Path) -> None:
    (simulation,) = [code for code in blocks(page, "python") if "@invariant" in code]
    write(guide_app, simulation=simulation)
    summary = run_many(range(3), app_dir=guide_app)
    assert [str(found.violation) for found in summary.violations] == []
    assert summary.votes > 50
    assert set(summary.errors) <= {"session_expired"}, summary.examples  # from faults


def test_the_apps_invariant_finds_a_lost_ballot(guide_app: Path) -> None:
    app = (guide_app / "app.py").read_text(encoding="utf-8")
    forgetful = app.replace(
        'with server.change() as state:\n        state["ballots"]',
        "with "
        'server.change() as state:\n        state["ballots"].clear()\n        state["ballots"]',
    )
    assert forgetful != app
    write(guide_app, app=forgetful)
    (found,) = run_many(range(1), app_dir=guide_app).violations
    assert str(found.violation).startswith("nobody_is_forgotten: a ballot is lost")


def test_the_readmes_app_and_script(tmp_path: Path) -> None:
    app, script, *_ = blocks("README.md", "python")
    folder = write(tmp_path / "my_app", app=app)
    said: list[Any] = []

    async def use(bridge: Bridge) -> None:
        assert bridge.started is not None
        # Use the address: resolving the name needs a network.
        body = script.replace('"poll"', repr(bridge.origin))
        names = {"ftweb": ftweb, "TOKEN": bridge.started.join_token, "print": said.append}
        await eval(compiled(body), names)

    asyncio.run(hosted(folder, tmp_path / "data", use))
    assert said == [{"mine": "A"}]


def test_the_readmes_app_is_the_core_of_the_poll() -> None:
    """They share all lines but those with the state and the options, which the poll asks for."""
    poll = ROOT / "examples" / "poll"
    whole = (poll / "app.py").read_text("utf-8") + (poll / "pages/index.html").read_text("utf-8")
    core = blocks("README.md", "python")[0] + blocks("README.md", "html")[0]
    own = re.compile(r"my_app/|Literal|init_server|'A'")
    shared = [line for line in core.splitlines() if line and not own.search(line)]
    assert len(shared) >= 6
    assert [line for line in shared if line not in whole] == []


def test_the_http_apps(tmp_path: Path) -> None:
    published, mounted = blocks("docs/apps/http.md", "python")
    board = (ROOT / "examples" / "asgi" / "board.py").read_text(encoding="utf-8")
    facts = check_app(write(tmp_path / "board", app=published, board=board))
    assert (facts.name, facts.messages, facts.serves_http) == ("notice-board", None, True)
    queue = write(tmp_path / "queue", app=mounted)
    got = []

    async def use(bridge: Bridge) -> None:
        async with httpx.AsyncClient(verify=False) as client:
            url = f"{bridge.origin}/waiting"
            got.append((await client.post(url, json={"name": "Ada"})).json())
            got.append((await client.get(url)).json())
            for _ in range(2):
                key = {"Idempotency-Key": "ben-1"}
                got.append((await client.post(url, json={"name": "Ben"}, headers=key)).json())

    asyncio.run(hosted(queue, tmp_path / "data", use))
    assert got == [{"place": 1}, ["Ada"], {"place": 2}, {"place": 2}]


def test_the_files_app_takes_a_file_that_the_script_downloads(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    app = find_block("apps/files.md", '"handouts"')
    script = find_block("reference/files.md", "ftweb.connect(")
    content = b"Read chapter 3."
    manifest = describe("homework.txt", "text/plain", [content], chunk_bytes=2**20)
    monkeypatch.chdir(tmp_path)

    async def use(bridge: Bridge) -> None:
        assert bridge.started is not None
        token = bridge.started.join_token
        url, file = f"{bridge.origin}/#join={token}", f"{bridge.origin}/ftweb/files/{manifest.id}"
        async with httpx.AsyncClient(headers={"Authorization": f"Bearer {token}"}) as client:
            (await client.put(file, json=manifest.to_dict())).raise_for_status()
            (await client.put(f"{file}/chunks/0", content=content)).raise_for_status()
        async with ftweb.connect(url) as connection:
            await connection.send({"type": "add", "manifest": manifest.to_dict()})
        await eval(compiled(script.replace("http://192.0.2.7:8765", bridge.origin)), {"url": url})

    asyncio.run(hosted(write(tmp_path / "my-app", app=app), tmp_path / "data", use))
    assert (tmp_path / "homework.txt").read_bytes() == content


# --- the apps, without a bridge ---------------------------------------------------------------


WITH_TESTS = [
    page.relative_to(ROOT).as_posix()
    for page in PAGES
    if '```python title="test_app.py"' in page.read_text("utf-8")
]


def test_some_pages_have_tests() -> None:
    assert WITH_TESTS


@pytest.mark.parametrize("name", WITH_TESTS)
def test_the_tests_on_a_page_pass(
    name: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Each block with the title test_app.py tests the app that was last shown above it."""
    monkeypatch.chdir(tmp_path)
    passed = 0
    for block in BLOCK.finditer((ROOT / name).read_text("utf-8")):
        title, code = re.match(r'```python title="(\w+)\.py"', block[0]), block[2]
        if title and title[1] == "test_app":
            names: dict[str, Any] = {}
            exec(code, names)
            (test,) = [value for key, value in names.items() if key.startswith("test_")]
            test()
            passed += 1
        elif title or "ftweb.init_server(" in code:
            write(tmp_path / "my-app", **{title[1] if title else "app": code})
    assert passed


def make_guide_server(
    state: dict[str, Any], *texts: str, page: str = "apps/handlers.md"
) -> ftweb.Server:
    """Return a server with the handlers of the page's blocks that contain these texts."""
    server = ftweb.init_server("guide", state=state)
    for text in texts:
        exec(find_block(page, text), {"ftweb": ftweb, "server": server})
    return server


def test_the_guides_ways_to_change_the_state() -> None:
    server = make_guide_server({"ballots": {}, "count": 0, "queue": [], "notice": "Hello"})

    @server.on("run")
    def run(source: ftweb.Source, code: str) -> None:
        exec(code, {"server": server, "source": source, "choice": "B"})

    with play(server) as room:
        ada = room.join("ada")
        ada.send({"type": "run", "code": find_block("apps/handlers.md", 'del state["notice"]')})
        assert ada.state == {
            "ballots": {ada.device_id: "B"},
            "count": 1,
            "queue": [{"name": "Ada"}],
        }
        ada.send({"type": "run", "code": find_block("reference/handlers.md", "commit_change(")})
        assert ada.state == {"ballots": {}}


def test_the_guides_messages_reach_whom_it_says() -> None:
    with play(make_guide_server({}, "your_turn")) as room:
        ada, teacher = room.join("ada"), room.join("laptop", presenter=True)
        teacher.send({"type": "call", "device_id": ada.device_id})
        assert ada.messages == [{"type": "your_turn"}, {"type": "bell"}]
        assert teacher.messages == [{"type": "bell"}]


@pytest.mark.parametrize(
    "message, code",
    [({"type": "answer", "text": "4"}, "poll_closed"), ({"type": "clear"}, "presenters_only")],
)
def test_the_guides_handlers_refuse(message: dict[str, str], code: str) -> None:
    server = make_guide_server({"open": False}, "poll_closed", "def rate(")
    with play(server) as room, pytest.raises(RequestError) as caught:
        room.join("ada").send(message)
    assert caught.value.code == code


def test_a_merge_does_not_make_the_guides_answer_late() -> None:
    state = {"deadline": 1000, "answers": {}}
    with play(make_guide_server(state, "accepted_at()", page="reference/handlers.md")) as room:
        room.join("ada").send({"type": "hand_in", "text": "4"}, accepted_at=999)
        room.join("ben").send({"type": "hand_in", "text": "5"})
        assert [answer["late"] for answer in room.state["answers"].values()] == [False, True]


def test_the_archives_app_hides_and_forgets(tmp_path: Path) -> None:
    guide = [find_block("apps/files.md", text) for text in ("server.archive(", "def forget(")]
    more = [code for code in blocks("docs/reference/files.md", "python") if "@server.on(" in code]
    with play(write(tmp_path, app="\n".join(guide + more))) as room:
        ada, teacher = room.join("ada"), room.join("laptop", presenter=True)
        teacher.send({"type": "finish", "day": "Monday"})
        new = describe("archive.sealed", "text/plain", [b"new"], chunk_bytes=65536).to_dict()
        teacher.send({"type": "replace", "day": "Monday", "manifest": new})
        assert teacher.state["_archive"]["Monday"]["file"] == new
        teacher.send({"type": "forget", "day": "Monday"})
        ada.send({"type": "answer", "text": "Paris"})
        teacher.send({"type": "hide"})
        assert ada.state == {"answers": {}}
        assert teacher.state["_hidden_answers"] == {ada.device_id: "Paris"}
        assert teacher.state["_archive"] == {}


def test_the_raffle_is_repeatable(tmp_path: Path) -> None:
    app = find_block("reference/strategies.md", '"raffle"')
    checked = app.replace('"raffle"', '"raffle", replication="active"')
    with play(write(tmp_path, app=checked)) as room:
        for _ in range(10):
            room.join("laptop", presenter=True).send({"type": "draw"})
        assert room.state["winner"] in room.state["names"]


@pytest.mark.parametrize("option, value", [("ack", "leader"), ("replication", "active")])
def test_the_strategies_can_be_chosen(option: str, value: str) -> None:
    names: dict[str, Any] = {"ftweb": ftweb}
    exec(find_block("reference/strategies.md", f"{option}="), names)
    assert getattr(names["server"], option) == value
