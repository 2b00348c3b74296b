"""The command line.

- Exit status: 0 done, or stopped by a signal; 1 it failed; 2 the command was not understood.
- An error is one line on stderr: what is wrong, whose fault it is, what to do, and its code in
  brackets. ``FTWEB_DEBUG=1`` shows tracebacks and debug logs.
- With ``--json`` stdout has only JSON; text for people goes to stderr.
- Each command imports what it needs when it runs, so that ``--help`` is immediate.

Each part imports only from those below it::

    standalone   the entry point of the single file that starts the vote by a double click
    commands     every command with its options and help; start here
    diagnose/    ``doctor`` and ``browse``
    rehearsal/   ``doctor --phones``, with its own small app
    new          ``new``, with the TypeScript template in typescript/
    simulate     ``simulate``
    serve/       ``run``, ``dev``, ``bridge``, ``rescue`` and ``open``, and what they print
    data/        ``backup``, ``restore``, ``database``, ``audit`` and ``keep``
    checks/      ``check`` and ``types``: imports an app, installs its packages, finds mistakes
    web_app      turns ``module:app`` and its options into an app, with remembered_options
    sites        which data directories a project has, also after it has moved
    datadir      where a server's data is saved by default
    env_files    reads a file such as ``.env``
    network      the options that say how a bridge is reached, with remembered_network
    signals      stops a command before its bridge runs
    terminal     logs, questions, colours and quoting in any terminal
    builtin      finds the built-in apps, as in ``ftweb run voting``
    errors       turns an error into one line and an exit status
"""

from __future__ import annotations

# Child processes that run an app's code import parts of this package, and need no commands.
__lazy_modules__ = ["ftweb.cli.commands"]

from ftweb.cli.commands import main

__all__ = ["main"]
