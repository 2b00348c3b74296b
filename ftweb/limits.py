"""ftweb's limits, each with its reason.

Any number that limits what a peer can cause belongs here. The codec, the bridge and the app layer
import them. The browser runtime gets those that it needs in the ``welcome`` frame, or from
``scripts/generate_constants.py``.
"""

from __future__ import annotations

from typing import Final

from ftweb.timing import DIAL_MS, ELECTION_MS, HEARTBEAT_MS, LATE_MS, PING_MS, TICK_MS, WELCOME_MS

# --- one frame ------------------------------------------------------------------------

FRAME_BYTES: Final = 256 * 1024
"""Largest frame that a bridge accepts from anyone. A vote is 200 bytes; a batch of log
entries is cut at ``BATCH_BYTES``. With 16 MiB, a usual default of servers, one phone
could take a quarter of the bridge's memory budget with a dozen frames in flight."""

STREAM_BYTES: Final = 24 * 1024 * 1024
"""Largest frame that a client accepts from a bridge: a whole state (``STATE_BYTES_MOST``) with
its envelope, and room for escapes and aliases."""

PAYLOAD_BYTES: Final = 64 * 1024
"""Largest app payload (request, reply, message) once encoded."""

SEALED_PAYLOAD_BYTES: Final = PAYLOAD_BYTES * 4 // 3 + 1024
"""Largest sealed request: the largest message in base 64, with its type and its keys."""

PRESENTER_WAIT_SECONDS: Final = 60.0
"""How long a presenter's request waits for a presenter's tab to host, if it needs private data. A
page that has just been opened loads Python in less."""

JSON_DEPTH: Final = 32
"""Deepest nesting of an app payload. Python's and the browsers' recursive walkers (patch,
draft, digest) stay far from their stack limits, also under Pyodide, whose stack is small."""

JSON_KEY_CHARS: Final = 256
"""Longest object key of an app payload: keys travel again in every JSON Patch path."""

ID_CHARS: Final = 64
"""Longest identifier (node, client, device, guid). Ours have 32 characters."""

PROOF_CHARS: Final = 235
"""Length of a presenter's proof; other proofs have 150 (:mod:`ftweb.protocol.proof`)."""

PROOFS_KNOWN: Final = 8_192
"""Verified proofs that a bridge caches (1 MB), since it sees each request again in the log."""

# --- replicated state -------------------------------------------------------------------

STATE_BYTES: Final = 4 * 1024 * 1024
"""Largest app state, unless the app asks for more. It is sent whole to every late joiner: 4 MiB is
0.3 s for one phone on a 100 Mbit/s Wi-Fi, and 100 phones still finish within half a minute."""

STATE_BYTES_MOST: Final = 12 * 1024 * 1024
"""The most that an app may ask for, if it hides nearly all of it. A presenter's page may get it
over a data channel, for which Chromium buffers 16 MiB."""

CHANGE_BYTES: Final = 128 * 1024
"""Largest change of one request; with its request and reply it still fits in a frame."""

MOVES: Final = 256
"""Calls of ``server.move`` in one request. Every replica walks each moved value."""

COMMAND_BYTES: Final = 224 * 1024
"""Largest log entry of one request, everything together (request, change, outbox, reply): one
entry and its envelope always fit in a frame."""

BATCH_BYTES: Final = 96 * 1024
"""Where a batch of log entries for one AppendEntries is cut. One entry may exceed it alone,
up to ``COMMAND_BYTES``."""

SNAPSHOT_CHUNK_CHARS: Final = 48 * 1024
"""Snapshot text per InstallSnapshot. Escaped as JSON in JSON (at most doubled for quotes)
and as UTF-8 it stays below FRAME_BYTES."""

DISK_BYTES: Final = 24 * 1024 * 1024
"""An app's databases and folders together. Every standby holds them, and the host three times."""

DISK_CHANGE_BYTES: Final = 6 * 1024 * 1024
"""What one request may write to them: a phone's photo, and its row. Everybody waits meanwhile."""

DISK_FILES: Final = 5_000
DISK_NAME_BYTES: Final = 400
"""Their files and folders, and the longest path: 2 MB of a snapshot."""

WRITES_CHARS: Final = 2 * DISK_CHANGE_BYTES
"""One request's writes as the log has them: in base64, with names and block numbers."""

REPLACEMENT_BYTES: Final = DISK_BYTES + STATE_BYTES_MOST + 4 * 1024 * 1024
"""All that one migration or edit of a site can replace, with room for the names of the files."""

PIECE_CHARS: Final = 64 * 1024
"""Longer writes take several log entries."""

REPLAY_PIECE_CHARS: Final = 60 * 1024
"""Writes travel to a bridge's journal and back in pieces of this size. A piece fits in a payload,
and in one frame with its request."""

FOOTPRINT_CHARS: Final = 32 * 1024
"""The list of the rows that one request has changed, as JSON: some 300 rows. It shares a log entry
with the request's result. After a split a larger request merges only if the other side wrote
nothing."""

FOOTPRINT_PAGES: Final = 256
"""Changed pages of one table that are read for that list, while everybody waits."""

