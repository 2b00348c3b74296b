"""How a command is stopped before its bridge handles signals itself."""

from __future__ import annotations

import signal


def treat_sigterm_as_ctrl_c() -> None:
    """Inside ``asyncio.run``, Ctrl-C cancels the main task. An exception raised by a handler of our
    own could be swallowed by whatever code runs at that moment."""
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a script's background job ignores it
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
