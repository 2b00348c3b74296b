"""The real bridge's fixtures, from tests/bridge."""

from __future__ import annotations

from tests.bridge.conftest import app_dir, bridge, config, hosted, pair, runtime_dir

__all__ = ["app_dir", "bridge", "config", "hosted", "pair", "runtime_dir"]