WRITERS: Final = 4096
"""Hosts whose writes a database remembers, for its logins: years of takeovers, in 120 kB."""

TOKENS: Final = 10_000
"""``Authorization`` tokens whose first use is remembered: 500 kB of a snapshot."""

TOKENS_AT_ONCE: Final = 1000
"""How many of them go into one log entry."""

NEW_TOKENS_PER_ADDRESS: Final = 500
"""How many of them one address can add in an hour, so that it cannot push out all others."""

UNREAD_ROWS: Final = 250_000
"""Rows that are read ahead for a cursor whose request waits. A query may have no end."""

SNAPSHOT_CHARS: Final = STATE_BYTES_MOST + 5 * STATE_BYTES + 3 * DISK_BYTES // 2 + WRITES_CHARS
"""Largest snapshot that a replica assembles. Beside the state, replies and journal may have
``STATE_BYTES`` each; a full table of sessions takes 10 MB. Databases and files are in base64."""

COPY_BYTES: Final = 2 * SNAPSHOT_CHARS
"""Largest copy of a tab's replica that a rescue takes: a snapshot, and the log after it."""

COPIES_AT_ONCE: Final = 6
"""How many of them are read at a time, each from another address."""

SAVED_CLASSES: Final = 6
SAVED_CLASSES_BYTES: Final = 64 * 1024 * 1024
"""Once so many copies from phones are set aside, or they take so much room, no other is saved. A
phone can invent them, and only a person deletes them."""

SESSIONS: Final = 50_000
"""Client sessions kept. One per page load: 10,000 phones that load a page five times. The least
recently used is evicted first, by log order. All replicas must drop the same one, so this number
cannot depend on the machine, and a phone must be able to hold them all."""

SESSION_SECONDS: Final = 12 * 3600
"""A session expires after this long without a request, by leader-stamped time: a school
day, so that a phone locked since the morning can still repeat its last request."""

SESSION_REPLIES: Final = 64
"""Replies kept per session: as many as a client may have pending."""

SESSION_GAP_SECONDS: Final = 3600
"""How much of the time between two log entries counts towards ``SESSION_SECONDS``, at most. A
host whose clock is wrong by a year ages everybody's session by an hour, not by a year."""

SESSIONS_CHARS: Final = 4 * 1024 * 1024
"""Cached replies of all sessions together, as JSON. Replies are small and soon acknowledged;
this bounds what clients that never acknowledge can make every replica keep and every snapshot
carry. Beyond it the session that holds most loses its oldest replies."""

SESSION_NUMBERS: Final = 8
"""Numbers that one session may have: its own, and one from each other epoch that served its client
during a partition."""

SESSIONS_ADOPTED: Final = 2 * SESSIONS
"""Adopted session numbers that are remembered, so none is adopted twice. The oldest goes first."""

SESSION_HOLES: Final = 64
"""Ranges of serials per session that were answered in another epoch and may still be replayed here.
A client that stays with one bridge leaves one range. The lowest is dropped first."""

HELPERS: Final = 16
"""Trusted devices plus pending offers: three times the member tabs, and few enough for a screen."""

REMOVED_DEVICES: Final = 256
"""Devices that a presenter has removed or let back in during one class; the oldest is forgotten.
Every page is told of them, in 4 kB at most."""

DEVICE_CHARS: Final = 12
"""Devices are counted and removed by a prefix of their ids. Among 1,000, two collide once in 500
million."""

STANDBYS: Final = 12
"""Devices that load Python unless the app says otherwise: five tabs are members, and each can be
replaced at once. That is 84 MB over the room's Wi-Fi; 400 phones would take 3 GB."""

BOOT_SECONDS: Final = 30.0
"""An invited page whose node is not up by then is replaced: it loads at less than 2 Mbit/s."""

VOTERS: Final = 16
"""Voters that a configuration may name. Honest leaders aim at five."""

SITE_MACHINES: Final = 2
"""With so many bridges, an app that waits and has a database or a folder is a site
(:mod:`ftweb.raft.site`). Two histories of its rows could not always be merged."""

SITE_VOTERS: Final = 3
"""Fewer voters survive no loss. So a site that has had so many keeps them, and an app with only a
state becomes a site with so many bridges. Until then its tabs vote, and can outlive a laptop."""

NAMED_CHANNELS: Final = 128
"""Clients that a member may name as the other ends of its data channels. It accepts fewer calls,
and makes a handful."""

TERM_LEAP: Final = 2**20
"""Terms that a node may have missed: an election a second for twelve days."""

# --- jobs and presence --------------------------------------------------------------------

JOBS: Final = 5_000
"""Jobs that may be scheduled at once: ten for each phone of a lecture hall."""

JOBS_CHARS: Final = 1024 * 1024
"""Their size together, as JSON, with about 80 characters each besides the arguments. They are in
every snapshot."""

TIMERS: Final = 32
"""Functions under ``@server.every``. Each counts as a job."""

EVERY_SECONDS_LEAST: Final = 0.02
"""Shortest period of a timer. Each tick is a log entry, and pages see 20 changes a second."""

WAIT_SECONDS: Final = 366 * 24 * 3600.0
"""Longest wait for a job. A larger number is a point in time, given by mistake."""

