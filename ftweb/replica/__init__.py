"""One replica: consensus, state machine and storage, and the loop that drives them.

In dependency order::

    storage       where a replica is kept: the interface, and memory
    neighbours    what a replica hears of the nodes around it
    retained_log  entries that others may still ask for
    checker       runs each request before its entry is accepted, if the app wants that
    replica       the order in which things may happen
    driver        the one loop that drives a replica in real time
"""
