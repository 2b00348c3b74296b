"""Every planted bug, by name. A module enters its bugs when it is imported, so all are, here."""

from tests.simulation.planted import apart, failover, leaders, liars, sleeping, timed
from tests.simulation.planted.bugs import BUGS

__all__ = ["BUGS", "apart", "failover", "leaders", "liars", "sleeping", "timed"]