JOB_PAUSE_SECONDS: Final = 60.0
"""How long a timer pauses after a run that timed out. Such a run may have cost the host."""

RUNS_GIVEN_UP: Final = 64
"""Runs that hosts are told to give up. Each is forgotten as soon as one has logged that."""

LEAVE_AFTER_SECONDS: Final = 30.0
"""How long a device may be away unless the app says otherwise."""

MEMBERSHIPS: Final = 10_000
"""Members of all groups together: a hall of 500 in twenty groups each."""

PRESENT: Final = 10_000
"""Devices that can be present at once: 1 MB of a snapshot. Further ones wait for a place."""

PRESENCE_SECONDS: Final = 0.125
"""The least time between two batches of arrivals: 80 entries for a hall that joins in 10 s."""

PRESENCE_REPORT: Final = 500
"""Arrivals, and departures, in one report to the host: 70 kB together."""

# --- epochs -------------------------------------------------------------------------------

LINEAGE: Final = 256
"""Ancestors kept for an epoch, in 40 kB of a snapshot. Each bridge restart adds one. Of the older
half, those that no other bridge had are dropped first."""

KNOWN_BRIDGES: Final = 256
"""Bridges that ever belonged to one history: the largest group, and a replacement for each."""

OPEN_EPOCHS: Final = 16
"""Earlier epochs that are tracked because their voters may still be running. A bridge adds one
whenever it begins an epoch without hearing from them. The oldest is dropped first."""

SETTLE_SECONDS: Final = 3600.0
"""How long missing bridges and voters are awaited. After that the lesson is over, and what was done
in it never runs again."""

REMNANT_CHANGES: Final = 32
REMNANT_SECONDS: Final = 300.0
"""A laptop that was switched off a moment after the others has at most so many changes of its own,
so soon after the last shared one. They are set aside without asking anybody."""

CLOCK_AHEAD_SECONDS: Final = 300.0
"""A shared clock that is further ahead of the laptop's is put back. Devices differ by less, and
putting it back for that would upset an app's timers."""

COPY_SECONDS: Final = 600.0
"""How often a running bridge takes a dated copy of its data, if that has changed."""

COPIES_RECENT: Final = 3
COPIES_DAYS: Final = 5
"""The newest copies are kept, and the last one of each of this many days on which one was taken. So
restarts on one morning do not push out last week's."""

LEFT_EPOCHS: Final = 4
"""Past epochs for which a node reports where it left them. The bridge that it first told may have
crashed, and another may need to know."""

DEPARTURES: Final = 256
"""Reports of leaving an epoch that a relay keeps: several times the number of members."""

JOURNAL_CHARS: Final = 4 * 1024 * 1024
"""Size of a provisional epoch's journal, as JSON: 15,000 votes. It is in every snapshot, so it must
not outgrow the state. An epoch whose journal is full becomes firm."""

JOURNAL_REQUESTS: Final = 20_000
"""Requests in the journal. Replaying them at 200 a second takes less than two minutes."""

PENDING_CHARS: Final = 4 * JOURNAL_CHARS
"""Size of a bridge's replay backlog: its own journal, plus requests recalled from tabs."""

REMEMBERED_CHARS: Final = JOURNAL_CHARS
"""Size of the compacted entries that a node retains, for each of the current epoch, the previous
one, and all before it. A bridge may lack them (:mod:`ftweb.replica.retained_log`)."""

RECALL_CHARS: Final = 64 * 1024
"""Size at which a frame of recalled requests is cut. The last request may overshoot it, but never
FRAME_BYTES. A laptop verifies the frame's 200 proofs in 20 ms."""

REPLAY_WINDOW: Final = 32
"""Replayed requests in flight: enough to fill batches, too few to hold up live requests."""

HELD_CHARS: Final = 16 * 1024 * 1024
"""Request frames that a bridge holds back during a replay: 16 kB for each of a thousand clients.
Further ones are dropped, and their clients retry."""

REPLAY_SECONDS: Final = 1.0
"""A replayed request is resent after this long without an answer."""

ARRIVE_SECONDS: Final = 5.0
"""How long a bridge tries to reach the epoch it is joining before it falls back on its own data.
Longer than a Wi-Fi blip."""

# --- traffic ------------------------------------------------------------------------------

PENDING_REQUESTS: Final = SESSION_REPLIES
"""Requests that one client may have unanswered."""

JOIN_CODE_GUESSES: Final = 60
"""Join codes that one address may try at once: a class behind one address, some typing twice."""

JOIN_CODE_SECONDS: Final = 5.0
"""Time until that address gets another guess."""

JOIN_CODE_FIRST: Final = 6
"""Wrong codes that an address may try regardless of other addresses. All tracked addresses together
get 25,000 such guesses, or one in 6,000 codes."""

BUCKETS_KEPT: Final = 4096
"""Addresses whose guesses and new sessions are counted."""

NEW_SESSIONS: Final = 3_000
"""Client sessions that one address may open at once: 500 phones behind a router, and each reloads
five times. More would evict other clients' sessions."""

