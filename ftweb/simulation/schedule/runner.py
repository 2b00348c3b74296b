"""Runs many schedules in several processes, and sums up the results.

With no violation in n schedules, the chance of one is below 3/n with 95 % confidence (the rule of
three); with k violations the bound is that of a Poisson count. This applies to schedules as they
are drawn here, not to classrooms.
"""

from __future__ import annotations

import gc
import hashlib
import itertools
import logging
import math
import multiprocessing
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ProcessPoolExecutor, wait
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path
from typing import Any, Final

from ftweb.simulation.checks.authors_app import AuthorsApp
from ftweb.simulation.checks.workload import App, Workload
from ftweb.simulation.schedule.long_sleep import draw_long_sleep
from ftweb.simulation.schedule.native import draw_native
from ftweb.simulation.schedule.plan import Plan, draw_apart, draw_cut_off, draw_plan, with_rest
from ftweb.simulation.schedule.rough import draw_failover
from ftweb.simulation.schedule.run import Result, run
from ftweb.simulation.schedule.sleep import draw_sleep
from ftweb.simulation.schedule.whole_class import draw_whole_class

CHUNK: Final = 10
"""Schedules that a process is given at a time."""

ENOUGH_VOTES: Final = 50

type RunChunk = Callable[[Sequence[int]], list[tuple[Result, float]]]


@dataclass(kw_only=True, slots=True)
class Totals:
    """The combined results of many schedules.

    Attributes:
        violations: the results that have one, in the order of their seeds.
        with_votes: schedules that acknowledged ``ENOUGH_VOTES`` votes.
        with_host_change: schedules in which the host changed.
        with_five_nodes: schedules in which at least five replicas took part.
        cpu_seconds: the total across all processes.
        errors: how often each error code answered a request.
        examples: for each of these codes, the lowest seed that has it and its first message.
    """

    schedules: int = 0
    violations: list[Result] = field(default_factory=list)
    votes: int = 0
    with_votes: int = 0
    host_changes: int = 0
    with_host_change: int = 0
    with_five_nodes: int = 0
    events: int = 0
    virtual_seconds: float = 0.0
    cpu_seconds: float = 0.0
    counts: Counter[str] = field(default_factory=Counter)
    errors: Counter[str] = field(default_factory=Counter)
    examples: dict[str, tuple[int, str]] = field(default_factory=dict)
    _digests: dict[int, str] = field(default_factory=dict)

    def add(self, result: Result, cpu_seconds: float) -> None:
        self.schedules += 1
        self.votes += result.votes
        self.with_votes += result.votes >= ENOUGH_VOTES
        self.host_changes += result.host_changes
        self.with_host_change += result.host_changes > 0
        self.with_five_nodes += result.nodes >= 5
        self.events += result.events
        self.virtual_seconds += result.seconds
        self.cpu_seconds += cpu_seconds
        self.counts.update(result.counts)
        self.errors.update(result.errors)
        for code, message in result.examples.items():
            example = (result.seed, message)
            self.examples[code] = min(self.examples.get(code, example), example)
        self._digests[result.seed] = result.digest
        if result.violation is not None:
            self.violations.append(result)
            self.violations.sort(key=lambda found: found.seed)

    @property
    def bound(self) -> float:
        """The 95 % upper confidence bound on the share of schedules with a violation."""
        if not self.schedules:
            return 1.0
        return min(1.0, upper_bound(len(self.violations)) / self.schedules)

    @property
    def digest(self) -> str:
        """A hash of all traces in seed order. Two runs are identical if their digests are."""
        digests = "".join(digest for _, digest in sorted(self._digests.items()))
        return hashlib.blake2b(digests.encode(), digest_size=16).hexdigest()

    def to_json(self) -> dict[str, Any]:
        """For ``--json``."""
        return {
            "schedules": self.schedules,
            "violations": [
                {
                    "seed": result.seed,
                    "invariant": result.violation.invariant,
                    "what": result.violation.what,
                    "digest": result.digest,
                }
                for result in self.violations
                if result.violation is not None
            ],
            "bound_95": self.bound,
            "digest": self.digest,
            "votes_acknowledged": self.votes,
            "schedules_with_50_votes": self.with_votes,
            "schedules_with_5_nodes": self.with_five_nodes,
            "host_changes": self.host_changes,
            "schedules_with_host_change": self.with_host_change,
            "events": self.events,
            "virtual_seconds": round(self.virtual_seconds, 1),
            "cpu_seconds": round(self.cpu_seconds, 2),
            "schedules_per_cpu_second": round(self.schedules / max(self.cpu_seconds, 1e-9), 1),
            "errors": {
                code: {"count": count, "example": self.examples[code][1]}
                for code, count in sorted(self.errors.items())
            },
            "counts": dict(sorted(self.counts.items())),
        }


def upper_bound(count: int) -> float:
    """The mean of a Poisson distribution that gives ``count`` or fewer with 5 % chance."""
    low, high = float(count), count + 10 * math.sqrt(count + 1)
    for _ in range(60):
        mean = (low + high) / 2
        chance = sum(
            math.exp(-mean + number * math.log(mean) - math.lgamma(number + 1))
            for number in range(count + 1)
        )
        low, high = (mean, high) if chance > 0.05 else (low, mean)
    return high


def load_app(directory: Path | None) -> App:
    """The app to be simulated: an author's, or the built-in workload."""
    return Workload() if directory is None else AuthorsApp(directory)


