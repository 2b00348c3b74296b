"""Puts a rehearsal's record into a teacher's words.

A trial is "ok" only if every phone has passed it, except that one locked phone stands for all, and
that one stays awake while the others sleep. The report is made of fixed sentences and numbers, so
it has no personal data.
"""

from __future__ import annotations

import dataclasses
import platform
import sys
import textwrap
from dataclasses import dataclass
from typing import Any, Final, Literal

import ftweb
from ftweb.cli.rehearsal.record import Phone, RehearsalRecord, Trial

type Status = Literal["ok", "problem", "partly tried", "not tried"]

NAMED: Final = 5
"""How many phones a finding names. The report lists them all."""

NEVER_TRIED: Final = (
    "Not tried: more phones than these, a phone that is locked for many minutes, what phones"
    " remember next week, and a laptop that loses power or Wi-Fi without warning. With more than"
    " about 90 phones, it takes a second laptop for all to go on without the first."
)


@dataclass(frozen=True, kw_only=True, slots=True)
class Words:
    title: str
    remedy: str
    needs: str = "A phone has to stay unlocked, with the page open."


TRIALS: Final[dict[Trial, Words]] = {
    "socket": Words(
        title="Joining and answering",
        remedy="On the phone, join the laptop's Wi-Fi, move closer to the router, and turn off"
        " mobile data and any VPN or content blocker. On Android, allow the browser"
        ' "Nearby devices", and on a Mac "Local Network". Or try another browser.',
    ),
    "storage": Words(
        title="Remembering answers on the phone",
        remedy="After a reload it may count as a new student. Leave private browsing, allow"
        " cookies, and free some space.",
    ),
    "python": Words(
        title="Getting ready to run the class",
        remedy="It can answer, but cannot stand in for the laptop. Update its browser, and close"
        " other apps. Two phones that can are enough.",
        needs="A phone was locked, left or was still loading. Move a slow one closer to the"
        " router.",
    ),
    "name": Words(
        title="Finding the laptop by name",
        remedy="The QR code works anyway. If the laptop's address changes in class, type the new"
        ' one on a phone. Or ask whoever runs the Wi-Fi to allow "mDNS".',
        needs="The laptop has to announce its name (ftweb doctor checks that), and a phone has to"
        " stay unlocked.",
    ),
    "channels": Words(
        title="Reaching other phones",
        remedy="Turn off the phone's VPN, or try another browser. If all phones fail, ask whoever"
        ' runs the Wi-Fi to turn off "client isolation", or bring your own router.',
        needs="This takes two unlocked phones, one of them ready to run the class.",
    ),
    "lock": Words(
        title="Answering after being locked",
        remedy="Reload the page after unlocking, and turn off the phone's battery saver.",
        needs="No phone was locked and came back. If you did unlock one, see whether it has left"
        " the Wi-Fi.",
    ),
    "host": Words(
        title="Going on without the laptop's page",
        remedy="Keep your page open on the laptop during class.",
        needs="The laptop's page has to run the class first. Phones have to stay unlocked, one of"
        " them ready to take over.",
    ),
    "laptop": Words(
        title="Going on without the laptop",
        remedy="Keep the laptop plugged in, with its lid open. Or add a second laptop, with the"
        " command that ftweb run prints.",
        needs="Phones have to stay unlocked, two of them ready to run the class.",
    ),
    "back": Words(
        title="Handing in answers when the laptop is back",
        remedy="After restarting ftweb, have students reload the page and check their last answer.",
        needs="A phone was locked or did not come back. If its page was open, see whether it has"
        " left the Wi-Fi.",
    ),
    "sleep": Words(
        title="Waking up without the laptop",
        remedy="If the laptop fails in class, have students keep their screens on until ftweb runs"
        " again. Turn off the phone's battery saver, or try another browser.",
        needs="Two phones have to go on without the laptop first. Then one, not with Firefox,"
        " stays unlocked, and the others are locked and unlocked when the laptop says so.",
    ),
}

UNREACHED: Final = (
    "No phone reached the laptop. Put both on the same Wi-Fi, and check the firewall with ftweb"
    " doctor. Guest networks often keep devices apart: bring your own router."
)

MISHAPS: Final[dict[Trial, str]] = {
    "lock": "a locked phone",
    "host": "closing the laptop's page",
    "laptop": "losing the laptop",
    "sleep": "losing the laptop while phones are locked",
}


@dataclass(frozen=True, kw_only=True, slots=True)
class TrialResult:
    status: Status
    title: str
    text: str


def judge_trials(record: RehearsalRecord) -> dict[Trial, TrialResult]:
    return {trial: _judge(record, trial) for trial in TRIALS}


