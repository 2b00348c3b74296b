"""Reads a data directory, and saves the small files beside its database.

- :mod:`.database` reads the database without changing it, and :mod:`.checked` copies it together
  with its ledger. :mod:`.survey` checks the shared files.
- :mod:`.export` writes an app's databases and folders as files.
- :mod:`.label` says which app the data belongs to, and :mod:`.hosting` who may host.
- :mod:`.settled` marks data that a person has replaced.
"""
