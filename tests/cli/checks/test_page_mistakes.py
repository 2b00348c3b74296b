"""A page that sends what no handler takes, or lacks a script, is named. Working pages are not."""

import dataclasses

import pytest

from ftweb.bridge.base.bundle import make_bundle
from ftweb.cli.checks.check import check_app
from ftweb.cli.checks.message_mistakes import find_message_mistakes
from ftweb.cli.checks.page_mistakes import find_script_mistakes
from ftweb.cli.checks.report import NOTES, _find_idle_code, notes
from tests.versions.releases import PROGRAMS, ROOT, unpack_programs

pytestmark = pytest.mark.usefixtures("forked_children")

APP = """\
from typing import Annotated, Literal
import ftweb, msgspec
server = ftweb.init_server("game")
@server.on("play")
def play(source, move: Literal["rock", "paper"], note: str | None = None): pass
@server.on("bid")
def bid(amount: Annotated[int, msgspec.Meta(ge=1)]): pass
@server.on("stop")
def stop(): pass
"""
ALPINE = '<script type="module" src="/ftweb/alpine.js"></script>'
MAIN = '<script type="module" src="main.js"></script>'
CLIENT = 'import { connect } from "/ftweb/client.js"; const link = await connect();\n'


@pytest.fixture(scope="module")
def facts(tmp_path_factory):
    folder = tmp_path_factory.mktemp("game")
    (folder / "app.py").write_text(APP, "utf-8")
    return check_app(folder)


def find_in_pages(facts, pages):
    return [
        f"{name}:{line}: {text}"
        for name in pages
        for line, text in (
            *find_script_mistakes(name, pages),
            *find_message_mistakes(name, pages, facts),
        )
    ]


@pytest.mark.parametrize(
    "html,said",
    [
        ('<button x-send="paly">', 'No handler answers "paly". Did you mean "play"?'),
        ('<button x-send="leave">', 'Add @server.on("leave").'),
        ('<button x-send="play">', "needs move, which is not sent"),
        ('<button x-send="play" x-with="{ mvoe: a }">', 'no parameter mvoe. Did you mean "move"?'),
        ('<button x-send="stop" x-with="{ ...more, why: f(1, 2) }">', "It takes nothing."),
        ("""<button x-send="play" x-with="{ 'move': 'rok' }">""", 'paper, rock, not "rok"'),
        ("""<button x-send="bid" x-with="{ amount: '5' }">""", "must be a number"),
        ('<button x-send="play" x-with="{ move, note: 5 }">', "must be text"),
        ('<form x-send="bid"><input name="amout" type="number">', 'Did you mean "amount"?'),
        ('<form x-send="bid"><input id="amount"></form><input name="amount">', "needs amount"),
        ('<form x-send="bid"><input name="amount">', 'type="number"'),
        ('<form x-send="stop"><fieldset disabled></fieldset><input name="a">', "no parameter a."),
        ('<form><input name="amount"><button x-send="bid">', "move x-send to the <form>"),
    ],
)
def test_a_wrong_x_send_is_named(facts, html, said):
    (note,) = find_in_pages(facts, {"index.html": f"{ALPINE}\n{html}"})
    assert note.startswith("index.html:2: ")
    assert said in note


@pytest.mark.parametrize(
    "html",
    [
        """<button x-send="play" x-with="{ move: a ? 'rock' : 'b, c: }', note: [1, 2][0], }">""",
        '<button x-send="play" x-with="chosen">',
        '<button x-send="play" x-with="{ a: 1 }.a">',
        '<button x-send="play" :x-with="chosen">',
        '<button x-send="bid" x-with="{ [name]: 1 }">',
        '<button x-send="bid" name="amount" value="5" data-number>',
        '<button :x-send="chosen"> <!-- <button x-send="paly"> -->',
        '<form x-send="play"><button name="move" value="rock"><button name="move" value="paper">',
        '<form x-send="bid"><template x-if="a"><input name="amount" type="range"></template>',
        '<form x-send="bid" x-with="{ amount: 5 }"><input name="amount">',
        '<form x-send="bid"><input :name="name">',
        '<form x-send="bid"><input name="amount" :type="kind">',
        '<form x-send="bid"><amount-field></amount-field>',
        '<form x-send="bid" id="a"></form><input form="a" name="amount" type="number">',
        '<form x-send="stop"><input name="a" disabled><button type="button" name="b">',
        '<form x-send="stop"><fieldset disabled><fieldset></fieldset><input name="a">',
        '<form x-send="stop"><fieldset :disabled="true"><input name="a">',
        '<form x-send="stop"><button x-send="play" name="move" value="rock">',
    ],
)
def test_an_x_send_that_may_work_is_left_alone(facts, html):
    assert find_in_pages(facts, {"index.html": ALPINE + html}) == []


