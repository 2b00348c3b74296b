"""An operator who does to a shop whatever the manual allows, in an order that a seed decides.

Run `python -m tests.simulation.site.administration MACHINES FIRST LAST` for those seeds, or with
one seed for its transcript.
"""

import logging
import random
import shutil
import sys
from collections import Counter
from contextlib import ExitStack, contextmanager
from dataclasses import replace
from functools import partial
from unittest.mock import patch

from ftweb.bridge.backups.restore import restore
from ftweb.bridge.backups.site_restore import read_site
from ftweb.bridge.maintenance import edit, upgrade
from ftweb.errors import AppLoadError, FtwebError
from ftweb.simulation.checks.invariants import Violation
from ftweb.simulation.term.surroundings import surroundings
from ftweb.simulation.term.timetable import DAY
from ftweb.simulation.world.world import World
from tests.simulation.site.machine import migrate
from tests.simulation.site.shop import Receipt, Shop

STEPS = 16

ORDINARY = {
    "stop": 6,
    "start": 9,
    "crash_at_a_point": 2,
    "kill_host": 1,
    "restart_all": 2,
    "cut": 3,
    "repair": 3,
    "let_days_pass": 1,
    "edit_data": 3,
    "deploy": 3,
    "back_up": 2,
    "replace_disk": 2,
}


