"""A forked child is like one that starts from nothing, so other tests can rely on it."""

import contextlib
import json
import signal

import pytest

from ftweb.bridge.base.app_process import JobProcess, UnfinishedJobError, run_app_job
from ftweb.flyweb.prepare import DeclarationsJob
from tests.cli.conftest import SECONDS
from tests.cli.fork_server import FORKED_CHILDREN
from tests.cli.test_native import Site, has_ended, until

DESCRIBES_PROCESS = """
import json, os, sys

modules = sorted(sys.modules)
signal, threading = sys.modules["signal"], sys.modules["threading"]
streams = sys.stdin, sys.stdout, sys.stderr
process = {
    "modules": modules,
    "path": [one.replace(os.getcwd(), "") for one in sys.path],
    "python": [repr(sys.flags), sys.warnoptions, sys.orig_argv[:6], sys.argv[:3]],
    "variables": {name: value for name, value in os.environ.items() if name != "TMPDIR"},
    "streams": [(one.encoding, one.errors, one.write_through) for one in streams],
    "descriptors": len(os.listdir("/dev/fd")),
    "threads": threading.active_count(),
    "signals": [repr(signal.getsignal(one)) for one in (signal.SIGCHLD, signal.SIGTERM)],
}
with open(os.environ["FTWEB_LOG"], "a") as log:
    print(json.dumps([os.getppid(), process]), file=log)

def app(environ, start_response):
    start_response("200 OK", [])
    return [b"1"]
"""


def test_an_app_sees_the_same_in_a_fork(ftweb, tmp_path):
    (ftweb.home / "blog.py").write_text(DESCRIBES_PROCESS)
    log, seen = tmp_path / "log", []
    for ftweb.forks_children in (False, True):
        data = tmp_path / f"data {ftweb.forks_children}"
        options = ("--database", "blog.db", "--data", data)
        site = Site(ftweb, "run", "blog:app", *options, FTWEB_LOG=str(log))
        ftweb.stop(site.process)
        parents, processes = zip(*map(json.loads, log.read_text().splitlines()), strict=True)
        log.unlink()
        assert {one != site.process.pid for one in parents} == {ftweb.forks_children}
        assert {one["python"][3][1] for one in processes} == set(FORKED_CHILDREN)
        seen.append(processes)
    for real, forked in zip(*seen, strict=True):
        assert set(forked.pop("modules")) == set(real.pop("modules"))
        assert forked == real


@pytest.mark.usefixtures("forked_children")
@pytest.mark.parametrize(
    "end, status", [("os._exit(3)", 3), ("os.kill(os.getpid(), 15)", -signal.SIGTERM)]
)
def test_its_status_and_its_output_arrive(make_app, end, status):
    with pytest.raises(UnfinishedJobError) as caught:
        run_app_job(make_app(f"import os\nprint('bye')\n{end}"), DeclarationsJob(), timeout=SECONDS)
    assert (caught.value.status, caught.value.last_words) == (status, "bye")


@pytest.mark.usefixtures("forked_children")
def test_it_ends_when_its_parent_kills_it(make_app, tmp_path):
    noted = tmp_path / "pid"
    app = make_app(f"import os, time\nos.symlink(str(os.getpid()), {str(noted)!r})\ntime.sleep(99)")
    with contextlib.closing(JobProcess(app, DeclarationsJob(), tmp_path)):
        until(noted.is_symlink)
    until(lambda: has_ended(int(noted.readlink().name)))
