"""The replicated state machine, and the tables that it consists of.

- ``machine``: applies commands, and makes snapshots
- ``sessions``: makes each request take effect exactly once
- ``agenda``: what is scheduled, and who is present
- ``groups``: which devices are in which of the app's groups
- ``trust``: which devices may host
- ``door``: who gets in
- ``archive``: values on their way out of the state
- ``lineage``: a history's ancestors, and its journal
- ``ancestry``: the writes that the app's databases contain
- ``effects``: what clients are told when an entry is applied
"""
