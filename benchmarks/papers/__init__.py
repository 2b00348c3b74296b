"""The experiments of the papers that ftweb builds on. ``evaluation.py`` runs them."""
