"""The voting pages without a browser: counting under Node, and rules for every file."""

from __future__ import annotations

import asyncio
import atexit
import functools
import gzip
import hashlib
import json
import re
import shutil
import subprocess
import tempfile
from collections import Counter
from pathlib import Path
from typing import Any

import pytest

from ftweb.bridge.base.bundle import make_bundle
from ftweb.limits import BUNDLE_BYTES
from ftweb.testing.room import Room
from tests.bridge.conftest import Bridge
from tests.docs.test_examples import blocks, hosted
from tests.examples.conftest import ada, teacher

PAGES = Path(__file__).resolve().parents[2] / "examples" / "voting" / "pages"
FILES = sorted(
    path
    for folder in (PAGES, PAGES.parent / "web")
    for path in folder.rglob("*.*")
    if not {"built", "node_modules"} & set(path.relative_to(folder).parts)
)
VOTER = ["index.html", "voter.css", "voter.js", "icon.svg"]
VOTER_MODULES = [
    "ballot-store.js", "ballot.js", "generated.js", "inputs.js", "polls.js", "rich.js",
    "tickets.js", "timer.js", "words.js",
]  # fmt: skip
LANGUAGES = sorted(path.stem for path in (PAGES / "words").glob("*.js"))
ESBUILD = PAGES.parents[2] / "node_modules" / ".bin" / "esbuild"
DIST = PAGES.parents[2] / "static" / "dist"
KIT = [DIST / name for name in ("kit.css", "kit.js")]
ANSWERS = PAGES.parents[2] / "static" / "src" / "entry" / "answers.ts"
REFERENCE = PAGES.parents[2] / "docs" / "reference/voting-api.md"
README = PAGES.parent / "README.md"


