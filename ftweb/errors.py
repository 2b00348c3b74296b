"""ftweb's exceptions and the protocol's error codes.

::

    FtwebError                    the base class; has a documented ``code``
    ├── Refusal                   raised by a handler: "no", with a code of the app's own
    ├── RequestError              a client's request was answered with an error
    ├── FrameError                a frame broke the protocol (the peer's fault)
    │   └── LimitError            a limit in ``ftweb.limits`` was exceeded
    ├── NotLeaderError            a proposal went to a node that is not the leader
    ├── StorageError              the replica could not be saved or read
    ├── FileError                 a file, manifest or chunk is invalid
    ├── AppLoadError              the app cannot be imported or is not an app
    └── ConnectError              a client could not reach or join a server

Codes are part of the protocol: ``docs/reference/errors.md`` lists them all and a test compares the
two. An app may use any code in a :class:`Refusal`, also one of these; it is passed on unchanged.
"""

from __future__ import annotations

from typing import Final

CODES: Final[dict[str, str]] = {
    # frames and connections
    "bad_frame": "A frame was not what the protocol allows; the connection is closed (4400).",
    "too_large": "A frame or payload exceeds its size limit; make it smaller.",
    "too_deep": "A payload is nested deeper than allowed, or a key is too long.",
    "rate_limited": "Too many frames a second; the connection is closed (4429), slow down.",
    "too_many_pages": "Too many new pages came from this address; this one can send in a minute.",
    "too_many_pending": "Too many requests unanswered; wait for replies first.",
    "too_many_connections": "This bridge is full, or too many come from one address (4503).",
    "slow_reader": "The client did not read fast enough and was disconnected (1013).",
    "hello_timeout": "No valid hello came in time (4408).",
    "bad_token": "The join token is missing or wrong; scan the QR code again (4401).",
    "class_ended": "This class has ended; scan the new QR code to join the next one (4401).",
    "door_locked": "The presenter has locked the door, so nobody new can join (4401).",
    "device_removed": "The presenter has removed this device from the class (4401).",
    "bad_proof": "The proof of who sent it is missing or belongs to something else (4400).",
    "wrong_code": "That is not the presenter's join code; check it and try again (HTTP 403).",
    "too_many_guesses": "Too many join codes were tried; wait a few seconds (HTTP 429).",
    "version_mismatch": "Another release of ftweb answers: reload, or install that one (4409).",
    "bad_host": "The Host header names none of this bridge's addresses (HTTP 421).",
    "bad_origin": "A page of another origin tried to connect (HTTP 403).",
    "bad_target": "The target of an HTTP request does not begin with a slash (HTTP 400).",
    "head_too_large": "The request line and headers of an HTTP request are too long (HTTP 431).",
    "other_server": "The other bridge belongs to another server (4409); use another --data.",
    "copied_bridge": "Another bridge has this one's id, so this one takes a new id (4409).",
    "same_bridge": "That bridge is this one, or has a copy of its data directory (4409).",
    "one_bridge_only": "An app with active replication runs with one bridge only (4409).",
    "node_id_in_use": "That node id is taken by another connection.",
    "epoch_over": "Another history has taken the place of this node's; a new node is needed.",
    "not_trusted": "The presenter has not allowed this device to host; its page still works.",
    # HTTP answered by a tab or a page
    "upload_stalled": "The body of an HTTP request did not come in time (HTTP 408).",
    "no_host": (
        "Nothing hosts the app, or its host went away with the request, which may have taken "
        "effect. Repeat a write only with an `Idempotency-Key` (HTTP 503)."
    ),
    "host_failed": "The hosting tab stopped before it answered (HTTP 502).",
    "host_silent": "The hosting tab did not answer in time (HTTP 504).",
    "server_name_taken": "A page already publishes a server of that name at this bridge.",
    "too_many_servers": "This bridge has no room for another published server.",
    # requests
    "session_expired": "The session was dropped after long silence; the request was not run again.",
    "serial_acknowledged": "The client had already acknowledged the reply to this serial.",
    "handler_failed": "The app's handler raised; nothing was changed. Presenters are told more.",
    "handler_timeout": "The app's handler did not finish in time; nothing was changed.",
    "not_repeatable": "The handler's result differs between replicas; nothing was changed.",
    "not_replicated": "The app changed a file that the next host would lack; it was not kept.",
    "bad_reply": "The handler returned or sent something that is not JSON or is too large.",
    "set_aside": "After a split this request may have hit other rows, so it was set aside.",
    "bad_change": "The handler's change does not apply to the state.",
    "state_too_large": "The change would make the app's state larger than allowed.",
    "too_many_jobs": "The app has scheduled as many jobs as it may; nothing was changed.",
    "no_handler": "The app has no handler for such a message.",
    "bad_message": "The message is not what the app's handler takes; the text says what is wrong.",
    "presenters_only": "Only a presenter may ask for that.",
    "needs_presenter": "Only a presenter's page can do that, and another device is hosting.",
    "unknown_topic": "The app has no such topic of live values; declare it with server.live().",
    "not_in_group": "Only a group's members may send live values to it.",
    "too_many_values": "The client has too many live values at a time; withdraw one first.",
    "too_many_helpers": "Enough devices offer to help host; the presenter can remove some.",
    "bad_seal": "The value was sealed for somebody else, or damaged.",
    "bad_sealing_key": "That is not a sealing key; use the one from the recipient's page.",
    "no_reader": "The code that reads question files did not load; it needs a bridge.",
    # nodes and storage
    "node_failed": "The tab's replica could not run; the page works, but this tab cannot host.",
    "not_leader": "The node does not lead, so it cannot accept proposals.",
    "no_majority": "Too few of a site's machines answer, so its data cannot be changed.",
    "storage_failed": "The replica could not be saved; nothing is acknowledged until it can.",
    "storage_untrusted": "Saved data is damaged or incomplete; its files are kept as they are.",
    # files
    "bad_manifest": "That does not describe a file: part of it is missing or does not fit.",
    "bad_chunk": "What was sent is not the chunk that the manifest names; send it again.",
    "unknown_file": "None of the holders knows this file; it may have been removed.",
    "chunk_missing": "This bridge does not have that part of the file yet; ask another, or later.",
    "files_full": "There is no room for the file; remove others, or free space on the disk.",
    "bad_range": "The range asked for is not in the file, or there are too many of them.",
    "file_replaced": "The file was replaced during the download, which starts over.",
    # reading a backup
    "not_local": "Only a page on the laptop itself may handle backups (HTTP 403).",
    "not_a_backup": "That file is not a backup of ftweb; nothing was changed.",
    "damaged": "The backup is damaged or incomplete; nothing was changed.",
    "other_app": "The backup holds the data of another app; nothing was changed.",
    "too_new": "A later version of ftweb or of the app wrote the backup; upgrade this laptop.",
    "no_room": "The laptop's disk has no room for this write, or for a copy of the backup.",
    "file_missing": "The file or the set-aside data is not there, or is damaged.",
    "backup_closed": "The bridge has deleted its copy of the backup; open it again.",
    # starting
    "app_missing": "There is no app at that path.",
    "app_broken": "The app failed to import; file and line are given.",
    "upgrade_failed": "The saved data could not be upgraded to the app's version, or has a "
    "database or folder that the app no longer declares; it is unchanged.",
    "data_too_new": "The data was saved by a later version of the app; it is unchanged.",
    "packages_failed": "The packages in the app's requirements.txt cannot be installed for tabs.",
    "port_in_use": "Another program listens on that port.",
    "cannot_listen": "The address or port given to listen on cannot be used on this machine.",
    "bad_certificate": "The certificate or key for HTTPS cannot be used; the message says why.",
    "nats_missing": "The NATS client or server is not installed; the message says how to get it.",
    "server_not_found": "No server of that name answers on this network.",
    "data_unclear": "The project has had other data than the command finds; say which you mean.",
    "option_missing": "The app would lack an option or a variable; the message names what to add.",
    "site_exists": "The site exists, but its data is not here; the message says how to join it.",
    "bad_address": "What was given to findBridge is not a host with a port.",
    "address_blocked": "A page from a public address may not reach a private one; scan again.",
    "wrong_bridge": "What answers at that address cannot prove that it is this server's bridge.",
    "wrong_app": "The class to be rescued runs another app, or another version of it.",
    "connect_failed": "The server could not be reached.",
    "closed": "The connection was closed before the reply came.",
    "withdrawn": "The page stopped waiting before the request was sent: it is never handled.",
    "aborted": "The page stopped waiting for the reply; the request may still be handled.",
    # kept for programs that look them up
    "name_taken": "Not sent any more: it is now `server_name_taken`.",
    "stale_epoch": "Never sent.",
}
"""Code → one sentence: what happened, and what to do."""


