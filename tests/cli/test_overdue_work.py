"""Background work of an app on three machines: real processes, and no browser."""

import os
import shutil
import signal
import socket
from collections import Counter
from pathlib import Path

from tests.cli.conftest import SECONDS
from tests.cli.test_native import Site, until

LOOPS = ("loop", "mail", "sched", "asyncio", "timer", "pool-a", "pool-b", "queue-a", "queue-b")
LOOPS += ("second",)


def test_a_fee_is_billed_once_and_workers_go_on_at_each_takeover(ftweb, tmp_path_factory):
    clock, expected = tmp_path_factory.mktemp("clock"), Counter({("start", 0): 1})

    def count_fees():
        return Counter(map(tuple, site("fees")))

    def list_jobs(pid, step):
        return {path.name.split()[2] for path in clock.glob(f"{pid} {step} *")}

    def begin_day(day, *more):
        until(lambda: site.health()["standbys"] == 2)
        (clock / f"day{day}").touch()
        expected.update({(job, day): 2 for job in (*LOOPS, *more)})
        until(lambda: count_fees() >= expected)
        assert count_fees() == expected
        assert mail.recv(99).decode() == f"receipt {day}"
        until(lambda: len(list(clock.glob(f"* submitted {day}"))) == 3)
        for path in clock.glob(f"* submitted {day}"):
            pid = path.name.split()[0]
            until(lambda pid=pid: list_jobs(pid, "due") >= {*LOOPS[:4], *more})

    def take_over(letter):
        """Kill the host with a letter unsent, and wait for the next one to work off its backlog."""
        (clock / f"slow{(pid := site('pid'))}").touch()
        site("post", letter)
        os.kill(pid, signal.SIGKILL)
        pid = until(lambda: (answer := site.request("pid")).is_success and answer.json())
        assert mail.recv(99).decode() == letter
        until(lambda: site("letters").count([pid]) == 2)
        until(lambda: list_jobs(pid, "ran") >= set(LOOPS))
        assert count_fees() == expected

    shutil.copy(Path(__file__).parent / "apps" / "threaded" / "billing.py", ftweb.home)
    with socket.socket(type=socket.SOCK_DGRAM) as mail:
        mail.bind(("127.0.0.1", 0))
        mail.settimeout(SECONDS)
        (clock / "port").write_text(str(mail.getsockname()[1]))
        options = ("--database", "fees.db", "--env", f"CLOCK={clock}")
        site = Site(ftweb, "run", "billing:wsgi", *options)
        until(lambda: count_fees() == expected)
        for name in ("second", "third"):
            Site(ftweb, "bridge", site.info["presenter_url"], "--data", name)
        begin_day(1, "once")
        take_over("invitation")
        begin_day(2)
        take_over("reminder")
        begin_day(3)


def test_a_dry_run_reaches_the_outside_in_no_way(ftweb, tmp_path_factory):
    clock = tmp_path_factory.mktemp("clock")
    ways = ("new socket", "earlier socket", "process", "thread", "pool", "queue")

    def check_day(day):
        (clock / "go").write_text(day)
        assert {mail.recv(99).decode() for _ in ways} == {f"{way} {day}" for way in ways}

    shutil.copy(Path(__file__).parent / "apps" / "threaded" / "mailing.py", ftweb.home)
    with socket.socket(type=socket.SOCK_DGRAM) as mail:
        mail.bind(("127.0.0.1", 0))
        mail.settimeout(SECONDS)
        (clock / "port").write_text(str(mail.getsockname()[1]))
        (clock / "go").touch()
        options = ("--database", "mail.db", "--env", f"CLOCK={clock}")
        site = Site(ftweb, "run", "mailing:wsgi", *options)
        Site(ftweb, "bridge", site.info["presenter_url"], "--data", "second")
        until(site.has_standby)
        check_day("Monday")
        on_host = clock / f"waits {site('pid')}"
        until(lambda: set(clock.glob("waits *")) - {on_host})
        until((clock / f"live {site('pid')} Monday").exists)
        (clock / "go").write_text("")  # or the restarted process would do that day again
        site.end_host()
        until(lambda: len(list(clock.glob("live * Monday"))) == 2)
        check_day("Tuesday")
