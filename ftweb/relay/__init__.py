"""The relay: joins clients and nodes into one group, wherever it runs.

It uses no sockets, HTTP or disks itself. A bridge gives it WebSockets; anything else that carries
frames works too.

In dependency order::

    wire         the interface to which a relay writes
    news         the kinds of changes that a relay passes on
    bucket       rate limits
    connection   a client that has joined, and the registry of all clients
    door         shuts out the clients that the presenter has excluded
    notices      the interface for notices to presenters
    inflight     requests that a host is handling, and those that kill hosts
    changes      keeps the recent changes, for clients that are behind
    stream       sends clients what the replica has applied
    identity     what a relay tells clients about itself and the host
    routes       the cheapest path to each bridge
    links        links to other bridges
    signaling    signals that open data channels between tabs
    silence      notices members that have gone silent
    reach        which nodes can be reached, and which of them hosts
    redundancy   who could take over now, from the host and from the laptop
    survivors    how many pages would go on without the laptop
    ways_back    which sleeping phones could return to a member
    isolation    finds the tabs that reach no other device
    requests     passes requests from clients to the host
    early        answers them before they are replicated, if the app wants that
    losses       tells nodes which others have just gone, the host among them
    host_watch   pings a quiet host, and reports it if it is frozen
    presence     tells the host who has come and gone
    directory    tells the leader which nodes can be reached
    trust        decides who may run a node
    proof_filter checks the proofs of requests, and stops forgeries
    invitations  decides which pages load Python and stand by
    nodes        the nodes at this relay's sockets
    disputes     overrules a host whose results differ from the bridge's
    balance      spreads clients evenly over the bridges
    live         passes live values on
    relay        passes each frame on to where it belongs
    bridge_relay adds what only a bridge does
"""
