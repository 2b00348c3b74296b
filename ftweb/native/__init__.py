"""Hosts an app in the machine's own Python, as a child process of its bridge: a *native host*.

The child runs the node that tabs run (:mod:`ftweb.tab.node`). The bridge does for it what a page's
net worker does for a tab's node.

In the bridge:

- ``supervisor``: speaks for the node at the relay, watches it and has it started again
- ``folder``: the host's files in the data directory
- :mod:`ftweb.bridge.native_host`: starts and ends the process

Between the two:

- ``link``: messages over a socket on the loopback
- ``activity``: what the child is running, in shared memory

In the child:

- ``host``: its entry point
- ``lending``: lets the app's threads use its databases and folders
- ``pauses``: where a thread's dry run ends
- ``outside``: what a dry run cannot reach
- ``machine_files``: refuses data on the rest of the machine's disk
- ``connections``: SQLite connections that take part in that, and keep their journal
- ``journal``: which pages a commit has changed
- ``writes``: which files have changed
"""