class FtwebError(Exception):
    """Base class of all ftweb errors.

    Args:
        message: what went wrong, whose fault it is, and the next step, in plain words.
        code: one of :data:`CODES`, or an app's own in a :class:`Refusal`.
    """

    code: str = "bad_frame"

    def __init__(self, message: str, *, code: str | None = None) -> None:
        super().__init__(message)
        if code is not None:
            self.code = code

    @property
    def message(self) -> str:
        """The human-readable part."""
        return str(self.args[0]) if self.args else ""


class Refusal(FtwebError):  # noqa: N818 - app authors raise a refusal, not an error
    """Raised by a handler to refuse a request. Nothing changes, and the sender gets the code.

    Args:
        code: the app's own short code, such as ``"poll_closed"``.
        message: a sentence for the person who asked.
    """

    def __init__(self, code: str, message: str = "") -> None:
        super().__init__(message or code, code=code)


class RequestError(FtwebError):
    """A request was answered with an error; ``code`` says which.

    Attributes:
        refusal: the app's handler, or the check of its parameters, refused it. ``code`` may then be
            the app's own even if ftweb has the same.
    """

    def __init__(self, message: str, *, code: str | None = None, refusal: bool = False) -> None:
        super().__init__(message, code=code)
        self.refusal = refusal


class FrameError(FtwebError):
    """The peer sent something that the protocol does not allow."""


class LimitError(FrameError):
    """The peer or the app exceeded a limit in :mod:`ftweb.limits`."""

    code = "too_large"


class NotLeaderError(FtwebError):
    """The node is not the leader."""

    code = "not_leader"


class StorageError(FtwebError):
    """The replica could not be saved or read back."""

    code = "storage_failed"


class FileError(FtwebError):
    """A file, manifest or chunk is invalid."""

    code = "bad_manifest"


class AppLoadError(FtwebError):
    """The app cannot be loaded; the message has file and line."""

    code = "app_broken"


class ConnectError(FtwebError):
    """A server could not be found, reached or joined."""

    code = "connect_failed"
