"""Writes, restores and reads backups, and data that was set aside.

- :mod:`.backup` writes and reads the zip; start here. :mod:`.copies` takes small ones
  automatically, and :mod:`.download` gives one to the presenter's page.
- :mod:`.restore` puts one back, with :mod:`.site_restore` for a site. :mod:`.throwaway` serves one.
- :mod:`.set_aside` saves what a merge leaves out.

A presenter's page on this laptop can read either kind without restoring it:

- :mod:`.endpoint` answers at ``/ftweb/backups``.
- :mod:`.source` is one backup or folder that is open, and :mod:`.mending` takes lost files from it.
- :mod:`.loading` checks it and upgrades its state, in a child process.
- :mod:`.zipped` reads a zip that may be anything.
- :mod:`.earlier` lists what this laptop has set aside.
"""
