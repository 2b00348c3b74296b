"""Stops ``ftweb run --native`` from beginning a second history of a site that exists already.

That would happen on a first machine whose disk was replaced. It gets its data back as a further
machine does, and can then run the app's folder again on the same directory.

What counts is saved data. A key file proves nothing, since a failed start or join leaves one.
"""

from __future__ import annotations

import asyncio
import contextlib
from pathlib import Path

from ftweb.bridge.data.database import read_database
from ftweb.bridge.group.join import SERVER_FILE, load_joined
from ftweb.bridge.maintenance.check import quote_for_shell
from ftweb.bridge.replica.bootstrap import last_epoch, own_nodes
from ftweb.cli.datadir import list_joined_data_dirs
from ftweb.cli.network import NetworkOptions
from ftweb.cli.serve.banner import PORT
from ftweb.errors import FtwebError
from ftweb.mdns.addresses import url
from ftweb.mdns.browser import find_by_name
from ftweb.rejoin.genesis import last_configurations
from ftweb.rejoin.restart import may_have_continued

_SEPARATE = "For a separate site, give this one another name with --name.\n"
_THEN = "When it says which machine runs the app, stop it, and run this command again.\n"


def refuse_second_history(
    data_dir: Path, name: str, network: NetworkOptions, *, is_default: bool
) -> None:
    """Check that starting on this directory would not begin a site anew. Nothing is written.

    Args:
        is_default: the user has not chosen the directory.

    Raises:
        FtwebError: ``site_exists``, with the commands that join the site.
    """
    if _has_history(data_dir):
        return
    port = () if network.port == PORT else ("--port", str(network.port))
    options = quote_for_shell("--native", "--data", data_dir, *port)
    if (data_dir / SERVER_FILE).exists():
        raise FtwebError(
            f"{data_dir} has joined a site, but its data has not arrived yet. To fetch it, run "
            f"this while the other machines are on:\n  ftweb bridge {options}\n{_THEN}",
            code="site_exists",
        )
    if is_default and (joined := _find_joined_data_dir(name)):
        raise FtwebError(
            f"This machine has joined the site {name!r}, and has that data in another directory. "
            f"To go on with it, stop `ftweb bridge` here, and add to this command:\n"
            f"  {quote_for_shell('--data', joined)}\n{_SEPARATE}",
            code="site_exists",
        )
    if not network.no_mdns and (found := asyncio.run(find_by_name(name))):
        origin = url(found.addresses[0], found.port)
        raise FtwebError(
            f"The site {name!r} is running at {origin}, and this machine has none of its data. To "
            f"join it, run this with the token from that machine's Presenter address:\n"
            f"  ftweb bridge '{origin}#presenter=TOKEN' {options}\n{_THEN}{_SEPARATE}",
            code="site_exists",
        )


def _has_history(data_dir: Path) -> bool:
    """Return whether the directory has begun a history, or has caught up with one."""
    if last_epoch(data_dir):
        return True
    with read_database(data_dir) as database:
        if database.saved is None:
            return bool(database.loss)  # the start says how to mend that
        if not (data_dir / SERVER_FILE).exists() or may_have_continued(database.saved):
            return True
        # Otherwise it has only the log's beginning, in which one other machine was alone.
        members = {node for one in last_configurations(database.saved) for node in one.members}
        return not members.isdisjoint(own_nodes(data_dir))


def _find_joined_data_dir(name: str) -> Path | None:
    for folder in list_joined_data_dirs():
        with contextlib.suppress(FtwebError):
            if (kept := load_joined(folder)) is not None and kept[0].name == name:
                return folder
    return None
