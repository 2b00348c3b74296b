"""Gives a bridge's auditor (:mod:`ftweb.bridge.ledger`) its work, and acts on what it finds.

- :mod:`.service` gives it work, bars phones, and takes the signed results; start here.
- :mod:`.endpoint` tells presenters' pages the verdicts.
"""