NEW_SESSIONS_IN_ALL: Final = SESSIONS // 2
"""The same at all bridges together. Each bridge grants an equal share of it."""

NEW_SESSIONS_SECONDS: Final = 3600.0
"""Time in which those allowances refill."""

EARLY_REQUESTS: Final = 256
"""Out-of-order requests that a host buffers until their predecessors arrive: 16 MB at most."""

CLIENT_FRAMES_PER_SECOND: Final = 100
"""Frames a second that a socket without a replica may send, averaged over
``RATE_BURST_SECONDS``. A person taps at most ten times a second."""

REPLICA_FRAMES_PER_SECOND: Final = 4_000
"""The same for a socket whose tab holds a replica: it carries consensus for everybody
(five peers, 200 requests a second, two frames each, and a factor of two)."""

NODES_PER_MINUTE: Final = 20
"""Replicas that one socket may start per minute. All members are notified when one ends. A tab
whose replica keeps failing backs off, and starts about ten."""

LOSSES_KEPT: Final = 64
"""Recently lost nodes that are reported to late arrivals: several times a lost bridge's members."""

RATE_BURST_SECONDS: Final = 2.0
"""How long a socket may exceed its rate before it is closed."""

CONNECTIONS: Final = 1_000
"""Sockets that any bridge takes: a lecture hall of 500, twice. It takes more if its machine has the
memory and the open files (:mod:`ftweb.bridge.base.capacity`)."""

CONNECTION_BYTES: Final = 1024 * 1024
"""Memory that the machine must have for each socket. One takes about 100 kB, more while it is slow
to read."""

CONNECTIONS_PER_ADDRESS: Final = 600
"""Sockets from one address: below CONNECTIONS so that one host cannot take every place,
above a lecture hall behind one NAT."""

SLOW_READER_BYTES: Final = 2 * STATE_BYTES
"""Bytes queued for one socket before it is closed as a slow reader (1013): one whole state
plus what comes while it is being read. A socket that is sent a larger state may queue as much
more."""

UNREAD_BYTES: Final = 64 * 1024
"""A client with more unread data gets no state changes until it catches up, and then one combined
change. This is a screenful; more would be stale on arrival."""

UNSENT_BYTES: Final = 128 * 1024
"""Unsent data that the operating system may buffer per connection. By default it buffers megabytes
for a phone with bad reception, which hides slow readers."""

CHANGES_KEPT_BYTES: Final = 128 * 1024
"""State changes kept for lagging clients; a client further behind gets the whole state. A longer
patch would be as large as most states, and slower for a phone to apply."""

BURST_BYTES_PER_CLIENT: Final = 1024
"""Further changes kept for each client until the next are sent. A vote takes about half of it, so a
hall that votes at once needs no whole states."""

EARLIER_CHANGES: Final = 500
"""State changes that a standby keeps for the guests that it would have as host. Its log holds as
many anyway."""

CLOSE_SECONDS: Final = 2.0
"""How long a closing socket may take to flush and answer before it is cut off."""

MESSAGE_FRAGMENTS: Final = 1_024
"""Fragments of one WebSocket message. Browsers cut at tens of kilobytes; empty fragments have no
size, so a byte limit alone would not stop them."""

FRAGMENT_BYTES: Final = 1024
"""A fragment of this size or more is not counted against a socket's rate: the size of its message
is bounded, and with it their number."""

SHORT_BYTES: Final = 2 * 1024
"""A message up to this size costs about as much as any other, compressed or not. A bridge
compresses no longer one, and inflates none before a client has joined."""

INFLATED_BYTES_PER_SECOND: Final = 12_500_000
"""What longer messages from one address may gain by compression, which can be a thousandfold: as
much as a 100 Mbit/s Wi-Fi carries. Further ones wait."""

INFLATED_PRICE: Final = 10
"""Each of those bytes counts so many times, unless the host has sent it. Others have little to
send, and a bridge that relays it must not fill the Wi-Fi for them."""

REQUESTS_TRACKED: Final = 16 * CONNECTIONS
"""Unanswered requests that a bridge tracks to find those that kill hosts: 16 for each of a thousand
clients. The oldest is forgotten first."""

CROWD: Final = 100
"""With more clients than this, a relay does for many at once what it would do for each: it sends
requests in rounds, and a linked bridge counts heads only ``STATUS_PER_SECOND`` times a second."""

ROUND_SECONDS: Final = 0.02
"""How far apart those rounds are. That is less than a Wi-Fi adds, and gives a hall of 500 one batch
for ten votes."""

CHANGES_PER_SECOND: Final = 20
"""State frames a second to one client. More cannot be seen; replies never wait for it."""

HIDDEN_SECONDS: Final = 5.0
"""How long changes are held back from a hidden page, and for how long a reply or a message brings
it all of them. A program that waits for a state in a background tab must still get it."""

CHANGES_IN_ALL_PER_SECOND: Final = 2_000
"""State frames a second to all clients of a bridge together. An access point passes on a few
thousand small frames a second, and the votes share the air with them. Up to 100 clients get
``CHANGES_PER_SECOND`` each; a lecture hall of 500 sees four changes a second, each with all votes
since the last."""

