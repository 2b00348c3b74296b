"""Looks after the data directory as a whole: checks, backups, restores and upgrades.

- :mod:`.database` reads the database without changing it. :mod:`.check` uses that to stop a bridge
  from starting on damaged data, and :mod:`.survey` checks the shared files.
- :mod:`.backup` writes and reads backups. :mod:`.copies` takes small ones automatically,
  :mod:`.download` gives one to the presenter's page, and :mod:`.restore` puts one back.
- :mod:`.upgrade` and :mod:`.migrate` bring the data to a new version of the app.
- :mod:`.set_aside` saves what a merge leaves out, and :mod:`.wording` describes it to teachers.
  :mod:`.contents` asks the app for its own words.
- :mod:`.edit`, :mod:`.export`, :mod:`.label`, :mod:`.presenter_token` and :mod:`.throwaway` each do
  one job for a command.
"""
