"""Checks, upgrades and edits a data directory as a whole.

- :mod:`.check` stops a bridge from starting on damaged data.
- :mod:`.upgrade` and :mod:`.migrate` bring the data to a new version of the app.
- :mod:`.edit` changes the app's databases and folders, with :mod:`.site_editor` for a site.
- :mod:`.presenter_token` replaces a token that has leaked.
"""
