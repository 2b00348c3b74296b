"""Finds the tabs that reach no other device, so that the leader prefers others as members.

Without the laptop such a tab is alone: it has no WebRTC, say, or is in another subnet.

- Pages call only the members, so a tab is judged only while it is one. It is *isolated* once it has
  had no channel beyond this laptop for OPENING_SECONDS, and has been heard since then.
- It stays so when it has lost its place. If the Wi-Fi separates all phones, each standby is
  therefore tried once, and then the members stay as they are.
- A channel that either end names clears it. So a member that lies can pass for connected, but
  cannot make another one isolated.
"""

from __future__ import annotations

from ftweb.relay.connection import Registry
from ftweb.relay.survivors import OPENING_SECONDS


def mark_isolated_nodes(registry: Registry, now: float) -> bool:
    """Update each node's ``isolated``, and return whether any has changed."""
    on_laptop = {page.client_id for page in registry if page.local}
    phones = [(page, page.node) for page in registry.nodes() if page.node and not page.local]
    linked: set[str] = set()
    for page, node in phones:
        if others := set(node.channels or ()) - on_laptop:
            linked |= {page.client_id, *others}
    changed = False
    for page, node in phones:
        before = node.isolated
        if page.client_id in linked:
            node.isolated, node.alone_since = False, None
        elif node.channels is None:
            node.alone_since = None
        elif node.alone_since is None:
            node.alone_since = now
        elif page.last_heard - node.alone_since >= OPENING_SECONDS:
            node.isolated = True
        changed |= node.isolated != before
    return changed