def _judge(record: RehearsalRecord, trial: Trial) -> TrialResult:
    words = TRIALS[trial]
    phones = [
        phone
        for phone in record.phones.values()
        if trial != "sleep" or phone is not record.listener
    ]
    passed, failed, untried = (
        [phone for phone in phones if phone.results.get(trial) is result]
        for result in (True, False, None)
    )
    groups = {"Worked": passed, "Failed": failed, "Not tried": untried}
    sentences = [f"{what} on {_name_phones(some)}." for what, some in groups.items() if some]
    status: Status
    if trial == "socket" and record.shut_out:
        status = "problem"
        reached = record.reached or record.phones
        sentences += ["A phone could not join.", words.remedy] if reached else [UNREACHED]
    elif failed:
        status = "problem"
        sentences.append(words.remedy)
    elif passed and (trial == "lock" or not untried):
        status, sentences = "ok", sentences if untried else []
    else:
        status, sentences = ("partly tried", sentences) if passed else ("not tried", [])
        if record.finished and record.phones:
            sentences.append(words.needs)
    if trial == "sleep":
        kinds = {"Came back": passed, "Did not come back": failed}
        sentences[:0] = [f"{what}: {_name_kinds(some)}." for what, some in kinds.items() if some]
    return TrialResult(status=status, title=words.title, text=" ".join(sentences))


def _name_phones(phones: list[Phone]) -> str:
    if len(phones) > NAMED:
        return f"{len(phones)} phones"
    *others, last = (str(phone.number) for phone in phones)
    return f"phones {', '.join(others)} and {last}" if others else f"phone {last}"


def _name_kinds(phones: list[Phone]) -> str:
    kinds = [*dict.fromkeys(f"{one.facts.browser} on {one.facts.system}" for one in phones)]
    return ", ".join(kinds[:NAMED]) + (" and others" if len(kinds) > NAMED else "")


def summary(record: RehearsalRecord) -> list[str]:
    """What this room would survive."""
    sentences = [] if record.finished else ["The rehearsal was stopped early."]
    if not record.phones:
        return [*sentences, "No phone joined, so nothing else was tried."]
    if _judge(record, "socket").status == "problem":
        sentences.append("Not every phone could take part.")
    for trial, mishap in MISHAPS.items():
        results = {phone.results.get(trial) for phone in record.phones.values()}
        if _judge(record, trial).status == "ok":
            sentences.append(f"A class here would survive {mishap}.")
        elif True in results:
            sentences.append(f"On some phones, a class here would survive {mishap}.")
        elif False in results:
            sentences.append(f"A class here would be interrupted by {mishap}.")
        else:
            sentences.append(f"Not tried: {mishap}.")
    if _judge(record, "back").status == "problem":
        sentences.append("But not every answer reached the laptop when it was back.")
    return sentences


def is_well(record: RehearsalRecord) -> bool:
    return all(finding.status == "ok" for finding in judge_trials(record).values())


def as_data(record: RehearsalRecord) -> dict[str, Any]:
    listed = {str(trial): dataclasses.asdict(one) for trial, one in judge_trials(record).items()}
    return {"ok": is_well(record), "summary": summary(record), **listed}


def as_screen(record: RehearsalRecord) -> dict[str, Any]:
    return {
        "notes": [*summary(record), NEVER_TRIED, "The terminal says where the report is."],
        "rows": [(one.title, one.status, one.text) for one in judge_trials(record).values()],
    }


def as_text(record: RehearsalRecord) -> str:
    lines = [*summary(record), ""]
    for finding in judge_trials(record).values():
        lines.append(f"{finding.status:<13} {finding.title}")
        lines += [f"{'':<16}{line}" for line in textwrap.wrap(finding.text, 63)]
    return "\n".join([*lines, "", *textwrap.wrap(NEVER_TRIED, 79)])


def report(record: RehearsalRecord, firewall: str) -> str:
    """The verdict, and the details that a bug report needs."""
    lines = [
        f"Rehearsal with ftweb {ftweb.__version__}, Python {platform.python_version()} on"
        f" {sys.platform}, firewall: {firewall}",
        f"\n{as_text(record)}\n",
    ]
    words = {True: "ok", False: "failed", None: "not tried"}
    for phone in record.phones.values():
        results = (f"{trial} {words[phone.results.get(trial)]}" for trial in TRIALS)
        lines.append(f"{phone}: {', '.join([*results, *_describe_sleep(record, phone)])}")
    return "\n".join([*lines, ""])


def _describe_sleep(record: RehearsalRecord, phone: Phone) -> list[str]:
    if phone is record.listener:
        return ["listener, but locked" if phone.facts.hidden else "listener"]
    if (kept := phone.facts.kept_sockets) is None:
        return []
    return [f"sockets {'open' if kept else 'closed'} after sleep"]
