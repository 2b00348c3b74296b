"""The rules that the pages must follow too."""
