"""Runs the ``ftweb`` command in a fork of a Python that has imported it already.

The imports are half of what a command costs, and the tests start about a thousand. Each fork is a
process of its own, with the test's directory and variables, and ends as any Python does. Commands
in browser tests, behind a prefix or at a terminal start from nothing.
"""

import atexit
import contextlib
import functools
import gc
import importlib
import itertools
import os
import pickle
import runpy
import select
import signal
import socket
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor, wait

PRELOADED = (
    *(f"ftweb.cli.serve.{name}" for name in ("run", "bridge", "dev", "rescue")),
    *("ftweb.cli.data.database", "ftweb.cli.checks.packages"),
)

READ_AT_START = ("PYTHON", "LANG", "LC_", "TZ")
"""A fork cannot change what Python has made of these variables, so each choice has its servers."""


_TURNS = itertools.cycle(range(2))
"""A fork has its server's hash seed, but a restart should meet another order of sets."""


def fork_command(arguments, *, cwd, env):
    """Start ``ftweb`` with these arguments."""
    fixed = frozenset(item for item in env.items() if item[0].startswith(READ_AT_START))
    return ForkedCommand(_start_server(fixed, next(_TURNS)), list(map(str, arguments)), cwd, env)


@functools.cache
def _start_server(variables, _turn):
    """Return a server's socket. The server ends when that is closed."""
    ours, theirs = socket.socketpair()
    with theirs:
        pipes = {"stdin": theirs, "stdout": subprocess.PIPE, "stderr": subprocess.PIPE}
        server = subprocess.Popen([sys.executable, "-P", __file__], env=dict(variables), **pipes)
    assert server.stdout.readline(), server.communicate()[1].decode()
    atexit.register(server.communicate)
    atexit.register(ours.close)
    return ours


class ForkedCommand:
    """Has what the tests use of ``subprocess.Popen``, with text from stdout and stderr."""

    processor_seconds = 0.0
    """Of all that have ended. ``os.times`` lacks them, since they are not this one's children."""

    def __init__(self, server, arguments, cwd, env):
        self.args, self.returncode = arguments, None
        (out, err), far_ends = zip(os.pipe(), os.pipe(), strict=True)
        ours, theirs = socket.socketpair()
        with ours, theirs:
            socket.send_fds(server, [b"."], [theirs.fileno(), *far_ends])
            self._link = ours.makefile("rwb", buffering=0)
            ours.sendall(pickle.dumps((arguments, cwd, env)))
        for descriptor in far_ends:
            os.close(descriptor)
        self.stdout, self.stderr = (os.fdopen(one, encoding="utf-8") for one in (out, err))
        self.pid = int(self._link.readline())
        self._outputs = []

    def poll(self):
        with contextlib.suppress(subprocess.TimeoutExpired):
            self.wait(0)
        return self.returncode

    def wait(self, timeout=None):
        if self.returncode is None:
            if not select.select([self._link], [], [], timeout)[0]:
                raise subprocess.TimeoutExpired(self.args, timeout)
            with self._link:
                status, seconds = self._link.readline().split()
            self.returncode = int(status)
            ForkedCommand.processor_seconds += float(seconds)
        return self.returncode

    def communicate(self, timeout=None):
        if not self._outputs:
            pool = ThreadPoolExecutor()
            self._outputs = [pool.submit(_read_to_end, one) for one in (self.stdout, self.stderr)]
            pool.shutdown(wait=False)
        if wait(self._outputs, timeout).not_done:
            raise subprocess.TimeoutExpired(self.args, timeout)
        self.wait(timeout)
        return tuple(output.result() for output in self._outputs)

    def send_signal(self, number):
        if self.returncode is None:
            with contextlib.suppress(ProcessLookupError):
                os.kill(self.pid, number)

    def terminate(self):
        self.send_signal(signal.SIGTERM)

    def kill(self):
        self.send_signal(signal.SIGKILL)


def _read_to_end(output):
    if output.closed:
        return ""
    with output:
        return output.read()


def _serve():
    """Fork for each request. Return only in a command's process, with its arguments."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # leaves no zombies
    with socket.socket(fileno=os.dup(0)) as requests:
        while descriptors := socket.recv_fds(requests, 1, 3)[1]:
            if not os.fork():
                break
            for descriptor in descriptors:
                os.close(descriptor)
        else:
            os._exit(0)
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    return _fork_command(*descriptors)


def _fork_command(link, out, err):
    """Only a parent learns a process's status, so this one stays to report it."""
    with socket.socket(fileno=link) as test, test.makefile("rb") as request:
        arguments, cwd, env = pickle.load(request)
        if pid := os.fork():
            os.close(out)
            os.close(err)
            with contextlib.suppress(OSError):
                test.sendall(b"%d\n" % pid)
                status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
                test.sendall(b"%d %f\n" % (status, sum(os.times()[:4])))
            os._exit(0)
    for standard, descriptor in enumerate((os.open(os.devnull, os.O_RDONLY), out, err)):
        os.dup2(descriptor, standard)
        os.close(descriptor)
    os.chdir(cwd)
    os.environ.clear()
    os.environ.update(env)
    return arguments


if __name__ == "__main__":
    for module in PRELOADED:
        importlib.import_module(module)
    gc.freeze()  # or each fork's collector would copy all pages
    print("ready", flush=True)
    sys.argv[1:] = _serve()
    sys.orig_argv[1:] = ["-m", "ftweb", *sys.argv[1:]]
    sys.path.insert(0, os.getcwd())  # noqa: PTH109 (as "python -m" does)
    runpy.run_module("ftweb", run_name="__main__", alter_sys=True)
