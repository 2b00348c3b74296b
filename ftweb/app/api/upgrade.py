"""Brings a saved state to the app's version.

The laptop does this before its bridge starts (:mod:`ftweb.bridge.maintenance.upgrade`), and not a
tab in a log entry. There a large state needs no pieces and has minutes, a copy can be kept first,
and a failure reaches the terminal before anybody has joined.
"""

from __future__ import annotations

import traceback
from pathlib import Path
from typing import Any

import msgspec

from ftweb.app.api.folder import working_in
from ftweb.app.api.hooks import name_of
from ftweb.app.api.loader import load_app
from ftweb.app.api.server import Server
from ftweb.app.state import payload
from ftweb.errors import AppLoadError, LimitError
from ftweb.raft.types import Json


class UpgradeJob(msgspec.Struct, frozen=True):
    """Asks a child process for :func:`upgrade_state`."""

    state: Any
    version: int

    def run(self, app_dir: Path) -> Any:
        return upgrade_state(load_app(app_dir), self.state, self.version)


def upgrade_state(server: Server, state: Json, version: int) -> Json:
    """Run the steps after ``version`` on a copy of the state.

    Raises:
        AppLoadError: ``data_too_new``, or ``upgrade_failed`` with the step and its cause.
    """
    check_not_newer(version, server.version)
    state = payload.clone(state)
    for step in range(version + 1, server.version + 1):
        function = server.hooks.upgrades.get(step)
        if function is None:
            raise _upgrade_error(
                f"The data has version {version} and the app {server.version}, but no function is "
                f"under @server.upgrade({step}). Add one, even if it does nothing"
            )
        which = f"The upgrade to version {step}, {name_of(function)},"
        try:
            with working_in(server.directory):
                result = function(state)
        except (Exception, SystemExit) as error:
            place = traceback.extract_tb(error.__traceback__)[1:2]
            where = "".join(f" at {frame.filename}:{frame.lineno}" for frame in place)
            cause = str(error).rstrip(".")
            raise _upgrade_error(
                f"{which} raised {type(error).__name__}: {cause}{where}"
            ) from error
        if not isinstance(result, dict | None) and all(
            isinstance(one, dict) for one in (state, server.initial_state)
        ):  # `return state.pop("old")` would throw all the rest away
            raise _upgrade_error(
                f"{which} returned {type(result).__name__}, which would replace the whole state. "
                "Return a dict, or nothing"
            )
        try:
            state = payload.plain(state if result is None else result, what="The state")
        except (TypeError, ValueError, LimitError) as error:
            raise _upgrade_error(f"{which} failed. {str(error).rstrip('.')}") from None
    if (size := payload.size(state)) > server.state_limit:
        raise _upgrade_error(
            f"The upgraded state would have {size} bytes; {server.state_limit} are allowed"
        )
    return state


def check_not_newer(data: int, app: int) -> None:
    """Refuse data that a later version of the app has saved."""
    if data > app:
        raise AppLoadError(
            f"The data was saved by version {data} of the app, and this is version {app}. Nothing "
            "was changed. Run the newer app, or restore the copy from before its upgrade.",
            code="data_too_new",
        )


def _upgrade_error(cause: str) -> AppLoadError:
    return AppLoadError(f"{cause}. Nothing was changed.", code="upgrade_failed")
