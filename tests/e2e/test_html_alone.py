"""/ftweb/alpine.js in a real browser, under the pages' own Content-Security-Policy."""

import json
import re
from urllib.parse import urljoin

import pytest
from playwright.sync_api import expect

from ftweb.testing.classroom import open_classroom
from tests.e2e.classroom import APPS, PATIENCE
from tests.lan.diagnosis import sync_chromium

MS = PATIENCE * 1000


def has_text(page, selector, text):
    expect(page.locator(selector)).to_have_text(text, timeout=MS)


def number(page):
    return int(page.locator("#n").inner_text())


@pytest.fixture(scope="module")
def room(tmp_path_factory):
    with sync_chromium() as browser:
        context, complaints = browser.new_context(), []
        context.on("console", lambda said: said.type == "error" and complaints.append(said.text))
        with open_classroom(APPS / "html_alone", tmp_path_factory.mktemp("data"), context) as made:
            made.present()
            has_text(made.join().page, "#n", "0")
            yield made
            assert made.errors + complaints == []


@pytest.fixture
def page(room):
    return room.devices[1].page


def test_a_double_click_sends_once_and_the_page_follows(page):
    has_text(page, "#who", "[true,false,{},true]")
    page.locator("#add").click()
    has_text(page, "#n", "1")
    has_text(page, "#who", '[true,false,{"added":true},true]')
    expect(page.locator("[aria-busy]")).to_have_count(0, timeout=MS)
    page.locator("#add").dispatch_event("click", {"detail": 2})  # after a quick reply
    assert page.locator("[aria-busy]").count() == 0
    page.locator("#less").click()
    has_text(page, "#less + .problem", "Not <b>less</b>.")
    assert number(page) == 1
    shown = page.locator("#timer").inner_text()
    assert re.fullmatch(r"10:00|9:\d\d", shown)
    expect(page.locator("#timer")).not_to_have_text(shown, timeout=MS)


def test_fields_have_their_types(page):
    page.get_by_role("button", name="Second").click()
    has_text(page, "#reply", re.compile("echo"))
    assert json.loads(page.locator("#reply").inner_text()) == {
        "type": "echo",
        "elements": "07",
        "number": 1.5,
        "yes": True,
        "no": False,
        "some": ["a"],
        "none": [],
        "one": 1,
        "many": ["a", "c"],
        "pressed": "second",
    }


def test_what_is_typed_survives_changes_and_errors(room, page):
    before = number(page)
    page.locator("#by").fill("-7")
    page.locator("#tick").check()
    room.devices[0].page.locator("#add").click()
    has_text(page, "#n", str(before + 1))
    page.locator("#bound button").click()
    has_text(page, "#bound .problem", "Not <b>less</b>.")
    expect(page.locator("#by")).to_have_value("-7")
    expect(page.locator("#tick")).to_be_checked()
    page.locator("#by").fill("10")
    page.locator("#bound button").click()
    expect(page.locator("#by")).to_have_value(str(before + 12), timeout=MS)
    expect(page.locator("#tick")).not_to_be_checked()
    expect(page.locator("#bound .problem")).to_have_count(0)


def test_a_presenter_finds_a_handlers_exception_only_in_the_console(room):
    page = room.devices[0].page
    page.locator("#by").fill("404")
    with page.expect_console_message(lambda said: "x-send" in said.text, timeout=MS) as warning:
        page.locator("#bound button").click()
    assert "Handler add raised KeyError: 'nope'" in warning.value.text
    has_text(page, "#bound .problem", "Something went wrong in the app, and nothing was changed.")


def test_a_busy_form_ignores_presses_and_keeps_what_is_typed_meanwhile(room, page):
    before = number(page)
    room.devices[1].cut()
    page.locator("#by").fill("100")
    for _ in range(2):
        page.locator("#by").press("Enter")
    expect(page.locator("#bound button")).to_have_attribute("aria-busy", "true")
    page.locator("#by").fill("5")
    room.devices[1].reconnect()
    expect(page.locator("[aria-busy]")).to_have_count(0, timeout=MS)
    page.locator("#add").click()
    has_text(page, "#n", str(before + 101))
    expect(page.locator("#by")).to_have_value("5")


@pytest.mark.parametrize(
    "address,allowed",
    [("/a?<b>", True), ("JaVaScRiPt:void(0)", False), ("https://a.test/", True), ("data:,", False)],
)
def test_users_text_stays_text(page, address, allowed):
    page.locator("#address").fill(address)
    page.locator("#address").press("Enter")
    has_text(page, "a", address)
    assert page.locator("a").get_attribute("href") == (address if allowed else None)
    expect(page.locator("#address")).to_have_value("", timeout=MS)


def test_nothing_raw_shows_before_the_state(room, page):
    waiting = page.context.new_page()
    waiting.route(
        "**/alpine.js", lambda route: route.fulfill(body="", content_type="text/javascript")
    )
    waiting.goto(page.url)
    expect(waiting.locator("#add")).to_be_hidden()
    waiting.close()


def test_each_mistake_is_named(room, page):
    other, errors = page.context.new_page(), []
    other.on("pageerror", lambda error: errors.append(error.message))
    other.goto(urljoin(page.url, "/mistakes.html"))
    has_text(other, "#fine", "still works")
    wanted = [
        '<p x-text="state.nn">: The state has no nn. It has: n, link, ends',
        '<p x-text="prise">: There is no prise. Pages have: state, mine,',
        '<p x-show="state.n and presenter">: This cannot be read. Write && for and',
        '<p x-show="state.n = 1">: Only handlers can change the state.',
        '<p :title="mine.lot.item">: What stands before a dot is missing',
        '<p x-txt="state.n">: There is no x-txt.',
        '<p x-if="state.n">: x-if belongs on a <template>',
        '<p x-html="state.link">: It could run what users type.',
        '<p x-bind="state.link">: It could run what users type.',
        "<p :style=\"'color: red'\">: Pages allow no styles as text.",
        '<p x-send="add">: Only a <form> or a <button> can send.',
    ]
    shown = other.get_by_test_id("page-mistakes").locator("p").all_inner_texts()
    assert [one for one in wanted if not any(text.startswith(one) for text in shown)] == [], shown
    room.until(lambda: sorted(errors) == sorted(shown))
    other.close()


def test_a_table_shares_its_state_and_what_is_typed(room):
    ada, bob = pages = [room.devices[1].page, room.join().page]
    for one in pages:
        one.goto(urljoin(one.url, "/tables.html"))
    has_text(bob, "#ours", "[{},null,null,true]")
    bob.get_by_label("Guess").fill("at no table")
    for one in pages:
        one.get_by_role("button", name="Sit").click()
        has_text(one, "#ours", '[{"a":1},"cat","a",false]')
    ada.get_by_label("Guess").fill("dog")
    has_text(bob, "q", "dog")
    has_text(ada, "#all", "[]")
    bob.reload()
    has_text(bob, "#all", '["dog"]')
    ada.get_by_role("button", name="Sit").click()
    has_text(bob, "#all", "[]")