def plan_for(
    seed: int,
    app: App,
    *,
    sleeping: bool = False,
    timed: bool = False,
    failover: bool = False,
    whole_class: bool = False,
    native: bool = False,
) -> Plan:
    """The plan of a seed.

    An author's app always has a presenter. It has no liar or forger, whose requests could change
    the state without appearing in the history. One schedule in ten is a sleeping class. If the app
    continues without a quorum, two more in ten split the class and merge it again. The
    built-in app has the same mix if it is ``timed``; otherwise two in ten are about ``failover``,
    and one in twenty has ``native`` hosts. A quarter of its ``sleeping`` classes sleep long.
    """
    built_in = isinstance(app, Workload)
    if built_in and whole_class:
        return draw_whole_class(seed)
    if built_in and (native or (seed % 20 == 17 and not (sleeping or timed or failover))):
        return replace(with_rest(draw_native(seed)), timed=timed)
    if built_in and (failover or (seed % 5 == 3 and not (sleeping or timed))):
        return replace(with_rest(draw_failover(seed)), timed=timed)
    if built_in and sleeping and not timed and seed % 4 == 1:
        return draw_long_sleep(seed)
    if built_in and not timed:
        return with_rest(draw_sleep(seed) if sleeping else draw_plan(seed))
    continues = built_in or app.server().on_quorum_loss == "continue"
    draws = {2: draw_apart, 6: draw_cut_off} if continues else {}
    plan = draw_sleep(seed) if sleeping or seed % 10 == 4 else draws.get(seed % 10, draw_plan)(seed)
    plan = with_rest(plan)
    if built_in:
        return replace(plan, timed=True)
    return replace(
        plan,
        local=max(1, plan.local),
        liar=False,
        trusted=False,
        continues=continues and plan.apart,
        faults=tuple(fault for fault in plan.faults if fault.kind != "forgery"),
    )


def run_seeds(
    seeds: Sequence[int],
    app_dir: Path | None = None,
    sleeping: bool = False,
    timed: bool = False,
    failover: bool = False,
    whole_class: bool = False,
    native: bool = False,
) -> list[tuple[Result, float]]:
    """Run schedules in this process. Return each result with its CPU seconds."""
    app = load_app(app_dir)
    draw = partial(
        plan_for,
        app=app,
        sleeping=sleeping,
        timed=timed,
        failover=failover,
        whole_class=whole_class,
        native=native,
    )
    return run_each(lambda seed: run(draw(seed), app=app), seeds)


def run_each(run_one: Callable[[int], Result], seeds: Sequence[int]) -> list[tuple[Result, float]]:
    """The same for any kind of run."""
    # Simulated crashes and full disks would flood the log.
    before = logging.root.manager.disable
    logging.disable(logging.CRITICAL)
    # A schedule leaves little garbage. Collecting during the run costs a tenth of the time, and so
    # does scanning all modules at each collection.
    collecting = gc.isenabled()
    gc.disable()
    gc.freeze()
    try:
        results = []
        for seed in seeds:
            started = time.process_time()
            result = run_one(seed)
            gc.collect()  # now, so that the next schedule reuses the memory
            results.append((result, time.process_time() - started))
        return results
    finally:
        logging.disable(before)
        gc.unfreeze()
        if collecting:
            gc.enable()


def run_many(
    seeds: range,
    *,
    jobs: int = 1,
    app_dir: Path | None = None,
    sleeping: bool = False,
    timed: bool = False,
    failover: bool = False,
    whole_class: bool = False,
    native: bool = False,
    on_result: Callable[[Result], None] = lambda result: None,
) -> Totals:
    """Run many schedules.

    Args:
        seeds: one schedule each.
        jobs: processes; with one, it all happens in this process.
        app_dir: an author's app.
        sleeping: every schedule is a sleeping class.
        timed: the built-in app has jobs and presence.
        failover: every schedule of the built-in app is about the page's failover.
        whole_class: in every schedule of the built-in app, slow phones lose their laptop.
        native: in every schedule of the built-in app, the bridges run native hosts.
        on_result: called with each result, in no particular order.
    """
    run_chunk = partial(
        run_seeds,
        app_dir=app_dir,
        sleeping=sleeping,
        timed=timed,
        failover=failover,
        whole_class=whole_class,
        native=native,
    )
    return sum_up(run_chunk, seeds, jobs=jobs, on_result=on_result)


def sum_up(
    run_chunk: RunChunk, seeds: range, *, jobs: int, on_result: Callable[[Result], None]
) -> Totals:
    """The same for any kind of run. Other processes get ``run_chunk`` by pickling."""
    summary = Totals()
    for results in _results(run_chunk, seeds, jobs):
        for result, seconds in results:
            summary.add(result, seconds)
            on_result(result)
    return summary


def _results(run_chunk: RunChunk, seeds: range, jobs: int) -> Iterator[list[tuple[Result, float]]]:
    chunks = (seeds[start : start + CHUNK] for start in range(0, len(seeds), CHUNK))
    if jobs == 1:
        for chunk in chunks:
            yield run_chunk(chunk)
        return
    # Spawned, not forked: the caller may have threads, as a progress bar does.
    spawn = multiprocessing.get_context("spawn")
    with ProcessPoolExecutor(max_workers=jobs, mp_context=spawn) as pool:
        # Only a few chunks ahead: a hundred thousand futures would be a lot to hold.
        running: set[Future[list[tuple[Result, float]]]] = {
            pool.submit(run_chunk, chunk) for chunk in itertools.islice(chunks, 2 * jobs)
        }
        while running:
            done, running = wait(running, return_when=FIRST_COMPLETED)
            for future in done:
                for chunk in itertools.islice(chunks, 1):
                    running.add(pool.submit(run_chunk, chunk))
                yield future.result()
