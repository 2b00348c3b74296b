"""Keeps what pages send, for tests/e2e/test_html_alone.py."""

import ftweb

server = ftweb.init_server("html-alone", state={"n": 0, "link": None, "ends": 0, "_of": {}})


@server.on_receive
def echo(message):
    return message


@server.on("add")
def add(source, by: int = 1):
    with server.change() as state:
        if by < 0:
            raise ftweb.Refusal("negative", "Not <b>less</b>.")
        state["n"] += by
        state["ends"] = server.time() + 600
        state["_of"][source.device_id] = {"added": True}


@server.on("link")
def link(address: str):
    with server.change() as state:
        state["link"] = address
