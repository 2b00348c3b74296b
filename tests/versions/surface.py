"""Lists the public surface of the ftweb that runs this, one fact a line.

``record_release.py`` runs it with a release, and ``test_surface.py`` with the work tree. It leaves
out what it does not find. Frames and their sockets are internal, and no part of the surface.
"""

import inspect
import json
import pkgutil
import re
import subprocess
import sys
from pathlib import Path

import httpx

from ftweb import files
from ftweb.cli.commands import cli
from ftweb.cli.diagnose import browse
from ftweb.errors import CODES

API = Path(__file__).parents[2] / "docs" / "reference/python-api.md"

MADE_BY_FTWEB = {"Connection", "Room", "Page", "Classroom", "Device"}
"""Classes whose constructors are not public."""

MODULES = [
    "backups",
    "client",
    "files",
    "helpers",
    "kit",
    "math",
    "optimistic",
    "door",
    "questions",
    "text",
    "xlsx",
]

NEEDS = " needs only: "
"""Marks the one kind of line in which less is better."""


def public_names():
    """Each name on the API's page, with the members that it lists, or None for all of them."""
    text = API.read_text("utf-8")
    found = {}
    for name, members in re.findall(r"^::: (\S+)(?:\n.*\n +members: \[(.*)\])?", text, re.M):
        found[name] = re.findall(r"\w+", members) or None
    for module, names in re.findall(r"^\| `(ftweb\S*)` \| (.*) \|$", text, re.M):
        for name in re.findall(r"\w+", names):
            same = [one for known, one in found.items() if known.endswith(f".{name}")]
            found[f"{module}.{name}"] = same[0] if same else None
    return found


def python():
    for name, members in public_names().items():
        try:
            value = pkgutil.resolve_name(name)
        except ImportError, AttributeError:
            continue
        yield f"python {name}"
        if name.rpartition(".")[2] not in MADE_BY_FTWEB:
            yield from _parameters(name, value)
        if inspect.isclass(value):
            for member in _members(value) & set(members or _members(value)):
                yield f"python {name}.{member}"
                if inspect.isroutine(getattr(value, member, None)):
                    yield from _parameters(f"{name}.{member}", getattr(value, member))
            for base in value.__mro__[1:]:
                if issubclass(base, Exception):
                    yield f"python {name} is a {base.__name__}"


def _members(cls):
    ours = [base for base in cls.__mro__ if base.__module__.startswith("ftweb")]
    found = {name for base in ours for name in (*vars(base), *inspect.get_annotations(base))}
    found |= set(re.findall(r"self\.(\w+)(?:: [^=\n]+)? = ", inspect.getsource(cls)))
    return {name for name in found if not name.startswith("_")}


def _parameters(name, function):
    try:
        parameters = inspect.signature(function).parameters.values()
    except TypeError, ValueError:
        return
    if inspect.iscoroutinefunction(function):
        yield f"python {name} is async"
    needed = []
    for place, one in enumerate(parameters):
        if one.name == "self":
            continue
        by_name = one.kind in (one.KEYWORD_ONLY, one.VAR_KEYWORD) or name.endswith(".Forward")
        at = "" if by_name else f" at {place}"  # the order of a frame's fields is internal
        yield f"python {name} takes {one.name}{at}"
        if one.default is one.empty and one.kind not in (one.VAR_POSITIONAL, one.VAR_KEYWORD):
            needed.append(one.name)
    yield f"python {name}{NEEDS}({', '.join(needed)})"


def commands():
    for name, command in cli.commands.items():
        yield f"command {name}"
        arguments = [one for one in command.params if one.param_type_name == "argument"]
        yield from (f"command {name} takes argument {place}" for place in range(len(arguments)))
        for option in command.params:
            if option not in arguments:
                value = "" if option.is_flag else " VALUE"
                yield from (f"command {name} takes {flag}{value}" for flag in option.opts)
        needed = [one.name for one in command.params if one.required]
        yield f"command {name}{NEEDS}({', '.join(needed)})"


def codes():
    yield from (f"error {code}" for code in CODES)


def _keys(what, value):
    return [f"json {what} has {key}" for key in value]


def _output(*arguments):
    command = [sys.executable, "-m", "ftweb", *map(str, arguments), "--json"]
    return json.loads(subprocess.run(command, capture_output=True, check=False).stdout)


def outputs(running):
    """The keys of ``--json``."""
    yield from _keys("run", running.banner)
    yield from _keys("check", _output("check", running.app))
    yield from _keys("simulate", _output("simulate", "--schedules", 1, "--jobs", 1))
    yield from _keys("browse", re.findall(r'"(\w+)":', inspect.getsource(browse.as_object)))
    yield from _keys("audit", _output("audit", running.data, "--app", running.app))


def messages(checkout):
    """The messages that the built-in apps answer."""
    examples = checkout / "examples"
    for module in (*examples.glob("*/*.py"), *examples.glob("*/*/*.py")):
        app = module.relative_to(examples).parts[0]
        for message in re.findall(r'^@server.on\("(\w+)"', module.read_text("utf-8"), re.M):
            yield f"app {app} answers {message}"