class Operator:
    """A third of the operators also restore backups, and a quarter use `ftweb continue`."""

    def __init__(self, shop, seed):
        self.shop, self.world, self.draw = shop, shop.world, random.Random(f"operator {seed}")
        self._weights = ORDINARY | {
            "restore": 3 * (self.draw.random() < 1 / 3),
            "go_on_alone": 3 * (self.draw.random() < 1 / 4),
        }
        self._first = shop.machines[0]
        self._latest = self._first.release
        self._backups = []
        self._restored_at, self._restored = 0, set()
        """The last restore, and the rows that it has brought back."""
        self._was_whole = True
        """Since all machines last voted, no disk was lost and no epoch begun."""
        self._continued = self._choices = 0

    def work(self):
        self.shop.open()
        self.back_up()
        for _ in range(STEPS):
            (action,) = self.draw.choices(list(self._weights), list(self._weights.values()))
            getattr(self, action)()
            self.shop.pause(self.draw.choice((20.0, 300.0, 1_500.0, 4_000.0, 8_000.0)))
            if self.shop.is_whole():
                self._was_whole, self.shop.survivor = True, None
        self._bring_all_back()
        self._count_rows()
        self._stop(self.draw.choice(self.shop.machines))
        if len(self.shop.machines) == 2:
            self.go_on_with(self._pick(lambda one: one.process.alive))
        self.shop.wait_for_order()

    def _tell(self, what, machine=None):
        self.world.counts[what] += 1
        self.world.say(f"== {what} {machine.name if machine else ''}")

    def _pick(self, condition=lambda machine: True):
        found = [one for one in self.shop.machines if condition(one)]
        return self.draw.choice(found) if found else None

    # --- machines and cables ------------------------------------------------------------------

    def stop(self):
        if machine := self._pick(lambda one: one.process.alive):
            self._stop(machine)

    def _stop(self, machine):
        self._tell("stop", machine)
        if machine.is_serving and self.draw.random() < 0.5:
            machine.process.do(machine.host.child._supervisor.retire)
            self.shop.pause(self.draw.choice((50.0, 1_000.0)))
        machine.crash()

    def start(self):
        if machine := self._pick(lambda one: not one.process.alive):
            self._start(machine)

    def _start(self, machine):
        if machine is self._first and not machine.has_app:
            saved = machine.read_saved()
            machine.has_app = saved is not None and machine.device in saved.lineage.bridges
        if machine.has_app:
            machine.release = self._latest
        self._tell("start", machine)
        try:
            machine.start()
        except AppLoadError:
            machine.disk.close()
            if read_site(machine.folder):
                raise

    def crash_at_a_point(self):
        if machine := self._pick(lambda one: one.process.alive):
            point = self.draw.choice(("save", "saved", "send", "applied", "left", "arrive"))
            self._tell("crash at a point", machine)
            machine.process.doom(point, self.draw.choice((1, 1, 2, 5)))

    def kill_host(self):
        if machine := self._pick(lambda one: one.is_serving):
            self._tell("kill of a host", machine)
            machine.host.child.crash()

    def restart_all(self):
        machines = self.shop.machines
        for machine in self.draw.sample(machines, len(machines)):
            self._stop(machine)
            self.shop.pause(self.draw.choice((0.0, 2_000.0)))
        if self.draw.random() < 0.5:
            self.let_days_pass()
        for machine in self.draw.sample(machines, len(machines)):
            self._start(machine)
            self.shop.pause(self.draw.choice((0.0, 1_000.0, 17_000.0)))

    def cut(self):
        machine = self._pick()
        self._tell("cut", machine)
        own = [cable for cable in self.shop.cables if machine in cable.ends]
        for cable in self.draw.sample(own, min(len(own), self.draw.choice((1, 2, 2)))):
            cable.way.up.cut = cable.way.down.cut = True

    def repair(self):
        self._tell("repair")
        for cable in self.shop.cables:
            cable.way.repair()

    def let_days_pass(self):
        self._tell("days pass")
        self.world.skipped += self.draw.randint(2, 9) * DAY

    def replace_disk(self):
        """Give a machine an empty disk. It joins again, or gets any backup."""
        machine = self._pick()
        other = self._pick(lambda one: one is not machine and one.is_serving)
        if not (self._was_whole and other):
            return
        self._stop(machine)
        self._was_whole = False
        if self.draw.random() < 0.5:
            self._tell("backup on an empty disk", machine)
            shutil.rmtree(machine.folder)
            restore(self.draw.choice(self._backups), machine.folder)
        else:
            self._tell("empty disk", machine)
            machine.join(other)
        if len(self.shop.machines) == 2:
            if self.draw.random() < 0.5:
                self._start(machine)
            self.go_on_with(other)
        if not machine.process.alive:
            self._start(machine)

    def go_on_with(self, survivor):
        """Use `ftweb continue`, since the other of two is gone for good. That may cost no row."""
        shop = self.shop
        survivor.process.spare()
        shop.pause(4_000.0)
        self._tell("continue after a loss", survivor)
        shop.survivor, shop.has_lost_machine = survivor, True

        def has_gone_on():
            survivor.process.do(survivor.relay.life.stop_waiting)
            return survivor.relay.reach.has_quorum()

        shop.wait("survivor that goes on", has_gone_on)

    # --- data and code ------------------------------------------------------------------------

    def edit_data(self):
        """Stop the first machine, wait, and create an admin as `ftweb database run` would."""
        machine, name = self._first, f"admin-{self.world.now:.0f}"
        if not machine.has_app:
            return
        self._stop(machine)
        self.shop.pause(self.draw.choice((0.0, 4_000.0)))
        if not read_site(machine.folder):
            return
        machine.is_editing, machine.release = True, self._latest
        self._tell("data command", machine)
        machine.start()

        def add_admin(disk):
            disk.put(name, b"x" * self.draw.choice((1, 200_000)))
            return disk

        async def run_command():
            try:
                await machine.editor.edit_disk(add_admin)
                is_final = not machine.replica.machine.lineage.provisional
                self.shop.confirm(name, machine, is_final=is_final)
                self._tell("data command done")
            except FtwebError:
                self._tell("data command refused")
            self.world.after(0, machine.crash)

        machine.spawn(run_command())
        if self.draw.random() < 0.3:
            self.shop.pause(self.draw.uniform(0.0, 2_000.0))
            self.draw.choice((self.cut, self.stop))()
        self.shop.wait("end of the command", lambda: not machine.process.alive)
        self._start(machine)

    def deploy(self, *, may_fail=True):
        is_broken = may_fail and self.draw.random() < 0.3
        is_calm = self._is_calm()
        self._latest = release = replace(
            self._latest,
            number=self._latest.number + 1,
            version=self._latest.version + (self.draw.random() < 0.3),
            is_broken=is_broken,
        )
        self._tell("broken deploy" if is_broken else "deploy")
        self._stop(self._first)
        self._start(self._first)
        if is_broken and is_calm:
            self.shop.pause(10_000.0)
            self.shop.wait_for_order()
            if (tries := self.shop.failed_migrations[release.bundle]) != 1:
                raise Violation("tried once", f"a migration has failed {tries} times")

    def _is_calm(self):
        """Return whether nothing is amiss, and cancel the crashes that are planned if so."""
        shop = self.shop
        has_code = (
            all(not one.relay.has_other_code for one in shop.machines) and self._first.has_app
        )
        is_calm = shop.is_whole() and has_code and not any(one.way.up.cut for one in shop.cables)
        for machine in shop.machines * is_calm:
            machine.spare()
        return is_calm

    def back_up(self):
        machine = self._pick(lambda one: one.process.alive and read_site(one.folder))
        if machine:
            self._tell("backup", machine)
            file = self.shop.root / f"backup-{len(self._backups)}.zip"
            machine.back_up(file)
            self._backups.append(file)

    def restore(self):
        """Go back to any backup on any machine, with the others stopped or running."""
        machine = self._pick()
        for one in self.shop.machines if self.draw.random() < 0.5 else [machine]:
            self._stop(one)
        if not read_site(machine.folder):
            return
        self._tell("restore", machine)
        self.shop.is_overruled, self._was_whole = True, False
        restore(self.draw.choice(self._backups), machine.folder)
        saved = machine.read_saved()
        self._restored_at, self._restored = saved.lineage.work.restored_at, set(list_rows(saved))
        if self.draw.random() < 0.7:
            self._start(machine)

    def go_on_alone(self):
        machine = self._pick(lambda one: one.is_serving and not one.relay.reach.has_quorum())
        if machine and machine.replica.epoch:
            self._tell("continue", machine)
            self.shop.is_overruled, self._was_whole = True, False
            self._continued += 1
            machine.process.do(machine.relay.life.stop_waiting)

    # --- the end ------------------------------------------------------------------------------

    def _bring_all_back(self):
        shop = self.shop
        self.repair()
        if self._latest.is_broken:
            self.deploy(may_fail=False)

        def is_well():
            for machine in shop.machines:
                machine.process.spare()
                if not machine.process.alive:
                    self._start(machine)
            self._answer_conflicts()
            return shop.is_whole()

        shop.wait("whole site", is_well)
        if not self._first.has_app:
            self._stop(self._first)
            self._start(self._first)
        shop.wait(
            "latest code on all machines",
            lambda: (
                shop.is_whole()
                and all(one.release == self._latest for one in shop.machines)
                and not any(one.relay.has_other_code for one in shop.machines)
            ),
        )
        shop.wait_for_order()

    def _answer_conflicts(self):
        """Choose between two histories, which only `ftweb continue` may have made."""
        asking = [one for one in self.shop.machines if one.running and one.relay.life.conflicts]
        if asking and not self._continued:
            raise Violation("one history", f"a person is asked; {self.shop.describe()}")
        for kept in [one for one in asking if one.relay.reach.has_quorum()][:1]:
            self._choices += 1
            for other in asking:
                other.relay.life.decide(keep=kept.replica.epoch, drop=other.replica.epoch)

    def _count_rows(self):
        live = max(
            (one.replica.machine for one in self.shop.machines), key=lambda one: one.applied_index
        )
        rows = Counter(list_rows(live))
        if doubled := [name for name, times in rows.items() if times > 1]:
            raise Violation("exactly once", f"{doubled} are there twice")
        if live.lineage.work.restored_at != self._restored_at:
            raise Violation("restore", "the last restore was undone")
        receipts = dict.fromkeys(self._restored, Receipt(self._restored_at, True))
        for name, receipt in (self.shop.receipts | receipts).items():
            if receipt.restored_at != self._restored_at:
                if name in rows and not self._continued:
                    raise Violation("restore", f"{name} has come back after a restore")
            elif name not in rows:
                # After `continue`, only a majority's word holds, until a person chooses a side.
                if not self._continued or (receipt.has_majority and not self._choices):
                    raise Violation("nothing lost", f"{name} was confirmed, and is gone")
                self.world.counts["rows given up after continue"] += 1
        self.world.counts["confirmed rows"] += len(self.shop.receipts)


