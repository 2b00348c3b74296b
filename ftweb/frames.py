"""The frames of the protocol, under the name that 0.1 documented."""

from ftweb.protocol.frames import *  # noqa: F403
