"""Other machines get no debug page, no upload and no say in a site's links that they should not.

A stranger connects from 127.0.0.2, which an app does not take for its own machine.
"""

import functools
import http.client
import os
import shutil
import socket

import pytest

from ftweb.app.api.loader import HERE, KEPT, SITE
from tests.cli.checks.test_notes import WITH_DJANGO, new_project, project
from tests.cli.conftest import SECONDS, Ftweb
from tests.cli.test_native import Site
from tests.layout_guard import check_folder
from tests.web_projects import append

__all__ = ["new_project", "project"]

OWNER, STRANGER = "127.0.0.1", "127.0.0.2"

PUBLIC = ("--public-url", "https://club.example.org")

SETTINGS = """
import os

POSTBOX = os.environ.get("POSTBOX")
MEDIA_URL, MEDIA_ROOT = "media/", BASE_DIR / "media"
USE_X_FORWARDED_HOST = True
"""

URLS = """
from django.conf import settings
from django.conf.urls.static import static
from django.http import HttpResponse, HttpResponseForbidden
from django.utils.http import url_has_allowed_host_and_scheme


def fail(request):
    raise ValueError("cause-of-failure")


def leads_home(request):
    hosts = {request.get_host(), *settings.ALLOWED_HOSTS}
    return HttpResponse("*" in hosts or url_has_allowed_host_and_scheme("//other.example", hosts))


urlpatterns += [
    path("fail", fail),
    path("download/1", lambda request: HttpResponseForbidden()),
    path("link", lambda request: HttpResponse(request.build_absolute_uri("/reset"))),
    path("leads-home", leads_home),
    *static(settings.MEDIA_URL, document_root=settings.MEDIA_ROOT),
]
if settings.DEBUG:
    urlpatterns.append(path("log-in-as-anybody", lambda request: HttpResponse()))
"""

STATIC = {f"static/{name}": "# source" for name in ("stray.py", "page.py", "page.js", "a.sql")}

WITH_FILES = STATIC | {
    "club/settings.py": 'STATICFILES_DIRS = [BASE_DIR / "static"]\n'
    'FTWEB_PUBLIC_FOLDERS = ["media/avatars"]\n',
    "part-of-app.txt": "static/page.py",
}

OTHERS = {
    "starlette": """
from starlette.applications import Starlette
from starlette.middleware.gzip import GZipMiddleware
from starlette.routing import Mount, Route

def fail(request):
    raise ValueError("cause-of-failure")

inner = Starlette(debug=True, routes=[Route("/fail", fail)])
app = GZipMiddleware(Starlette(routes=[Mount("/", inner)]))
""",
    "werkzeug": """
from flask import Flask
from werkzeug.debug import DebuggedApplication

app = Flask(__name__)
app.debug = True
app.wsgi_app = DebuggedApplication(app.wsgi_app, evalex=False)

@app.get("/fail")
def fail():
    raise ValueError("cause-of-failure")
""",
}

MOUNTS_DJANGO = """
import ftweb
from club.wsgi import application
from django.contrib.staticfiles.handlers import StaticFilesHandler

server = ftweb.init_server("club")
server.database("db.sqlite3", atomic_requests=False)
server.mount(StaticFilesHandler(application))
"""


def get(port, path, source=STRANGER, **headers):
    """Return the status and the text of a response."""
    connection = http.client.HTTPConnection(OWNER, port, SECONDS, (source, 0))
    try:
        named = {name.replace("_", "-"): text for name, text in headers.items()}
        connection.request("GET", path, headers={"Accept": "text/html", **named})
        response = connection.getresponse()
        return response.status, response.read().decode()
    finally:
        connection.close()


def get_as_old_nginx(port, path):
    with socket.create_connection((OWNER, port), SECONDS) as connection:
        connection.sendall(f"GET {path} HTTP/1.0\r\nHost: {OWNER}:{port}\r\n\r\n".encode())
        with connection.makefile("rb") as response:
            return response.read().decode()


def assert_only_the_owner_sees(port, path, status, sign):
    for _ in range(2):  # neither visitor's request may change what the other gets
        for source, headers in [
            (STRANGER, {}),
            (STRANGER, {"X_Forwarded_For": OWNER, "Forwarded": f"for={OWNER}"}),
            (OWNER, {"X_Forwarded_For": "198.51.100.7"}),
            (OWNER, {"X_Forwarded_For": OWNER}),
            (OWNER, {"X_Real_IP": "198.51.100.7"}),
            (OWNER, {"Idempotency_Key": os.urandom(8).hex()}),
        ]:
            found, text = get(port, path, source, **headers)
            assert (found, sign in text) == (status, False), (source, headers)
        assert sign not in get_as_old_nginx(port, path)
        found, text = get(port, path, OWNER)
        assert (found, sign in text) == (status, True)


def assert_django_is_shut(port):
    assert_only_the_owner_sees(port, "/fail", 500, "cause-of-failure")
    assert_only_the_owner_sees(port, "/missing", 404, "download/1")
    assert get(port, "/log-in-as-anybody")[0] == 404
    assert get(port, "/static/admin/css/base.css")[0] == 200


def add_club(project):
    files = {"media/reports/alder.txt": "A report", "media/avatars/alder.txt": "A picture"}
    append(project, files | {"club/settings.py": SETTINGS, "club/urls.py": URLS})
    return project


def make_club(ftweb, project):
    (project / "requirements.txt").unlink()  # so that no native host asks the registry
    shutil.rmtree(project / KEPT)
    ftweb.environment["PYTHONPATH"] = str(WITH_DJANGO / KEPT / HERE / SITE)
    return add_club(project)