@pytest.mark.parametrize(
    "script,said",
    [
        ('link.send({ type: "paly" })', 'Did you mean "play"?'),
        ("send({ type: 'paly' })", 'Did you mean "play"?'),
        ("connection?.send({\n // a, b\n type: `bid`, /* c */ })", "needs amount"),
        ('x.replace(/"/g, ""); link.send({ type: "bid", amuont }, options)', '"amount"?'),
        ('connect().then((c) => c.send({ type: "stop", a: { b, c } }))', "no parameter a."),
        ("const c = connect(); c.onState(show);", "await connect()"),
    ],
)
def test_a_wrong_script_is_named(facts, script, said):
    (note,) = find_in_pages(facts, {"index.html": MAIN, "main.js": CLIENT + script})
    assert note.startswith("main.js:2: ")
    assert said in note


@pytest.mark.parametrize(
    "script",
    [
        'link.send({ type: "bid", amount })',
        'link.send({ type: "bid", ...more }); link.send({ type: "paly", ...more })',
        'link.send({ type: "bid" + kind }); link.send({ type: `bid${kind}` }); link.send({ type })',
        'link.send({ ftweb: "offer", device_id })',
        'send({ type: "bid" }); send({ type: "other" }); machine.send({ type: "paly" })',
        '// link.send({ type: "paly" })\nshow(\'link.send({ type: "paly" })\')',
        'link.send({ type: "paly" });' + " " * 1000,
        'link.send({ type: "paly"',
        "const c = connect(); (await c).onState(show);",
    ],
)
def test_a_script_that_may_work_is_left_alone(facts, script):
    assert find_in_pages(facts, {"index.html": MAIN, "main.js": CLIENT + script}) == []


def test_a_script_may_add_a_field(facts):
    pages = {"index.html": f'{ALPINE}{MAIN}<form x-send="bid">', "main.js": 'a.name = "amount"'}
    assert find_in_pages(facts, pages) == []


def test_on_receive_takes_only_the_unknown_types(facts):
    pages = {"index.html": f'{ALPINE}<button x-send="paly"><button x-send="bid">'}
    (note,) = find_in_pages(dataclasses.replace(facts, takes_any_message=True), pages)
    assert "needs amount" in note


@pytest.mark.parametrize(
    "html,script,said",
    [
        ('<p x-text="a">', "", f"x-text does nothing without Alpine. Add {ALPINE}"),
        (f'{MAIN}<p x-on:click="a">', CLIENT, "without Alpine"),
        ('<script src="/ftweb/alpine.js"></script><p x-text="a">', "", 'Add type="module"'),
        ('<script defer src="./main.js?v=2"></script>', CLIENT, "main.js is a module."),
        ("<p>", CLIENT, 'No page loads this script. Add <script type="module" src="/main.js">'),
        (f'{MAIN}<p x-text="a">', 'import "/ftweb/alpine.js";', None),
        ('<script src="built/all.js"></script><p x-text="a">', CLIENT, None),
        ('<script src="/ftweb/flyweb.js"></script>', "", None),
        ('<script src="main.js"></script>', 'import("/ftweb/client.js"); important()', None),
        ('<script src="main.js"></script>', "const worker = `\nimport a from 'b'`", None),
    ],
)
def test_a_script_tag_is_checked(facts, html, script, said):
    found = find_in_pages(facts, {"index.html": html, "main.js": script, "part.html": "<p x-text>"})
    assert [said in note for note in found] == [True] * (said is not None)


