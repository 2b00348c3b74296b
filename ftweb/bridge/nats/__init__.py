"""Streams over NATS servers, for rooms that cannot reach one another (docs/reference/campus.md)."""
