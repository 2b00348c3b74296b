"""The replicated state machine, and its tables.

- ``machine``: the replicated state machine
- ``sessions``: exactly once
- ``agenda``: what is scheduled, and who is present
- ``trust``: which devices may host
- ``door``: who gets in
- ``archive``: values on their way out of the state
- ``lineage``: a history's ancestors, and its journal
- ``ancestry``: the writes that the app's databases contain
- ``effects``: what an applied entry releases
"""
