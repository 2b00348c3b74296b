"""The records are all there, and hold no built code. Only the baseline holds programs."""

import zipfile

from tests.versions.releases import (
    APPS,
    BASELINE,
    HERE,
    PROGRAMS,
    RELEASES,
    list_members,
    list_records,
)


def test_all_releases_are_recorded():
    assert {"0.1", "1.0", "1.1", "1.1-final", "1.2", "1.2-final", "1.3", "1.4"} <= set(RELEASES)
    assert {"1.3-final", "1.4"} <= set(list_records("set-aside.zip"))
    assert {"1.3-final", "1.4"} <= set(list_records("native.zip"))
    assert {"1.4"} <= set(list_records("native-pair.zip"))
    assert {"0.1-early", "0.1-late", "1.2", "1.3", "1.4"} <= set(list_records("data"))


def test_a_release_has_only_data():
    for release in RELEASES:
        folders = {name.split("/")[0] for name in list_members(HERE / release / "release.zip")}
        assert folders <= {"data", "term"}, release


def test_the_last_release_has_a_lesson_of_each_program():
    assert "voting" in PROGRAMS
    assert {app for release, app in APPS if release == RELEASES[-1]} == set(PROGRAMS)


def test_no_record_holds_built_pages_or_packages():
    folders = {"built", "node_modules", "site-packages", "__pycache__"}
    for path in HERE.glob("*/*.zip"):
        with zipfile.ZipFile(path) as archive:
            assert [name for name in archive.namelist() if folders & {*name.split("/")}] == [], path


def test_no_lock_file_names_a_registry():
    assert "://" not in (BASELINE / "pages.json").read_text("utf-8")
