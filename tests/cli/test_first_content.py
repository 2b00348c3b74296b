"""A site's first start takes all that its project's data holds, or says why not."""

import sqlite3
import zipfile
from contextlib import closing

import pytest

from tests.cli.test_native import Site
from tests.cli.test_strangers import club, new_project, project
from tests.web_projects import append

__all__ = ["club", "new_project", "project"]

UPLOADS = (".bashrc", ".git/config", "node_modules/a.js", "__pycache__/a.pyc", "homework.py")

SHOP = """
import json, os, sqlite3

def wsgi(environ, start_response):
    if environ["PATH_INFO"] == "/rename":
        os.rename("var/uploads/.bashrc", "var/uploads/__init__.py")
    start_response("200 OK", [])
    rows = sqlite3.connect("var/shop.db").execute("SELECT * FROM sale").fetchall()
    return [json.dumps(rows).encode()]
"""

OWN_APP = """
import ftweb, shop

server = ftweb.init_server("shop")
server.database("var/shop.db")
server.folder("var/uploads")
server.mount(shop.wsgi)
"""


def make_database(path):
    with closing(sqlite3.connect(path)) as db:
        db.executescript("CREATE TABLE sale (item); INSERT INTO sale VALUES ('tea')")


def export_uploads(ftweb, site):
    options = ("--of", "var/uploads", "--data", site.info["data"], "--force")
    assert ftweb("database", "export", "../uploads.zip", *options).returncode == 0
    with zipfile.ZipFile(ftweb.home.parent / "uploads.zip") as archive:
        names = (name for name in archive.namelist() if not name.endswith("/"))
        return {name.removeprefix("var/uploads/"): archive.read(name).decode() for name in names}


@pytest.mark.parametrize("is_linked", [False, True])
def test_every_upload_is_taken_once(ftweb, tmp_path, is_linked):
    var = tmp_path / "disk" if is_linked else ftweb.home / "var"
    expected = {name: f"not Python: {name}" for name in UPLOADS}
    append(var / "uploads", expected)
    append(tmp_path, {"album/a.txt": "linked"})
    (var / "uploads" / "album").symlink_to(tmp_path / "album")
    expected["album/a.txt"] = "linked"
    make_database(var / "shop.db")
    if is_linked:
        (ftweb.home / "var").symlink_to(var)
    append(ftweb.home, {"shop.py": SHOP, "app.py": OWN_APP})
    site = Site(ftweb, "run", ".", "--no-browser")
    assert (site(""), export_uploads(ftweb, site)) == ([["tea"]], expected)
    site("rename")
    ftweb.stop(site.process)
    append(ftweb.home, {"shop.py": "# a new version"})
    expected["__init__.py"] = expected.pop(".bashrc")
    assert export_uploads(ftweb, Site(ftweb, "run", ".", "--no-browser")) == expected


def test_a_folder_from_which_the_app_imports_is_no_data(ftweb):
    append(ftweb.home, {"shop.py": f"import var.prices\n{SHOP}", "var/prices.py": ""})
    said = ftweb("check", "shop:wsgi", "--folder", "var", PYTHONWARNINGS="").stderr
    assert f"{ftweb.home / 'var' / 'prices.py'} is in the folder var/" in said


def test_djangos_database_outside_the_project_is_not_left_behind(ftweb, club, tmp_path):
    make_database(outside := tmp_path / "outside.db")
    append(club, {"club/settings.py": f"DATABASES['default']['NAME'] = {str(outside)!r}\n"})
    check = ("check", club, "--native", "--database", "db.sqlite3")
    for command in (check[:3], check):
        assert "Copy it to db.sqlite3 in the project" in ftweb(*command).stderr
    (club / "db.sqlite3").touch()  # as from development
    assert "Copy it to db.sqlite3 in the project" in ftweb(*check[:3]).stderr
    outside.copy(club / "db.sqlite3")
    assert ftweb(*check).returncode == 0


@pytest.mark.parametrize("setting", ["DATABASES['default']['NAME']", "MEDIA_ROOT"])
def test_a_full_path_in_djangos_settings_is_refused(ftweb, club, setting):
    append(club, {"club/settings.py": f"{setting} = {str(club / 'var' / 'data')!r}\n"})
    said = ftweb("check", club, "--native", "--database", "db.sqlite3").stderr
    assert "Write it as var/data, or from BASE_DIR." in said
