"""What a handler does in vain is named, and what it does on purpose is not."""

import textwrap

import pytest

from ftweb.cli.checks.handler_mistakes import find_handler_mistakes

START = """\
import collections, ftweb
from collections import defaultdict
voted = set()
tally = collections.Counter()
teams = defaultdict(list)
START, votes, cache, total = {"n": 0}, {}, {}, 0
names = []
cache = {}
vote = ftweb.init_server("vote", state=START)
FIRST = {"queue": []}
async def save(): pass
@server.on("go")
async def go(source):
"""
BLOCK = "with server.change() as state:\n "
STORED = BLOCK + "row = {'a': 1}\n state['rows'].append(row)\n "
NEW = BLOCK + "me = state['_of'].get(id)\n if me is None:\n  me = state['_of'][id] = {}\n"
GOT = BLOCK + "hands = state.get('hands', [])\n "
COPY = "state = server.get_state()\n"
ROWS = "server.get_state()['rows']"
NEXT = COPY + "row = next((row for row in state['rows'] if row['id'] == 1), None)\n"
DEEP = BLOCK + "for row in state['rows'].copy():\n  "
POPPED = BLOCK + "row = state['rows'].pop(0)\n "


def find_in_handler(body):
    """Return each mistake's line, without its indentation, and its text."""
    source = START + textwrap.indent(body, " ")
    lines = source.splitlines()
    return [(lines[n - 1].strip(), text) for n, text in find_handler_mistakes(source.encode())]


@pytest.mark.parametrize(
    "before,line,after,said",
    [
        ("", "server.get_state()['n'] = 1", "", "only a copy"),
        ("", "vote.get_state()['a']['n'] += 1", "", "only a copy"),
        ("", "server.public_state()['hands'].append(1)", "", "only a copy"),
        ("", "del server.initial_state['n']", "", "only a copy"),
        (COPY, "state['n'] += 1", "", "with server.change() as state"),
        (COPY, "state['n'] += 1", "return {'n': state['n']}", "only a copy"),
        (COPY + "if state['open']:\n ", "state['hands'].pop()", "", "only a copy"),
        (COPY + "for hand in state['hands']:\n ", "hand['up'] = False", "", "only a copy"),
        (COPY + "poll = state['polls'].get('a')\n", "poll.update(n=1)", "", "only a copy"),
        (COPY, "state['hands'].append(1)", "return len(state['hands'])", "only a copy"),
        (NEXT, "row['a'] = 0", "", "only a copy"),
        (NEXT + "if row is None:\n return\n", "row['a'] += 1", "return row['a']", "only a copy"),
        (f"row = max({ROWS}, key=lambda row: row['a'])\n", "row['a'] = 0", "", "only a copy"),
        (COPY, "min(state['rows'], key=len)['a'] = 0", "", "only a copy"),
        (f"for n, row in enumerate({ROWS}):\n ", "row['a'] = n", "", "only a copy"),
        (f"for row in reversed(sorted({ROWS})[:3]):\n ", "row['a'] = 0", "", "only a copy"),
        (f"for name, row in zip(names, {ROWS}):\n ", "row['a'] = name", "", "only a copy"),
        (COPY + "for id, me in state['_of'].items():\n ", "me['a'] = 0", "", "only a copy"),
        (f"rows = [one for one in {ROWS} if one]\n", "rows[0]['a'] = 0", "", "only a copy"),
        (f"by = {{one['id']: one for one in {ROWS}}}\n", "by[1]['a'] = 0", "", "only a copy"),
        (f"for row in {ROWS}:\n if row['a']:\n  ", "row['b'].clear()", "", "only a copy"),
        (DEEP, "row['a'] -= 1", "", "list(…) or dict(…)"),
        (DEEP, "row['a'] -= 1", "  if row['a'] < 1: state['rows'].remove(row)", "items too"),
        (BLOCK + "for row in state['rows'] + []:\n  ", "row['a'] = 0", "", "items too"),
        (BLOCK + "for id, me in state['_of'].copy().items():\n  ", "me['a'] += 1", "", "dict(…)"),
        (POPPED + "state['rows'].append(row)\n ", "row['a'] = 0", "", "holds a copy of row"),
        (BLOCK, "sorted(state['rows'], key=len)", "", "use .sort()"),
        (BLOCK, "state['rows'].clear", "", "without parentheses"),
        ("@server.on('recipe')\n", "def recipe(source: str): pass", "", "always the sender"),
        ("@server.on('a')\n", "def a(*, source: list[str] | None): pass", "", "another name"),
        (BLOCK, "state = {'n': 0}", "", "state.clear() and state.update("),
        (BLOCK, "state = {**state, 'n': 0}", "return state", "only the name state"),
        (BLOCK, "state = START", "", "only the name state"),
        (BLOCK, "state = state | {'n': 0}", "", "only the name state"),
        (BLOCK + "n = state['n']\n ", "n += 1", "", "Assign to state['n'] instead"),
        (BLOCK + "hands = state['hands']\n ", "hands = hands[1:]", "", "state['hands']"),
        (BLOCK, "return state.ends", "", '["ends"], not .ends'),
        (BLOCK, "state.ends = 1", "", '["ends"], not .ends'),
        (COPY, "return state.ends", "", '["ends"], not .ends'),
        ("", "return server.get_state().ends", "", '["ends"], not .ends'),
        ("", "with server.change(): pass", "", "no name for the state"),
        ("", "server.state = {}", "", "not the state"),
        ("", "names.append(source.device_id)", "", "names is a variable of the module"),
        ("", "voted.add(source.device_id)", "", "voted is a variable of the module"),
        ("", "voted.discard(source.device_id)", "", "voted is a variable of the module"),
        ("", "tally['a'] += 1", "", "tally is a variable of the module"),
        ("", "teams['a'].append(1)", "", "teams is a variable of the module"),
        (BLOCK, "state['n'] == 1", "", "write = instead of =="),
        (NEW + " ", "me['choice'] = 1", "", "me = state['_of'][id]"),
        (STORED, "row['a'] = 9", "", "The state holds a copy of row"),
        (BLOCK + "me = Me(n=1)\n state['me'] = me\n ", "me['n'] += 1", "", "me = state['me']"),
        (BLOCK + "a = []\n state['b'] = {'a': a}\n ", "a.append(1)", "", "a copy of a"),
        (BLOCK + "a = []\n state.setdefault('a', a)\n ", "a.append(1)", "", "a copy of a"),
        (BLOCK + "for n in 'ab':\n  a = {}\n  state[n] = a\n  ", "a[n] = 1", "", "a copy of a"),
        (GOT, "hands.append(1)", "return len(hands)", "state.setdefault('hands', [])"),
        (GOT + "if 1 not in hands:\n  ", "hands.append(1)", "", "setdefault"),
        (BLOCK + "me = state['_of'].get(id) or {}\n ", "me['a'] = 1", "", "setdefault(id, {})"),
        (BLOCK, "state['_of'].get(id, {})['a'] = 5", "", "state['_of'].setdefault(id, {})"),
        (BLOCK, "state.get('hands', []).append(1)", "", "setdefault"),
        ("global total\n", "total += 1", "", "the next host lacks it"),
        ("", "ftweb.Refusal('no', 'No.')", "", "`raise`"),
        ("", "save()", "", "await save("),
        ("", "server.on('stop')", "def stop(): pass", "@server.on('stop')"),
    ],
)
def test_what_has_no_effect_is_named(before, line, after, said):
    ((where, text),) = find_in_handler(f"{before}{line}\n{after}")
    assert where == line
    assert said in text


