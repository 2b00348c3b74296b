"""Keeps what pages send, for tests/e2e/test_html_alone.py."""

import ftweb

GAME = {"_of": {}, "_in": {"a": "cat"}}

server = ftweb.init_server(
    "html-alone", state={"n": 0, "link": None, "ends": 0, "_of": {}, "_in": {"a": 1}, "game": GAME}
)
server.live("typing")


@server.on_receive
def echo(message):
    return message


@server.on("add")
def add(source, by: int = 1):
    with server.change() as state:
        if by < 0:
            raise ftweb.Refusal("negative", "Not <b>less</b>.")
        if by == 404:
            raise KeyError("nope")
        state["n"] += by
        state["ends"] = server.time() + 600
        state["_of"][source.device_id] = {"added": True}


@server.on("link")
def link(address: str):
    with server.change() as state:
        state["link"] = address


@server.on("sit")
def sit(source, seated: bool):
    (server.group("a").add if seated else server.group("a").remove)(source.device_id)
    with server.change() as state:
        state["game"]["_of"][source.device_id] = {"table": "a" if seated else None}