@functools.cache
def copy_pages() -> Path:
    """Return a copy of the pages' modules, which all scripts of this process share."""
    folder = Path(tempfile.mkdtemp(prefix="ftweb-pages-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    shutil.copytree(PAGES, folder, dirs_exist_ok=True, ignore=shutil.ignore_patterns("built"))
    shutil.copytree(PAGES.parent / "web", folder / "web")
    paths = {"/lib/*": ["./lib/*"], "/ftweb/answers.js": [str(ANSWERS)]}
    (folder / "tsconfig.json").write_text(json.dumps({"compilerOptions": {"paths": paths}}))
    (folder / "package.json").write_text('{"type": "module"}')
    return folder


@functools.cache
def prepare_script(script: str) -> Path:
    """Write a module script beside the copy of the pages' modules."""
    path = copy_pages() / f"script-{hashlib.sha256(script.encode()).hexdigest()[:12]}.js"
    path.write_text(
        'import { readFileSync } from "node:fs";\n'
        "const given = JSON.parse(readFileSync(0, 'utf8'));\n"
        f"{script}\n"
    )
    if re.search(r"\./(web/|lib/marks|lib/numbers)|/ftweb/answers", script):
        options = f"--bundle --platform=node --format=esm --allow-overwrite --outfile={path.name}"
        subprocess.run([ESBUILD, path.name, *options.split()], cwd=path.parent, check=True)
    return path


def run(tmp_path: Path, script: str, given: Any) -> Any:
    """Run a module script in a folder. It can import the pages' modules, and reads ``given``."""
    node = shutil.which("node")
    assert node is not None, "Node is needed, as for building the runtime"
    tmp_path.mkdir(parents=True, exist_ok=True)
    done = subprocess.run(
        [node, prepare_script(script)], input=json.dumps(given), cwd=tmp_path, encoding="utf-8",
        capture_output=True, check=False, timeout=30,
    )  # fmt: skip
    assert done.returncode == 0, done.stderr
    return json.loads(done.stdout)


def poll(kind: str, options: list[str], choices: list[Any], **changes: Any) -> dict[str, Any]:
    """A poll as pages see it."""
    counts = Counter(f"={choice}" if kind == "text" else choice for choice in choices)
    return {
        "kind": kind,
        "question": "Why?",
        "options": options,
        "status": "open",
        "shown": True,
        "counts": counts,
        "voters": len(choices),
        **changes,
    }


def test_pages_count_as_the_server_does(voting: Room, tmp_path: Path) -> None:
    cases: list[tuple[str, list[str], list[Any]]] = [
        ("single", ["A", "B", "C"], ["0", "2", "2"]),
        ("multiple", ["A", "B", "C"], [["0", "1"], ["1"], ["0", "1", "2"]]),
        ("rating", ["low", "high"], ["1", "5", "5", "3"]),
        ("text", [], ["Z", "z", "a", "A", "É", "é", "straße", "STRASSE", "ΣΑΣ", "σας", "İ", "i"]),
        ("text", [], ["b", "a", "a", "b", "c", "B", "😀", "\uffee", "10", "9", "__proto__"]),
        ("text", [], []),
        ("ranking", ["A", "B", "C"], [["2", "0", "1"], ["2", "1", "0"]]),
        ("cloud", [], [["Sun", "moon"], ["sun", "SUN"], []]),
    ]
    expected = []
    for kind, options, choices in cases:
        message = {"type": "create_poll", "kind": kind, "question": "Why?", "options": options}
        poll_id = teacher(voting).send(message)["poll_id"]
        for number, choice in enumerate(choices):
            voting.join(f"device {number}").send(
                {"type": "vote", "poll_id": poll_id, "choice": choice}
            )
        reply = ada(voting).send({"type": "tally", "poll_id": poll_id})
        expected.append([list(reply["counts"].items()), reply["voters"]])
    script = """
        import { rows } from "./lib/polls.js";
        const result = Object.values(given.polls).map(
            poll => [rows(poll).map(row => [row.id, row.votes]), poll.voters]);
        console.log(JSON.stringify(result));
    """
    got = run(tmp_path, script, voting.join("latecomer").state)
    assert got == json.loads(json.dumps(expected))


def test_a_recorded_vote_is_described_in_words(tmp_path: Path) -> None:
    planets = ["Mercury", "Venus", "Mars"]
    cases: list[tuple[dict[str, Any], Any, str]] = [
        (poll("single", planets, []), "1", "B · Venus"),
        (poll("multiple", planets, []), ["0", "2"], "A · Mercury, C · Mars"),
        (poll("rating", [], []), "4", "4"),
        (poll("rating", ["lost", "sure"], []), "5", "5 · sure"),
        (poll("rating", ["lost", "sure"], []), "4", "4"),
        (poll("rating", ["1", "2", "3", "4", "5"], []), "2", "2"),
        (poll("text", [], []), "photosynthesis", "photosynthesis"),
    ]
    script = """
        import { describe } from "./lib/polls.js";
        console.log(JSON.stringify(given.map(([poll, choice]) => describe(poll, choice))));
    """
    got = run(tmp_path, script, [case[:2] for case in cases])
    assert got == [case[2] for case in cases]


def words_in(tmp_path: Path, files: list[Path]) -> list[dict[str, Any]]:
    script = """
        const load = async name => (await import(`./${name}`)).default;
        console.log(JSON.stringify(await Promise.all(given.map(load))));
    """
    return run(tmp_path, script, [path.relative_to(PAGES).as_posix() for path in files])


def words_by_language(tmp_path: Path, folder: str = "words") -> dict[str, dict[str, str]]:
    files = [PAGES / folder / f"{name}.js" for name in LANGUAGES]
    return dict(zip(LANGUAGES, words_in(tmp_path, files), strict=True))


def test_the_pages_offer_each_language_that_has_words() -> None:
    source = (PAGES / "lib" / "words.js").read_text("utf-8")
    (listed,) = re.findall(r"LANGUAGES = (\[.*?\])", source)
    assert len(LANGUAGES) >= 5
    assert sorted(json.loads(listed)) == LANGUAGES, "pages/lib/words.js must list pages/words/*.js"


@pytest.mark.parametrize("folder", ["words", "words/quiz", "words/presenter"])
def test_every_language_has_every_word(tmp_path: Path, folder: str) -> None:
    """English lacks the texts that the kit and the server have, and singulars are optional."""
    assert sorted(path.stem for path in (PAGES / folder).glob("*.js")) == LANGUAGES
    translations = words_by_language(tmp_path, folder)
    english = translations.pop("en")
    wanted = {
        key: text for words in (*translations.values(), english) for key, text in words.items()
    }
    faults = [
        f'{folder}/{name}.js: "{key}" '
        + (f'needs as many {{}} as "{text}"' if key in words else "is missing")
        for name, words in translations.items()
        for key, text in wanted.items()
        if not key.endswith("1")
        and (key not in words or words[key].count("{}") != text.count("{}"))
    ]
    assert not faults, "\n".join(faults)


def test_english_has_every_word_that_the_pages_use(tmp_path: Path) -> None:
    phone, presenter = words_by_language(tmp_path), words_by_language(tmp_path, "words/presenter")
    quiz = words_by_language(tmp_path, "words/quiz")
    for path in FILES:
        parts = [phone] if path.is_relative_to(PAGES) else [phone, presenter]
        parts += [] if path.name in (*VOTER, *VOTER_MODULES, "lists.js", "more.js") else [quiz]
        used = set(re.findall(r'(?:\bt\(|data-t=)"(\w+)"', path.read_text()))
        assert used <= {key for part in parts for key in part["en"]}, path.name


def test_a_student_is_never_told_to_delete_anything(tmp_path: Path) -> None:
    for name, words in words_by_language(tmp_path).items():
        full = [words.get(code, "") for code in ("state_too_large", "poll_full", "too_many_names")]
        assert full[0] if name == "en" else all(full), name
        assert not re.search("delete|lösch|elimin|borr|supprim|حذف", " ".join(full).lower()), name


def test_start_suggests_the_remote_only_where_it_would_help(tmp_path: Path) -> None:
    alone = {
        "bridge": "http://localhost:8765",
        "bridges": ["b1"],
        "addresses": ["http://192.0.2.1:8765"],
        "presenters": 1,
    }
    changes = [
        {},
        {"presenters": 2},
        {"bridges": ["b1", "b2"]},
        {"bridge": None},
        {"bridge": "https://localhost.example"},
        {"addresses": ["http://127.0.0.1:8765"]},
    ]
    script = """
        import { wouldRemoteHelp } from "./web/model/failover-hint";
        console.log(JSON.stringify(given.map(wouldRemoteHelp)));
    """
    assert run(tmp_path, script, [alone | one for one in changes]) == [True] + [False] * 5


def test_pages_of_a_list_leave_nothing_out(tmp_path: Path) -> None:
    script = """
        import { paginate } from "./web/present/layout";
        console.log(JSON.stringify(given.map(lengths => {
            const items = lengths.map(length => ({ label: "x".repeat(length) }));
            return paginate(items, 24, 900).map(page => page.length);
        })));
    """
    got = run(tmp_path, script, [[], [5] * 271, [200] * 9, [1000, 1]])
    assert got == [[], [24] * 11 + [7], [4, 4, 1], [1, 1]]


def test_two_hundred_students_can_share_the_first_place(voting: Room, tmp_path: Path) -> None:
    key = {"sealed": "", "commitment": hashlib.sha256(b"10:salt").hexdigest()}
    question = {"type": "create_poll", "kind": "single", "question": "Why?", "options": ["A", "B"]}
    poll_id = teacher(voting).send({**question, "key": key})["poll_id"]
    for number in range(201):
        page = voting.join(f"device {number}")
        page.send({"type": "set_name", "name": f"Student {number}"})
        page.send({"type": "vote", "poll_id": poll_id, "choice": "0" if number < 200 else "1"})
    teacher(voting).send({"type": "reveal", "poll_id": poll_id, "key": "10:salt"})
    script = """
        import { standings } from "./web/present/layout";
        console.log(JSON.stringify(standings(given.lessons[given.lesson])));
    """
    names = [f"Student {number}" for number in range(200)]
    got = run(tmp_path, script, teacher(voting).state)
    assert got == [{"place": 1, "points": 1000, "names": names}]


def weigh_voters_page(language: str) -> dict[str, int]:
    """The bytes of each of the app's own files, compressed as the bridge does."""
    paths = [
        PAGES / "words" / f"{language}.js",
        *(PAGES / name for name in VOTER),
        *(PAGES / "lib" / name for name in VOTER_MODULES),
    ]
    return {path.name: len(gzip.compress(path.read_bytes(), 6)) for path in paths}


def test_the_first_download_is_small() -> None:
    runtime = ("client.js", "kit.css", "kit.js", "net-worker.js")
    sizes = {name: (DIST / f"{name}.gz").stat().st_size for name in runtime}
    sizes |= weigh_voters_page("en")
    assert sum(sizes.values()) <= 60_000, sizes


def test_the_runtimes_translations_are_not_in_the_first_download() -> None:
    for name in ("client.js", "kit.js", "net-worker.js"):
        assert not re.search("[\u0621-\u064a]{3}", (DIST / name).read_text("utf-8")), name


@pytest.mark.parametrize("language", LANGUAGES)
def test_the_voters_page_is_light(language: str) -> None:
    sizes = {path.name: len(gzip.compress(path.read_bytes(), 6)) for path in KIT}
    sizes |= weigh_voters_page(language)
    assert sum(sizes.values()) < 27_000, sizes  # the app's share of the first load
    assert len(make_bundle(PAGES.parent).tab_data) < BUNDLE_BYTES / 100  # for each standby


def test_the_voters_page_loads_what_is_measured() -> None:
    needed: set[str] = set()
    new = {"voter.js"}
    while new:
        name = new.pop()
        needed.add(name)
        text = (PAGES / name).read_text()
        own = re.findall(r'from "\./((?:lib/)?[\w-]+\.js)"', text)
        folder = Path(name).parent
        new |= {(folder / other).as_posix() for other in own} - needed
    assert needed == {"voter.js", *(f"lib/{name}" for name in VOTER_MODULES)}


@pytest.mark.parametrize("path", FILES, ids=lambda path: path.name)
def test_pages_have_no_inline_code_or_external_urls_and_write_no_html(path: Path) -> None:
    text = path.read_text()
    elsewhere = re.findall(
        r"(?:https?:)?//[\w.-]+\.\w+", text.replace("http://www.w3.org/2000/svg", "")
    )
    assert elsewhere == []
    if path.suffix == ".html":
        assert not re.search(r"<style|\sstyle=|\son\w+=|javascript:|<script(?![^>]* src=)", text)
    if path.suffix in (".js", ".ts", ".tsx"):
        forbidden = (
            r"[iI]nnerHTML|outerHTML|insertAdjacent|document\.write|DOMParser|eval\(|Function\("
        )
        assert not re.search(forbidden, text)


def read_column(page: Path, heading: str, column: int) -> set[str]:
    """Return the code spans in one column of the tables under the headings that begin so."""
    sections = re.split(r"^## ", page.read_text("utf-8"), flags=re.MULTILINE)
    text = "".join(section for section in sections if section.startswith(heading))
    rows = re.findall(r"^\|(?!-)(.*)\|\n(?!\|-)", text, re.MULTILINE)  # without the header rows
    return {name for row in rows for name in re.findall(r"`([\w-]+)`", row.split("|")[column])}


TEST_ID_PATTERNS = [
    r'data-testid"?[=:]\s?"([\w-]+)"',  # data-testid="next"
    r'\bhandle(?:\(|:\s|\s?=\s?)"([\w-]+)"',  # handle("timer"), handle="archive", handle: "claim"
    r'\bbutton\("([\w-]+)"',  # button("paced-back", …)
    r'\baction\(t\("\w+"\), "([\w-]+)"',  # action(t("delete"), "delete-student", …)
    r'\["\w+", "(written-\w+)"',  # ["next", "written-next", …]
    r'<AlertBox name="([\w-]+)"',
]
TEST_ID_EXPRESSIONS = [
    r"data-testid=\{([^`}]*)\}",  # data-testid={block.why ? "mend" : "open-block"}
    r'"data-testid",([^)]*)\)',  # setAttribute(hint, "data-testid", unsent && "unsent")
    r"const HANDLES\b[^{]*\{([^}]*)\}",  # a table of them
]
TEST_ID_TEMPLATES = {
    "label-${end}": ["label-low", "label-high"],
    'choose-${value.split(":")[0]}': [
        f"choose-{one}" for one in ("marks", "excused", "absent", "phone")
    ],
    "to-${one}": ["to-start", "to-edit", "to-present", "to-results"],
    "${handles}-xlsx": ["export-xlsx", "archive-xlsx"],
    "${handles}-csv": ["export-csv", "archive-csv"],
    "${handles}-students": ["export-students", "archive-students"],
}
"""What each template makes. One that is not listed here fails the test."""
FRAMEWORK_TEST_IDS = {"continue-without", "join-other", "join-qr", "join-url", "stay-awake"}
"""The pages get these with elements that ftweb makes for them."""


def find_test_ids(source: str) -> set[str]:
    """Return the values of ``data-testid`` in a file, in all the ways that the pages write them."""
    found = {name for pattern in TEST_ID_PATTERNS for name in re.findall(pattern, source)}
    for pattern in TEST_ID_EXPRESSIONS:
        for expression in re.findall(pattern, source):
            found.update(re.findall(r'"([\w-]+)"', expression))
    for template in re.findall(r"data-testid=\{`(.*?)`\}", source):
        found.update(TEST_ID_TEMPLATES[template])
    return found


def test_test_ids_are_documented() -> None:
    """The sets must be equal, so that an id that the patterns stop finding fails too."""
    used = {name for path in FILES for name in find_test_ids(path.read_text("utf-8"))}
    assert used | FRAMEWORK_TEST_IDS == read_column(README, "Handles", 1)


def test_messages_and_refusals_are_documented() -> None:
    app = "".join(path.read_text("utf-8") for path in PAGES.parent.rglob("*.py"))
    codes = set(re.findall(r'Refusal\(\s*"(\w+)"', app))
    types = set(re.findall(r'@server\.on\("(\w+)"', app))
    assert "poll_closed" in codes
    assert codes - read_column(REFERENCE, "Refusals", 0) == set()
    assert types == read_column(REFERENCE, "Messages", 0)


def test_the_references_script_prints_what_the_page_says(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    script = blocks("docs/reference/voting-api.md", "python")[0].replace("asyncio.run(main())", "")
    (printed,) = blocks("docs/reference/voting-api.md", "text")

    async def run_script(bridge: Bridge) -> None:
        assert bridge.started is not None
        names: dict[str, Any] = {}
        exec(script, names)
        names["PRESENTER_LINK"] = bridge.started.presenter_url
        names["JOIN_LINK"] = f"{bridge.origin}/#join={bridge.started.join_token}"
        await names["main"]()

    asyncio.run(hosted(PAGES.parent, tmp_path, run_script))
    assert capsys.readouterr().out == printed