def test_the_remedy_for_two_defaults_stores_both():
    found = find_in_handler(BLOCK + "state.get('teams', {}).get('red', []).append(1)")
    assert any("state.setdefault('teams', {}).setdefault('red', [])" in text for _, text in found)


@pytest.mark.parametrize(
    "body",
    [
        COPY + "state['n'] += 1\nserver.commit_state(state)",
        COPY + "state['n'] += 1\nserver.commit_change([{'value': state['n']}])",
        COPY + "state['you'] = source.device_id\nreturn state",
        COPY + "del state['poll']['_key']\nreturn state['poll']",
        COPY + "state['hands'].sort()\nreturn state['hands'][0]",
        COPY + "reply = [state]\nstate['n'] = 1\nreturn reply",
        COPY + "reply = {'poll': state['poll']}\nstate['poll']['n'] = 1\nreturn reply",
        COPY + "while state['hands']:\n state['hands'].pop()",
        COPY + "for hand in state['hands']:\n hand['up'] = False\nreturn state",
        COPY + "for hand in state['hands']:\n hand['up'] = False\nreturn state['hands']",
        COPY + BLOCK + "state['n'] = 1",
        "return server.get_state()['hands'].pop()",
        NEXT + "row['a'] = 0\nreturn row",
        NEXT + "row['a'] = 0\nserver.commit_state(state)",
        NEXT + "row['a'] = 0\nreturn sorted(state['rows'])",
        f"rows = {ROWS}\nfor r in rows:\n r['a'] *= 2\nreturn sum(r['a'] for r in rows)",
        f"rows = sorted({ROWS})\nrows.append(1)\nreturn len(rows)",
        f"by = {{row['id']: [] for row in {ROWS}}}\nby[1].append(1)\nreturn len(by[1])",
        f"for mine, row in zip(source.rows, {ROWS}):\n mine['a'] = row['a']",
        DEEP + "state['rows'].remove(row)",
        DEEP + "row['a'] = 0\n  state['old'].append(row)",
        BLOCK + "rows = state['rows'].copy()\n rows[0]['a'] = 0\n state['rows'] = rows",
        BLOCK + "rows = state['rows'].copy()\n rows.append(1)\nreturn len(rows)",
        BLOCK + "for row in state['rows'][:] + list(state['old']):\n  row['a'] = 0",
        BLOCK + "for row in list(state['rows']).copy():\n  row['a'] = 0",
        BLOCK + "for me in dict(state['_of']).values():\n  me['a'] = 0",
        POPPED + "row['a'] = 0\n state['rows'].append(row)",
        "@server.on('a')\ndef a(source: ftweb.Source, name: str): pass",
        "def parse(source: str): pass",
        "other.get_state()['n'] = 1",
        BLOCK + "state = state['polls']\n state['a'] = 1",
        BLOCK + "state = cast(State, state)\n state['n'] = 1",
        BLOCK + "state = state.copy()\nreturn state",
        BLOCK + "state['n'] = 1\n state = {'n': 1}\nreturn state",
        BLOCK + "state = {'n': 1}\nserver.commit_state(state)",
        BLOCK + "state |= {'n': 1}",
        BLOCK + "state = None",
        BLOCK + "pass\nstate = {}",
        BLOCK + "n = state['n']\n n += 1\n state['n'] = n",
        BLOCK + "hands = state['hands']\n hands += [1]",
        BLOCK + "hands = state['hands']\n hands = state['hands'] = []",
        BLOCK + "state.update(state.get('n'), state.items())",
        BLOCK + "state = Wrapper(state)\n state.ends = 1",
        BLOCK + "return [state.name for state in STATES]",
        STORED + "row['a'] = 9\n state['rows'].append(row)",
        STORED + "row['a'] = 9\nreturn row",
        STORED + "row['a'] = 9\nreturn row['a']",
        STORED + "reply = [row]\n row['a'] = 9\nreturn reply",
        STORED + "row = state['rows'][-1]\n row['a'] = 9",
        BLOCK + "row = {}\n row['a'] = 9\n state['rows'].append(row)",
        BLOCK + "row = {'a': 1}\n for n in 'ab':\n  state[n] = row\n  row['a'] += 1",
        BLOCK + "row = find(state)\n state['last'] = row\n row['a'] = 9",
        BLOCK + "row = state['last'] = state['rows'][0]\n row['a'] = 9",
        NEW + " else:\n  me['n'] += 1",
        NEW + "  return\n me['n'] += 1",
        NEW + " me['n'] = 1\n state['_of'][id] = me",
        GOT + "hands.append(1)\n state['hands'] = hands",
        GOT + "state['hands'] = hands = hands + [1]",
        GOT + "if hands:\n  hands[0] = 1",
        GOT + "if not hands:\n  return\n hands.append(1)",
        GOT + "if 'hands' in state:\n  hands.append(1)",
        GOT + "hands.clear()",
        GOT + "for hand in hands:\n  hand['up'] = False",
        BLOCK + "state.get('queue', []).append(1)",
        BLOCK + "state.setdefault('hands', []).append(1)",
        BLOCK + "state['_of'].get(id, {}).pop('a', None)",
        "names = []\nnames.append(1)",
        "cache['a'] = 1",
        "await save()\nraise ftweb.Refusal('no', 'No.')",
        "server.on('stop')(save)",
        "this is not Python",
    ],
)
def test_what_may_be_meant_is_left_alone(body):
    assert find_in_handler(body) == []


@pytest.mark.parametrize(
    "body,is_named",
    [
        ("state = {**state, 'n': 0}", True),
        ("state = convert(state)", True),
        ("state = {'n': state['m']}\nstate['sold'] = []", True),
        ("state = {**state, 'n': 0}\nreturn state", False),
        ("state = {'n': 0}\nreturn {**state, 'm': 1}", False),
        ("state |= {'n': 0}", False),
        ("state = state['inner']\nstate['n'] = 0", False),
        ("old = state\nstate = {'n': 0}\nold.update(state)", False),
    ],
)
def test_an_upgrade_that_drops_its_new_state_is_named(body, is_named):
    source = f"@server.upgrade(2)\ndef step(state):\n{textwrap.indent(body, ' ')}"
    said = "This changes only the name state. Change state in place, or return the new state."
    assert find_handler_mistakes(source.encode()) == [(3, said)] * is_named