async def routes(running):
    manifest = files.describe("a.txt", "text/plain", [b"a"], chunk_bytes=files.chunk_bytes_for(1))
    file = f"/ftweb/files/{manifest.id}"
    asked = [
        ("PUT", file, json.dumps(manifest.to_dict())),
        ("PUT", f"{file}/chunks/0", "a"),
        *(("GET", file + rest, "") for rest in ("", "/status", "/manifest", "/chunks/0", "/as/a")),
        ("HEAD", file, ""),
        ("POST", "/ftweb/join", running.banner.get("join_code", "")),
        *(("GET", path, "") for path in ("/", "/presenter.html", "/healthz", "/metrics")),
        *(("GET", f"/ftweb/{name}.js", "") for name in (*MODULES, "flyweb")),
        *(
            ("GET", f"/ftweb/{name}", "")
            for name in ("host", "kit.css", "page.css", "LICENSES.txt")
        ),
    ]
    found = []
    bearer = {"authorization": f"Bearer {running.banner['join_token']}"}
    async with httpx.AsyncClient(
        verify=False, base_url=running.origin, headers=bearer, trust_env=False
    ) as http:
        for method, path, body in asked:
            answer = await http.request(method, path, content=body)
            route = f"{method} {path.replace(manifest.id, 'ID')}"
            if answer.is_success:
                found.append(f"route {route} answers {answer.status_code}")
                if answer.content and "json" in answer.headers["content-type"]:
                    found += _keys(route, answer.json())
                if path == "/metrics":
                    names = re.findall(r"^# TYPE (ftweb\S+)", answer.text, re.M)
                    found += [f"metric {name}" for name in names]
    return found


_IN_PAGE = """async (modules) => {
  const found = [];
  for (const name of modules) {
    const module = await import(`/ftweb/${name}.js`).catch(() => ({}));
    found.push(...Object.keys(module).map((key) => [`${name}.js exports`, key]));
  }
  const connection = await (await import("/ftweb/client.js")).connect();
  for (let one = connection; one !== Object.prototype; one = Object.getPrototypeOf(one)) {
    found.push(...Object.getOwnPropertyNames(one).map((key) => ["a connection has", key]));
  }
  found.push(...Object.keys(ftweb.status()).map((key) => ["the status has", key]));
  for (const name of ["ftweb-status", "ftweb-join"]) {
    if (customElements.get(name)) found.push(["there is an element", name]);
  }
  return found;
}"""


async def javascript(page, checkout):
    """What a page finds, as far as the documentation names it."""
    docs = "".join(
        page.read_text("utf-8")
        for name in ("javascript-api.md", "files.md")
        for page in (checkout / "docs").rglob(name)
    )
    found = await page.evaluate(_IN_PAGE, MODULES)
    return [
        f"javascript {what} {name}"
        for what, name in found
        if "exports" in what or re.search(rf"^\| `{name}\b|`<{name}", docs, re.M)
    ]


def without_a_bridge(checkout):
    return {*python(), *commands(), *codes(), *messages(checkout)}


async def with_a_bridge(running, page, checkout):
    """``running`` is the voting app, and ``page`` its presenter's."""
    return {*outputs(running), *await routes(running), *await javascript(page, checkout)}


def select_documented(lines, checkout):
    """Return the lines without the messages, exports and metrics that users are not shown.

    An export also counts if an example uses it, since users copy the examples as templates.
    """

    def read_all(*patterns):
        paths = [path for one in patterns for path in checkout.glob(one)]
        return [path.read_text("utf-8") for path in paths if path.parent.name != "internals"]

    pages = read_all("README.md", "docs/**/*.md")
    scripts = read_all(*(f"examples/*/{one}" for one in ("pages/*.js", "web/**/*.ts*")))

    def is_documented(line):
        match line.split():
            case ["app", app, "answers", message]:
                mention = re.compile(rf"examples/{app}|{app} app|`{app}`")
                about = list(filter(mention.search, pages))
                about += read_all(f"examples/{app}/README.md")
                return any(re.search(f'[`"]{message}[`"]', page) for page in about)
            case ["javascript", _, "exports", name] | ["metric", name]:
                return any(re.search(rf"\b{name}\b", text) for text in (*pages, *scripts))
        return True

    return set(filter(is_documented, lines))


def select_under(lines, beginnings):
    """Return the lines that are one of ``beginnings``, or are about a part of one."""
    prefixes = tuple(one + separator for one in beginnings for separator in " .")
    return {line for line in lines if f"{line} ".startswith(prefixes)}


def gone(recorded, today):
    """The recorded lines that no longer hold."""
    needs = dict(line.split(NEEDS) for line in today if NEEDS in line)

    def holds(line):
        if NEEDS not in line:
            return line in today
        name, needed = line.split(NEEDS)
        words = re.compile(r"\w+").findall
        return name in needs and set(words(needs[name])) <= set(words(needed))

    return sorted(line for line in recorded if not holds(line))
