"""How a command is stopped before its bridge handles signals itself."""

from __future__ import annotations

import signal


def treat_sigterm_as_ctrl_c() -> None:
    """Turn SIGTERM into SIGINT, which ``asyncio.run`` answers by cancelling the main task.

    Raising an exception instead would let the code that runs at that moment swallow it. Code that
    never yields, such as an endless upgrade step, is interrupted only by a second signal.
    """
    signal.signal(signal.SIGINT, signal.default_int_handler)  # a script's background job ignores it
    signal.signal(signal.SIGTERM, lambda *_: signal.raise_signal(signal.SIGINT))
