"""Fault schedules: drawn from a seed, run, and shrunk when they fail."""
