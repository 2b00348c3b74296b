"""What the benchmarks share. Importing it lets a script import ``tests`` and ``scripts``."""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
PROGRAMS = Path(__file__).resolve().with_name("programs")
"""Clients and servers that run as processes of their own, on a host of the LAN."""

if str(ROOT) not in sys.path:
    sys.path.insert(0, str(ROOT))
