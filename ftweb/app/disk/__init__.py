"""The disk: the SQLite databases and the folders that an app has declared.

The app works on real files. The blocks that a request has changed go into its log entry, so other
replicas need no SQLite, and ``random()`` in a statement does no harm.

- ``image``: the replicated bytes, and the edits in the log
- ``workspace``: the real files, and who may use them
- ``writes``: the file system's reports of what has changed
- ``undeclared``: other files in the app's directory, and which of them are scratch
- ``head``: a host's bytes, which are ahead of the committed ones
- ``setup``: the files that an import finds, and what it leaves
- ``connections``: what ``sqlite3.connect`` returns for these files
- ``apsw_connections``: the same for apsw
- ``raw_connections``: those that were opened in another way
- ``schema``: databases from the laptop, and whether tabs can open them

Only the last five import ``sqlite3``, which most tabs do not load. So they are imported late.
"""
