"""Writes small projects as their frameworks' tutorials do. None of them knows of ftweb.

The page ``/`` of each has its framework's version, a list of posts, and a form that adds one.
"""

import subprocess

PAGE = """<!doctype html>
<title>Posts</title>
<link rel="icon" href="data:,">
<h1>{{ version }}</h1>
<ul>{% for post in posts %}<li>{{ post.text }}</li>{% endfor %}</ul>
<form method="post"><input name="text"><button>Post</button></form>
"""

FLASK = """
import importlib.metadata
import os
import sqlite3

from flask import Flask, g, redirect, render_template, request


def get_db():
    if "db" not in g:
        g.db = sqlite3.connect("blog.db")
        g.db.row_factory = sqlite3.Row
    return g.db


def create_app():
    app = Flask(__name__)
    app.secret_key = os.environ.get("SECRET_KEY", "dev")

    @app.teardown_appcontext
    def close_db(error):
        if db := g.pop("db", None):
            db.close()

    @app.cli.command("init-db")
    def init_db():
        get_db().execute("CREATE TABLE post (text)")

    @app.get("/")
    def index():
        posts = get_db().execute("SELECT text FROM post").fetchall()
        version = importlib.metadata.version("flask")
        return render_template("posts.html", posts=posts, version=version)

    @app.post("/")
    def add():
        with get_db() as db:
            db.execute("INSERT INTO post VALUES (?)", [request.form["text"]])
        return redirect("/")

    @app.get("/key")
    def key():
        return app.secret_key

    return app


app = create_app()
"""

FASTAPI = """
import sqlite3
from contextlib import asynccontextmanager, closing
from typing import Annotated

import fastapi
from fastapi.responses import RedirectResponse
from fastapi.templating import Jinja2Templates
from pydantic import BaseModel


class Post(BaseModel):
    text: str


def get_db():
    with closing(sqlite3.connect("blog.db", check_same_thread=False)) as db:
        yield db


@asynccontextmanager
async def lifespan(app):
    with closing(sqlite3.connect("blog.db")) as db:
        db.execute("CREATE TABLE IF NOT EXISTS post (text)")
    yield


app = fastapi.FastAPI(lifespan=lifespan)
templates = Jinja2Templates(directory="templates")
Database = Annotated[sqlite3.Connection, fastapi.Depends(get_db)]


@app.get("/")
def index(request: fastapi.Request, db: Database):
    posts = [Post(text=text) for (text,) in db.execute("SELECT text FROM post")]
    context = {"posts": posts, "version": fastapi.__version__}
    return templates.TemplateResponse(request, "posts.html", context)


@app.post("/")
def add(post: Annotated[Post, fastapi.Form()], db: Database):
    with db:
        db.execute("INSERT INTO post VALUES (?)", [post.text])
    return RedirectResponse("/", 303)
"""

DJANGO_MODELS = """
from django.db import models


class Post(models.Model):
    text = models.TextField()

    class Meta:
        db_table = "post"
"""

DJANGO_VIEWS = """
import django
from django.shortcuts import redirect, render

from .models import Post


def index(request):
    if request.method == "POST":
        Post.objects.create(text=request.POST["text"])
        return redirect("/")
    context = {"posts": Post.objects.all(), "version": django.__version__}
    return render(request, "posts.html", context)
"""

DJANGO_URLS = """
from posts.views import index

urlpatterns += [path("", index)]
"""


def append(folder, files):
    """Add each text to its file, which is made if it is missing."""
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        with (folder / name).open("a", encoding="utf-8") as file:
            file.write(text)


def write_flask(folder):
    """Write ``blog``, whose command ``init-db`` makes its table in ``blog.db``."""
    append(folder, {"blog.py": FLASK, "templates/posts.html": PAGE, "requirements.txt": "flask\n"})


def write_fastapi(folder):
    """Write ``blog:app``, which makes its table in ``blog.db`` as it starts."""
    files = {"blog.py": FASTAPI, "templates/posts.html": PAGE}
    append(folder, files | {"requirements.txt": "fastapi[standard]\n"})


def start_django(folder, python, environment):
    """Run ``startproject`` with this Python's Django, and add an app with its migration."""

    def run(*arguments):
        subprocess.run([python, *arguments], cwd=folder, env=environment, check=True)

    append(folder, {"requirements.txt": "django\n"})
    run("-m", "django", "startproject", "club", ".")
    files = {
        "club/settings.py": 'INSTALLED_APPS += ["posts"]\n',
        "club/urls.py": DJANGO_URLS,
        "posts/__init__.py": "",
        "posts/models.py": DJANGO_MODELS,
        "posts/views.py": DJANGO_VIEWS,
        "posts/templates/posts.html": PAGE.replace("<input", "{% csrf_token %}<input"),
    }
    append(folder, files)
    run("manage.py", "makemigrations", "posts")