CHANGES_SHARE: Final = 0.025
"""How much of its time a relay spends on a crowd's changes, counting how late their turn came. On a
slow or busy machine they come less often, and votes do not queue behind them."""

CHANGES_LATE_SECONDS: Final = 1.0
"""The longest pause that this may cause."""

RESYNC_SECONDS: Final = 1.0
"""Minimum interval between whole states sent at a client's request. Honest clients rarely ask."""

GUEST_FRAMES_PER_SECOND: Final = 80
"""State frames a second from a tab to all its guests together, and as many statuses. A message on a
data channel costs a phone about a millisecond. Four guests get ``CHANGES_PER_SECOND`` each, and a
class of thirty between two and three."""

STATUS_PER_SECOND: Final = 4
"""Status frames a second that only update the head count. A new host is announced at once."""

HEAD_COUNTS_PER_SECOND: Final = 2_000
"""Such frames a second to all clients of all bridges. In a crowd somebody is always coming or
going: 500 clients hear of it four times a second, 2,000 once."""

HEAD_COUNT_SECONDS: Final = 5.0
"""The longest that a new head count is held back, however large the crowd."""

HOSTLESS_SECONDS: Final = 0.1
"""Delay before pages are told that there is no host. A successor takes over within 60 ms, and a
page waits a quarter of a second before it tells the user."""

HELLO_SECONDS: Final = WELCOME_MS / 1000
"""A socket that has not sent a valid hello by then is closed (4408)."""

SILENCE_SECONDS: Final = 4 * PING_MS / 1000
"""A socket that is silent for this long is closed: the runtime pings every 5 s from a worker, whose
timers are never throttled."""

PING_SECONDS: Final = PING_MS / 1000
"""How often the runtime pings its bridge."""

ANSWERS_KEPT: Final = 256
"""How many replies a client keeps in case they change: about what a person remembers."""

BRANCH_FORKS: Final = 8
"""How many ancestors of its epoch a hosting tab names to the others."""

LISTEN_SECONDS: Final = (DIAL_MS + TICK_MS) / 1000
"""How long a restarted bridge waits for a group that continued without it. The host dials every
second, a dial to a dead machine takes five, and joining takes less than one."""

LISTEN_LONGER_SECONDS: Final = 15.0
"""Replaces LISTEN_SECONDS while tabs report that they reach a majority. Busy phones may need
several elections, at two seconds each. It is a limit, since any phone may make that report."""

SILENT_VOTER_SECONDS: Final = (ELECTION_MS - 200) / 1000
"""A voter that its bridge has not heard for this long does not count towards the quorum. Voters
answer every heartbeat, and ping when there is none, unless the group rests. It is just below the
election timeout: once the leader has stepped down, voters that return would need as long again to
elect one."""

QUIET_VOTER_SECONDS: Final = 3 * HEARTBEAT_MS / 1000
"""The same where a mistake costs nothing, since resignations make the next epoch firm: three
heartbeats."""

QUORUM_LOSS_SECONDS: Final = 5.0
"""How long voters that can be heard may fail to elect a leader before an app that wants to continue
does so in a new epoch: time for three elections."""

LATE_SECONDS: Final = LATE_MS / 1000
"""A timer this late means that our own process stalled, not the others."""

HANDLER_SECONDS: Final = 1.0
"""Longest a handler may run. Below the election timeout (1.5 s), so that the request that
stops a host is known before the next host would run it."""

VIEW_SECONDS: Final = 30.0
"""Longest a view may run in an app that follows gunicorn's rules: that server's own timeout."""

RERUN_SECONDS: Final = 3 * HANDLER_SECONDS
"""Longest a handler may run when its result is checked. It is timed then, which slows it down."""

PRINTED_LINES: Final = 200
"""Lines of the hosting tab's output that the terminal shows at once: several tracebacks."""

PRINTED_PER_SECOND: Final = 20
"""Lines a second after that. Nobody reads more, and a loop that prints must not bury the rest."""

PRINTED_CHARS: Final = 1_000
"""Longest such line: a dozen rows of a terminal."""

BENCH_SECONDS: Final = 600.0
"""How long a device is barred from membership after its result differed from the bridge's. The ban
expires because the app may be at fault."""

AUDIT_LOG_BYTES: Final = 256 * 1024 * 1024
"""Log entries that a bridge keeps for an audit, if it is asked to: some 300,000 votes."""

HOST_DEATHS_PER_REQUEST: Final = 2
"""Once this many hosts have died while running a request, the next host refuses it."""

OUTBOX_MESSAGES: Final = 256
"""Messages that one request may send."""

OUTBOX_REPLAY: Final = 1_000
"""Recent outgoing messages that a bridge keeps to send again to clients that reconnect."""

OUTBOX_BYTES: Final = STATE_BYTES // 2
"""Total size of those messages. A reconnecting client may get them all plus a whole state. That
must stay below SLOW_READER_BYTES, or it would be dropped at every reconnect."""

SIGNAL_CHARS: Final = 16 * 1024
"""A session description with one data channel has 600 characters, and each candidate 100; a
laptop with a dozen network interfaces stays far below."""

