"""The data directory as a whole: checking it, dated copies of it, and backups."""
