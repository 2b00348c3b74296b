"""``ftweb simulate``: many seeded fault schedules, or one of them with its transcript.

- The report goes to stdout, the progress bar to stderr. The report does not depend on the number
  of processes or on their speed.
- After a violation the status is 1, and the report has the smallest schedule that still shows it,
  with the command that replays it. The status is also 1 if an author's app acknowledged nothing,
  since such a run proves nothing.
"""

from __future__ import annotations

import gc
import json
import logging
import os
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass
from functools import partial
from pathlib import Path
from typing import Any

import click
from rich.console import Console
from rich.progress import BarColumn, MofNCompleteColumn, Progress, TextColumn, TimeRemainingColumn

from ftweb.bridge.base.environment import drop_shell_variables
from ftweb.cli.checks.packages import prepare
from ftweb.cli.terminal import quote_path
from ftweb.simulation.browser import engine
from ftweb.simulation.checks.workload import App
from ftweb.simulation.schedule import shrink
from ftweb.simulation.schedule.campus import Campus
from ftweb.simulation.schedule.plan import Plan
from ftweb.simulation.schedule.run import Result, run
from ftweb.simulation.schedule.runner import Totals, load_app, plan_for, run_many
from ftweb.simulation.term.run import run_term, run_terms, story_of
from ftweb.simulation.term.timetable import draw_timetable

VIOLATED = 1
SHOWN = 10
"""How many violations are listed."""


@dataclass(frozen=True, kw_only=True, slots=True)
class SimulateOptions:
    schedules: int
    seed: int
    jobs: int | None
    app_dir: Path | None
    replay: str | None
    as_json: bool
    sleeping: bool = False
    timed: bool = False
    terms: bool = False
    failover: bool = False
    whole_class: bool = False
    native: bool = False

    def plan_for(self, seed: int, app: App) -> Plan:
        return plan_for(
            seed,
            app,
            sleeping=self.sleeping,
            timed=self.timed,
            failover=self.failover,
            whole_class=self.whole_class,
            native=self.native,
        )


def simulate(options: SimulateOptions) -> int:
    """Run the command; returns the exit status."""
    engine.load()
    if options.app_dir is None:
        return _run_schedules(options)
    prepare(options.app_dir)
    with drop_shell_variables():  # only now, since uv needs them
        return _run_schedules(options)


def _run_schedules(options: SimulateOptions) -> int:
    app = load_app(options.app_dir)  # early, so that errors show before the run
    if options.replay is not None:
        if options.terms:
            return _replay_term(options.replay, options)
        plan = _find_plan(options.replay, app, options)
        return _replay(partial(run, plan, app=app), shrink.to_json(plan), options)
    seeds = range(options.seed, options.seed + options.schedules)
    started = time.monotonic()
    summary = _run_with_progress(seeds, options.jobs or os.cpu_count() or 1, options)
    shrinks = summary.violations and not options.terms
    smallest = _smallest(summary.violations[0], app, options) if shrinks else None
    if options.as_json:
        report: dict[str, Any] = summary.to_json()
        report["seed"] = options.seed
        report["seconds"] = round(time.monotonic() - started, 1)
        if smallest is not None:
            report["smallest"] = json.loads(shrink.to_json(smallest))
        click.echo(json.dumps(report))
    else:
        _print_summary(summary, options, smallest, time.monotonic() - started)
    if options.app_dir is not None and not summary.votes:
        click.secho(
            "No request was acknowledged, so this shows nothing of the app. What its @requests "
            "function asks for, or the answers above, say why.",
            fg="red",
            err=True,
        )
        return VIOLATED
    return VIOLATED if summary.violations else 0


def simulate_campus(bridges: int, clients: int, *, seed: int, as_json: bool) -> int:
    """Run ``--campus``; returns the exit status."""
    campus = Campus(bridges=bridges, clients=clients, seed=seed)
    gc.disable()  # it would walk through millions of objects that stay to the end
    try:
        report = campus.report(progress=lambda line: click.echo(line, err=True))
    finally:
        gc.enable()
    report["cpu_seconds"] = round(time.process_time(), 1)
    if as_json:
        click.echo(json.dumps(report))
    else:
        for name, value in report.items():
            click.echo(f"{name.replace('_', ' '):<22}{'none' if value is None else value}")
    return VIOLATED if report["violation"] else 0


