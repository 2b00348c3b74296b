"""File sharing for a class: slides and handouts stay available from any device with a copy.

1. The state lists the files. Bridges and tabs hold their content in chunks
   (``docs/reference/files.md``), and a *manifest* in the state describes it.
2. Everybody sees a new file before its content has reached the bridge. The sharer reports its
   progress until then, and a job waits for each report. An upload without a ``job`` has stopped.
3. A new version is uploaded first, and then replaces the old one.
4. A removed file stays in the state until it is deleted. So downloads can finish, and the removal
   can be undone. Only its sharer and presenters get more of it than who has removed it.
5. Only the sharer and presenters may change a file. Only presenters may undo a presenter's removal.

=================  ==================================================  =================
message ``type``   other fields                                        reply
=================  ==================================================  =================
``add``            ``manifest``, ``name`` of the sharer                ``file``: its key
``progress``       ``file``, ``percent``: how much has been uploaded
``complete``       ``file``: a bridge has all of it
``replace``        ``file``, ``manifest``, ``name`` of the sharer
``remove``         ``file``
``restore``        ``file``
``delete``         ``file``
``set_sharing`` ★  ``everybody``: true or false
=================  ==================================================  =================

★ presenters only. The README lists the refusals.
"""

from typing import Annotated, Any, Final

from msgspec import Meta

import ftweb
from ftweb import Refusal, Source
from ftweb.files import check_manifest

FILES: Final = 60
"""The most files in the list. At up to 35 kB per manifest, they fill half the state's limit."""
FILES_EACH: Final = 10
"""The most files per phone. The same number of slots is reserved for presenters."""
SILENCE_SECONDS: Final = 5
"""Twice the time between a page's reports."""

type Name = Annotated[str, Meta(max_length=40)]

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server(
    "classroom-files",
    state={"everybody": True, "files": {}},
    on_quorum_loss="continue",
    version=3,
    audit=True,
)


@server.on("add")
def add(source: Source, manifest: dict[str, Any], name: Name = "") -> dict[str, str]:
    """Add a file whose upload has begun."""
    with server.change() as state:
        check_sharing(state, source)
        files = state["files"]
        if len(files) >= (FILES if source.presenter else FILES - FILES_EACH):
            raise Refusal("too_many_files", "The list is full. Old files must be deleted first.")
        own = sum(unwrap(file)["by"] == source.device_id for file in files.values())
        if own >= FILES_EACH and not source.presenter:
            raise Refusal("too_many_files", f"You have shared {own} files. Delete one first.")
        new = entry(source, manifest, name)
        # Not a counter: two halves of a split class would give one key to different files.
        key = f"{new['id'][:12]}-{source.client_id}"
        while key in files:
            key += "+"
        files[key] = new | {"version": 1, "upload": None}
        report(state, key, 0)
    return {"file": key}


@server.on("progress")
def progress(source: Source, file: str, percent: Annotated[int, Meta(ge=0, le=100)]) -> None:
    """Note that the sharer is still uploading."""
    with server.change() as state:
        if find_own(state, file, source)["upload"] is not None:
            report(state, file, percent)


@server.on("complete")
def complete(source: Source, file: str) -> None:
    """Note that a bridge has all of a file."""
    with server.change() as state:
        find_own(state, file, source)
        report(state, file, None)


@server.on("replace")
def replace(source: Source, file: str, manifest: dict[str, Any], name: Name = "") -> None:
    """Replace a file with one that has been uploaded."""
    with server.change() as state:
        old, new = find_own(state, file, source), entry(source, manifest, name)
        check_sharing(state, source, old)
        version = old["version"] + (old["id"] != new["id"])
        report(state, file, None)
        state["files"][file] = new | {"version": version, "upload": None}


@server.on("remove")
def remove(source: Source, file: str) -> None:
    """Hide a file from the class."""
    with server.change() as state:
        listed = find_own(state, file, source)
        if listed["removed"] != "presenter":
            listed["removed"] = "presenter" if source.presenter else "sharer"
            state["files"][file] = wrap(listed.copy())


