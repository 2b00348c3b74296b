"""Stands in the place of an app's child, which ``child_server.py`` forks, and ends as that does.

Its arguments are the server's address and the child's command. If no server takes the child, this
runs that command itself, so an error in ftweb's imports is reported as usual. It starts for every
child, and so does without ``socket`` and ``signal``, whose imports would double its cost.
"""

import _signal
import _socket
import marshal
import os
import resource
import sys

LIMITS = (resource.RLIMIT_NOFILE, resource.RLIMIT_FSIZE)
"""Those that a bridge or a test changes, and that a child would inherit."""


def ask_for_child(address, command):
    """Return the link on which the child's status will come, or None if there is no child."""
    link = _socket.socket(_socket.AF_UNIX)
    limits = {which: resource.getrlimit(which) for which in LIMITS}
    standard = b"".join(number.to_bytes(4, sys.byteorder) for number in range(3))
    request = marshal.dumps((command, os.getcwd(), dict(os.environ), limits))  # noqa: PTH109
    try:
        link.connect(address)
        link.sendall(b"%8d%s" % (len(request), request))
        if link.recv(1):
            link.sendmsg([b"."], [(_socket.SOL_SOCKET, _socket.SCM_RIGHTS, standard)])
            return link
    except OSError:
        pass
    link.close()
    return None


def main(address, *command):
    if (link := ask_for_child(address, command)) is None:
        os.execv(command[0], command)
    status = int(link.recv(16))
    if status < 0:
        if -status != _signal.SIGKILL:
            _signal.signal(-status, _signal.SIG_DFL)
        os.kill(os.getpid(), -status)
    os._exit(status)


main(*sys.argv[1:])
