"""Under no spelling of an address does ftweb give away a file that gunicorn does not."""

import contextlib
import json
import os
import random
import re
import shutil
import socket
import sqlite3
import subprocess
import sys
from pathlib import Path
from urllib.parse import quote, unquote

import pytest

from ftweb.app.api.loader import HERE, KEPT, SITE, TABS
from tests.cli.conftest import SECONDS, Ftweb
from tests.cli.test_native import Site

WITH_DJANGO = Path(__file__).parents[1] / "e2e" / "apps" / "django"

USERS = ("ada", "ben", "")
"""The last is a stranger."""

GUARDED = [
    "uploads/reports/ada.txt",
    "uploads/reports/ben.txt",
    "uploads/reports/old/ada.txt",
    "uploads/letters/ada.txt",
    "uploads/minutes/ben.txt",
    "uploads/scans/ada.txt",
    "members/ada.txt",
]
PUBLIC = ["uploads/avatars/zoë.txt", "site.css"]

ADDRESSES = [
    *(f"/static/{name}" for name in (*GUARDED, "memory.db")),
    *(name.replace("uploads", "/media") for name in GUARDED if name.startswith("uploads")),
    "/media/avatars/../scans/ada.txt",
    "/static/project/club/settings.py",
    "/static/project/assets/uploads/reports/ada.txt",
]

SLASHES = ("//", "/./", "/x/../", "/avatars/../", "\\", "%5C", "%2F", "/%2e/", "/;x/", "%252F")
ENDINGS = ("/", "//", "/.", "/x/..", ".", "%20", "%00", ";x", "?x=/", "%3F", "#", "::$DATA", "%0A")
HEADERS = ("", "", "Range: bytes=0-\r\n", "X-Original-URL: /about\r\n")


def write_project(folder):
    """Copy the project without Django, and give each file a content that names it."""
    shutil.copytree(Path(__file__).with_name("apps") / "reports", folder)
    for name in GUARDED + PUBLIC:
        (file := folder / "assets" / name).parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"Content of {name}", "utf-8")
    with contextlib.closing(sqlite3.connect(folder / "assets" / "memory.db")) as db:
        db.execute("CREATE TABLE member (name)")
    return folder


def make_project(folder, *, for_tabs=True):
    """Write the project with Django. Unless a tab runs it, the tabs' packages can stay empty."""
    write_project(folder)
    # Browser tests run the original, which then records where their data was.
    ignored = shutil.ignore_patterns(HERE, "sites.json", *[] if for_tabs else [SITE])
    shutil.copytree(WITH_DJANGO / KEPT, folder / KEPT, ignore=ignored)
    (folder / KEPT / TABS / SITE).mkdir(exist_ok=True)
    (folder / KEPT / HERE).mkdir()  # no link, or a new installation would replace the shared one
    (folder / KEPT / HERE / SITE).symlink_to(WITH_DJANGO / KEPT / HERE / SITE)
    shutil.copy(WITH_DJANGO / "requirements.lock", folder / KEPT / HERE)
    shutil.copy(WITH_DJANGO / "requirements.txt", folder)
    shutil.copy(WITH_DJANGO / "requirements.lock", folder / KEPT)
    return folder


@contextlib.contextmanager
def run_gunicorn(project):
    """Yield its port."""
    app = "django.core.wsgi:get_wsgi_application()"
    environment = {
        "PYTHONPATH": str(WITH_DJANGO / KEPT / HERE / SITE),  # ftweb may replace the project's
        "DJANGO_SETTINGS_MODULE": "club.settings",
        "HOME": str(project.parent),
    }
    with (
        socket.create_server(("127.0.0.1", 0)) as listener,
        subprocess.Popen(
            [sys.executable, "-m", "gunicorn", "--bind", f"fd://{listener.fileno()}", app],
            pass_fds=[listener.fileno()],
            cwd=project,
            env={**os.environ, **environment},
        ) as process,
    ):
        try:
            yield listener.getsockname()[1]
        finally:
            process.terminate()


def ask(port, target, user="", method="GET", headers=""):
    """Send a target as it is spelt, which no client library would. Return status and body."""
    target = target.replace("HOST", host := f"127.0.0.1:{port}")
    head = f"Host: {host}\r\nCookie: session={user}\r\nConnection: close\r\n{headers}"
    with socket.create_connection(("127.0.0.1", port), SECONDS) as connection:
        connection.sendall(f"{method} {target} HTTP/1.1\r\n{head}\r\n".encode())
        with connection.makefile("rb") as response:
            status, _, body = response.read().partition(b"\r\n\r\n")
    return int(status.split()[1]), body.decode(errors="replace")


