"""Commands that start a bridge, and what they print in the terminal while it runs."""
