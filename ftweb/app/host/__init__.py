"""Running an app's functions, at the leader or to check a log.

- ``host``: which of them the leader runs, and when
- ``executor``: running one handler or job
- ``calls``: calling an app's function, and what can go wrong
- ``arrivals``: who has come and gone, until it is logged
- ``results``: the commands for what they did
- ``stamping``: naming writes to databases, and judging those of other histories
- ``provenance``: verifying the senders of logged requests
- ``rerun``: running handlers and jobs again, to check a log
- ``time_limit``: ending a handler that runs for too long
"""