def list_rows(machine):
    admins = (name for name in machine.disk.files if name.startswith("admin"))
    return [*machine.state["orders"], *admins]


@contextmanager
def make_shop(seed, *, machines, narrate=None):
    world = World(seed, narrate=narrate)
    with ExitStack() as stack:
        root = stack.enter_context(surroundings(world, seed))
        entries = random.Random(seed).choice((10, 60, 1_000))
        shop = Shop(world, root, machines=machines, compact_entries=entries)
        stack.enter_context(patch.object(upgrade, "uses_disk", lambda app_dir: True))
        for module in (upgrade, edit):
            stand_in = partial(migrate, shop.failed_migrations)
            stack.enter_context(patch.object(module, "run_migrations", stand_in))
        for machine in shop.machines:
            stack.callback(machine.crash)
        yield shop


def run_seed(seed, *, machines, narrate=None):
    """Play one operator, and return what was counted. Raise `Violation` if a promise is broken."""
    with make_shop(seed, machines=machines, narrate=narrate) as shop:
        Operator(shop, seed).work()
    return shop.world.counts


def main(machines, first, last=None):
    if last is None:
        logging.basicConfig(level=logging.INFO, stream=sys.stdout)
        run_seed(int(first), machines=int(machines), narrate=print)
        return
    logging.disable()
    total = Counter()
    for seed in range(int(first), int(last) + 1):
        try:
            total += run_seed(seed, machines=int(machines))
        except Exception as error:
            total["violations"] += 1
            print(seed, type(error).__name__, error, flush=True)
    print(dict(sorted(total.items())))


if __name__ == "__main__":
    main(*sys.argv[1:])
