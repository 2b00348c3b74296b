"""What phones load ahead of a lesson's questions, since the laptop may be gone when one is asked.

1. A presenter's page shares a *locked copy* of each picture of the current lesson: a file that is
   encrypted with the picture's id. ``run["locked"]`` lists these files, and all phones load them.
2. Whoever knows a picture's id can fetch it anyway, and students learn the id when its question is
   asked. So the copy opens then, whoever hosts, and no key has to be kept or sent.
3. Only ``run`` names the copies, so they never reach the archive, and the bridge drops them.
"""

from __future__ import annotations

from typing import Annotated, Any

from msgspec import Meta
from rules.limits import LOCKED_BYTES, LOCKED_FILES
from serving import server

from ftweb import Refusal, files

type FileId = Annotated[str, Meta(pattern=r"^[0-9a-f]{64}\Z")]


@server.on("load_ahead", presenter=True, sealed=True)
@server.on("automatic:load_ahead", presenter=True, sealed=True)
def load_ahead(
    run: str,
    locked: Annotated[dict[FileId, dict[str, Any]], Meta(max_length=LOCKED_FILES)],
    maths: bool = False,
) -> None:
    """Have phones load these locked copies, unless the run is over.

    ``locked`` has their manifests, by the ids of the pictures. ``maths`` says that a sealed text
    has a formula, which the server cannot see.
    """
    copies = {picture: files.check_manifest(manifest) for picture, manifest in locked.items()}
    if sum(copy.size for copy in copies.values()) > LOCKED_BYTES:
        raise Refusal(
            "bad_file", f"Phones load up to {LOCKED_BYTES // 10**6} MB of pictures ahead."
        )
    with server.change() as state:
        if run != state["run"]["id"]:
            return
        state["run"]["locked"] = [copy.id for copy in copies.values()]
        state["run"]["_locked"] = {picture: copy.to_dict() for picture, copy in copies.items()}
        if maths:
            state["lessons"][state["lesson"]]["maths"] = True
