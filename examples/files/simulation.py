"""What people do and what must hold, for ``ftweb simulate``. It covers the list, not the bytes."""

from collections import Counter

from ftweb.files import describe
from ftweb.simulation import invariant, requests


@requests
def ask(person, draw):
    if person.presenter and draw.random() < 0.1:
        return {"type": "set_sharing", "everybody": draw.random() < 0.8}
    manifest = describe(f"{person.number}.txt", "text/plain", [b"text"], chunk_bytes=65536)
    shared = {"manifest": manifest.to_dict(), "name": person.device_id[:40]}
    keys = sorted(person.state["files"]) if person.state else []
    if not keys or draw.random() < 0.3:
        return {"type": "add", **shared}
    kind = draw.choice(["progress", "complete", "replace", "remove", "restore", "delete"])
    more = {"progress": {"percent": 50}, "replace": shared}.get(kind, {})
    return {"type": kind, "file": draw.choice(keys), **more}  # often somebody else's


def list_files(state):
    """Return all files. A removed one is under its sharer's id."""
    listed = state["files"].values()
    return [file for one in listed for file in (one["_of"].values() if one["removed"] else [one])]


@invariant
def each_file_is_listed_once_under_its_sharer(state):
    files = list_files(state)
    assert len({file["id"] for file in files}) == len(files), "a file is listed twice"
    assert all(file["by_name"] == file["by"][:40] for file in files), "the sharer is wrong"


@invariant
def no_phone_fills_the_list(state):
    own = Counter(file["by"] for file in list_files(state) if not file["by_presenter"])
    assert max(own.values(), default=0) <= 10


@invariant
def a_file_stays_until_it_is_deleted_or_replaced(state, history):
    gone = {
        request.payload["file"]
        for request in history
        if request.payload["type"] in ("delete", "replace") and not request.refused
    }
    listed = [file["manifest"] for file in list_files(state)]
    for request in history:
        if request.payload["type"] == "add" and request.acknowledged:
            there = request.payload["manifest"] in listed
            assert there or request.reply["file"] in gone, "a file is lost"
