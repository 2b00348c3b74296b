"""Conversions of the data of earlier releases. ``upgrades.py`` has the oldest."""