@server.on("restore")
def restore(source: Source, file: str) -> None:
    """Undo a removal."""
    with server.change() as state:
        listed = find_own(state, file, source)
        check_sharing(state, source, listed)
        state["files"][file] = listed.copy() | {"removed": None}


@server.on("delete")
def delete(source: Source, file: str) -> None:
    """Delete a file for good. Bridges and tabs then forget its content."""
    with server.change() as state:
        find_own(state, file, source)
        report(state, file, None)
        del state["files"][file]


@server.on("set_sharing", presenter=True)
def set_sharing(everybody: bool) -> None:
    """Let everybody share files, or presenters only."""
    with server.change() as state:
        state["everybody"] = everybody


@server.upgrade(2)
def upgrade(state: dict[str, Any]) -> None:
    """Version 1 is what ftweb 0.1 or 1.0 saved. The first kept no share times, so they are now."""
    state.pop("added", None)
    for file in state["files"].values():
        if "id" not in file:
            file.update(id=check_manifest(file["manifest"]).id, by_name="", at=server.time())
            file.update(removed=None, upload=None if file.pop("complete") else {"percent": 0})
            del file["holders"]
        if file["upload"] is not None and "job" not in file["upload"]:
            file["upload"] = {"percent": file["upload"]["percent"], "job": None}


@server.upgrade(3)
def hide_removed_files(state: dict[str, Any]) -> None:
    """Version 2 sent every page the files that had been removed."""
    for key, file in state["files"].items():
        if file["removed"]:
            state["files"][key] = wrap(file)


def wrap(file: dict[str, Any]) -> dict[str, Any]:
    """Return the list entry of a removed file. Whoever has its manifest or id can download it."""
    return {"removed": file["removed"], "_of": {file["by"]: file}}


def unwrap(listed: Any) -> Any:
    """Return the file of a list entry, removed or not."""
    return next(iter(listed["_of"].values())) if listed["removed"] else listed


def report(state: Any, key: str, percent: int | None) -> None:
    """Note how far an upload is, and wait for its next report. None ends the upload."""
    file = unwrap(state["files"][key])
    if file["upload"] is not None:
        server.cancel(file["upload"]["job"])
    if percent is None:
        file["upload"] = None
    else:
        job = server.after(SILENCE_SECONDS, miss_report, key=key, again=False)
        file["upload"] = {"percent": percent, "job": job}


@server.job
def miss_report(key: str, again: bool) -> None:
    """An upload has stopped at its second silence. During the first there may have been no host."""
    with server.change() as state:
        job = None if again else server.after(SILENCE_SECONDS, miss_report, key=key, again=True)
        unwrap(state["files"][key])["upload"]["job"] = job


def entry(source: Source, manifest: dict[str, Any], name: str) -> dict[str, Any]:
    """Return a list entry: who shared what, and when."""
    checked = check_manifest(manifest)
    return {
        "id": checked.id,
        "manifest": checked.to_dict(),
        "by": source.device_id,
        "by_name": " ".join(name.split()),
        "by_presenter": source.presenter,
        "at": server.time(),
        "removed": None,
    }


def check_sharing(state: Any, source: Source, file: Any = None) -> None:
    """Refuse unless the sender may show a new file, or this one, to the class."""
    if source.presenter:
        return
    if not state["everybody"]:
        raise Refusal("not_shared", "Only the presenter shares files at the moment.")
    if file is not None and file["removed"] == "presenter":
        raise Refusal("removed", "The presenter has removed this file.")


def find_own(state: Any, key: str, source: Source) -> Any:
    """Return a file, or refuse unless the sender is its sharer or a presenter."""
    if key not in state["files"]:
        raise Refusal("unknown_file_key", "There is no such file; it may have been deleted.")
    file = unwrap(state["files"][key])
    if file["by"] != source.device_id and not source.presenter:
        raise Refusal("not_yours", "Only whoever shared the file, or the presenter, may do that.")
    return file