@pytest.fixture
def club(ftweb, project):
    """A new Django project, with DEBUG on, and uploads that only a view should give out."""
    return make_club(ftweb, project)


@pytest.fixture(scope="module")
def shared_site(new_project, tmp_path_factory):
    """Returns the running club for a target, for tests that change nothing in it."""
    folder, commands = tmp_path_factory.mktemp("clubs"), []

    @functools.cache
    def start(target):
        (home := folder / str(len(commands))).mkdir()
        commands.append(ftweb := Ftweb(home))
        ftweb.home = make_club(ftweb, shutil.copytree(new_project, home / "club", symlinks=True))
        append(ftweb.home, {target: MOUNTS_DJANGO} if target == "app.py" else WITH_FILES)
        return Site(ftweb, "run", target.replace("app.py", "."))

    yield start
    for ftweb in commands:
        for process in ftweb.started:
            ftweb.stop(process)
    check_folder(folder)


@pytest.mark.parametrize("target", [".", "club.asgi:application", "app.py"])
def test_only_this_machine_gets_djangos_debug_pages(shared_site, target):
    site = shared_site(target)
    assert_django_is_shut(port := site.info["port"])
    assert get(port, "/link", Host=f"{STRANGER}:{port}")[0] == 200
    Ftweb.until_it_says(site.process, "cause-of-failure")


@pytest.mark.parametrize("framework", OTHERS)
def test_only_this_machine_gets_other_frameworks_debug_pages(ftweb, framework):
    append(ftweb.home, {"blog.py": OTHERS[framework]})
    packages = WITH_DJANGO.with_name("flask") / KEPT / HERE / SITE
    site = Site(ftweb, "run", "blog:app", PYTHONPATH=str(packages))
    assert_only_the_owner_sees(site.info["port"], "/fail", 500, "cause-of-failure")


def test_nobody_gets_a_debug_page_behind_a_proxy_that_may_add_no_header(ftweb, club):
    port = Site(ftweb, "run", club, *PUBLIC, "--env", "POSTBOX=open-sesame").info["port"]
    for headers in ({}, {"Host": "club.example.org"}, {"X_Forwarded_For": "198.51.100.7"}):
        status, text = get(port, "/fail", OWNER, **headers)
        assert (status, "open-sesame" in text, "cause-of-failure" in text) == (500, False, False)


def test_a_stranger_cannot_choose_where_a_link_leads(shared_site):
    port = shared_site(".").info["port"]
    own = (200, f"http://{OWNER}:{port}/reset")
    assert get(port, "/link", X_Forwarded_Host="other.example") == own
    assert get(port, "/link", Host="other.example")[0] == 421
    assert get(port, "/link", Host=f"{STRANGER}:{port}") == (200, own[1].replace(OWNER, STRANGER))
    assert get(port, "/leads-home") == (200, "False")


def test_with_a_public_url_links_lead_there_or_to_a_listed_host(ftweb, club):
    append(club, {"club/settings.py": 'ALLOWED_HOSTS = ("127.0.0.3",)\n'})
    site = Site(ftweb, "run", club, *PUBLIC)
    port = site.info["port"]
    public = (200, "https://club.example.org/reset")
    assert get(port, "/link", Host="club.example.org") == public
    assert get(port, "/link", X_Forwarded_Host="other.example") == public
    assert get(port, "/link", Host=f"{STRANGER}:{port}")[0] == 400
    assert get(port, "/link", Host=f"127.0.0.3:{port}")[0] == 200
    assert get(port, "/link", OWNER)[0] == 200
    assert f"Django refuses requests for {STRANGER}." in ftweb.stop(site.process)[2]


def test_python_in_a_static_folder_is_served_only_if_it_is_listed(shared_site):
    port = shared_site(".").info["port"]
    assert [get(port, f"/{name}")[0] for name in STATIC] == [404, 200, 200, 404]


def test_no_upload_is_served_and_the_terminal_names_the_line_for_it(ftweb, club):
    site = Site(ftweb, "run", club)
    assert get(site.info["port"], "/download/1")[0] == 403
    for source in (OWNER, STRANGER):
        assert get(site.info["port"], "/media/reports/alder.txt", source)[0] == 404
    said = ftweb.stop(site.process)[2]
    assert said.count("not served. List in the settings") == 1
    assert "FTWEB_PUBLIC_FOLDERS = [MEDIA_ROOT]" in said


@pytest.mark.parametrize("target", [".", "club.asgi:application"])
def test_uploads_are_served_from_a_public_folder_alone(shared_site, target):
    port = shared_site(target).info["port"]
    assert get(port, "/media/avatars/alder.txt") == (200, "A picture")
    for name in ("reports/alder.txt", "avatars/../reports/alder.txt"):
        assert get(port, f"/media/{name}")[0] == 404


@pytest.mark.parametrize(
    "lines, cause",
    [
        ("FTWEB_PUBLIC_FOLDERS = 'media'", "must be a list of folders"),
        ("FTWEB_PUBLIC_FOLDERS = ['avatars']", "avatars is not in MEDIA_ROOT"),
        ("MEDIA_ROOT = BASE_DIR\nFTWEB_PUBLIC_FOLDERS = ['.']", "holds the project's code"),
        ("MEDIA_URL = ''\nFTWEB_PUBLIC_FOLDERS = [MEDIA_ROOT]", 'MEDIA_URL = "media/"'),
    ],
)
def test_a_wrong_public_folder_is_refused(ftweb, club, lines, cause):
    append(club, {"club/settings.py": f"{lines}\n"})
    done = ftweb("check", club, "--native")
    assert done.returncode != 0
    assert cause in done.stdout + done.stderr
