"""A chat with one order for everybody, sealed private messages and a status board.

- ``log`` has the room's messages in their order. ``_of`` has a box for each device, with its
  private messages and its posts that wait for approval.
- Who is muted, who has read how far and who asks for a name is for that person and the moderator.
  Everybody else gets only ``receipts``: by a post's number, how many have come exactly that far.
- Both halves of a split network keep working. When they rejoin, one half's requests are *replayed*
  in the other and renumbered. So requests name a message by its id, never by its number.
- The time in a request comes from the sender. It counts only in a replay, so a false time alone
  cannot take a name from its known holder. A forged replay can (see README.md).
- Each message is charged to its sender's account. When the space runs out, whoever uses the most
  loses their oldest messages. A message that waits to be read or approved is never dropped.

README.md lists the requests and the refusals.
"""

from __future__ import annotations

import re
import unicodedata
from typing import Annotated, Any, Final, Literal

import msgspec
from msgspec import Meta
from private_records import hide_private_records, move_receipt

import ftweb
from ftweb import Refusal, Source
from ftweb.files import check_manifest

PEOPLE: Final = 300
CLAIMS: Final = 50
"""Claims that may wait. Even a closed chat takes them, so they need a limit of their own."""
SPACE: Final = 2 * 1024 * 1024
"""Bytes for all messages: half the state's size limit, since every latecomer loads them."""
WAITING: Final = 64 * 1024
"""Bytes of one sender's messages that may wait to be read or approved."""
OVERHEAD: Final = 130
"""Bytes that a message needs for its id, its number and its line in the account."""
BURST: Final = 64
"""The longest burst of messages: all that an offline page can queue. After that, one a second."""
FILE_BYTES: Final = 64 * 1024 * 1024
"""Browsers keep copies of files up to this size."""

LABEL: Final = re.compile(r"[(\[{<]\W*(moderator|formerly|unknown|you)\b")
"""What pages put beside a name."""
INVISIBLE: Final = re.compile(
    "[\u034f\u115f\u1160\u17b4\u17b5\u180b-\u180f\u2800\ufe00-\ufe0f\U000e0100-\U000e01ef]"
)
"""Unicode counts these as letters, marks or symbols, but they draw nothing."""
STEERING: Final = re.compile("[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")
"""Control characters, line breaks, and what reverses the text around it."""

type Id = Annotated[str, Meta(max_length=48)]
type Nonce = Annotated[str, Meta(pattern="^[0-9a-z]+$", max_length=12)]
type Time = Annotated[float, Meta(ge=0, le=1e11)]
type Sealed = Annotated[str, Meta(pattern="^[0-9a-f]+$", max_length=17_000)]

# "continue": phones that sleep or leave never stall the class, but a reply may be revised.
server = ftweb.init_server(
    "classroom-chat",
    state={
        "rules": {"approval": False, "private": True, "newcomers": True},
        "people": {},
        "private": {"_of": {}},
        "claims": {"_of": {}},
        "receipts": {"delivered": {}, "read": {}},
        "log": {},
        "count": 0,
        "free": SPACE,
        "_names": {},
        "_of": {},
        "_accounts": {},
    },
    version=2,
    on_quorum_loss="continue",
    audit=True,
)


# --- names ----------------------------------------------------------------------------------------


@server.on("register")
def register(
    source: Source,
    name: Annotated[str, Meta(max_length=40)],
    key: Annotated[str, Meta(pattern="^[0-9a-f]{64}$")],
    at: Time,
) -> None:
    """Give the device a name. The loser of a conflict stays, so their messages stay too."""
    device, folded = source.device_id, fold(name)
    with server.change() as state:
        people = state["people"]
        if device not in people:
            admit(state, source)
        elif people[device]["named"]:
            raise Refusal("already_named", "This device has a name already.")
        holder = state["_names"].get(folded)
        if holder is not None and not source.replayed:
            raise Refusal("name_taken", "That name is taken. Please choose another.")
        people[device].update(name=" ".join(name.split()), key=key, since=at)
        people[device].pop("ruling", None)
        if holder is not None:
            if people[holder].get("ruling") == "given":
                return
            if (people[holder]["since"], holder) < (at, device):
                return
            people[holder]["named"] = False
        people[device]["named"] = True
        state["_names"][folded] = device