def _run_with_progress(seeds: range, jobs: int, options: SimulateOptions) -> Totals:
    columns = (
        TextColumn("{task.description}"),
        BarColumn(),
        MofNCompleteColumn(),
        TimeRemainingColumn(),
        TextColumn("{task.fields[found]}"),
    )
    found = 0
    with Progress(*columns, console=Console(stderr=True), transient=True) as progress:
        task = progress.add_task("schedules", total=len(seeds), found="no violations")

        def advance(result: Result) -> None:
            nonlocal found
            found += result.violation is not None
            progress.update(
                task, advance=1, found=f"[red]{found} violations" if found else "no violations"
            )

        jobs = min(jobs, max(1, len(seeds) // 10))
        if options.terms:
            return run_terms(seeds, jobs=jobs, on_result=advance)
        return run_many(
            seeds,
            jobs=jobs,
            app_dir=options.app_dir,
            sleeping=options.sleeping,
            timed=options.timed,
            failover=options.failover,
            whole_class=options.whole_class,
            native=options.native,
            on_result=advance,
        )


def _smallest(result: Result, app: App, options: SimulateOptions) -> Plan:
    assert result.violation is not None
    return shrink.shrink(options.plan_for(result.seed, app), result.violation.invariant, app=app)


def _print_summary(
    summary: Totals, options: SimulateOptions, smallest: Plan | None, seconds: float
) -> None:
    share = max(1, summary.schedules) / 100
    click.echo(
        f"{summary.schedules} schedules (seeds {options.seed} to"
        f" {options.seed + summary.schedules - 1}) in {seconds:.1f} s:"
        f" {summary.schedules / max(summary.cpu_seconds, 1e-9):.1f} a second and core"
    )
    click.echo(
        f"violations            {len(summary.violations)}"
        f"   (95 %: at most {summary.bound:.2g} of all schedules)"
    )
    click.echo(
        f"acknowledged          {summary.votes}"
        f"   (requests; {summary.votes / max(1, summary.schedules):.1f} a schedule)"
    )
    click.echo(
        f"host changes          {summary.host_changes}"
        f"   (in {summary.with_host_change / share:.0f} % of the schedules)"
    )
    for code, count in sorted(summary.errors.items(), key=lambda item: (-item[1], item[0])):
        click.echo(f"{code:<20}  {count}   ({summary.examples[code][1]})")
    click.echo(f"digest of all traces  {summary.digest}")
    click.echo("what happened:")
    for kind, count in sorted(summary.counts.items(), key=lambda item: (-item[1], item[0])):
        click.echo(f"  {count:>9}  {kind}")
    for result in summary.violations[:SHOWN]:
        click.secho(f"seed {result.seed}: {result.violation}", fg="red")
    if options.terms and summary.violations:
        seed = summary.violations[0].seed
        click.echo(f"{story_of(seed)}\nAll of it: ftweb simulate --terms --replay {seed}")
    if smallest is not None:
        app = f" --app {quote_path(options.app_dir)}" if options.app_dir else ""
        app += " --sleeping" if options.sleeping else ""
        app += " --timed" if options.timed else ""
        app += " --failover" if options.failover else ""
        app += " --whole-class" if options.whole_class else ""
        app += " --native" if options.native else ""
        click.echo(
            f"Smallest schedule that shows it; as a file, for --replay:\n{shrink.to_json(smallest)}"
        )
        click.echo(f"All of it: ftweb simulate{app} --replay {summary.violations[0].seed}")


def _find_plan(replay: str, app: App, options: SimulateOptions) -> Plan:
    """Get the plan for ``--replay``, which is a seed or the path of a saved plan."""
    if replay.lstrip("-").isdigit():
        return options.plan_for(int(replay), app)
    try:
        return shrink.from_json(Path(replay).read_text(encoding="utf-8"))
    except OSError as error:
        raise click.BadParameter(
            f"{replay} is neither a seed nor a file with a schedule: {error.strerror}.",
            param_hint="--replay",
        ) from error
    except (ValueError, TypeError, KeyError) as error:
        raise click.BadParameter(
            f"{replay} holds no schedule of this version of ftweb: {error}.",
            param_hint="--replay",
        ) from error


def _replay_term(replay: str, options: SimulateOptions) -> int:
    try:
        seed = int(replay)
    except ValueError:
        raise click.BadParameter("With --terms it must be a seed.", param_hint="--replay") from None
    return _replay(partial(run_term, seed), json.dumps(asdict(draw_timetable(seed))), options)


def _replay(run_it: Callable[..., Result], plan_json: str, options: SimulateOptions) -> int:
    logging.disable(logging.CRITICAL)
    try:
        lines: list[str] = []
        result = run_it(narrate=lines.append if options.as_json else click.echo)
    finally:
        logging.disable(logging.NOTSET)
    violation = result.violation
    if options.as_json:
        click.echo(
            json.dumps(
                {
                    "seed": result.seed,
                    "digest": result.digest,
                    "violation": None
                    if violation is None
                    else {"invariant": violation.invariant, "what": violation.what},
                    "votes_acknowledged": result.votes,
                    "host_changes": result.host_changes,
                    "counts": result.counts,
                    "plan": json.loads(plan_json),
                    "transcript": lines,
                }
            )
        )
    else:
        click.echo(f"plan                  {plan_json}")
        click.echo(f"trace digest          {result.digest}")
        click.echo(f"acknowledged          {result.votes}")
        click.echo(f"violation             {violation or 'none'}")
    return VIOLATED if violation is not None else 0
