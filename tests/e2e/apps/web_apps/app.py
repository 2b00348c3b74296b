"""ASGI apps in a tab, with routes and handlers that wait or block."""

import asyncio

from starlette.responses import JSONResponse
from website import app, site

import ftweb

server = ftweb.init_server("web-apps", state={"count": 0})


@server.on("wait")
async def wait():
    await asyncio.Event().wait()


@server.on("block")
async def block():
    await asyncio.sleep(0.3)
    while True:
        pass


async def count(request):
    await asyncio.sleep(float(request.query_params.get("before", 0)))
    with server.change() as state:
        state["count"] += 1
    await asyncio.sleep(float(request.query_params.get("after", 0)))
    return JSONResponse(server.get_state()["count"])


site.add_route("/count", count, methods=["POST"])
site.add_route("/block", lambda request: sum(iter(int, 1)), methods=["POST"])
server.mount(app)