SIGNAL_BACKLOG_BYTES: Final = SLOW_READER_BYTES // 8
"""A client with more than this unread gets no signals. It is room for the offers of 500 pages."""

SIGNAL_CANDIDATES: Final = 32
"""Candidates of one description to which a relay adds addresses."""

SIGNAL_ADDRESSES: Final = 4
"""Addresses added per candidate: enough for a laptop with several network interfaces."""

# --- live values ----------------------------------------------------------------------------

LIVE_BYTES: Final = 4 * 1024
"""Largest live value as JSON: a stroke of 400 points. All of it travels with each change."""

LIVE_TOPICS: Final = 16
"""Topics of one app. Every ``welcome`` lists them."""

LIVE_KEPT: Final = 32
"""Live values of one client at a time, one for each topic and group: 128 kB at its relay."""

LIVE_PER_SECOND: Final = 60
"""Frames with live values that a client sends in a second: as many as a screen shows."""

LIVE_BURST: Final = 3
"""Frames that it may be ahead of that rate, so that a confirmation holds up no value."""

LIVE_WINDOW_BYTES: Final = 8 * 1024
"""Unconfirmed live values on a client's socket, each way. A request or reply may be behind these
and one more value: 10 ms at 10 Mbit/s."""

LIVE_OVERHEAD_BYTES: Final = 32
"""What a value counts for its frame."""

LIVE_LINK_WINDOW_BYTES: Final = 48 * 1024
"""The window between two bridges. It fits in a frame, however long its names are in UTF-8."""

LIVE_FRAMES_PER_SECOND: Final = 6_000
"""Frames with live values from a bridge to all its clients: a class of 50 at tables of five, with
30 values a second each. More would take the air from the votes."""

LIVE_TAB_FRAMES_PER_SECOND: Final = 600
"""The same from a tab that relays. It may be a phone, and runs the handlers too."""

LIVE_FRAME_BYTES: Final = 500
"""A longer frame counts as several of those, so a bridge sends at most 3 MB a second."""

# --- links between bridges ------------------------------------------------------------------

FEW_BRIDGES: Final = 4
"""A laptop in each corner of a hall. A larger group batches reports and requests, since each
message costs every bridge something."""

LINKED_BRIDGES: Final = 16
"""Bridges that dial one another on one LAN, and bridges that a page is told of."""

GROUP_BRIDGES: Final = 128
"""Bridges of one server. The host sends each a heartbeat seven times a second, and the directory of
their nodes must fit in a frame."""

GROUP_NODES: Final = 4 * GROUP_BRIDGES
"""Nodes in that directory, apart from members: 130 kB. Each bridge reports an equal share."""

DIRECTORY_TABS: Final = 128
"""Its own tabs that a bridge adds to that directory. Five of them become members."""

CLAIMANTS: Final = 8
"""Nodes that get the directory because they claim to lead. Honest ones are rarely two."""

MEMBERS: Final = 2 * GROUP_BRIDGES
"""Nodes that a configuration may name: every bridge and five tabs, with room to spare."""

ROUND_MS_PER_BRIDGE: Final = 4.0
"""With more than ``FEW_BRIDGES`` the host handles requests in rounds, this far apart per bridge. A
round costs it three messages a bridge, however many requests it holds: 750 a second at most."""

LINK_DEVICES: Final = 1_000
"""Devices that a bridge names to the others, so that none is counted twice: 15 kB. If it has more,
they count each of its clients as a device."""

LINK_HOPS: Final = 8
"""Links that a frame may cross. This ends routing loops while bridges disagree about routes."""

ENVELOPE_BYTES: Final = 1024
"""Room for the envelope of a frame routed between bridges: an id of 64 characters, escaped."""

LINK_NODES: Final = 64
"""Nodes that a bridge reports to the others: members and the best candidates. Only five become
members, so listing a whole lecture hall would just bloat each ``link_state``."""

LINK_STATES_PER_SECOND: Final = 10
"""Maximum rate at which a bridge reports arrivals. Losses are reported at once."""

LINK_FRAMES_PER_SECOND: Final = 20_000
"""Frames a second over one link, averaged over RATE_BURST_SECONDS: consensus and requests of
everybody at the other side (``REPLICA_FRAMES_PER_SECOND`` for each of five members)."""

LINK_PING_SECONDS: Final = 0.25
"""How often bridges ping one another."""

LINK_SILENCE_SECONDS: Final = 5 * LINK_PING_SECONDS
"""A link that is silent for this long is down. It is below the election timeout, so a disconnected
laptop is replaced as fast as a silent tab. It spans four pings, so a bridge with a slow disk is not
dropped."""

NAME_ANSWERS: Final = 256
"""Packets read per query for a server's publisher. This allows for two seconds of unrelated
multicast traffic, and cuts a flood short."""

# --- HTTP ---------------------------------------------------------------------------------

HTTP_HEADER_BYTES: Final = 16 * 1024
"""Request line and headers. No route of the runtime needs more than 2 kB."""

HTTP_CONCURRENCY: Final = 4 * CONNECTIONS
"""Connections with a request, or with a WebSocket that has not joined yet. A browser opens up to
six at once for a page, and a lecture hall scans the QR code in the same minute. Beyond it the
address with the most loses its oldest."""

