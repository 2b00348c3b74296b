"""Runs an app's functions: on the leader, or again to check a log.

- ``host``: decides which of them the leader runs, and when
- ``executor``: runs one handler or job
- ``state_copy``: copies the state for a new host, a part at a time
- ``calls``: calls an app's function, and turns its exceptions into errors
- ``arrivals``: who has come and gone, until that is logged
- ``postponed``: requests that wait for a password's hash
- ``results``: builds the commands for what the functions did
- ``stamping``: names writes to databases, and checks those that come from other histories
- ``provenance``: verifies the senders of logged requests
- ``rerun``: runs handlers and jobs again, to check a log
- ``time_limit``: ends a handler that runs for too long
"""
