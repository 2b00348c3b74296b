"""Replicates the SQLite databases and the folders that an app has declared: the app's *disk*.

The app works on real files. The blocks that a request has changed go into its log entry. So other
replicas need no SQLite, and ``random()`` in a statement does no harm.

A request that writes goes through these steps:

1. It becomes the *owner* of the real files, the only code that may write to them (``head``).
2. The app writes, and the file system reports which files have changed (``writes``).
3. Those files are compared with the bytes that they had before (``workspace``).
4. The changed blocks are compressed for the log, and every replica applies them (``image``). If the
   request fails instead, the files get their old bytes back.

The modules are:

- ``image``: the replicated bytes, and their encoding in the log
- ``head``: the host's bytes, which are ahead of the committed ones
- ``workspace``: the real files: who may use them, finding their changes, and undoing those
- ``writes``: the file system's reports of what has changed
- ``undeclared``: the other files in the app's directory, which are not replicated
- ``diskless``: the same rule for an app that has no database or folder
- ``names``: which file names every machine's disk can hold
- ``aliases``: saved files with other names, on a disk that cannot
- ``parking``: removing files that the app may still have open
- ``path_list``: reading ``part-of-app.txt`` and similar lists
- ``stand_ins``: the error for reading a file that is not listed there
- ``late_clean_up``: keeping an ended host's finalizers away from the user's files
- ``btree``: reading rows straight from a database's pages

The following modules need ``sqlite3``. Most tabs do not load that, so they are imported late:

- ``setup``: the files that the app's import finds, and those that it leaves
- ``first_content``: the project's own files that a database or a folder begins with
- ``connections``: what ``sqlite3.connect`` returns for the app's files
- ``apsw_connections``: the same for the apsw library
- ``held_threads``: keeping an import's threads away from databases, outside tabs
- ``raw_connections``: connections that were opened in another way
- ``schema``: reading the laptop's databases, and checking that tabs can open them
- ``tables``: the keys and references of a database's tables
- ``rows``: which rows a request has changed, for merges
"""
