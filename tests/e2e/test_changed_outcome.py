"""What people see when the network splits a class and both parts continue."""

from __future__ import annotations

from tests.e2e.classroom import VOTING, Classroom
from tests.e2e.scenes import scene
from tests.e2e.screenshots import OPTIONS, QUESTION


@scene(VOTING, laptops=2, fresh=True, spoils=True)
async def test_a_voter_is_told_when_a_provisional_vote_does_not_count(classroom: Classroom) -> None:
    """The majority keeps its epoch, and the minority starts a new one."""
    (second,) = classroom.further
    first = classroom.bridge
    stays, also_stays, away = classroom.phone_tabs
    presenter = classroom.presenter
    # A closed poll without names would take the vote.
    question = {"type": "create_poll", "kind": "single", "question": QUESTION, "options": OPTIONS}
    await classroom.script({"type": "settings", "names": True}, question, presenter=True)
    for tab, name, choice in zip(classroom.phone_tabs, ("Ada", "Ben", "Cem"), "110", strict=True):
        await tab.get("name").fill(name)
        await tab.get("name").press("Enter")
        await tab.option(choice).click()
        await tab.get("my-vote").wait_for()
    await presenter.get("show-results").click()
    await away.tally("1", 2).wait_for()  # or the split could keep the results from its side
    await classroom.settled()

    # Each device has one voter: three of the five are here.
    here = [first.host, stays.device.host, also_stays.device.host]
    there = [second.host, away.device.host]
    classroom.lan.partition(here, there)
    await away.until("s.state === 'provisional'", 60)
    assert await away.page.evaluate("ftweb.status().provisional") is True
    for tab in (stays, also_stays):
        await tab.until("s.state === 'connected' && !s.provisional")

    # A student changes a vote on the provisional side, while the presenter closes the poll on
    # the other.
    await away.option("2").click()
    await away.tally("2", 1).wait_for()
    assert await away.get("status").inner_text() == "Connected", "students get no warning"
    await presenter.get("close-poll").click()
    await presenter.get("reopen-poll").wait_for()
    await presenter.tally("2", 0).wait_for()

    classroom.lan.heal()
    await away.get("notice").wait_for(timeout=60_000)
    told = await away.get("notice").inner_text()
    assert "together again" in told
    assert "does not count after all" in told
    assert "The string stretches" in told
    assert await also_stays.get("notice").is_hidden(), "nothing has changed for this one"
    for tab in classroom.tabs.values():
        await tab.until("s.state === 'connected' && !s.provisional", 60)
        await tab.tally("1", 2).wait_for()
        await tab.tally("2", 0).wait_for()
