"""Forks the children that run an app's code from Pythons that have imported ftweb already.

The imports are most of what a check, a migration or a native host costs. ftweb starts
``child_relay.py`` in a child's place, which sends its command, directory, variables, limits and
standard streams here. The first process passes that on to a *server*, which has imported what such
a child imports before it reads anything, and no more. ``test_child_server.py`` compares the two.

Unlike a real child, a fork has another parent than the bridge.
"""

import contextlib
import functools
import gc
import importlib
import itertools
import marshal
import os
import resource
import runpy
import select
import signal
import socket
import subprocess
import sys
import threading

ENTRY = "ftweb.bridge.base.app_child"

READ_AT_START = ("PYTHON", "LANG", "LC_", "TZ")
"""A fork cannot change what Python has made of these variables, so each choice has its servers."""


def _dispatch(listener, seconds_file):
    """Pass each request to its server, until standard input ends. The servers end with this one."""
    while sys.stdin not in select.select([sys.stdin, listener], [], [])[0]:
        with listener.accept()[0] as link, contextlib.suppress(OSError, ValueError, EOFError):
            size = link.recv(8, socket.MSG_WAITALL)
            request = link.recv(int(size), socket.MSG_WAITALL)
            command, _, env, _ = marshal.loads(request)
            module = command[command.index(ENTRY) + 1]
            fixed = frozenset(item for item in env.items() if item[0].startswith(READ_AT_START))
            turn = next(_get_turns(module, fixed))
            server = _start_server(module, fixed, turn, seconds_file)
            socket.send_fds(server, [size], [link.fileno()])
            server.sendall(request)


@functools.cache
def _get_turns(_module, _variables):
    """A fork has its server's hash seed, but the next child should meet another order of sets."""
    return itertools.cycle(range(2))


@functools.cache
def _start_server(module, variables, _turn, seconds_file):
    ours, theirs = socket.socketpair()
    with theirs:
        command = [sys.executable, "-P", __file__, seconds_file, module]
        subprocess.Popen(command, stdin=theirs, env=dict(variables))
    return ours


def _serve():
    """Fork for each request. Return only in a fork, with the relay's link and the request."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # leaves no zombies
    with socket.socket(fileno=os.dup(0)) as requests:
        while (head := socket.recv_fds(requests, 8, 1))[1]:
            size, (link,) = head[:2]
            request = requests.recv(int(size), socket.MSG_WAITALL)
            if not os.fork():
                signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                return socket.socket(fileno=link), marshal.loads(request)
            os.close(link)
    os._exit(0)


def _fork_child(link, seconds_file):
    """Return only in the child, which has the relay's standard streams."""
    with link:
        link.sendall(b".")
        streams = socket.recv_fds(link, 1, 3)[1]
        if not streams:
            os._exit(0)
        pid = os.fork()
        for standard, descriptor in enumerate(streams):
            if not pid:
                os.dup2(descriptor, standard)
            os.close(descriptor)
        if pid:
            _report_end(pid, link, seconds_file)


def _report_end(pid, link, seconds_file):
    """Tell the relay the child's status. If the relay is killed first, so is the child."""

    def follow_relay():
        with contextlib.suppress(OSError):
            link.recv(1)
            os.kill(pid, signal.SIGKILL)

    threading.Thread(target=follow_relay, daemon=True).start()
    status = os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
    with contextlib.suppress(OSError):
        with open(seconds_file, "a", encoding="ascii") as file:  # noqa: PTH123
            file.write(f"{sum(os.times()[:4])}\n")
        link.sendall(b"%d" % status)
    os._exit(0)


def _run_children(seconds_file, module):
    del sys.modules["gc"], sys.modules["resource"]  # a real child may not have imported them
    runpy.run_module(ENTRY)
    importlib.import_module(module)
    of_a_child = set(sys.modules)
    gc.freeze()  # or each fork's collector would copy all pages
    link, (command, cwd, env, limits) = _serve()
    _fork_child(link, seconds_file)
    for name in sys.modules.keys() - of_a_child:
        del sys.modules[name]
    os.chdir(cwd)
    os.environ.clear()
    os.environ.update(env)
    for which, limit in limits.items():
        resource.setrlimit(which, limit)
    sys.orig_argv[:], sys.argv[1:] = command, command[command.index(ENTRY) + 1 :]
    runpy.run_module(ENTRY, run_name="__main__", alter_sys=True)


if __name__ == "__main__":
    if sys.argv[2].isdigit():
        _dispatch(socket.socket(fileno=int(sys.argv[2])), sys.argv[1])
    else:
        _run_children(*sys.argv[1:])
