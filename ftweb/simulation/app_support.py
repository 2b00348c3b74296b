"""The hooks of :mod:`ftweb.simulation`, under the name that 0.1 documented."""

from ftweb.simulation.checks.authors_app import *  # noqa: F403