HTTP_IDLE: Final = CONNECTIONS
"""Idle connections, evicted in the same way. Browsers simply open another."""

HTTP_STALL_SECONDS: Final = 30.0
"""A download that stalls for this long is cut off: a phone that left the room would otherwise keep
its connection for a quarter of an hour."""

BUNDLE_BYTES: Final = 128 * 1024 * 1024
"""Largest app bundle, with the app's packages: it is loaded by every tab that may host. Django is
14 MiB, and Babel 32. Only the laptop with the app's source builds one; tabs and other bridges
check its hash."""

# --- files ----------------------------------------------------------------------------------

FILE_CHUNK_BYTES: Final = 1024 * 1024
"""Default chunk size: the most that a lying holder can waste, a tab's memory per stream, and a
tenth of a second on a 100 Mbit/s Wi-Fi."""

FILE_CHUNKS: Final = 512
"""Chunks of one file, so that a manifest with all its hashes (35 kB) fits into a request, and with
the change that it makes into one batch of log entries. A larger file has larger chunks."""

FILE_CHUNK_BYTES_MOST: Final = 4 * FILE_CHUNK_BYTES
"""Largest chunk. A tab holds ``FILE_STREAMS`` of them."""

FILE_BYTES: Final = FILE_CHUNKS * FILE_CHUNK_BYTES_MOST
"""Largest file: 2 GiB, a recorded lecture."""

FILE_NAME_CHARS: Final = 200
"""Longest file name: with its suffixes it fits into the 255 bytes of a file system's names in most
scripts."""

FILE_TYPE_CHARS: Final = 127
"""Longest media type: twice what RFC 6838, section 4.2, asks for in each half."""

FILE_STREAMS: Final = 4
"""Chunks that one download fetches at the same time: enough to use two holders fully while one is
slow, few enough for a browser's six connections to a server."""

FILE_STALL_SECONDS: Final = 4.0
"""A download switches holders after this much silence: longer than Wi-Fi roaming takes, and far
shorter than a user will wait."""

FILE_STALL_SECONDS_MOST: Final = 32.0
"""Longest that a page waits before it retries a transfer, after repeated stalls. Browsers report
how much of an upload was buffered, not how much arrived. A 4 MiB chunk can sit in a send buffer for
half a minute at 1 Mbit/s."""

FILE_PAUSE_SECONDS: Final = 0.25
"""Backoff after a holder fails; it doubles with each further failure."""

FILE_PAUSE_SECONDS_MOST: Final = 4.0
"""Longest backoff: a bridge that recovers is used again within this time."""

FILES_KEPT: Final = 10_000
"""Manifests that a bridge keeps. 400 lessons with slides, pictures and results have 2,800."""

FILES_CHUNKS_KEPT: Final = 1_000 * FILE_CHUNKS
"""Chunks that those manifests list together, whether or not they have come: 60 MB of memory."""

FILES_DISK_BYTES: Final = 16 * 1024 * 1024 * 1024
"""Disk space for all chunks on a bridge."""

FILES_FREE_BYTES: Final = 512 * 1024 * 1024
"""Disk space that files leave free for the replica, which must save before it acknowledges."""

FILES_LOW: Final = FILES_KEPT // 10
FILES_LOW_BYTES: Final = 512 * 1024 * 1024
"""With room for fewer files or bytes than this, a bridge warns: weeks of lessons are left."""

FILES_ARCHIVED_SECONDS: Final = 7 * 24 * 3600.0
"""A file of the archive is deleted this long after the state last named it. A dated copy may still
name it, and a host that lies must not be able to delete a semester."""

FILES_UNNAMED_SECONDS: Final = 3600.0
"""A file that is not in the app's state is deleted this long after its last write. Until then it
may be an upload in progress."""

FILE_RANGES: Final = 8
"""Ranges per request. No player needs more, and an unlimited number caused CVE-2025-62727."""

FILE_UPLOADS: Final = 32
"""Concurrent chunk uploads per bridge: eight devices with four each. They are buffered on disk."""

FILE_UPLOAD_SECONDS: Final = 30.0
"""A chunk that takes longer gives way to others of the same address: 1 MiB at 280 kbit/s."""

FILE_DOWNLOADS: Final = 256
"""Files that a bridge sends at the same time: with half a MiB each in memory, 128 MiB. Further
clients are told to retry in a second, or ask another bridge."""

FILE_TAB_BYTES: Final = 300_000_000
"""What sharing or fetching a file may add to the memory of a tab's process, whatever its size:
``FILE_STREAMS`` chunks of 4 MiB, their copies on the way to the disk, and mostly uncollected
garbage while data arrives at hundreds of MB a second. Not enforced: tests measure it."""

FILES_KEPT_IN_TAB_BYTES: Final = 1024 * 1024 * 1024
"""Storage for files that a tab has downloaded or shared, kept so that it can restore them. Browsers
allow a tenth of the disk and more; the least recently used go first."""

FILE_BROWSERS: Final = 2
"""How many browsers keep each file, besides the bridges: the one that shared it and one more, so
that a bridge and either of them may be lost."""

