"""Gives simulated bridges the real trail and auditor. Only the auditor's process is left out.

``python -m tests.simulation.audited FIRST COUNT`` runs honest schedules, and counts the verdicts.
"""

import sys
from collections import Counter

import msgspec

from ftweb.app import Machine
from ftweb.app.machine.sessions import Sessions
from ftweb.audit.auditor import Auditor
from ftweb.audit.jobs import AuditRound
from ftweb.audit.ledger import Ledger
from ftweb.audit.trail import FETCH_SECONDS, Trail
from ftweb.simulation.actors.proofs import ChecksumVerifier
from ftweb.simulation.checks.authors_app import AuthorsApp
from ftweb.simulation.schedule import faults
from ftweb.simulation.schedule.room import SimulatedRoom
from ftweb.simulation.schedule.run import violation_in
from ftweb.simulation.schedule.runner import plan_for
from tests.examples.liars import VOTING

ROUND_SECONDS = 0.25


class Imports:
    """Reuses the servers of earlier schedules, since importing would take most of the time."""

    def __init__(self, load):
        self._load, self._servers, self.used = load, [], 0

    def take(self):
        if self.used == len(self._servers):
            self._servers.append(self._load())
        self.used += 1
        return self._servers[self.used - 1]


class VotingApp(AuthorsApp):
    def __init__(self):
        super().__init__(VOTING)
        self.honest = Imports(super().server)
        self.server = self.honest.take

    def start_over(self):
        self.honest.used = 0


class Audit:
    """One bridge's audit, over all its restarts. ``ledger`` is what its disk has."""

    def __init__(self, room, bridge):
        self._room, self._bridge = room, bridge
        self.ledger = Ledger()
        self.verdicts = Counter()
        """How often each verdict was reported."""
        self.fetches = 0
        start = bridge.start

        def start_with_audit():
            saved = bridge.disk.load()
            start()
            self._start(saved)

        bridge.start = start_with_audit

    def _start(self, saved):
        bridge = self._bridge
        self.trail = Trail(
            replica=bridge.node.replica,
            relay=bridge.relay,
            registry=bridge.registry,
            loop=bridge.process,
            saved=saved,
        )
        self._auditor = Auditor(
            self._room.app.honest.take(),
            copy_as_json(self.ledger, Ledger),
            verifier=ChecksumVerifier(lies=False),
            bundle="bundle",
            describe_file=lambda value: None,
            machine=Machine(sessions=Sessions(most=self._room.plan.sessions)),
        )
        bridge.process.call_later(ROUND_SECONDS, self._do_round)

    def _do_round(self):
        self._bridge.process.call_later(ROUND_SECONDS, self._do_round)
        if not (job := self.trail.make_job()).events:
            return
        try:
            self._auditor.run(copy_as_json(job, AuditRound)).send(None)
        except StopIteration as done:
            report = done.value
        self.trail.finish_job(report)
        self.fetches += report.done < len(job.events)
        self.ledger = copy_as_json(report.ledger, Ledger)
        self.verdicts.update(self.ledger.list_verdicts().values())

    def is_done(self):
        return self.trail.is_whole and self.trail.handled == self.trail.added


def copy_as_json(value, kind):
    return msgspec.json.decode(msgspec.json.encode(value), type=kind)


def run_honest_schedule(seed, app):
    """Return the bridges' audits after a schedule of the voting app, and the room's counts."""
    app.start_over()
    room = SimulatedRoom(plan_for(seed, app), app)
    audits = [Audit(room, bridge) for bridge in room.bridges]

    def play():
        room.run(faults.happen)
        end = room.world.now + 10_000 * FETCH_SECONDS
        assert room.world.run(end, enough=lambda: all(audit.is_done() for audit in audits))

    assert violation_in(play, room.bridges) is None, seed
    return audits, room.world.counts | Counter(hosts=len(room.bridge.hosts) - 1)


def main(first, count):
    """Print how the honest schedules with these seeds are judged."""
    app, total = VotingApp(), Counter()
    for seed in range(first, first + count):
        audits, counts = run_honest_schedule(seed, app)
        verdicts = [one for audit in audits for one in audit.ledger.list_verdicts().values()]
        has_alarm = any(audit.ledger.difference for audit in audits)
        best = "checked" if "checked" in verdicts else verdicts[0]
        total.update([best] + ["false alarms"] * has_alarm)
        total["with a takeover"] += counts["hosts"] > 0
        total["with a merge"] += counts["epochs given up"] > 0
        total["with fetched entries"] += any(audit.fetches for audit in audits)
        if has_alarm or best != "checked":
            print(seed, verdicts, has_alarm, flush=True)
    print(dict(total))


if __name__ == "__main__":
    main(*map(int, sys.argv[1:]))
