"""Has the phones hand in what is filled in, before a presenter's page closes a question.

1. A phone with an answer that is filled in but not confirmed has a live value of the topic
   ``unsent``. The value is the tag of the last collection that it has finished.
2. ``collect`` tells the phones to send those answers, as ordinary votes. So they obey every rule
   of a vote, and none counts once its question has closed.
3. The page waits until each such phone has no value, or that tag (``web/model/collecting.ts``).
"""

from __future__ import annotations

import runs
from serving import Tag, server

server.live("unsent", to="presenters")


@server.on("collect", presenter=True)
@server.on("collect_paced", presenter=True)
def collect(run: str | None = None, tag: Tag | None = None) -> None:
    """Tell the phones to send what is filled in. Unlike state, this wakes a hidden page."""
    with server.change() as state:
        runs.check_current(state, run)
    server.broadcast({"type": "collect", "tag": tag or ""})
