"""File names that some machine's disk cannot hold: new ones are refused, and saved ones open."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.disk.conftest import Room

SERVES_HTTP = True

NOT_ON_WINDOWS = ["10:30.txt", "why?", 'a"b', "dot.", "space ", "NUL", "com1.txt", "PHOTO~1.JPG"]


@pytest.mark.parametrize(
    "first, twin",
    [("Photo.jpg", "photo.jpg"), ("\u00e9.txt", "e\u0301.txt"), ("Ada/a", "ada/b"), ("A/a", "a")],
)
async def test_a_twin_is_refused(room: Room, first: str, twin: str) -> None:
    def save(name: str, text: str) -> list[list[str]]:
        folders = [["mkdir", f"uploads/{name.partition('/')[0]}"]] if "/" in name else []
        return [*folders, ["write", f"uploads/{name}", text]]

    await room.do(*save(first, "first"))
    listed = await room.do(["list"])
    assert "another name" in await room.do(*save(twin, "second"), status=413)
    await room.replace_host()
    assert await room.do(["list"], ["read", f"uploads/{first}"]) == [*listed, "first"]


async def test_a_name_that_windows_refuses_is_refused(room: Room) -> None:
    for name in NOT_ON_WINDOWS:
        assert "Windows" in await room.do(["write", f"uploads/{name}", "x"], status=413), name
    assert await room.do(["list"]) == [[]]


async def test_a_twin_may_take_a_files_place_and_similar_names_are_kept(room: Room) -> None:
    names = ["uploads/IMG_1234~2.jpg", "uploads/Photo.jpg", "uploads/console.txt", "uploads/e"]
    await room.do(*(["write", name, "x"] for name in [*names, "uploads/\u00e9"]))
    await room.do(["move", "uploads/Photo.jpg", "uploads/photo.jpg"])
    assert await room.do(["read", "uploads/photo.jpg"]) == ["x"]


SAVED_NAMES = """
import io, os, shutil, sqlite3, subprocess, sys
from pathlib import Path

import pytest

from ftweb.app import load_app
from ftweb.app.disk import setup, aliases
from ftweb.app.disk.head import DiskHead
from ftweb.app.disk.image import DiskImage
from ftweb.app.disk.names import check_new_names
from ftweb.app.disk.workspace import CALLER

if sys.argv[1] == "strict":
    aliases.probe_disk = lambda _: aliases.DiskRules(confuses_twins=True, follows_windows=True)
NAMES = ["Photo.jpg", "photo.jpg", "\\u00e9", "e\\u0301", "Ada/a", "ada/a", "10:30?.txt"]
NAMES += ["nul", "x."]
FILES = {f"uploads/{name}": name.encode() for name in NAMES}
saved = DiskImage()
for name in ("uploads/", "uploads/Ada/", "uploads/ada/"):
    saved.put(name, b"")
for name, data in FILES.items():
    saved.put(name, data, 1000)

def read_all():
    return {one.as_posix(): one.read_bytes() for one in Path("uploads").rglob("*") if one.is_file()}

def check_real_names():
    found = subprocess.check_output(["find", "uploads"], text=True).splitlines()
    assert len(found) == len(saved.files), found
    check_new_names(found, [])

app = Path("app").absolute()
migrating = load_app(app, saved=saved).workspace
os.chdir(migrating.root)
migrating.importing = True
assert read_all() == FILES
assert setup.capture_disk(migrating, saved).files == saved.files

workspace = load_app(app, outlined=True).workspace
os.chdir(workspace.root)
head = DiskHead(workspace, saved)
CALLER.set(head)
head.enter(head)
assert read_all() == FILES
assert os.path.getsize("uploads/ada/a") == 5
assert set(os.listdir("uploads")) == {name.partition("/")[0] for name in NAMES}
assert not head.finish()
if sys.argv[1] == "strict":
    check_real_names()
head.leave()

def change():
    head.enter(head)
    Path("uploads/photo.jpg").write_bytes(b"new")
    os.rename("uploads/10:30?.txt", "uploads/1030.txt")
    shutil.rmtree("uploads/Ada")

change()
head.leave()
assert read_all() == FILES
change()
head.check_for_loss()
head.disk.encode(head.finish())
head.accept_changes()
FILES |= {"uploads/photo.jpg": b"new", "uploads/1030.txt": FILES.pop("uploads/10:30?.txt")}
del FILES["uploads/Ada/a"]
assert {name: file.data for name, file in head.disk.files.items() if file.data} == FILES

head.enter(head)
with pytest.raises(FileNotFoundError):
    Path("uploads/1030.TXT").read_bytes()
with pytest.raises(Exception, match="Give the file another name"):
    Path("uploads/1030.TXT").write_bytes(b"twin")
    head.disk.encode(head.finish())
head.leave()
assert read_all() == FILES

if sys.argv[1] == "strict":
    head.enter(head)
    assert subprocess.run(["cat", "uploads/Photo.jpg"], capture_output=True).stdout == b""
    subprocess.run("echo lost > uploads/Photo.jpg", shell=True, check=True)
    with pytest.raises(Exception, match="cannot hold the name uploads/Photo.jpg"):
        head.check_for_loss()
    head.leave()
head = DiskHead(workspace, head.disk)
assert read_all() == FILES
"""


@pytest.mark.parametrize("disk", ["own", "strict"])
def test_saved_names_open_whole_in_a_migration_and_on_a_host(tmp_path: Path, disk: str) -> None:
    """In a process of its own, whose functions for files get wrapped. ``strict`` is as NTFS is."""
    (tmp_path / "app").mkdir()
    (tmp_path / "app" / "app.py").write_text(
        'import ftweb\nserver = ftweb.init_server("names")\nserver.folder("uploads")\n'
        'server.on("nothing")(lambda: None)\n'
    )
    command = [sys.executable, "-c", SAVED_NAMES, disk]
    subprocess.run(command, cwd=tmp_path, check=True, env=os.environ | {"PYTHONUTF8": "1"})
