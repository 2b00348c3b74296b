"""Flask in a tab, with routes that use the state."""

import queue
import time

import flask
from website import app

import ftweb

server = ftweb.init_server("flask", state={"guests": []})


@app.route("/guests", methods=["GET", "POST"])
def guests():
    if flask.request.method == "POST":
        with server.change() as state:
            state["guests"].append(flask.request.form["name"])
        if "refuse" in flask.request.args:
            flask.abort(409)
    return server.get_state()["guests"]


@app.post("/sleep")
def sleep():
    time.sleep(1.5)


@app.get("/thread")
def thread():
    return queue.Queue().get()


server.mount(app)
