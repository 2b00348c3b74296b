"""The JSON state: changing it, recording the changes, and who sees what.

- ``draft``: the state as a dict or list that records its changes
- ``recorder``: those changes as JSON Patch, and how to undo them
- ``patch``: hand-written patches, and patches from the log
- ``diff``: a small patch between two values
- ``cut``: the log's operation for removing many items
- ``payload``: which values can be sent
- ``view``: what each viewer sees of the state
- ``aliases``: hidden members that presenters see in the place of public ones
"""
