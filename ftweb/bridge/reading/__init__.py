"""Lets a presenter's page on this laptop read a backup, or set-aside data, without restoring it.

- :mod:`.endpoint` answers at ``/ftweb/backups``; start here.
- :mod:`.source` is one backup or folder that is open, and :mod:`.mending` takes lost files from it.
- :mod:`.loading` checks it and upgrades its state, in a child process.
- :mod:`.zipped` reads a zip that may be anything.
- :mod:`.earlier` lists what this laptop has set aside.
"""
