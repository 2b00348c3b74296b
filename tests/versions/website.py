"""A site with accounts, notes and uploads, for ``record_native.py``.

It uses only the standard library, since further machines save an app with its packages.
"""

import hashlib
import json
import secrets
import sqlite3
from contextlib import closing
from http.cookies import SimpleCookie
from pathlib import Path

DATABASE = Path(__file__).with_name("site.db")
UPLOADS = Path(__file__).with_name("uploads")

UPLOADS.mkdir(exist_ok=True)
with closing(sqlite3.connect(DATABASE)) as setup:
    setup.executescript("""
        CREATE TABLE IF NOT EXISTS user (name TEXT PRIMARY KEY, hash BLOB);
        CREATE TABLE IF NOT EXISTS session (token TEXT PRIMARY KEY, name TEXT);
        CREATE TABLE IF NOT EXISTS note (id INTEGER PRIMARY KEY, author TEXT, text TEXT);
    """)


def log_in(db, name, password, *, is_new):
    row = name, hashlib.pbkdf2_hmac("sha256", password.encode(), name.encode(), 100)
    if is_new:
        db.execute("INSERT INTO user VALUES (?, ?)", row)
    if not db.execute("SELECT 1 FROM user WHERE name = ? AND hash = ?", row).fetchall():
        return "403 Forbidden", [], b""
    token = secrets.token_hex(16)
    db.execute("INSERT INTO session VALUES (?, ?)", (token, name))
    return "200 OK", [("Set-Cookie", f"session={token}; Path=/")], token.encode()


def find_user(db, environ):
    cookie = SimpleCookie(environ.get("HTTP_COOKIE", "")).get("session")
    bearer = environ.get("HTTP_AUTHORIZATION", "").removeprefix("Bearer ")
    token = cookie.value if cookie else bearer
    rows = db.execute("SELECT name FROM session WHERE token = ?", (token,)).fetchall()
    return rows[0][0] if rows else None


def answer_request(db, environ):
    path, is_post = environ["PATH_INFO"], environ["REQUEST_METHOD"] == "POST"
    body = environ["wsgi.input"].read(int(environ.get("CONTENT_LENGTH") or 0))
    if path in ("/register", "/login"):
        return log_in(db, **json.loads(body), is_new=path == "/register")
    if (user := find_user(db, environ)) is None:
        return "401 Unauthorized", [], b""
    if path.startswith("/uploads/"):
        file = UPLOADS / Path(path).name
        if is_post:
            file.write_bytes(body)
        return "200 OK", [], file.read_bytes()
    if is_post:
        db.execute("INSERT INTO note (author, text) VALUES (?, ?)", (user, body.decode()))
    return "200 OK", [], json.dumps(db.execute("SELECT * FROM note").fetchall()).encode()


def app(environ, start_response):
    with closing(sqlite3.connect(DATABASE)) as db, db:
        status, headers, body = answer_request(db, environ)
    start_response(status, [("Content-Type", "application/octet-stream"), *headers])
    return [body]
