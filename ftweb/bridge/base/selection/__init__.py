"""Decides which files of an app's folder phones get, and which are served as pages.

:mod:`.walk` lists the files, :mod:`.content` recognises data by what it holds, :mod:`.file_types`
knows code, templates and pages by their names, and :mod:`.rules` decides.
"""
