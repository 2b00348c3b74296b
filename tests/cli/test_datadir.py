"""Where servers' data are kept."""

from __future__ import annotations

from pathlib import Path

import pytest

from ftweb.cli.datadir import data_dir_of, label_of, user_data_dir


@pytest.mark.parametrize(
    "platform,environment,expected",
    [
        ("linux", {}, ".local/share"),
        ("linux", {"XDG_DATA_HOME": "relative"}, ".local/share"),
        ("darwin", {}, "Library/Application Support"),
        ("win32", {}, "AppData/Local"),
    ],
)
def test_the_default_is_under_the_home_directory(
    platform: str, environment: dict[str, str], expected: str
) -> None:
    assert user_data_dir(environment, platform) == Path.home() / expected


def test_the_environment_overrides_the_default(tmp_path: Path) -> None:
    assert user_data_dir({"XDG_DATA_HOME": str(tmp_path)}, "linux") == tmp_path
    assert user_data_dir({"LOCALAPPDATA": str(tmp_path)}, "win32") == tmp_path


def default_data_dir(app_dir, name):
    return data_dir_of(label_of(app_dir, name))


def test_each_app_and_name_has_its_own_directory(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("XDG_DATA_HOME", str(tmp_path))
    one = default_data_dir(tmp_path / "a", "Physics 101: Vote!")
    assert one.parent == tmp_path / "ftweb"
    assert one.name.startswith("physics-101-vote-")
    assert one == default_data_dir(tmp_path / "b" / ".." / "a", "Physics 101: Vote!")
    others = [
        default_data_dir(tmp_path / "b", "Physics 101: Vote!"),
        default_data_dir(tmp_path / "a", "Physics 101 Vote"),
        default_data_dir(tmp_path / "a", "../../x"),
        default_data_dir(tmp_path / "a", "投票"),
    ]
    assert len({one, *others}) == 5
    assert all(other.parent == one.parent for other in others)
