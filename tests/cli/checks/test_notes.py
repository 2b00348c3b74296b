"""Notes on a project's settings. None of them can keep an app from starting."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ftweb.app.api.loader import HERE, KEPT, SITE, TABS
from ftweb.bridge.base.bundle import make_bundle
from ftweb.cli.checks import report
from ftweb.cli.checks.check import check_app

pytestmark = pytest.mark.usefixtures("forked_children")

WITH_DJANGO = Path(__file__).parents[2] / "e2e" / "apps" / "django"
LOCAL = ("--host", "127.0.0.1", "--port", "0", "--no-mdns", "--json")

SMTP = "django.core.mail.backends.smtp.EmailBackend"

FAILING_CHECK = """
from django.core import checks
checks.register(lambda **_: 1 / 0)
"""


@pytest.fixture(scope="module")
def new_project(tmp_path_factory):
    """What ``startproject`` writes, with the packages that the set-up has fetched."""
    folder, fetched = tmp_path_factory.mktemp("django"), WITH_DJANGO / KEPT
    subprocess.run(
        [sys.executable, "-m", "django", "startproject", "club", folder],
        env={**os.environ, "PYTHONPATH": str(fetched / HERE / SITE)},
        check=True,
    )
    shutil.copy(WITH_DJANGO / "requirements.txt", folder)
    (folder / KEPT / TABS / SITE).mkdir(parents=True)  # empty, since no tab runs here
    (folder / KEPT / HERE).mkdir()  # no link, or a new installation would replace the shared one
    (folder / KEPT / HERE / SITE).symlink_to(fetched / HERE / SITE)
    for place in (KEPT, f"{KEPT}/{TABS}", f"{KEPT}/{HERE}"):
        shutil.copy(WITH_DJANGO / "requirements.lock", folder / place)
    return folder


@pytest.fixture
def project(new_project, tmp_path):
    return shutil.copytree(new_project, tmp_path / "club", symlinks=True)


def test_a_new_django_project_starts_without_a_warning(ftweb, project):
    running = ftweb.start("run", project, *LOCAL)
    assert ftweb.first_line(running)["name"] == "club"
    _, _, said = ftweb.stop(running)
    assert "DEBUG" not in said
    assert "could not" not in said
    assert "send mail" not in said


@pytest.mark.parametrize(
    "mail",
    [
        f"MAILERS['news'] = {{'BACKEND': '{SMTP}', 'OPTIONS': {{'host': 'mail.example.org'}}}}",
        "del MAILERS\nEMAIL_HOST = 'mail.example.org'",
    ],
)
def test_a_note_that_fails_leaves_the_others(ftweb, project, mail):
    with (project / "club" / "settings.py").open("a") as settings:
        settings.write(f"\nDEBUG = False\n{mail}\n")
    with (project / "club" / "urls.py").open("a") as urls:
        urls.write(FAILING_CHECK)
    done = ftweb("check", project, PYTHONWARNINGS="default")
    assert done.returncode == 0, done.stderr
    assert "could not look for every mistake: ZeroDivisionError" in done.stdout
    assert "Note: Tabs cannot send mail" in done.stdout
    assert "DEBUG" not in done.stdout


def test_uploads_outside_the_project_are_warned_of(ftweb, project):
    with (project / "club" / "settings.py").open("a") as settings:
        settings.write("\nMEDIA_ROOT = BASE_DIR / '../data/media'\n")
    done = ftweb("check", project)
    assert done.returncode == 0, done.stderr
    assert "MEDIA_ROOT is outside the project" in done.stdout


@pytest.mark.parametrize(
    "setting, route, is_noted",
    [
        ("", "download/<int:id>", True),
        ("", "media/<path:name>", False),
        ("FTWEB_PUBLIC_FOLDERS = []", "download/<int:id>", False),
    ],
)
def test_uploads_that_nothing_serves_are_noted(ftweb, project, setting, route, is_noted):
    with (project / "club" / "settings.py").open("a") as settings:
        settings.write(f"\nMEDIA_URL, MEDIA_ROOT = '/media/', BASE_DIR / 'media'\n{setting}\n")
    with (project / "club" / "urls.py").open("a") as urls:
        urls.write(f"urlpatterns.append(path({route!r}, lambda request, **_: None))\n")
    done = ftweb("check", project)
    assert done.returncode == 0, done.stderr
    assert ("Nothing serves the uploads at /media/" in done.stdout) == is_noted
    assert "MEDIA_ROOT is outside the project" not in done.stdout


@pytest.mark.parametrize(
    "routes, is_noted",
    [("[path('report', lambda request: None)]", True), ("static('media/')", False)],
)
def test_routes_that_need_debug_are_named(ftweb, project, routes, is_noted):
    with (project / "club" / "urls.py").open("a") as urls:
        urls.write("from django.conf import settings\nfrom django.conf.urls.static import static\n")
        urls.write(f"if settings.DEBUG:\n    urlpatterns += {routes}\n")
    done = ftweb("check", project)
    assert done.returncode == 0, done.stderr
    assert ("These routes give 404" in done.stdout) == is_noted


@pytest.mark.parametrize(
    "finder",
    ["python_mistakes", "page_mistakes", "data_mistakes", "describe_data_files", "_surroundings"],
)
def test_a_fault_in_the_search_for_mistakes_is_only_a_note(app, monkeypatch, finder):
    monkeypatch.setattr(report, finder, lambda *_, **__: [][0])
    (note,) = report.notes(app, check_app(app), make_bundle(app))
    assert "could not look for every mistake: IndexError" in note


NEEDS_MODULE = """
from django.core import checks

@checks.register
def find_module(**_):
    try:
        import imaplib
    except ImportError:
        return [checks.Error("Cannot read mail.", id="club.E001")]
    return []
"""

ASKS_FOR_MODULE = """
import importlib.util
from django.core import checks

if not importlib.util.find_spec("imaplib"):
    checks.register(lambda **_: [checks.Error("Cannot read mail.", id="club.E001")])
"""


@pytest.mark.parametrize("source", [NEEDS_MODULE, ASKS_FOR_MODULE], ids=["import", "find_spec"])
def test_an_error_of_djangos_check_that_only_tabs_have_is_refused(ftweb, project, source):
    with (project / "club" / "urls.py").open("a") as urls:
        urls.write(source)
    done = ftweb("check", project)
    assert (done.returncode, done.stdout) == (1, "")
    assert "Cannot read mail." in done.stderr
    assert "--native" in done.stderr
    with (project / "club" / "settings.py").open("a") as settings:
        settings.write("\nSILENCED_SYSTEM_CHECKS = ['club.E001']\n")
    assert "can be run" in ftweb("check", project).stdout


def test_an_error_of_djangos_check_that_any_host_has_is_a_note(ftweb, project):
    with (project / "club" / "urls.py").open("a") as urls:
        urls.write(ASKS_FOR_MODULE.replace("imaplib", "nowhere"))
    assert "Note: Django says: Cannot read mail." in ftweb("check", project).stdout
