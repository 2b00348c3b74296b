"""One replica: consensus, state machine and storage, and the loop that drives them.

In dependency order::

    interface     what a replica is given, and what it tells its owner
    storage       where a replica is kept: the interface, and memory
    neighbours    tracks the nodes around a replica
    admission     validates entries and snapshots before they enter the log
    retained_log  entries that others may still ask for
    checker       runs each request before its entry is accepted, if the app wants that
    runner        runs the app's handlers while the replica leads
    replica       joins the parts: saves, then sends, then applies
    driver        the one loop that drives a replica in real time
"""
