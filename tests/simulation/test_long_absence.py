"""A lesson ends without the laptop, after many epochs of tabs, and is checked when it returns."""

from string import ascii_lowercase

import pytest

from ftweb.limits import SETTLE_SECONDS
from ftweb.simulation.actors.bridge import LAPTOP
from tests.examples.liars import change_a_ballot
from tests.simulation.test_audit import QUESTION, AuditedStage

END_CLASS = {"type": "start_run", "lesson_id": "l0", "tag": "nextrunx"}


class LessonWithoutLaptop(AuditedStage):
    """The teacher's phone and five others go on alone, and some of them sleep at each question."""

    def __init__(self, lie=None, **options):
        super().__init__(lie, **options)
        self.ballots = {}
        self.world.most_events *= 10

    def lose_laptop(self):
        self.begin_lesson()
        self.remote = self.join(device=f"{LAPTOP}-remote")
        self.until("the remote hosts", lambda: self.remote.hosting)
        self.send(self.remote, {"type": "settings", "names": True})  # ballots keep their devices
        self.pause(3_000)
        self.bridge.crash()

    def ask_question(self):
        first, second = divmod(len(self.ballots), 26)
        tag = 4 * (ascii_lowercase[first] + ascii_lowercase[second])
        self.send(self.remote, QUESTION | {"tag": tag})
        return f"p{tag}"

    def vote_while_asleep(self, asleep, voter, poll_id):
        """The sleepers miss so many entries that they get a snapshot instead."""
        for page in asleep:
            page.lock(hidden=False, frozen=False, stops=True)
        for choice in "01010101":
            self.send(voter, {"type": "vote", "poll_id": poll_id, "choice": choice})
        self.ballots[poll_id] = {voter.device: "1"}
        for page in asleep:
            page.wake()
            self.pause(1_000)
        self.until("the class is together", self.is_together, within=30_000)
        self.pause(2_000)

    def is_together(self):
        groups = [page.node.replica.status.voters for page in self.pages if page.hosting]
        return len(groups) == 1 and len(groups[0]) == 5 and self.remote.node_id in groups[0]

    def choose_voter(self):
        """Take the phones that are members in turn."""
        members = self.remote.node.replica.status.members
        voter = next(page for page in self.phones if page.node_id in members)
        self.phones.remove(voter)
        self.phones.append(voter)
        return voter

    def ask_in_new_epochs(self, count):
        for _ in range(count):
            poll_id, voter, before = self.ask_question(), self.choose_voter(), self.remote.epoch
            self.vote_while_asleep(self.phones[:-1], voter, poll_id)
            assert self.remote.epoch > before

    def read_ballots(self):
        state = self.bridge.state() or {"polls": {}, "_archive": {}}
        run = state["_archive"].get("r1", {}).get("waiting", state)
        return {key: poll["_of"] for key, poll in run["polls"].items() if poll["_of"]}

    def end_and_return(self, *, seconds_later=0, is_found_at_once=True):
        """End the class, bring the laptop back, and return its verdict."""
        self.send(self.remote, END_CLASS)
        self.world.skipped += 1000 * seconds_later
        self.bridge.start()
        if not is_found_at_once:
            self.cut_bridge_off()
            self.unite()
        self.until("it has the class", lambda: "r1" in self.read_archive(), within=120_000)
        return self.read_verdict()

    def read_archive(self):
        return (self.bridge.state() or {}).get("_archive", {})


def play(script, lie=None, **options):
    lesson = LessonWithoutLaptop(lie, **options)

    def play_all(_):
        lesson.lose_laptop()
        script(lesson)

    assert lesson.play(play_all) is None


@pytest.mark.sample(2)
@pytest.mark.parametrize(
    "epochs, seconds_later, is_found_at_once",
    [
        (49, 0, True),  # with the first question, as many as a lesson can have
        (20, 2 * SETTLE_SECONDS, False),
        (3, 24 * 3600, False),
        (3, 2 * SETTLE_SECONDS, False),
        (3, 2 * SETTLE_SECONDS, True),
        (3, 0, False),
        (3, 0, True),
    ],
)
def test_the_lesson_is_whole_and_checked(epochs, seconds_later, is_found_at_once):
    def script(lesson):
        lesson.ask_in_new_epochs(epochs)
        verdict = lesson.end_and_return(
            seconds_later=seconds_later, is_found_at_once=is_found_at_once
        )
        assert lesson.read_ballots() == lesson.ballots
        assert verdict == "checked"

    play(script)


def test_it_is_checked_although_each_device_has_slept_through_a_part():
    def script(lesson):
        lesson.ask_in_new_epochs(2)
        lesson.vote_while_asleep([lesson.remote], lesson.choose_voter(), lesson.ask_question())
        assert lesson.end_and_return() == "checked"
        assert lesson.read_ballots() == lesson.ballots

    play(script)


@pytest.mark.release(part="schedules")
def test_a_lie_in_an_early_epoch_is_found():
    def script(lesson):
        lesson.ask_in_new_epochs(3)
        assert lesson.end_and_return() == "differing"

    play(script, change_a_ballot)
