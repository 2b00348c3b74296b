"""What the commands send of an app's folder, and what they say about it."""

from __future__ import annotations

import io
import json
import zipfile

import httpx
import pytest

import ftweb as client
from ftweb.bridge.base.bundle import make_bundle
from ftweb.client.sealing import derive_presenter_pairs, open_sealed
from ftweb.errors import ConnectError, RequestError
from tests.cli.data.test_database import (
    app as app_with_database,  # noqa: F401 - a fixture
)
from tests.cli.data.test_database import (
    make,
)

HERE = "--host", "127.0.0.1", "--no-mdns", "--port", "0"


def get(info, path, token=None):
    headers = {"authorization": f"Bearer {token or info['join_token']}"}
    return httpx.get(f"http://127.0.0.1:{info['port']}{path}", headers=headers, trust_env=False)


@pytest.mark.users_files("ftweb-backup.json")
def test_a_backup_and_a_data_directory_in_the_apps_folder_stay_and_are_named(ftweb, app):
    address, data = f"/ftweb/bundle/{make_bundle(app).sha256}.zip", ("--data", app / "saved")
    info = ftweb.first_line(process := ftweb.start("run", app, *data, "--json", *HERE))
    assert get(info, address).status_code == 200
    for target in (app / "term.zip", app / "pages" / "picture.png"):
        assert ftweb("backup", target, *data).returncode == 0
    assert "saved/ is a data directory" in ftweb.stop(process)[2]
    with zipfile.ZipFile(app / "term.zip") as backup:
        backup.extractall(app / "unzipped")

    again = ftweb.first_line(
        process := ftweb.start("run", app, *data, "--json", "--new-join-code", *HERE)
    )
    with zipfile.ZipFile(io.BytesIO(get(again, address).content)) as bundle:
        assert bundle.namelist() == ["app.py", "pages/index.html", "pages/presenter.html"]
    assert get(again, "/picture.png").status_code == 404
    assert get(again, address, info["join_token"]).status_code == 403
    said = ftweb.stop(process)[2]
    for note in ("term.zip is a backup", "pages/picture.png is a backup", "unzipped/ is a data"):
        assert note in said
    assert again["join_token"] not in said


def test_check_lists_every_file(ftweb, app_with_database):  # noqa: F811
    app = app_with_database
    data = "--data", app / "saved"
    assert (
        ftweb("database", "import", make(ftweb.home / "a.db", "a"), "--app", app, *data).returncode
        == 0
    )
    ftweb("database", "export", app / "uploads", "--of", "files", *data)
    ftweb("database", "export", app / "pages" / "rows", *data)
    make(app / "words.db", "one")
    (app / "part-of-app.txt").write_text("words.db\nnotes.db\n")
    with (app / "app.py").open("a") as source:
        source.write(
            "assert list(store.sqlite3.connect('words.db').execute('SELECT * FROM notes'))"
        )
    found = json.loads(ftweb("check", app, "--files", "--json").stdout)
    assert {one["path"]: one["page"] for one in found["sent"]} == {
        "app.py": False,
        "notes.db.ftweb-outline": False,
        "pages/index.html": True,
        "pages/presenter.html": True,
        "pages/rows.ftweb-unlisted": False,
        "part-of-app.txt": False,
        "store.py": False,
        "words.db": False,
    }
    assert {one["path"]: one["why"] for one in found["stays"]} == {
        ".ftweb/": "hidden",
        "files/": "the first content of a folder that the app keeps",
        "notes.db": "a SQLite database; phones get only its empty tables",
        "pages/rows": "a SQLite database",
        "saved/": "a data directory of ftweb",
        "uploads": "an export of uploads",
    }
    text = ftweb("check", app, "--files").stdout
    assert all(f"  {one['path']}" in text for one in found["sent"] + found["stays"])


def test_a_class_list_and_a_dump_among_the_pages_go_to_nobody(ftweb, app):
    files = {"9a.csv": "Ada Alder", "dump.sql": "INSERT INTO users VALUES ('Ada Alder');"}
    for name, text in files.items():
        (app / "pages" / name).write_text(text)
    assert ftweb("check", app, "--files").stdout.endswith("app needs:\n  pages/9a.csv\n")
    info = ftweb.first_line(process := ftweb.start("run", app, "--json", *HERE))
    for name in files:
        answer = get(info, f"/{name}")
        assert answer.status_code == 404
        assert answer.text.strip().endswith(f"part-of-app.txt, in the app's folder: pages/{name}")
    bundle = get(info, f"/ftweb/bundle/{make_bundle(app).sha256}.zip")
    assert bundle.content.startswith(b"PK")
    assert b"Ada Alder" not in bundle.content
    assert "pages/9a.csv is not served" in ftweb.stop(process)[2]


def test_dev_takes_its_own_data_for_no_save(ftweb, app):
    process = ftweb.start("dev", app, "--data", app / "saved", "--port", "0", "--json")
    ftweb.first_line(process)
    (app / "saved" / "audience.json").write_text("{}")
    (app / "pages" / "index.html").write_text("<!doctype html>changed")
    last = ftweb.until_it_says(process, "taken up").splitlines()[-1]
    assert last.split()[1:] == ["index.html", "taken", "up."]


async def test_a_new_presenter_token_shuts_out_the_old_one_and_opens_what_was_sealed(ftweb, app):
    sealed, links = [], []
    for options in ((), ("--new-presenter-token",), ("--new-presenter-token",), ()):
        info = ftweb.first_line(process := ftweb.start("run", app, "--json", *options, *HERE))
        origin = f"http://127.0.0.1:{info['port']}"
        async with client.connect(origin, presenter_token=info["presenter_token"]) as presenter:
            sealed.append(presenter.seal(len(sealed)))
            assert [presenter.open(one) for one in sealed] == list(range(len(sealed)))
        for old in links if options else ():
            assert old["guid"] == info["guid"]
            for name, token in (
                ("presenter_token", old["presenter_token"]),
                ("token", old["join_token"]),
            ):
                with pytest.raises(ConnectError) as refused:
                    async with client.connect(origin, **{name: token}):
                        pass
                assert refused.value.code == "bad_token"
            with pytest.raises(RequestError):
                open_sealed(sealed[-1], derive_presenter_pairs(old["presenter_token"]))
        links.append(info)
        ftweb.stop(process)
    assert links[-1]["presenter_token"] == links[-2]["presenter_token"]
