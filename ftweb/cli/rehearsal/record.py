"""What a rehearsal has found. Phones choose among fixed words, so no text of theirs is shown."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Annotated, Final, Literal

import msgspec

MOST_PHONES: Final = 40
"""Each downloads Python, and their list must fit into one live value."""

SEARCH_SECONDS: Final = 20
"""A phone that has looked for its class for this long has failed. It takes a few seconds."""

type Trial = Literal[
    "socket", "storage", "python", "name", "channels", "lock", "host", "laptop", "back", "sleep"
]


class Facts(msgspec.Struct, frozen=True, kw_only=True):
    """What a phone's page says of itself. None means that it does not know."""

    system: Literal["Android", "iPhone", "iPad or Mac", "other device"] = "other device"
    browser: Literal["Chrome", "Firefox", "Safari", "Samsung Internet", "browser"] = "browser"
    version: Annotated[int, msgspec.Meta(ge=0, le=999)] = 0
    step: str = ""
    visible: bool = True
    channels: int = 0
    """To any tab, the laptop's too."""
    answered: frozenset[Trial] = frozenset()
    storage: bool | None = None
    python: bool | None = None
    name: bool | None = None
    linked: bool | None = None
    """It had a channel while the laptop was away. None unless it was in view all that time."""
    listens: bool = False
    """Other phones can have a way back to it."""
    ways_back: int = 0
    hidden: bool = False
    """It has been out of view during the step "sleep"."""
    slept: bool = False
    """It was out of view then for long enough that its channels may have died."""
    searched: int = 0
    """For how many seconds in a row it has then been in view without the laptop, at most."""
    kept_sockets: bool | None = None
    """A connection that waited for a call before that sleep could still be called after it."""


@dataclass(eq=False, kw_only=True, slots=True)
class Phone:
    number: int
    facts: Facts
    awake: bool = True
    """Connected and in view."""
    naps: int = 0
    """How often it has ceased to be awake."""
    results: dict[Trial, bool] = field(default_factory=dict)
    """What was not tried is missing."""

    def __str__(self) -> str:
        facts = self.facts
        return f"Phone {self.number} ({facts.system}, {facts.browser} {facts.version or '?'})"


@dataclass(kw_only=True, slots=True)
class RehearsalRecord:
    phones: dict[str, Phone] = field(default_factory=dict)
    """By device id, in the order of their numbers."""
    begun: bool = False
    finished: bool = False
    shut_out: bool = False
    """The teacher has said that a phone could not join."""
    reached: bool = False
    """Another device has at least asked for a page."""
    listener: Phone | None = None
    """The phone that was to stay awake while the others slept."""

    def hear(self, value: object, device: str) -> None:
        """Take a phone's live value. One that makes no sense counts as the phone's leaving."""
        phone = self.phones.get(device)
        try:
            facts = msgspec.convert(value, Facts | None)
        except msgspec.ValidationError:
            facts = None
        if phone is None:
            if facts is None or self.begun or len(self.phones) >= MOST_PHONES:
                return
            phone = self.phones[device] = Phone(number=len(self.phones) + 1, facts=facts)
        awake = facts is not None and facts.visible
        phone.naps += phone.awake and not awake
        phone.awake, phone.facts = awake, facts or phone.facts
        own: tuple[Trial, ...] = ("storage", "python", "name")
        for trial in own:
            if (result := getattr(phone.facts, trial)) is not None:
                phone.results[trial] = result

    def awake(self) -> list[Phone]:
        return [phone for phone in self.phones.values() if phone.awake]

    def judge_outage(self, able: list[Phone]) -> None:
        """Note what phones did without the laptop. ``able`` could host when it went.

        A phone that lacked a partner has not failed.
        """
        watched = [phone for phone in self.phones.values() if phone.facts.linked is not None]
        hosts = {*able} & {*watched}
        for phone in self.phones.values():
            if "laptop" in phone.facts.answered and len(self.phones) > 1:
                phone.results |= {"channels": True, "laptop": True}
            elif phone in watched:
                if hosts - {phone} or (hosts and len(watched) > 1):
                    phone.results["channels"] = bool(phone.facts.linked)
                if len(hosts) > 1:
                    phone.results["laptop"] = False

    def judge_sleep(self, sleepers: list[Phone]) -> None:
        """Note which of the phones that were locked when the laptop went came back without it.

        A phone has not failed if it was unlocked too late, or if the listener was locked too.
        """
        listener = self.listener.facts if self.listener else Facts()
        listened = listener.searched > 0 and not listener.hidden
        for phone in sleepers:
            if "sleep" in phone.facts.answered:
                phone.results["sleep"] = True
            elif listened and phone.facts.slept and phone.facts.searched >= SEARCH_SECONDS:
                phone.results["sleep"] = False
