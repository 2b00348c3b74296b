"""Passes live values on between clients, without the host, the log or the disk.

A *live value* matters only now, like the position of a pointer.

In dependency order::

    table    the current values, and who may see them
    turns    shares a limited number of frames among all receivers
    bridges  exchanges values with other bridges
    clients  takes values from clients, and gives them theirs
"""
