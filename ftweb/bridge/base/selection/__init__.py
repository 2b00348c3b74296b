"""Decides which files of an app's folder phones get, and which are served as pages.

:mod:`.walk` lists the files, :mod:`.content` recognises data by what it holds, :mod:`.references`
finds the paths that the app's code uses, and :mod:`.rules` and :mod:`.pages` decide.
"""
