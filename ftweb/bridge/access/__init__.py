"""Decides who may use a bridge, and holds the addresses and tokens that let people in."""
