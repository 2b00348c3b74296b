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
from tests.cli.conftest import GOOD_APP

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


def test_a_new_django_project_starts_with_a_warning_of_debug(ftweb, project):
    running = ftweb.start("run", project, *LOCAL)
    assert ftweb.first_line(running)["name"] == "club"
    _, _, said = ftweb.stop(running)
    assert "Note: Django's DEBUG is on" in said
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


@pytest.mark.parametrize(
    "address, view, is_noted",
    [
        ("download/<int:id>", "HttpResponse(id.file.read())", True),
        ("media/<path:id>", "FileResponse(id)", False),
    ],
)
def test_a_guard_at_another_address_than_the_uploads_is_warned_of(
    ftweb, project, address, view, is_noted
):
    with (project / "club" / "settings.py").open("a") as settings:
        settings.write("\nMEDIA_URL, MEDIA_ROOT = '/media/', BASE_DIR / 'media'\n")
    with (project / "club" / "urls.py").open("a") as urls:
        urls.write(f"\ndef show(request, id):\n    return {view}\n")
        urls.write(f"urlpatterns.append(path({address!r}, show))\n")
    done = ftweb("check", project)
    assert done.returncode == 0, done.stderr
    assert ("Anybody can fetch the uploads at /media/" in done.stdout) == is_noted


@pytest.mark.parametrize("folder, is_noted", [("../data/media", True), ("media", False)])
def test_uploads_outside_the_project_are_warned_of(ftweb, project, folder, is_noted):
    with (project / "club" / "settings.py").open("a") as settings:
        settings.write(f"\nMEDIA_ROOT = BASE_DIR / {folder!r}\n")
    done = ftweb("check", project)
    assert done.returncode == 0, done.stderr
    assert ("MEDIA_ROOT is outside the project" in done.stdout) == is_noted


def test_uploads_in_a_static_folder_are_warned_of(ftweb, project):
    (project / "assets").mkdir()
    (project / "assets" / "site.css").touch()
    with (project / "club" / "settings.py").open("a") as settings:
        settings.write("\nSTATICFILES_DIRS = [BASE_DIR / 'assets']\n")
        settings.write("MEDIA_ROOT = BASE_DIR / 'assets' / 'up'\n")
    assert "Anybody can fetch the uploads at /static/up/" in ftweb("check", project).stdout


@pytest.mark.parametrize("debug", [True, False])
def test_a_mounted_app_that_shows_its_tracebacks_is_warned_of(ftweb, make_app, debug):
    mounting = f"from starlette.applications import Starlette\nserver.mount(Starlette({debug}))"
    done = ftweb("check", make_app(GOOD_APP + mounting))
    assert done.returncode == 0, done.stderr
    assert ("Note: The app has debug=True" in done.stdout) == debug


@pytest.mark.parametrize(
    "finder",
    ["python_mistakes", "page_mistakes", "data_mistakes", "describe_data_files", "_surroundings"],
)
def test_a_fault_in_the_search_for_mistakes_is_only_a_note(app, monkeypatch, finder):
    monkeypatch.setattr(report, finder, lambda *_, **__: [][0])
    (note,) = report.notes(app, check_app(app), make_bundle(app))
    assert "could not look for every mistake: IndexError" in note
