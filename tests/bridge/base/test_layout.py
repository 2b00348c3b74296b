"""The table of a data directory's files, and what follows it."""

import dataclasses
import os
import runpy
import zipfile
from pathlib import Path

import pytest

from ftweb.bridge.backups.backup import ABOUT_FILE, open_backup
from ftweb.bridge.backups.restore import clear_data, has_data, restore
from ftweb.bridge.backups.set_aside import copy_all_but_database
from ftweb.bridge.base.layout import LAYOUT, InBackup, OnRestore, find_paths, find_row
from ftweb.bridge.base.private import make_private
from ftweb.bridge.data.survey import describe_earlier_data
from tests.bridge.data.test_classes import running
from tests.cli.data.test_backup import command, data, file
from tests.layout_guard import check_test, list_files

__all__ = ["command", "data", "file"]

ROOT = Path(__file__).parents[3]
SAMPLES = {
    "NNNNNN": "000007",
    "NUMBER": "2",
    "DATE": "2026-11-02-0800",
    "HASH": "ab" * 8,
    "XX": "ab",
    "*": "x",
}
USERS = ["thesis.txt", ".env.template", "app-notes.zip", "files/essay.txt", "copies/letter.txt"]


pytestmark = pytest.mark.users_files(*USERS, "copies/x.zip")


def make_sample(pattern):
    for placeholder, text in SAMPLES.items():
        pattern = pattern.replace(placeholder, text)
    return f"{pattern}inside" if pattern.endswith("/") else pattern


def list_samples(wanted=lambda _: True):
    return {make_sample(name) for row in filter(wanted, LAYOUT) for name in row.names}


def fill(folder, names):
    """Add the files that are missing."""
    for path in (folder / name for name in names):
        path.parent.mkdir(parents=True, exist_ok=True)
        if not path.exists():
            path.write_text("sample")
    return folder


def test_the_manual_shows_the_table():
    script = runpy.run_path(str(ROOT / "scripts" / "generate_data_docs.py"))
    is_current = script["PAGE"].read_text("utf-8") == script["render_page"]()
    assert is_current, "run scripts/generate_data_docs.py"


def test_no_row_hides_another_or_claims_a_users_file(tmp_path):
    fill(tmp_path, [*list_samples(), *USERS])
    for row in LAYOUT:
        assert {find_row(make_sample(name)) for name in row.names} == {row}
        assert len(find_paths(tmp_path, lambda one, row=row: one is row)) == len(row.names)
    assert list(filter(find_row, USERS)) == []


def test_a_row_cannot_let_a_restore_write_anywhere():
    for name in ("notes/", "notes/*"):
        with pytest.raises(ValueError, match="must be exact"):
            dataclasses.replace(LAYOUT[0], names=(name,))


def test_a_backup_has_what_the_table_says(command, data, tmp_path):
    database = list_samples(lambda row: row.names[0].startswith("replica.sqlite3"))
    folder = fill(data / "chat", [*list_samples() - database, *USERS])
    assert command("backup", tmp_path / "all.zip", "--data", folder)[0] == 0
    with zipfile.ZipFile(tmp_path / "all.zip") as archive:
        members = set(archive.namelist()) - {ABOUT_FILE, "replica.sqlite3"}
    assert members == list_samples(lambda row: row.backup is InBackup.COPIED)
    restore(tmp_path / "all.zip", tmp_path / "new")
    assert members <= set(list_files(tmp_path / "new"))


def test_a_backup_has_the_ignored_epochs(command, data, file):
    (data / "files" / "ignored-epochs").write_text("7\n")
    command("backup", file, "--data", data / "files", "--force")
    with open_backup(file) as backup:
        assert backup.read("ignored-epochs") == b"7\n"


def test_a_restore_does_what_the_table_says(file, tmp_path):
    folder = fill(tmp_path / "full", [*list_samples() - {"replica.sqlite3-wal"}, *USERS])
    before = set(list_files(folder))
    aside = restore(file, folder)
    left = {name for name in list_files(folder) if (folder / name).read_bytes() == b"sample"}
    stay = list_samples(lambda row: row.restore in (OnRestore.COPIED, OnRestore.UNTOUCHED))
    assert left & before == {*stay, *USERS} - {"epoch"}, "the backup has a higher one"
    kept = list_samples(lambda row: row.restore in (OnRestore.COPIED, OnRestore.MOVED))
    assert set(list_files(aside)) == kept & before
    assert not list(folder.rglob("http-journal*")), "it holds passwords"


def test_what_is_set_aside_is_what_the_table_says(tmp_path):
    folder = fill(tmp_path / "full", [*list_samples(), *USERS])
    copy_all_but_database(folder, tmp_path / "aside")
    copied = set(list_files(tmp_path / "aside"))
    assert copied | {"replica.sqlite3"} == list_samples(lambda row: row.set_aside)
    assert copied.isdisjoint({"bridge-id", "ignored-epochs", "http-journal.jsonl"})


def test_a_fresh_start_leaves_earlier_data_and_the_users_files(tmp_path):
    folder = fill(tmp_path / "full", [*list_samples(), *USERS])
    assert has_data(folder)
    clear_data(folder)
    untouched = list_samples(lambda row: row.restore is OnRestore.UNTOUCHED)
    assert set(list_files(folder)) == {*untouched, *USERS}
    assert not has_data(folder)


@pytest.mark.skipif(os.name == "nt", reason="Windows has no such modes")
def test_a_directory_with_only_named_files_becomes_private(tmp_path):
    folder = fill(tmp_path / "full", list_samples())
    folder.chmod(0o755)
    make_private(folder)
    assert {path.stat().st_mode & 0o77 for path in (folder, *folder.rglob("*"))} == {0}


def test_what_waits_for_a_person_is_named(tmp_path):
    assert describe_earlier_data(fill(tmp_path / "full", list_samples())).endswith(
        ": identity.damaged-x, replaced-x, replica.given-up-x.sqlite3, set-aside."
    )


async def test_the_guard_notices_a_new_file(config, request):
    async with running(config):
        check_test(request.node)
        for name in ("new.json", "files/new/file", "copies/before-merge.zip", "set-aside/index"):
            fill(config.data_dir, [name])
            with pytest.raises(pytest.fail.Exception, match=f"Add a row .*{Path(name).name}"):
                check_test(request.node)
            (config.data_dir / name).unlink()
