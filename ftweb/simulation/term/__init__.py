"""A school term: weeks of lessons with two or three laptops, on real data directories.

======================  ==========================================================
module                  concept
======================  ==========================================================
:mod:`.timetable`       a term as data, drawn from a seed
:mod:`.quiz`            the app, and how its results are read
:mod:`.surroundings`    the clock, randomness and disk that a data directory sees
:mod:`.laptop`          a bridge with its data directory
:mod:`.ledger`          what must hold of the results
:mod:`.school`          laptops, pages, and a teacher who follows the manual
:mod:`.lessons`         carries out a timetable
:mod:`.run`             from a seed to its result
======================  ==========================================================
"""
