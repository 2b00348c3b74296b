"""Loading an app's directory."""

from __future__ import annotations

import sys
import textwrap
from collections.abc import Iterator
from pathlib import Path

import pytest

from ftweb.app import load_app
from ftweb.errors import AppLoadError
from ftweb.testing import play

GOOD = """
    import ftweb
    server = ftweb.init_server("good", state={"n": 1})

    @server.on_receive
    def receive(message):
        return message
"""


@pytest.fixture(autouse=True)
def _same_modules_afterwards() -> Iterator[None]:
    modules, path = set(sys.modules), list(sys.path)
    yield
    for name in set(sys.modules) - modules:
        del sys.modules[name]
    sys.path[:] = path


def write(folder: Path, **files: str) -> Path:
    """Write an app's modules: ``app=`` becomes app.py."""
    for name, text in files.items():
        (folder / f"{name}.py").write_text(textwrap.dedent(text), encoding="utf-8")
    return folder


def refused(folder: Path) -> AppLoadError:
    with pytest.raises(AppLoadError) as caught:
        load_app(folder)
    return caught.value


def test_each_load_returns_a_fresh_server(tmp_path: Path) -> None:
    write(tmp_path, app=GOOD)
    server = load_app(str(tmp_path))
    assert (server.name, server.initial_state) == ("good", {"n": 1})
    again = load_app(tmp_path)
    assert again is not server, "each load gives a fresh one"


def test_the_server_may_have_any_variable_name_and_aliases(tmp_path: Path) -> None:
    write(
        tmp_path,
        app=GOOD.replace("server", "vote").replace("init_vote", "init_server")
        + "    also = vote\n",
    )
    assert load_app(tmp_path).name == "good"


def test_an_apps_own_modules_are_reloaded(tmp_path: Path) -> None:
    write(tmp_path, app=GOOD + "    import own_words\n    server.words = own_words.WORDS\n")
    write(tmp_path, own_words="WORDS = 1")
    assert vars(load_app(tmp_path))["words"] == 1
    write(tmp_path, own_words="WORDS = 'other'")
    assert vars(load_app(tmp_path))["words"] == "other"


def test_dataclasses_work_in_apps(tmp_path: Path) -> None:
    text = "from __future__ import annotations\nimport dataclasses\n" + textwrap.dedent(GOOD)
    text += "\n@dataclasses.dataclass\nclass Poll:\n    question: str\n"
    write(tmp_path, app=text)
    assert load_app(tmp_path).name == "good"


def test_an_apps_module_does_not_shadow_the_standard_library(tmp_path: Path) -> None:
    sys.modules.pop("colorsys", None)
    write(tmp_path, app=GOOD + "    import colorsys\n    colorsys.rgb_to_hsv\n", colorsys="")
    assert load_app(tmp_path).name == "good"


def test_a_missing_app_or_directory_is_reported(tmp_path: Path) -> None:
    error = refused(tmp_path)
    assert error.code == "app_missing"
    assert "no app.py in it" in error.message
    error = refused(tmp_path / "none")
    assert error.code == "app_missing"
    assert "no such directory" in error.message


@pytest.mark.parametrize(
    "app, line, says",
    [
        ("x = 1\ndef f(:\n", 2, "SyntaxError: "),
        ("import ftweb\n\n\nx = missing\n", 4, "NameError: name 'missing' is not defined"),
        ("import not_there_at_all\n", 1, "ModuleNotFoundError: No module named 'not_there_at_all'"),
        ("import ftweb\nserver = ftweb.init_server('')\n", 2, "ValueError: The server's name ''"),
        ("import json\n\njson.loads('{')\n", 3, "JSONDecodeError"),
        ("import sys\nsys.exit(3)\n", 2, "SystemExit: 3"),
        ("def f():\n    return 1 // 0\n\nf()\n", 2, "ZeroDivisionError"),
        ("raise AssertionError\n", 1, "AssertionError"),
    ],
)
def test_an_app_that_fails_to_import_says_where(
    tmp_path: Path, app: str, line: int, says: str
) -> None:
    write(tmp_path, app=app)
    error = refused(tmp_path)
    assert error.code == "app_broken"
    assert error.message.startswith(f"{tmp_path / 'app.py'}:{line}: ")
    assert says in error.message
    assert "ftweb_app" not in sys.modules


