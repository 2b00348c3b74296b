"""The Python side of a tab's node worker, under Pyodide: the same replica as on a bridge.

The worker's TypeScript loads Pyodide and calls :func:`pyodide_app.boot.start`. From there::

    boot        the app, its packages, randomness
    mailbox     posts the node's messages to JavaScript
    one_thread  a sleep that would freeze the tab fails with a reason
    scheduler   runs the callbacks and timers of asyncio, and delivers messages
    snapshot    what is imported at build time, and what a restore renews
    websocket   the browser's WebSocket, for HTTP from this tab

The node itself uses no JavaScript: see :mod:`ftweb.tab`.
"""
