"""The command line.

- Exit status: 0 done, or stopped by a signal; 1 it failed; 2 the command was not understood.
- An error is one line on stderr: what is wrong, whose fault it is, what to do, and its code in
  brackets. ``FTWEB_DEBUG=1`` shows tracebacks and debug logs.
- With ``--json`` stdout has only JSON; text for people goes to stderr.
- Each command imports what it needs when it runs, so that ``--help`` is immediate.

=======================  ==============================================================
module                   concept
=======================  ==============================================================
:mod:`.commands`         the commands, their options and help
:mod:`.run`              ``ftweb run``
:mod:`.builtin`          built-in apps: ``ftweb run voting``
:mod:`.standalone`       the single file that starts the vote by a double click
:mod:`.new`              ``ftweb new``
:mod:`.dev`              ``ftweb dev``
:mod:`.bridge`           ``ftweb bridge``
:mod:`.network`          the options that ``run`` and ``bridge`` share
:mod:`.doctor`           ``ftweb doctor``
:mod:`.audit`            ``ftweb audit``
:mod:`.browse`           ``ftweb browse``
:mod:`.simulate`         ``ftweb simulate``
:mod:`.check`            imports an app in a process of its own and describes it
:mod:`.tabs`             limits an app's imports to what tabs have
:mod:`.packages`         the packages in an app's ``requirements.txt``
:mod:`.report`           ``ftweb check``
:mod:`.python_mistakes`  Python that fails only in a tab
:mod:`.page_mistakes`    what browsers block in pages
:mod:`.datadir`          where a server's data are kept
:mod:`.banner`           the first output of ``run``
:mod:`.qr`               QR codes in a terminal
:mod:`.narrator`         status messages in the terminal
:mod:`.watcher`          watches a running bridge, and keeps the laptop awake
:mod:`.terminal`         logs, colours and quoting in any terminal
:mod:`.errors`           errors as one line and an exit status
=======================  ==============================================================
"""

from __future__ import annotations

from ftweb.cli.commands import main

__all__ = ["main"]