def test_an_error_in_an_apps_module_points_to_that_module(tmp_path: Path) -> None:
    write(tmp_path, app="import own_part\n", own_part="\n\n1 // 0\n")
    assert refused(tmp_path).message.startswith(f"{tmp_path / 'own_part.py'}:3: ZeroDivisionError")
    write(tmp_path, own_part="\nbroken(\n")
    assert f"{tmp_path / 'own_part.py'}:2: SyntaxError" in refused(tmp_path).message
    assert "own_part" not in sys.modules


def test_source_that_is_not_utf8_is_reported(tmp_path: Path) -> None:
    (tmp_path / "app.py").write_bytes(b"x = '\xff'\n")
    error = refused(tmp_path)
    assert error.code == "app_broken"
    assert str(tmp_path / "app.py") in error.message


def test_an_app_has_exactly_one_server_with_a_handler(tmp_path: Path) -> None:
    write(tmp_path, app="x = 1")
    assert "no server. Make one" in refused(tmp_path).message
    write(tmp_path, app="import ftweb\na = ftweb.init_server('a')\nb = ftweb.init_server('b')\n")
    assert "several: 'a', 'b'" in refused(tmp_path).message
    write(tmp_path, app="import ftweb\nserver = ftweb.init_server('a')\n")
    error = refused(tmp_path)
    assert error.code == "no_handler"
    assert '@server.on("vote")' in error.message


def test_the_modules_of_a_broken_app_are_unloaded(tmp_path: Path) -> None:
    write(tmp_path, app="import own_half\nraise ValueError\n", own_half="X = 1\n")
    refused(tmp_path)
    assert "own_half" not in sys.modules
    write(
        tmp_path,
        app=GOOD + "    import own_half\n    assert own_half.X == 22\n",
        own_half="X = 22\n",
    )
    assert load_app(tmp_path).name == "good"


@pytest.mark.parametrize("module", ["words", "parts.words"])
def test_two_apps_may_have_modules_with_the_same_name(tmp_path: Path, module: str) -> None:
    app = f"\n    from {module} import NAME" + GOOD.replace('"good"', "NAME")
    for name in ("one", "two"):
        (tmp_path / name / "parts").mkdir(parents=True)
        files = {"parts/__init__": "", module.replace(".", "/"): f"NAME = {name!r}"}
        write(tmp_path / name, app=app, **files)
    for name in ("one", "two", "one"):
        assert load_app(tmp_path / name).name == name


def test_the_apps_folder_is_the_working_directory_only_of_its_code(tmp_path: Path) -> None:
    (tmp_path / "words.txt").write_text("here", encoding="utf-8")
    (tmp_path / "app.py").write_text(
        """
import asyncio, pathlib, ftweb
read = pathlib.Path("words.txt").read_text
server = ftweb.init_server(read(), version=2)
server.upgrade(2)(lambda state: {"words": read()})

@server.on("now")
def now():
    return read()

@server.on("later")
async def later():
    await asyncio.sleep(0)
    return read()
""",
        encoding="utf-8",
    )
    (tmp_path / "part-of-app.txt").write_text("words.txt", encoding="utf-8")
    before = Path.cwd()
    with play(tmp_path, state={}, version=1) as room:
        page = room.join("ada")
        assert [page.send({"type": kind}) for kind in ("now", "later")] == ["here", "here"]
        assert room.state == {"words": "here"}
        assert Path.cwd() == before


def test_an_exit_after_an_error_names_that_error(tmp_path: Path) -> None:
    code = (
        "try:\n    raise LookupError('no revision r2')\nexcept Exception:\n    raise SystemExit(1)"
    )
    (tmp_path / "app.py").write_text(code)
    with pytest.raises(AppLoadError, match="LookupError: no revision r2"):
        load_app(tmp_path)
