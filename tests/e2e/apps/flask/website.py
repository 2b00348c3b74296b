"""An ordinary Flask app, which knows nothing of ftweb."""

import hashlib

import flask
from flask import request, session

app = flask.Flask(__name__)
app.secret_key = "everybody has this app's source"


@app.get("/")
def home():
    return flask.render_template("home.html", name=session.get("name", "stranger"))


@app.post("/login")
def login():
    session["name"] = request.form["name"]
    flask.flash("Welcome!")
    return flask.redirect(flask.url_for("home"))


@app.route("/echo/<path:rest>", methods=["GET", "PUT"])
def echo(rest):
    return {"rest": rest, "url": request.url, "json": request.get_json(silent=True)}


@app.post("/upload")
def upload():
    file = request.files["file"]
    return {"name": file.filename, "sha256": hashlib.sha256(file.read()).hexdigest()}


@app.route("/stream", methods=["GET", "POST"])
def stream():
    lines = (f"{request.method} {number}\n" for number in range(2000))
    return flask.Response(flask.stream_with_context(lines), mimetype="text/plain")


@app.get("/folder/")
def folder():
    with open("static/notes.txt", encoding="utf-8") as notes:  # noqa: PTH123
        return notes.read()


@app.route("/fail", methods=["GET", "POST"])
def fail():
    raise ValueError("planted")


@app.errorhandler(404)
def not_found(error):
    return f"<p>Nothing at {request.endpoint}</p>", 404
