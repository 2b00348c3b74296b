"""A deterministic simulator of a whole class: thousands of fault schedules, each from a seed.

An app's ``simulation.py`` imports :func:`requests`, :func:`invariant`, :class:`Person` and
:class:`Request` from here.

Theory of operation
===================

The simulator runs the product's own code on a virtual clock and network: the core, the state
machine, sessions, hosts, the codec, the relay, a tab's node, and the page's TypeScript runtime. A
seed draws a *plan*: who is there, how bad the network is, which faults happen when. The *room*
carries it out, and the *checks* watch every save, every applied entry and every answer. When all
faults are over, the group must recover within ten election timeouts.

::

    seed ──▶ plan ──▶ room: bridges, pages, network, faults ──▶ result: digest, violation, counts
                        └─ checks: invariants, history, linearizability

===================================  ============================================================
module                               concept
===================================  ============================================================
:mod:`~.world.world`                 virtual time, randomness, processes that die or freeze
:mod:`~.world.network`               sockets, loss, repetition, cuts, clogs
:mod:`~.world.disk`                  storage that reports its saves and can fail
:mod:`~.world.sqlite_disk`           the same over the bridge's real storage
:mod:`~.browser.engine`              the embedded JavaScript engine
:mod:`~.browser.net_worker`          a page's real runtime: events in, effects out
:mod:`~.browser.rtc`                 peer connections and their data channels
:mod:`~.actors.node`                 one real replica in virtual time
:mod:`~.actors.bridge`               the real relay and its bookkeeping, through restarts
:mod:`~.actors.cable`                the link between two bridges
:mod:`~.actors.page`                 one load of a page, and what people and phones do to it
:mod:`~.actors.web_socket`           its socket to a bridge
:mod:`~.actors.node_worker`          its real node and relay, without Pyodide
:mod:`~.actors.own_requests`         what it has sent, been answered and seen
:mod:`~.actors.liar`                 a page that sends any valid frame at any moment
:mod:`~.checks.workload`             the default app, its requests and its checks
:mod:`~.checks.history`              the clients' requests and their answers
:mod:`~.checks.invariants`           what must hold
:mod:`~.checks.linearizability`      judging a history of registers
:mod:`~.schedule.plan`               a schedule as data
:mod:`~.schedule.faults`             what can go wrong
:mod:`~.schedule.leader_faults`      faults that target leaders
:mod:`~.schedule.rough`              faults and promises for the page's failover
:mod:`~.schedule.room`               carries out a plan
:mod:`~.schedule.run`                from a plan to its result
:mod:`~.term`                        weeks of lessons, on real data directories
===================================  ============================================================

Sockets, data channels, clocks, workers and signatures are models. A page learns of others only
through its sockets and channels. Bridges check no tokens and rates. The Python client is not run.
"""

from __future__ import annotations

from ftweb.simulation.checks.authors_app import Person, Request, invariant, requests

__all__ = ["Person", "Request", "invariant", "requests"]