def respell(draw, address):
    """Return an address with one of its slashes, letters or ends written otherwise."""
    slash = draw.choice([found.start() for found in re.finditer("/", address)])
    at = draw.randrange(1, len(address))
    return draw.choice(
        [
            *[address[:slash] + draw.choice(SLASHES) + address[slash + 1 :]] * 3,
            *[address + draw.choice(ENDINGS)] * 2,
            f"{address[:at]}%{ord(address[at]):02X}{address[at + 1 :]}",
            address[:at] + address[at].upper() + address[at + 1 :],
        ]
    )


def list_requests(seed, count):
    """Return each address as it is, with a slash at its end, and in ``count`` other spellings."""
    draw = random.Random(seed)
    requests = [(address + end, "GET", "") for address in ADDRESSES for end in ("", "/")]
    for _ in range(count):
        target = respell(draw, draw.choice(ADDRESSES))
        if "/" in target and draw.random() < 0.3:
            target = respell(draw, target)
        if draw.random() < 0.05:
            target = f"http://HOST{target}"
        requests.append((target, draw.choice(["GET", "GET", "HEAD"]), draw.choice(HEADERS)))
    return requests


def list_leaks(usual, port, requests):
    """Return the requests that succeed at ftweb's ``port``, but not so at gunicorn's."""
    leaks = []
    for target, method, headers in requests:
        for user in USERS:
            status, body = ask(port, target, user, method, headers)
            assert status < 500, (target, body)
            # No view serves the minutes, and the middleware lets Ben through to his.
            is_allowed = user == "ben" and "minutes" in unquote(target)
            if status < 300 and not is_allowed:
                expected, content = ask(usual, target, user, method, headers)
                if expected >= 300 or (method == "GET" and body != content):
                    leaks.append((user, method, target))
    return leaks


@pytest.fixture(scope="module")
def servers(tmp_path_factory):
    """The ports of gunicorn and of ftweb."""
    project = write_project(tmp_path_factory.mktemp("guarded") / "memory-club")
    ftweb = Ftweb(project.parent)
    ftweb.environment["PYTHONPATH"] = str(WITH_DJANGO / KEPT / HERE / SITE)  # as gunicorn has it
    try:
        with run_gunicorn(project) as usual:
            yield usual, Site(ftweb, "run", project).info["port"]
    finally:
        for process in ftweb.started:
            ftweb.stop(process)


def test_nobody_gets_more_than_under_gunicorn(servers):
    assert list_leaks(*servers, list_requests(seed=1, count=250)) == []


def assert_all_get_their_own(port):
    for address, owner in [
        ("/media/reports/ada.txt", "ada"),
        ("/media/letters/ada.txt/", "ada"),
        ("/media/minutes/ben.txt", "ben"),
        ("/static/members/ada.txt", "ada"),
    ]:
        assert [user for user in USERS if ask(port, address, user)[0] == 200] == [owner], address
    for address, name in [
        ("/media/avatars/zoë.txt", "uploads/avatars/zoë.txt"),
        ("/static/site.css", "site.css"),
        ("/static/./site.css", "site.css"),
    ]:
        assert ask(port, quote(address)) == (200, f"Content of {name}")
    assert ask(port, quote("/static/uploads/avatars/zoë.txt"))[0] == 302
    assert ask(port, "/about") == (200, "About us")


def test_everybody_gets_their_own_files_and_the_public_ones_despite_a_cms(servers):
    assert_all_get_their_own(servers[1])


ASKS_FOR_FILES = """
import django, json, sys, types
from pathlib import Path
from django.conf import settings
from django.conf.urls.i18n import i18n_patterns
from django.conf.urls.static import static
from django.core.wsgi import get_wsgi_application
from django.http import Http404, HttpResponseRedirect
from django.test import RequestFactory
from django.urls import path, re_path, reverse
from django.views.static import serve
from ftweb.app import init_server
from ftweb.app.api import django_site

def is_served(address):
    heads = []
    environ = RequestFactory().get(address).environ
    app(environ, lambda status, headers: heads.append((int(status[:3]), dict(headers)))).close()
    status, headers = heads[0]
    assert status in (200, 301, 302, 404)
    if status == 302 and "media" in headers["Location"]:
        return is_served(headers["Location"])
    return status == 200

def missing(request, *_, **__):
    raise Http404

class Login:
    is_required = is_for_all = False
    def __init__(self, get_response):
        self.get_response = get_response
    def __call__(self, request):
        return HttpResponseRedirect("/login") if Login.is_for_all else self.get_response(request)
    def process_view(self, *_):
        return HttpResponseRedirect(reverse("login")) if Login.is_required else None

sys.modules["urls"] = urls = types.ModuleType("urls")
settings.configure(
    ROOT_URLCONF="urls", DEBUG=True, SECRET_KEY="k", MEDIA_ROOT="static/up", MEDIA_URL="/media/",
    STATIC_URL="/static/", STATICFILES_DIRS=["static"], LANGUAGE_CODE="en", ALLOWED_HOSTS=["*"],
    INSTALLED_APPS=["django.contrib.staticfiles"],
    MIDDLEWARE=["django.middleware.common.CommonMiddleware", "__main__.Login"],
)
django_site.adapt_at_setup(init_server("files"), Path.cwd())
app, found = get_wsgi_application(), {}
for patterns in sys.argv[1:]:
    settings.FORCE_SCRIPT_NAME, settings.MEDIA_URL = None, "/media/"
    Login.is_required = Login.is_for_all = False
    settings.FTWEB_PUBLIC_FOLDERS = ["static/up"]
    exec(patterns, vars(urls), globals())
    urls.urlpatterns = urlpatterns
    django.urls.clear_url_caches()
    addresses = (f"{settings.MEDIA_URL}a/b.txt", "/static/up/a/b.txt", "/static/site.css")
    found[patterns] = list(map(is_served, addresses))
print(json.dumps(found))
"""

