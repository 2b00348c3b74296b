"""Shows in the terminal what Python prints and logs in the hosting tab."""

from __future__ import annotations

import logging
import os
import re
from pathlib import Path
from typing import Final

from ftweb.bridge.base.escapes import escape_controls
from ftweb.limits import PRINTED_CHARS, PRINTED_LINES, PRINTED_PER_SECOND
from ftweb.relay.bucket import TokenBucket

_log = logging.getLogger(__name__)

_IN_TAB: Final = re.compile(r'(?:^|(?<=File "))/app/(?!site-packages/)')
"""Where a traceback or a warning names the app's directory in a tab."""


class Printed:
    """Logs lines within the limits. Files get the paths that they have on this machine."""

    def __init__(self, app_dir: Path | None) -> None:
        self._folder = "" if app_dir is None else f"{app_dir}{os.sep}"
        self._bucket = TokenBucket(rate=PRINTED_PER_SECOND, burst=PRINTED_LINES, now=0)
        self._dropping = False

    def show(self, device: str, lines: list[str], now: float) -> None:
        for line in lines:
            if self._bucket.take(now):
                self._dropping = False
                _log.info("%s | %s", device, self._for_terminal(line))
            elif not self._dropping:
                self._dropping = True
                _log.info("%s prints too much. The rest is in its browser's console.", device)

    def _for_terminal(self, line: str) -> str:
        text = line[:PRINTED_CHARS].expandtabs() + ("…" if len(line) > PRINTED_CHARS else "")
        text = escape_controls(text.replace("\n", r"\n"))
        return _IN_TAB.sub(lambda _: self._folder, text)
