"""Delays that depend on each other are in order, and the TypeScript has the same ones."""

from __future__ import annotations

import re
import subprocess
import sys
from pathlib import Path

from ftweb import limits, timing
from ftweb.raft import Settings
from ftweb.rejoin import tab_epochs
from ftweb.relay import host_watch, losses, silence
from ftweb.tab import relay

ROOT = Path(__file__).parents[1]
RAFT = Settings()
ELECTION_SECONDS = timing.ELECTION_MS / 1000


def test_the_generated_typescript_is_up_to_date() -> None:
    script = ROOT / "scripts" / "generate_constants.py"
    check = subprocess.run([sys.executable, script, "--check"], check=False)
    assert check.returncode == 0, "run scripts/generate_constants.py"


def test_the_typescript_hides_no_generated_value() -> None:
    """The compiler lets a module's own name win over ``export *``."""
    own, generated = (
        set(re.findall(r"export const (\w+)", (ROOT / "static/src" / name).read_text("utf-8")))
        for name in ("timing.ts", "generated.ts")
    )
    assert own & generated == set()


def test_a_voter_pings_after_two_missed_heartbeats_and_before_it_counts_as_quiet() -> None:
    assert 2 * timing.HEARTBEAT_MS < timing.QUIET_MS < 1000 * limits.QUIET_VOTER_SECONDS
    assert silence.STALL_SECONDS < limits.SILENT_VOTER_SECONDS


def test_a_host_is_doubted_after_one_missed_heartbeat() -> None:
    assert timing.HEARTBEAT_MS < 1000 * host_watch.QUIET_SECONDS < 2 * timing.HEARTBEAT_MS


def test_losses_are_known_before_the_election_timeout() -> None:
    assert timing.BEATS_MISSED * timing.BEAT_MS < timing.ELECTION_MS
    assert limits.LINK_SILENCE_SECONDS < ELECTION_SECONDS
    assert limits.HANDLER_SECONDS < ELECTION_SECONDS


def test_a_page_that_moves_to_another_relay_arrives_in_time() -> None:
    moving = (timing.QUIET_MS + timing.SUSPECT_MS + timing.SPREAD_MS) / 1000
    assert moving < limits.SILENT_VOTER_SECONDS
    assert moving < losses.LOST_KEPT_SECONDS
    assert moving < relay.SETTLE_SECONDS
    assert RAFT.lost_grace > timing.SPREAD_MS


def test_a_group_that_rests_is_woken_in_time_and_stays_awake() -> None:
    assert timing.DOUBT_MS <= timing.HEARTBEAT_MS
    assert RAFT.rest_after > timing.WAKE_AGAIN_MS
    assert RAFT.rest_after >= RAFT.settle


def test_an_app_continues_before_its_pages_report_a_lost_quorum() -> None:
    assert ELECTION_SECONDS + limits.QUIET_VOTER_SECONDS < timing.NO_QUORUM_MS / 1000


def test_no_epoch_begins_before_the_voters_have_had_their_chance() -> None:
    assert 3 * ELECTION_SECONDS <= limits.QUORUM_LOSS_SECONDS
    assert tab_epochs.HEAR_SECONDS <= tab_epochs.LEADERLESS_SECONDS
    assert timing.RECONNECTED_MS / 1000 < limits.LISTEN_SECONDS < limits.LISTEN_LONGER_SECONDS


def test_a_page_gives_up_a_dead_socket_before_its_bridge_does() -> None:
    assert timing.PING_MS + timing.PONG_MS < 1000 * limits.SILENCE_SECONDS
