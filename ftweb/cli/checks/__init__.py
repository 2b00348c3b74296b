"""Reads an app without serving it: its handlers, its packages and its likely mistakes."""
