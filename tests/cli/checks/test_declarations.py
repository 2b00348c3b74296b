"""``ftweb types``: tsc accepts what the handlers take, and refuses what they do not."""

import shutil
import subprocess
from pathlib import Path

import pytest

from ftweb.cli.builtin import built_in_apps

ROOT = Path(__file__).parents[3]

APP = '''
from __future__ import annotations

import dataclasses, datetime, enum
from typing import Annotated, Any, Literal, NamedTuple, NewType, NotRequired, TypedDict

import msgspec

import ftweb

print("an app may print")
server = ftweb.init_server("types")

type Name = Annotated[str, msgspec.Meta(max_length=9)]
type Nested = int | list[Nested] | dict[str, Nested]
type Pair[T] = tuple[T, T]
type string = int
Id = NewType("Id", int)

class Colour(enum.Enum):
    RED = "red"
    BLUE = "blue"

class Tree(TypedDict):
    name: Name
    children: NotRequired[list[Tree]]

class Box[T](TypedDict):
    content: T

class Requests(TypedDict):
    error: str

@dataclasses.dataclass
class Point:
    x: float
    tags: list[str] = dataclasses.field(default_factory=list)

class Circle(msgspec.Struct, tag="circle", tag_field="kind", rename="camel"):
    outer_radius: int
    note: str | msgspec.UnsetType = msgspec.UNSET

class Square(msgspec.Struct, tag="square", tag_field="kind"):
    side: int

class Row(NamedTuple):
    first: int
    second: str | None = None

@server.on("vote")
def vote(source: Undefined, choice: Literal["A", 'say "B"', 3], weight: int | None = 1) -> bool:
    """Ends a comment: */"""

@server.on("new")
async def new() -> None: ...

@server.on('odd "name" é-1')
def odd(größe: Id, when: datetime.date, colour: Colour, anything: Any, n: string): ...

@server.on("shapes")
def shapes(all: list[Circle | Square], at: Point, row: Row, pair: Pair[int]) -> Nested: ...

@server.on("plant")
def plant(tree: Tree, by: dict[Literal["a", "b"], set[int]]) -> Box[str] | Requests: ...
'''

USE = """
import type { Connection } from "ftweb";
import type { Requests } from "./requests";

declare const c: Connection<null, Requests>;
const shapes = { type: "shapes", all: [], at: { x: 1 }, row: [1], pair: [1, 2] } as const;
const odd = {
  type: 'odd "name" é-1', größe: 1, when: "", colour: "red", anything: [{ a: null }], n: 1,
} as const;

export const yes: boolean = await c.send({ type: "vote", choice: 'say "B"' });
await c.send({ type: "vote", choice: 3, weight: null });
export const none: null = await c.send({ type: "new" });
await c.send(odd);
await c.send({ ...shapes, all: [{ kind: "circle", outerRadius: 1 }, { kind: "square", side: 1 }] });
const nested = await c.send({ ...shapes, row: [1, null], at: { x: 1, tags: ["a"] } });
export const deep: typeof nested = [1, { a: [[2]] }];
const tree = { name: "a", children: [{ name: "b", children: [] }] };
const planted = await c.send({ type: "plant", tree, by: { a: [1] } });
export const text: string = "error" in planted ? planted.error : planted.content;
"""

WRONG = [
    'c.send({ type: "nothing" })',
    'c.send({ type: "vote" })',
    'c.send({ type: "vote", choice: "C" })',
    'c.send({ type: "vote", choice: "A", weight: "1" })',
    'c.send({ type: "vote", choice: "A", source: "" })',
    '(await c.send({ type: "vote", choice: "A" })).length',
    "(await c.send(odd)).length",
    'c.send({ ...odd, colour: "green" })',
    'c.send({ ...odd, n: "1" })',
    'c.send({ ...odd, größe: "1" })',
    'c.send({ ...shapes, all: [{ kind: "circle", outer_radius: 1 }] })',
    "c.send({ ...shapes, all: [{ side: 1 }] })",
    "c.send({ ...shapes, at: {} })",
    "c.send({ ...shapes, row: [] })",
    'c.send({ ...shapes, pair: [1, "2"] })',
    '[["x"]] satisfies typeof nested',
    'c.send({ type: "plant", tree: { name: "a", children: [{}] }, by: {} })',
    'c.send({ type: "plant", tree, by: { c: [] } })',
    "planted.content",
]


def write(folder, code):
    folder.mkdir()
    (folder / "app.py").write_text(code, "utf-8")


def test_tsc_agrees_with_the_handlers(ftweb):
    write(ftweb.home / "app", APP)
    done = ftweb("types", "app", "--output", "web/requests.ts")
    assert (done.returncode, done.stdout) == (0, ""), done.stderr
    web = ftweb.home / "web"
    (web / "voting.ts").write_text(ftweb("types", "voting").stdout, "utf-8")
    assert "vote(sent: {" in (web / "voting.ts").read_text("utf-8")
    wrong = "".join(f"// @ts-expect-error\n{line};\n" for line in WRONG)
    (web / "use.ts").write_text(USE + wrong, "utf-8")
    shutil.unpack_archive(ROOT / "static/dist/ftweb.tgz", web / "node_modules", filter="data")
    (web / "node_modules" / "package").rename(web / "node_modules" / "ftweb")
    options = ["--strict", "--noEmit", "--target", "es2022", "--module", "preserve"]
    tsc = ["node", ROOT / "node_modules/typescript/bin/tsc", *options, "use.ts", "voting.ts"]
    checked = subprocess.run(tsc, cwd=web, capture_output=True, text=True)
    assert checked.returncode == 0, checked.stdout + (web / "requests.ts").read_text("utf-8")


def test_the_templates_types_are_those_of_its_app(ftweb):
    kept = ROOT / "ftweb/cli/typescript/web/src/requests.ts"
    assert ftweb("types", str(built_in_apps()["hands-up"])).stdout == kept.read_text("utf-8")


def test_an_app_without_typed_handlers_takes_any_message(ftweb):
    assert "export type Requests = unknown;" in ftweb("types", "asgi").stdout


@pytest.mark.parametrize(
    "last,said", [("@server.on('x')\ndef x() -> Gone: ...", "'Gone'"), ("oops", "NameError")]
)
def test_a_mistake_is_named_and_the_old_file_stays(ftweb, last, said):
    write(ftweb.home / "app", APP + last)
    (ftweb.home / "old.ts").write_text("old")
    done = ftweb("types", "app", "--output", "old.ts")
    assert done.returncode == 1
    assert said in done.stderr
    assert (ftweb.home / "old.ts").read_text() == "old"


def test_a_file_that_cannot_be_written_is_named(ftweb):
    (ftweb.home / "file").touch()
    done = ftweb("types", "hands-up", "--output", "file/requests.ts")
    assert done.returncode == 1
    assert "requests.ts" in done.stderr
    assert "Traceback" not in done.stderr
