"""Runs after their lesson: filing them, going on with them, and adding to them."""
