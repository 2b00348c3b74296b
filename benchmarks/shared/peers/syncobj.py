"""PySyncObj's servers and voters, which share a replicated list.

Arguments: ``server ADDRESSES NUMBER`` or ``voters ADDRESSES VOTERS INTERVAL``. The class ``Peer``
in ``peers.py`` describes the voters' output.
"""

from __future__ import annotations

import functools
import itertools
import json
import select
import sys
import threading
import time
from typing import Any

from pysyncobj import FAIL_REASON, SyncObj, SyncObjConf  # type: ignore[import-not-found]
from pysyncobj.batteries import ReplList  # type: ignore[import-not-found]

PRINTING = threading.Lock()


def tell(value: object) -> None:
    with PRINTING:
        print(json.dumps(value), flush=True)


def join(address: str | None, servers: list[str], **options: Any) -> tuple[Any, Any]:
    """A node that has caught up, and its list. Without an address it takes no part in Raft."""
    # With the default of 5 s, a restarted server would still be missing at the next kill.
    settings = SyncObjConf(connectionRetryTime=0.2, **options)
    votes = ReplList()
    node = SyncObj(address, [one for one in servers if one != address], settings, [votes])
    while not node.isReady():
        time.sleep(0.02)
    return node, votes


def serve(servers: list[str], number: int) -> None:
    """Answer each line of input with whether this server leads."""
    files = {"journalFile": f"journal{number}", "fullDumpFile": f"dump{number}"}
    node, _ = join(servers[number], servers, **files)
    tell("running")
    for _ in sys.stdin:
        tell(node.getStatus()["leader"] == node.selfNode)


def vote(servers: list[str], voters: int, interval: int) -> None:
    nodes = [join(None, servers) for _ in range(voters)]
    cast = [0] * voters

    def answered(voter: int, number: int, sent: float, _: None, error: int) -> None:
        if error == FAIL_REASON.SUCCESS:
            tell([voter, number, sent, time.time() * 1000])

    due = time.monotonic()
    for voter, (_, votes) in itertools.cycle(enumerate(nodes)):
        due += interval / voters / 1000
        if select.select([sys.stdin], [], [], max(0, due - time.monotonic()))[0]:
            break
        cast[voter] += 1
        callback = functools.partial(answered, voter, cast[voter], time.time() * 1000)
        votes.append([voter, cast[voter]], callback=callback)
    for _, votes in nodes:
        votes.extend([], sync=True, timeout=15)  # waits for the votes before it
    tell({"cast": cast, "ledger": votes.rawData()})


if __name__ == "__main__":
    role, addresses, *numbers = sys.argv[1:]
    if role == "server":
        serve(addresses.split(","), *map(int, numbers))
    else:
        vote(addresses.split(","), *map(int, numbers))
