"""Ordinary ASGI apps side by side, which know nothing of ftweb."""

import asyncio
import hashlib

import a2wsgi
import flask
import quart
import socketio
from asgiref.wsgi import WsgiToAsgi
from starlette.applications import Starlette
from starlette.background import BackgroundTask
from starlette.middleware import Middleware
from starlette.middleware.base import BaseHTTPMiddleware
from starlette.middleware.sessions import SessionMiddleware
from starlette.responses import JSONResponse, PlainTextResponse, RedirectResponse
from starlette.routing import Mount, Route
from starlette.staticfiles import StaticFiles
from starlette.templating import Jinja2Templates

templates = Jinja2Templates(directory="templates")


async def home(request):
    name = request.session.get("name", "stranger")
    return templates.TemplateResponse(request, "home.html", {"name": name})


async def login(request):
    request.session["name"] = (await request.form())["name"]
    return RedirectResponse(request.url_for("home"), 303)


async def upload(request):
    async with request.form() as form:
        data = await form["file"].read()
        return JSONResponse([form["file"].filename, hashlib.sha256(data).hexdigest()])


async def slow(request):
    await asyncio.sleep(1.5)
    return PlainTextResponse("done", background=BackgroundTask(asyncio.sleep, 2))


async def stamp(request, call_next):
    response = await call_next(request)
    response.headers["X-Method"] = request.method
    return response


sio = socketio.AsyncServer(async_mode="asgi")


@sio.event
async def shout(sid, text):
    await sio.emit("heard", text.upper())
    return len(text)


wrapped = flask.Flask(__name__)


@wrapped.route("/echo", methods=["GET", "POST"])
def echo():
    return {"root": flask.request.script_root, "form": flask.request.form}


quick = quart.Quart(__name__)


@quick.post("/hello")
async def hello():
    return await quart.render_template("home.html", name=(await quart.request.form)["name"])


site = Starlette(
    routes=[
        Route("/", home),
        Route("/login", login, methods=["POST"]),
        Route("/upload", upload, methods=["POST"]),
        Route("/slow", slow, methods=["POST"]),
        Mount("/assets", StaticFiles(directory="assets")),
        Mount("/a2wsgi", a2wsgi.WSGIMiddleware(wrapped)),
        Mount("/asgiref", WsgiToAsgi(wrapped)),
        Mount("/quart", quick),
    ],
    middleware=[
        Middleware(SessionMiddleware, secret_key="everybody has this app's source"),
        Middleware(BaseHTTPMiddleware, dispatch=stamp),
    ],
)
app = socketio.ASGIApp(sio, site)
