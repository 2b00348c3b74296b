"""An error after a usual mistake says where it is, and what to write instead."""

import textwrap

import pytest

from ftweb.errors import AppLoadError, RequestError
from ftweb.testing import play

START = """\
import datetime, json, ftweb
server = ftweb.init_server("hints", state={"ends": 0, "hands": [], "votes": {}})
"""


def send_to_handler(folder, body, *, parameters="source"):
    """Return the error of a handler whose body begins in line 5."""
    handler = f'@server.on("go")\nasync def go({parameters}):\n{textwrap.indent(body, "    ")}\n'
    (folder / "app.py").write_text(START + handler, "utf-8")
    with play(folder) as room, pytest.raises(RequestError) as caught:
        room.join("ada").send({"type": "go"})
    return caught.value


@pytest.mark.parametrize(
    "line,error,hint",
    [
        ("state.ends", "AttributeError", '["ends"], not .ends'),
        ("state.ends = 1", "AttributeError", '["ends"], not .ends'),
        ("state['votes'].append(1)", "AttributeError", "a dict, no list"),
        ("state['hands'].push(1)", "AttributeError", "append()"),
        ("state['hands'].length", "AttributeError", "len()"),
        ("json.dumps(state)", "TypeError", ".copy()"),
        ("state['votes'][source] = 1", "TypeError", "source.device_id"),
    ],
)
def test_a_mistake_with_a_draft_is_explained(tmp_path, line, error, hint):
    said = send_to_handler(tmp_path, f"with server.change() as state:\n    {line}").message
    assert f"raised {error}: " in said
    assert hint in said.partition(" app.py:6: ")[2]


@pytest.mark.parametrize(
    "body,hint",
    [
        ("state = server.change(); state['ends'] = 1", "with server.change() as state"),
        ("with server.change as state: pass", "with server.change() as state"),
        ("async with server.change() as state: pass", "with server.change() as state"),
        ("state['ends'] = 1", "with server.change() as state"),
        ("server.state['ends'] = 1", "with server.change() as state"),
        ("source['device_id']", "source.device_id"),
        ("source.id", "source.device_id"),
        ("server.random()", "server.random.random()"),
        ("await server.broadcast(1)", "Leave out await"),
        ("server.send({})", "server.broadcast"),
        ("open('quiz.md')", "add its path to part-of-app.txt"),
    ],
)
def test_a_mistake_in_a_handler_is_explained_also_in_the_log(tmp_path, caplog, body, hint):
    assert hint in send_to_handler(tmp_path, body).message.partition(" app.py:5: ")[2]
    assert hint in caplog.text


def test_a_forgotten_source_is_explained(tmp_path):
    said = send_to_handler(tmp_path, "source.device_id", parameters="").message
    assert said.endswith("app.py:5: To know the sender, add a parameter named source.")


@pytest.mark.parametrize(
    "body,hint",
    [
        ("return server.get_state().keys()", "(use a list)"),
        ("return map(str, [])", "(use a list)"),
        ("return datetime.datetime(2030, 1, 1)", "server.time(), or .isoformat()"),
        ("return server.time", "(call it, with parentheses)"),
        ("call = go(source); call.close(); return [call]", "(await it)"),
        ("return ftweb.Refusal('no', 'No.')", "(raise it)"),
        ("server.send(source, 1)", "use source.client_id"),
    ],
)
def test_a_value_that_cannot_travel_has_a_remedy(tmp_path, body, hint):
    assert hint in send_to_handler(tmp_path, body).message


def test_another_error_gets_no_hint(tmp_path):
    assert send_to_handler(tmp_path, "None.ends").message.endswith("Nothing was changed.")


@pytest.mark.parametrize(
    "decorator,hint",
    [
        ("on()", '@server.on("vote")'),
        ("job()", "@server.job, without parentheses"),
        ("on_join()", "@server.on_join, without parentheses"),
    ],
)
def test_a_decorator_with_empty_parentheses_is_explained(tmp_path, decorator, hint):
    (tmp_path / "app.py").write_text(f"{START}@server.{decorator}\ndef go(): pass\n", "utf-8")
    with pytest.raises(AppLoadError, match=r"app\.py:3: TypeError") as caught, play(tmp_path):
        pass
    assert hint in caught.value.message