def fold(name: str) -> str:
    """Return the form in which names are compared: without case, spacing or punctuation."""
    plain = INVISIBLE.sub("", unicodedata.normalize("NFKC", name).casefold())
    folded = "".join(
        one for one in plain if (kind := unicodedata.category(one))[0] not in "PZ" and kind != "Cf"
    )
    if not 0 < len(folded) <= 80:
        raise Refusal("bad_name", "Use some letters or digits in your name.")
    if STEERING.search(name):
        raise Refusal("bad_name", "A name is one line, without control characters.")
    if LABEL.search("".join(one for one in plain if unicodedata.category(one) != "Cf")):
        raise Refusal("bad_name", "That looks like one of the chat's own labels.")
    return folded


def admit(state: Any, source: Source) -> None:
    """Create the records for a new device."""
    if not (state["rules"]["newcomers"] or source.presenter or source.replayed):
        raise Refusal("no_newcomers", "The chat is closed to newcomers.")
    add_person(state, source.device_id, source.presenter)


def add_person(state: Any, device: str, presenter: bool) -> None:
    """Create the records, even if the chat is closed to newcomers."""
    if len(state["people"]) >= PEOPLE:
        raise Refusal("too_many_people", f"The chat has {PEOPLE} people already.")
    state["people"][device] = {"named": False, "presenter": presenter}
    state["private"]["_of"][device] = {"muted": False, "delivered": 0, "read": 0}
    state["_of"][device] = {}
    state["_accounts"][device] = {"bytes": 0, "waiting": {}, "settled": {}, "pace": 0}


def find_person(state: Any, device: str) -> Any:
    """The record of a device that has registered."""
    if device not in state["people"]:
        raise Refusal("unknown_person", "That device has not joined the chat.")
    return state["people"][device]


def find_private(state: Any, device: str) -> Any:
    """Return the part of a device's record that the others do not get."""
    find_person(state, device)
    return state["private"]["_of"][device]


@server.on("claim_name")
def claim_name(
    source: Source,
    name: Annotated[str, Meta(max_length=40)],
    key: Annotated[str, Meta(pattern="^[0-9a-f]{64}$")],
) -> None:
    """Ask the moderator for a taken name. If it were merely freed, a prankster could be quicker."""
    device = source.device_id
    with server.change() as state:
        holder, claims = state["_names"].get(fold(name)), state["claims"]["_of"]
        if holder is None:
            raise Refusal("name_free", "Nobody has that name. Check its spelling.")
        if holder == device:
            raise Refusal("already_named", "You have that name already.")
        if state["private"]["_of"].get(device, {}).get("muted"):
            raise Refusal("muted", "The moderator has muted you.")
        if device not in claims:
            if len(claims) >= CLAIMS:
                raise Refusal("too_many_claims", "Too many people are asking. Tell the moderator.")
            # The number tells apart two phones that ask for one name.
            state["_claimed"] = state.get("_claimed", 0) + 1
            claims[device] = {"number": state["_claimed"]}
        claims[device].update(name=" ".join(name.split()), key=key, presenter=source.presenter)


@server.on("give_name", presenter=True)
def give_name(device: Id, name: Annotated[str, Meta(max_length=40)]) -> None:
    """Grant a claim. Only the name moves: messages stay with their devices.

    The request repeats the name, or the claimant could swap it while the moderator decides.
    """
    with server.change() as state:
        people, names = state["people"], state["_names"]
        claim = state["claims"]["_of"].pop(device, None)
        if claim is None or claim["name"] != name:
            raise Refusal("no_claim", "That device no longer asks for this name.")
        if device not in people:
            add_person(state, device, claim["presenter"])
        person, folded = people[device], fold(name)
        if person["named"]:
            del names[fold(person["name"])]
        if folded in names:
            people[names[folded]].update(named=False, ruling="taken")
        person.update(name=name, key=claim["key"], since=server.time(), named=True, ruling="given")
        names[folded] = device


