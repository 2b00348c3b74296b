"""What a bridge adds for ``ftweb dev``: reloading, simulated devices and printed output."""
