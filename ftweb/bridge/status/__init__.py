"""Reports how a bridge is doing: to monitors, to the presenter and to the terminal."""
