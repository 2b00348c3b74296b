"""A Flask app that knows nothing of ftweb, and does what such apps take for granted."""

import os
import sqlite3
import threading
import time
from contextlib import closing
from datetime import datetime
from pathlib import Path

from flask import Blueprint, Flask, request, send_from_directory, session

site = Blueprint("site", __name__)

ALLOWED_FAILURES = 3


def connect():
    db = sqlite3.connect("blog.db")
    db.execute("PRAGMA journal_mode=WAL")
    return closing(db)


def add_post(text):
    with connect() as db:
        db.execute("INSERT INTO post (text) VALUES (?)", (text,))
        db.commit()


@site.post("/login")
def log_in():
    with connect() as db:
        name = request.form["name"]
        (failures,) = db.execute("SELECT count(*) FROM failure WHERE name = ?", (name,)).fetchone()
        if failures >= ALLOWED_FAILURES:
            return "Locked out", 429
        if request.form["password"] != os.environ["PASSWORD"]:
            db.execute("INSERT INTO failure VALUES (?)", (name,))
            db.commit()
            return "Wrong", 401
    session["name"] = name
    return "Welcome"


@site.post("/posts")
def post():
    add_post(f"{session['name']} at {request.host}: {request.form['text']}")
    return "Posted", 201


@site.get("/posts")
def list_posts():
    with connect() as db:
        return [text for (text,) in db.execute("SELECT text FROM post ORDER BY id")]


@site.post("/crash")
def crash():
    add_post("before the crash")
    raise ZeroDivisionError("as asked")


@site.post("/uncommitted")
def leave_uncommitted():
    with connect() as db:
        db.execute("INSERT INTO post (text) VALUES ('never committed')")
    return "No", 400


@site.get("/slow")
def read_slowly():
    end = time.monotonic() + float(request.args["seconds"])
    while time.monotonic() < end:
        pass
    return "Done"


@site.post("/slow")
def write_slowly():
    add_post("slow")
    time.sleep(2)  # longer than the one second that an atomic request has
    return "Done"


@site.post("/later")
def post_later():
    cancelled = threading.Timer(0.05, add_post, ["cancelled"])
    cancelled.start()
    cancelled.cancel()
    threading.Timer(0.1, add_post, ["by a timer"]).start()
    return "Soon"


@site.post("/copy")
def copy_posts():
    with connect() as reader:
        for (text,) in reader.execute("SELECT text FROM post WHERE id <= 3 ORDER BY id"):
            add_post(f"copy of {text}")
    return "Copied"


@site.get("/time")
def tell_time():
    with connect() as db:
        (in_sql,) = db.execute("SELECT datetime(1800000000, 'unixepoch', 'localtime')").fetchone()
    around_a_change = (1806767999, 1806768000, 1806854400)
    return [
        in_sql,
        [datetime.fromtimestamp(at).astimezone().isoformat() for at in around_a_change],
        time.mktime((2027, 7, 1, 12, 0, 0, 0, 0, -1)),
    ]


@site.route("/files/<name>", methods=["GET", "PUT"])
def exchange_file(name):
    if request.method == "PUT":
        Path("uploads", name).write_bytes(request.data)
    return send_from_directory(Path("uploads").absolute(), name)


def create_app():
    Path("uploads").mkdir(exist_ok=True)
    with connect() as db:
        db.execute("CREATE TABLE IF NOT EXISTS post (id INTEGER PRIMARY KEY, text)")
        db.execute("CREATE TABLE IF NOT EXISTS failure (name)")
    app = Flask(__name__)
    app.secret_key = "not a secret"
    app.register_blueprint(site)
    return app