OPEN, SHUT = [True, True, True], [False, False, True]

PATTERNS = {
    "[]": OPEN,
    "[path('media/', missing), path('media/other/<name>', missing)]": OPEN,
    r"[re_path(r'^((?:[\w.-]+/)*)$', missing)]": OPEN,
    "[path('<a>/<b>/<c>', missing)]": OPEN,
    "[]; del settings.FTWEB_PUBLIC_FOLDERS": SHUT,
    "[]; settings.FTWEB_PUBLIC_FOLDERS = ['static/up/a']": OPEN,
    "[]; settings.FTWEB_PUBLIC_FOLDERS = ['static/up/other']": SHUT,
    "[]; settings.MEDIA_URL = '/static/up/'": OPEN,
    "[]; settings.MEDIA_URL, settings.FTWEB_PUBLIC_FOLDERS = '/static/up/', []": SHUT,
    "[]; settings.MEDIA_URL, settings.FTWEB_PUBLIC_FOLDERS = '', []": SHUT,
    "static('/media/', document_root='static/up'); settings.FTWEB_PUBLIC_FOLDERS = []": SHUT,
    "[path('media/<path:path>', serve, {'document_root': 'static/up'})]; "
    "settings.FTWEB_PUBLIC_FOLDERS = []": [True, False, True],
    "[]; Login.is_for_all = True": [False, False, False],
    "[path('media/<int:id>/', missing)]": SHUT,
    "[path('media/a/b.txt', missing)]": SHUT,
    "[re_path('media/a/', missing)]": SHUT,
    "[re_path('(?i)^MEDIA/(.*)', missing)]": SHUT,
    "[path('login', missing, name='login')]; Login.is_required = True": SHUT,
    "[path('media/<slug:user>/private/<name>', missing)]": OPEN,
    "[re_path('^media/(?:tax|pay)/(?P<name>.+)$', missing)]": OPEN,
    "[re_path('^media/(?:tax|A)/(?P<name>[0-9]+)$', missing)]": SHUT,
    "[re_path('^media/(?P<path>(?:tax|pay)/.*)$', missing)]": OPEN,
    "[re_path('^media/(?P<path>(?:tax|a)/[0-9]+)$', missing)]": SHUT,
    "[re_path(r'^media/(?P<path>[a-z/.]+pdf)$', missing)]": SHUT,
    "[path('media/<int:user>/<slug:name>', missing)]": SHUT,
    "[path('media/<uuid:user>/<slug:name>/get', missing)]": SHUT,
    "i18n_patterns(path('media/<path:name>', missing))": SHUT,
    "[path('media/<path:name>', missing)]; "
    "settings.FORCE_SCRIPT_NAME, settings.MEDIA_URL = '/app', '/app/media/'": SHUT,
    "[path('static/<path:name>', missing)]": [True, False, False],
}
"""Whether an upload is served at its address and at a static one, and a static file at its own."""


def test_which_patterns_keep_ftweb_from_serving_a_file(tmp_path):
    (tmp_path / "static" / "up" / "a").mkdir(parents=True)
    for name in ("static/up/a/b.txt", "static/site.css"):
        (tmp_path / name).touch()
    (tmp_path / "ask.py").write_text(ASKS_FOR_FILES)
    expected = {f"urlpatterns = {patterns}": served for patterns, served in PATTERNS.items()}
    done = subprocess.run(
        [sys.executable, "ask.py", *expected],
        env={**os.environ, "PYTHONPATH": str(WITH_DJANGO / KEPT / HERE / SITE)},
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == expected


def test_a_database_is_kept_although_its_path_says_memory(ftweb):
    project = make_project(ftweb.home / "memory-club", for_tabs=False)
    with (project / "club" / "settings.py").open("a") as settings:
        for name in (":memory:", "file:shared?mode=memory&cache=shared"):
            settings.write(f"DATABASES[{name!r}] = {{**DATABASES['default'], 'NAME': {name!r}}}\n")
    done = ftweb("check", project, "--json", PYTHONWARNINGS="")
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout)["databases"] == ["assets/memory.db"]
