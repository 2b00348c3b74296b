"""Commands that look at this laptop and its network: ``ftweb doctor`` and ``ftweb browse``."""
