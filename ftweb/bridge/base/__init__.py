"""What all parts of a bridge build on: its configuration, its data directory and the app."""
