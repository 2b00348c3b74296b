"""An app puts its data into words, and ftweb does without them if that fails."""

import pytest

import ftweb
from ftweb.app import Machine
from ftweb.bridge.notices import contents
from ftweb.bridge.notices.cleaning import clean_phrase
from ftweb.bridge.notices.contents import describe_requests

APP = """
import ftweb
server = ftweb.init_server("recipes", state={"recipes": {}}, version=2)
server.on_receive(lambda message: None)
server.upgrade(2)(lambda state: {"recipes": state["dishes"]})
server.describe_with("words")
"""
WORDS = """
import ftweb
def list_items(state):
    for key, title in state["recipes"].items():
        yield ftweb.Item(key=key, text=f"the recipe {title}", version=title)
"""
PHRASES = WORDS.replace('f"the recipe {title}"', 'ftweb.Phrase("the recipe {}", title)')


def describe_state(*arguments, **options):
    return str(contents.describe_state(*arguments, **options))


def write_app(folder, words=WORDS, app=APP):
    folder.mkdir(exist_ok=True)
    (folder / "app.py").write_text(app, "utf-8")
    (folder / "words.py").write_text(words, "utf-8")
    return folder


def make_machine(version=2, **recipes):
    machine = Machine()
    machine.state, machine.version = {"recipes" if version > 1 else "dishes": recipes}, version
    return machine


def test_what_an_older_state_lacks_is_named(tmp_path):
    new, old = make_machine(a="Soup", b="Rye bread", c="Pie"), make_machine(1, b="Bread", c="Pie")
    text = describe_state(write_app(tmp_path), new, without=old)
    assert text == "the recipe Soup; the recipe Rye bread (another version)"


@pytest.mark.parametrize("words", [WORDS, PHRASES], ids=["strings", "phrases"])
def test_lists_and_texts_are_cut_short_and_cannot_steer_a_terminal(tmp_path, words):
    titles = ["a\x1b[2J\r\n\u202eb\x9b\u2066", "x" * 9000, "علی\u200cرضا", *"12345"]
    machine = make_machine(**{str(at): title for at, title in enumerate(titles)})
    first, long, persian, *_, last = describe_state(write_app(tmp_path, words), machine).split("; ")
    assert (first, len(long), last) == ("the recipe a [2J b", contents.ITEM_CHARS, "and 3 more")
    assert persian == f"the recipe {titles[2]}"


@pytest.mark.parametrize(
    "body, cause",
    [
        ("return state['none']", "words.py:3: KeyError: 'none'"),
        ("return ['Soup']", "must give only ftweb.Item, not str"),
        ("return [ftweb.Item(key=1, text='Soup')]", "must be strings"),
        ("return [ftweb.Item(key='a', text='\\ud800')]", "surrogates"),
        ("return [ftweb.Item(key='a', text=ftweb.Phrase('{}', ' '))]", "not blank"),
        ("return [ftweb.Phrase('{n} eggs', '3')]", "words.py:3: TypeError: In Phrase('{n} eggs')"),
        ("raise SystemExit(3)", "ended with status 3"),
    ],
)
def test_a_function_that_fails_is_reported_and_done_without(tmp_path, caplog, body, cause):
    write_app(tmp_path, f"import ftweb\ndef list_items(state):\n    {body}\n")
    assert describe_state(tmp_path, make_machine(a="Soup")) == ""
    assert cause in caplog.text


def test_a_function_that_hangs_is_ended(tmp_path, caplog, monkeypatch):
    monkeypatch.setattr(contents, "DESCRIBE_SECONDS", 1)
    assert describe_state(write_app(tmp_path, "while True: pass"), make_machine()) == ""
    assert "more than 1 s" in caplog.text


def test_a_long_list_ends_early_and_keeps_its_keys():
    recipes = ftweb.Phrase.join("; ", [ftweb.Phrase("the recipe {}", "Soup" * 3)] * 500)
    short = clean_phrase(ftweb.Phrase("{} {}", recipes, ftweb.Phrase("That is all.")), 40)
    assert str(short) == "the recipe SoupSoupSoup; the recipe Sou…"
    assert [one.key for one in short.values[0].values] == ["the recipe {}"] * 2


def test_a_phrase_that_cannot_be_cut_becomes_text():
    hollow = ftweb.Phrase("Soup" + "{}" * 5000, *[""] * 5000)
    assert clean_phrase(hollow) == ftweb.Phrase("{}", "Soup")
    assert clean_phrase(ftweb.Phrase("\x1b" + "x" * 99), 4) == ftweb.Phrase("{}", "xxx…")


def test_advice_and_requests_may_be_phrases(tmp_path):
    more = """
ADVICE = ftweb.Phrase("Ask {}.", "Ada")
def describe_requests(state, requests, archive): return [ftweb.Phrase("{n} eggs", 1200)]
"""
    write_app(tmp_path, WORDS + more)
    outcome = contents.list_contents(tmp_path, [contents.get_versioned_state(make_machine())])
    assert contents.read_advice(outcome) == ftweb.Phrase("Ask {}.", "Ada")
    request = ftweb.PastRequest(message=1, source=ftweb.Source(client_id="c", device_id="d"))
    assert describe_requests(tmp_path, make_machine(), [request], {}) == ["1,200 eggs"]


def test_an_app_without_words_is_no_mistake(tmp_path, caplog):
    write_app(tmp_path, app=APP.replace('server.describe_with("words")', ""))
    assert describe_state(tmp_path, make_machine(a="Soup")) == ""
    assert not caplog.text


def test_words_for_the_wrong_number_of_requests_are_not_used(tmp_path, caplog):
    write_app(tmp_path, "def describe_requests(state, requests, archive): return ['One.']")
    request = ftweb.PastRequest(message=1, source=ftweb.Source(client_id="c", device_id="d"))
    assert describe_requests(tmp_path, make_machine(), [request], {}) == ["One."]
    assert describe_requests(tmp_path, make_machine(), [request] * 2, {}) == ["", ""]
    assert "for each request" in caplog.text


@pytest.mark.parametrize("module", [None, "words/all.py", ""])
def test_the_module_is_given_by_its_name(module):
    with pytest.raises(TypeError, match='a name such as "describing"'):
        ftweb.init_server("recipes").describe_with(module)
