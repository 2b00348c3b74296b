"""What a browser gives the page's real runtime: an engine, timers and data channels."""