@server.on("decline_claims", presenter=True)
def decline_claims(devices: Annotated[list[Id], Meta(max_length=CLAIMS)]) -> None:
    """Take claims off the list, so that a flood is gone with one press."""
    with server.change() as state:
        for device in devices:
            state["claims"]["_of"].pop(device, None)


# --- messages -------------------------------------------------------------------------------------


@server.on("post")
def post(
    source: Source,
    nonce: Nonce,
    at: Time,
    text: Annotated[str, Meta(max_length=2_000)] = "",
    file: dict[str, Any] | None = None,
) -> None:
    """Say something to the room, or share a file with it."""
    with server.change() as state:
        key, message = begin(state, source, nonce, at)
        # The first line of code keeps its indentation.
        lines = re.sub(r"\A\s*\n", "", text.rstrip())
        message["text"] = lines if "\n" in lines else lines.strip()
        if file is not None:
            message["file"] = check_manifest(file).to_dict()
            if message["file"]["size"] > FILE_BYTES:
                raise Refusal("file_too_large", "A file may have up to 64 MB.")
        elif not message["text"]:
            raise Refusal("empty_message", "Type a message first.")
        if state["rules"]["approval"] and not source.presenter:
            state["_of"][source.device_id][key] = message | {"state": "held"}
            charge(state, source, key, [message], "waiting")
        else:
            append(state, key, message)
            charge(state, source, key, [message], "settled")


@server.on("report")
def report(
    source: Source, nonce: Nonce, at: Time, status: Literal["ok", "moving", "busy", "help", "off"]
) -> None:
    """Set the sender's status on the board, and log it. A preset status needs no approval."""
    with server.change() as state:
        key, message = begin(state, source, nonce, at)
        message["status"] = status
        person = state["people"][source.device_id]
        # Somebody who walked from one half to the other may have a newer status here.
        if not source.replayed or at >= person.get("_reported", 0):
            person.update(status=status, status_at=message["at"], _reported=at)
        append(state, key, message)
        charge(state, source, key, [message], "settled")


@server.on("whisper")
def whisper(source: Source, nonce: Nonce, at: Time, to: Id, sealed: Sealed, copy: Sealed) -> None:
    """Send a private message: ``sealed`` for its recipient, and a ``copy`` for its sender."""
    with server.change() as state:
        key, message = begin(state, source, nonce, at)
        with_presenter = find_person(state, to)["presenter"] or source.presenter
        if not (state["rules"]["private"] or with_presenter or source.replayed):
            raise Refusal("no_private", "Private messages are switched off.")
        theirs = message | {"to": to, "state": "sent", "sealed": sealed}
        own = theirs | {"sealed": copy}
        state["_of"][to][key] = theirs
        state["_of"][source.device_id][key] = own
        charge(state, source, key, [theirs, own], "waiting")


@server.on("receipt")
def receipt(
    source: Source,
    messages: Annotated[list[Id], Meta(max_length=100)],
    reached: Literal["delivered", "read"],
) -> None:
    """Mark messages as delivered or read. A receipt for a post covers all earlier posts."""
    with server.change() as state:
        own = find_private(state, source.device_id)
        for key in messages:
            message = state["_of"][source.device_id].get(key, {})
            if message.get("to") == source.device_id and message["state"] != "read":
                message["state"] = state["_of"][message["by"]][key]["state"] = reached
                if reached == "read":
                    settle(state, message["by"], key)
            # In a replay, the earlier posts include some that the reader has never seen.
            elif key in state["log"] and not source.replayed:
                for step in ("delivered", reached):
                    if (number := state["log"][key]["number"]) > own[step]:
                        move_receipt(state["receipts"][step], own[step], number)
                        own[step] = number


@server.on("withdraw")
def withdraw(source: Source, message: Id) -> None:
    """Delete the sender's unread private message or declined post.

    A held post stays, or its author could swap it while the moderator presses "Approve".
    """
    with server.change() as state:
        found = state["_of"].get(source.device_id, {}).get(message, {})
        if found.get("by") != source.device_id or found["state"] in ("read", "held"):
            raise Refusal("cannot_withdraw", "That message cannot be deleted.")
        if found["state"] != "declined":
            settle(state, source.device_id, message)
        drop(state, source.device_id, message)


