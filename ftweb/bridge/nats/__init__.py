"""Links between bridges over NATS, for rooms that cannot reach one another (docs/campus.md)."""
