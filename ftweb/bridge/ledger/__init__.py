"""Fills and saves the auditor's ledger (:mod:`ftweb.audit`), for a running bridge or a backup.

- :mod:`.auditor_process` runs the auditor in a child process.
- :mod:`.storage` reads and writes the ledger's file.
"""
