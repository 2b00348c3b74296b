"""Runs the ``ftweb`` command in a fork of a Python that has imported it already.

The imports are half of what a command costs, and the tests start about a thousand. Each fork is a
process of its own, with the test's directory and variables, and ends as any Python does. Commands
in browser tests, behind a prefix or at a terminal start from nothing.

The children in which a command runs an app are forks too (``child_server.py``).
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
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

from ftweb.bridge import native_host
from ftweb.bridge.base import app_process

PRELOADED = (
    *(f"ftweb.cli.serve.{name}" for name in ("run", "bridge", "dev", "rescue")),
    *("ftweb.cli.data.database", "ftweb.cli.checks.packages", "ftweb.cli.checks.withheld"),
    *("ftweb.cli.commands", "ftweb.cli.remembered_options", "uvicorn.lifespan.off"),
    *("cryptography.hazmat.backends.openssl", "encodings.idna", "importlib.resources"),
)

FORKED_CHILDREN = ("ftweb.cli.checks.check", "ftweb.flyweb.prepare", "ftweb.native.host")
"""The modules of checks, migrations and native hosts. Other children are rare."""

READ_AT_START = ("PYTHON", "LANG", "LC_", "TZ")
"""A fork cannot change what Python has made of these variables, so each choice has its servers."""


_TURNS = itertools.cycle(range(2))
"""A fork has its server's hash seed, but a restart should meet another order of sets."""

_CHILDRENS_SECONDS = []
"""The file in which the children's server notes them, once that runs."""


def fork_command(arguments, *, cwd, env, forks_children=True):
    """Start ``ftweb`` with these arguments."""
    fixed = frozenset(item for item in env.items() if item[0].startswith(READ_AT_START))
    server = _start_server(fixed, next(_TURNS))
    children = start_child_server() if forks_children else None
    return ForkedCommand(server, list(map(str, arguments)), cwd, env, children)


@functools.cache
def start_child_server():
    """Return its address. It ends with this process."""
    folder = Path(tempfile.mkdtemp(prefix="forks-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    seconds = (folder / "seconds").open("a+", encoding="ascii")
    atexit.register(seconds.close)
    _CHILDRENS_SECONDS.append(seconds)
    with socket.socket(socket.AF_UNIX) as listener:
        listener.bind(address := str(folder / "socket"))
        listener.listen()
        script = Path(__file__).with_name("child_server.py")
        server = subprocess.Popen(
            [sys.executable, "-I", "-S", script, seconds.name, str(listener.fileno())],
            pass_fds=[listener.fileno()],
            stdin=subprocess.PIPE,
            stdout=subprocess.DEVNULL,
            stderr=subprocess.DEVNULL,
        )
    atexit.register(server.communicate)
    return address


def fork_children(address, replace=setattr):
    """Have this process get an app's children from the server at an address."""
    make_real_command = app_process.make_child_command
    relay = [sys.executable, "-I", "-S", str(Path(__file__).with_name("child_relay.py")), address]

    def make_command(module, *arguments, venv=None):
        command = make_real_command(module, *arguments, venv=venv)
        return relay + command if module in FORKED_CHILDREN and venv is None else command

    for user in (app_process, native_host):
        replace(user, "make_child_command", make_command)


def count_childrens_seconds():
    """Add the time of the forked children that have ended since the last call."""
    for file in _CHILDRENS_SECONDS:
        ForkedCommand.processor_seconds += sum(map(float, file.read().split()))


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

    def __init__(self, server, arguments, cwd, env, children):
        self.args, self.returncode = arguments, None
        (out, err), far_ends = zip(os.pipe(), os.pipe(), strict=True)
        ours, theirs = socket.socketpair()
        with ours, theirs:
            socket.send_fds(server, [b"."], [theirs.fileno(), *far_ends])
            self._link = ours.makefile("rwb", buffering=0)
            ours.sendall(pickle.dumps((arguments, cwd, env, children)))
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
            count_childrens_seconds()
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
        arguments, cwd, env, children = pickle.load(request)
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
    if children:
        fork_children(children)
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
