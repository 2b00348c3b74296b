"""Decides which files of an app's folder phones get, and which are served as pages.

:mod:`.walk` lists the files, :mod:`.content` recognises data by what it holds, :mod:`.references`
and :mod:`.links` find what the app asks for, and :mod:`.rules` and :mod:`.pages` decide.
"""
