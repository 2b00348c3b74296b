"""The records are all there, hold no built code, and lose no program to its twin."""

import zipfile

from tests.versions.releases import APPS, HERE, PROGRAMS, RELEASES, list_records, read_checksums


def test_all_releases_are_recorded():
    assert {"0.1", "1.0", "1.1", "1.1-final", "1.2", "1.2-final", "1.3", "1.4"} <= set(RELEASES)
    assert {"1.3-final", "1.4"} <= set(list_records("set-aside.zip"))
    assert {"1.3-final", "1.4"} <= set(list_records("native.zip"))


def test_no_record_holds_built_pages_or_packages():
    folders = {"built", "node_modules", "site-packages", "__pycache__"}
    for path in HERE.glob("*/*.zip"):
        with zipfile.ZipFile(path) as archive:
            assert [name for name in archive.namelist() if folders & {*name.split("/")}] == [], path


def test_no_lock_file_names_a_registry():
    for release in list_records("pages.json"):
        assert "://" not in (HERE / release / "pages.json").read_text("utf-8")


def test_every_recorded_source_is_in_a_program_that_runs():
    def list_sources(apps):
        return {
            (name, checksum)
            for release, app in apps
            for name, checksum in read_checksums(release).items()
            if name.startswith(f"examples/{app}/") and not name.endswith("/README.md")
        }

    assert list_sources(PROGRAMS) == list_sources(APPS)
    assert PROGRAMS["1.2-final", "voting"] == ["1.2", "1.2-final"]