FILE_COPY_BYTES: Final = 64 * 1024 * 1024
"""Largest file that a browser copies unprompted for others: half a minute on a phone's Wi-Fi."""

FILES_COPIED_BYTES: Final = 256 * 1024 * 1024
"""Total size of those copies. It counts towards FILES_KEPT_IN_TAB_BYTES."""

FILES_TOLD_SECONDS: Final = 10.0
"""How often a tab reports which files it holds: 40 tabs are four small requests a second."""

FILES_TOLD_LEASE_SECONDS: Final = 30.0
"""A tab that has not reported for this long is gone or asleep. This tolerates two lost reports."""

FILE_COPY_SECONDS: Final = 600.0
"""Time allowed for a browser to copy a file: enough for the largest at 1 Mbit/s."""

# --- HTTP answered by a tab (ftweb.flyweb) -------------------------------------------------

HTTP_STREAMS: Final = CONNECTIONS
"""Requests and WebSockets that a bridge has open at its host at once; more are answered 503. As
many as there are sockets: each phone may hold one event stream or WebSocket."""

HTTP_STREAMS_PER_ADDRESS: Final = CONNECTIONS_PER_ADDRESS
"""The same from one address; more are answered 429. For the same reason as for sockets."""

HTTP_FRAME_BYTES: Final = 1024 * 1024
"""Largest message on a tab's socket for HTTP, once the bridge knows whose it is. Each message costs
every process on the way some 50 us, whatever its size; only members of the cluster have one."""

HTTP_BUFFER_BYTES: Final = 16 * 1024 * 1024
"""Buffer space for all responses in progress. Each new one gets a share of it as its window,
between the two bounds below. With every stream open that is 110 MiB at worst, all of it held by
clients that do not read."""

HTTP_WINDOW_MAX: Final = 4 * 1024 * 1024
"""Largest window of a response. Bridge, network process and tab take turns on few cores, so a round
trip takes some 8 ms under load. This window allows 500 MB a second."""

HTTP_WINDOW_MIN: Final = 64 * 1024
"""Smallest window of a response."""

HTTP_UPLOAD_WINDOW: Final = 256 * 1024
"""Window of a request's body, which fills the tab's memory."""

HTTP_STREAM_FRAMES: Final = 16 * 1024
"""Frames of one stream that may wait for its client, whatever their size: tiny messages that a
phone with bad reception has missed for minutes. Its stream is ended beyond that."""

HTTP_BODY_BYTES: Final = 2 * 1024**3
"""Largest body of a request; more is answered 413. It is passed on piece by piece: this bounds
time and traffic, not memory. An app will want a smaller bound of its own."""

HTTP_MESSAGE_BYTES: Final = 16 * 1024 * 1024
"""Largest message that an app may send on a WebSocket (1009 beyond): the bridge holds all of it."""

HTTP_REPLAY_BYTES: Final = 64 * 1024
"""How much of a request's body the bridge keeps to send it again to the next host."""

HTTP_WRITE_BYTES: Final = 32 * 1024
"""Largest body of an HTTP request that the log keeps for a replay: in base64, with its headers, it
is a request like any other (PAYLOAD_BYTES)."""

HTTP_WSGI_BYTES: Final = 16 * 1024 * 1024
"""Largest body of a request to a WSGI app. The app cannot wait, so the tab holds it whole, and
everybody waits while the app parses it."""

HASHES_WAITING: Final = 128
"""Passwords that may wait to be hashed. Beyond that each sender may have only one."""

HASHES_WAITING_PER_SENDER: Final = 32
"""The same from one address or device. A class behind one router logs in at once, and a phone gets
through about so many before their requests time out."""

HTTP_REPLY_BYTES: Final = 60 * 1024
"""Largest response, as JSON, that is kept with an ``Idempotency-Key``: a reply like any other
(PAYLOAD_BYTES)."""

HTTP_KEYS_PER_HOUR: Final = 2_000
"""New idempotency keys that a host takes in an hour (429 beyond). Each has a client session: more
would evict those of pages."""

HTTP_HEAD_SECONDS: Final = 60.0
"""How long a tab may take to begin its response, once it has the whole request; then 504. This is
the usual gateway timeout: an app may hold a request until there is news."""

HTTP_HOST_SECONDS: Final = 5.0
"""How long a request waits for a tab that hosts; then 503. A takeover takes about a second."""

PAGE_SERVERS: Final = 16
"""Servers that pages may publish at one bridge. Each has a port and announcements of its own."""

PAGE_STANDBYS: Final = 32
"""Pages that may stand by for such servers."""

PAGE_STATE_BYTES: Final = 64 * 1024
"""Largest state of such a server, as JSON: all of it travels with each change."""

PAGE_PING_SECONDS: Final = 1.0
"""How often a page that publishes a server is pinged."""

PAGE_SILENCE_SECONDS: Final = 4.0
"""A page that is silent for this long is disconnected, frozen or on a locked phone. This is less
than FlyWeb's 5 s discovery, and more than a page's script should ever block."""

HTTP_MOVED_SECONDS: Final = 2.0
"""A former host is dropped after this much silence, since frozen tabs keep their sockets open."""