def begin(state: Any, source: Source, nonce: str, at: float) -> tuple[str, dict[str, Any]]:
    """Check that the sender may write. Return the message's id, and its author and time."""
    device, now = source.device_id, server.time()
    if find_private(state, device)["muted"]:
        raise Refusal("muted", "The moderator has muted you.")
    key, account = f"{device}:{nonce}", state["_accounts"][device]
    if key in account["waiting"] or key in account["settled"]:
        raise Refusal("nonce_used", "That message has been sent already.")
    if source.replayed:
        return key, {"by": device, "at": int(min(at, now)), "late": True}
    if account["pace"] > now + BURST:  # only a clock that was put back gets it there
        account["pace"] = 0
    account["pace"] = max(account["pace"], int(now)) + 1
    if account["pace"] > now + BURST:
        raise Refusal("too_fast", "You are writing too fast. Wait a moment.")
    return key, {"by": device, "at": int(now)}


def append(state: Any, key: str, message: dict[str, Any]) -> None:
    """Put a message at the end of the log."""
    state["count"] += 1
    state["log"][key] = message | {"number": state["count"]}


# --- moderation -----------------------------------------------------------------------------------


@server.on("set_rule", presenter=True)
def set_rule(rule: Literal["approval", "private", "newcomers"], on: bool) -> None:
    """Switch one of the rules on or off."""
    with server.change() as state:
        state["rules"][rule] = on


@server.on("review", presenter=True)
def review(message: Id, approved: bool) -> None:
    """Approve or decline a post. Only the first decision counts."""
    author = message.partition(":")[0]
    with server.change() as state:
        box = state["_of"].get(author, {})
        if box.get(message, {}).get("state") != "held":
            return
        settle(state, author, message)
        if approved:
            del box[message]["state"]
            append(state, message, box.pop(message))
        else:
            box[message]["state"] = "declined"


@server.on("remove", presenter=True)
def remove(message: Id) -> None:
    """Take a message out of the log. Its number stays unused, so the gap shows."""
    with server.change() as state:
        if message in state["log"]:
            drop(state, state["log"][message]["by"], message)


@server.on("mute", presenter=True)
def mute(device: Id, muted: bool) -> None:
    """Stop somebody from writing, or let them write again."""
    with server.change() as state:
        find_private(state, device)["muted"] = muted


# --- space ----------------------------------------------------------------------------------------


def charge(
    state: Any, source: Source, key: str, copies: list[Any], kind: Literal["waiting", "settled"]
) -> None:
    """Make space for a new message, and charge it to its sender."""
    accounts = state["_accounts"]
    own = accounts[source.device_id]
    size = sum(len(msgspec.json.encode(copy)) + OVERHEAD for copy in copies)
    # Each half may have accepted its share. A replay can be forged, so it has a limit too.
    limit = 2 * WAITING if source.replayed else WAITING
    if kind == "waiting" and sum(own[kind].values()) + size > limit:
        raise Refusal("too_many_waiting", "Too many of your messages are still unread.")
    own["bytes"] += size
    if state["free"] < size:
        used = {device: one["bytes"] for device, one in accounts.items() if one["settled"]}
        while state["free"] < size:
            if not used:
                raise Refusal("chat_full", "The chat is full of unread messages.")
            device = max(used, key=used.__getitem__)
            used[device] -= drop(state, device, next(iter(accounts[device]["settled"])))
            if not accounts[device]["settled"]:
                del used[device]
    own[kind][key] = size
    state["free"] -= size


def settle(state: Any, author: str, key: str) -> None:
    """Mark a message as no longer waiting, which allows it to be dropped."""
    account = state["_accounts"][author]
    account["settled"][key] = account["waiting"].pop(key)


def drop(state: Any, author: str, key: str) -> int:
    """Delete all copies of a settled message. Return the bytes freed."""
    account = state["_accounts"][author]
    size: int = account["settled"].pop(key)
    account["bytes"] -= size
    state["free"] += size
    message = state["log"].pop(key, None) or state["_of"][author].pop(key)
    if "to" in message:
        state["_of"][message["to"]].pop(key, None)
    return size


server.upgrade(2)(hide_private_records)
