"""A phone keeps a question closed whose right answer it has shown without the laptop."""

import pytest

from tests.examples.test_voting_pages import run

SCRIPT = """
import { watchKeys } from "./lib/seen-keys.js";
const stored = new Map();
globalThis.sessionStorage = { getItem: (key) => stored.get(key), setItem: stored.set.bind(stored) };
const { bridge, seen, run, now } = given;
const load = (polls) => watchKeys({
    status: () => ({ bridge }),
    onState: (listener) => listener({ run: { id: "r1" }, polls }),
});
const pages = [load({ p1: seen }), load({})];
console.log(JSON.stringify(pages.map((restrict) => restrict({ run }, "p1", now).status)));
"""
OPEN = {"status": "open", "commitment": "c", "voters": 2}
REVEALED = OPEN | {"status": "closed", "right": ["0"]}


@pytest.mark.parametrize(
    "change, status",
    [
        pytest.param({}, "closed", id="the laptop is behind"),
        pytest.param({"seen": OPEN | {"status": "closed"}}, "open", id="it was only closed"),
        pytest.param({"now": REVEALED | {"status": "open"}}, "open", id="she opens it again"),
        pytest.param({"seen": REVEALED | {"voters": 0}}, "open", id="she takes it back"),
        pytest.param({"now": OPEN | {"commitment": "d"}}, "open", id="another key"),
        pytest.param({"run": {"id": "r2"}}, "open", id="the next class"),
        pytest.param({"bridge": "http://laptop"}, "open", id="a backup is restored"),
    ],
)
def test_the_page_and_its_reload_agree(tmp_path, change, status):
    given = {"bridge": None, "seen": REVEALED, "run": {"id": "r1"}, "now": OPEN} | change
    assert run(tmp_path, SCRIPT, given) == [status, status]
