"""What a browser gives the page's real runtime: an engine, sockets, channels and a worker."""