@pytest.mark.parametrize(
    "name,html,said",
    [
        ("index.html", '<p x-text="len(state._of)">', "Phones never get _of"),
        ("index.html", '<p :title="state.polls[id]?._key">', "Phones never get _key"),
        ("index.html", '<p x-text="mine._time">', "Phones never get _time"),
        ("index.html", '<div x-show="presenter"><p x-text="state._key">', None),
        ("index.html", """<p title="state._of" x-text="'state._of' + own._a + state.a_b">""", None),
        ("presenter.html", '<p x-text="len(state._of)">', None),
        ("board.html", '<p x-text="len(state._of)">', None),
        ("presenter.html", '<link rel="stylesheet" href="/pol.css">', "no pages/pol.css"),
        ("index.html", '<link rel="stylesheet" href="./poll.css?v=2">', None),
        ("index.html", '<link rel="stylesheet" href="/ftweb/kit.css">', None),
        ("index.html", '<link rel="stylesheet" :href="theme"><link rel="next" href="a">', None),
        ("index.html", '<link rel="stylesheet" href="/built/all.css">', None),
        ("index.html", "<p>{{ state.question }}</p>", 'x-text="state.question"'),
        ("index.html", "<code>{{ state.a }}</code><!-- {{ state.a }} -->{{ name }}", None),
        ("index.html", f"{MAIN}<p>{{{{ state.question }}}}</p>", None),
    ],
)
def test_what_a_page_cannot_show_is_named(facts, tmp_path, name, html, said):
    files = {"index.html": "", "presenter.html": "", "poll.css": "", name: f"{ALPINE}\n{html}"}
    (tmp_path / "app.py").write_text(APP, "utf-8")
    (tmp_path / "pages").mkdir()
    for one, text in files.items():
        (tmp_path / "pages" / one).write_text(text, "utf-8")
    found = list(_find_idle_code(facts, make_bundle(tmp_path)))
    assert len(found) == (said is not None)
    assert all(note.startswith(f"pages/{name}:2: ") and said in note for note in found)


def test_an_only_page_is_the_presenters_too_and_a_route_may_serve_a_stylesheet(facts, tmp_path):
    (tmp_path / "app.py").write_text(APP, "utf-8")
    (tmp_path / "pages").mkdir()
    page = f'{ALPINE}<link rel="stylesheet" href="/made.css"><p x-text="state._key">'
    (tmp_path / "pages" / "index.html").write_text(page, "utf-8")
    with_routes = dataclasses.replace(facts, serves_http=True)
    assert list(_find_idle_code(with_routes, make_bundle(tmp_path))) == []


def test_these_notes_push_no_others_off_the_list(tmp_path):
    (tmp_path / "app.py").write_text(APP, "utf-8")
    (tmp_path / "pages").mkdir()
    page = ALPINE + '<button x-send="paly">\n' * NOTES + "<style>"
    (tmp_path / "pages" / "index.html").write_text(page, "utf-8")
    assert "<style> is blocked" in notes(tmp_path, check_app(tmp_path), make_bundle(tmp_path))[0]


def assert_no_notes(app):
    if not (app / "requirements.txt").exists():  # those need a registry, and have no handlers
        assert list(_find_idle_code(check_app(app), make_bundle(app))) == []


@pytest.mark.parametrize("app", sorted(path.parent.name for path in ROOT.glob("examples/*/app.py")))
def test_an_example_gets_no_note(app):
    assert_no_notes(ROOT / "examples" / app)


@pytest.mark.sample(4)
@pytest.mark.parametrize("app", sorted(PROGRAMS, reverse=True))
def test_an_app_of_the_baseline_gets_no_note(tmp_path, app):
    assert_no_notes(unpack_programs(tmp_path, f"examples/{app}/") / "examples" / app)
