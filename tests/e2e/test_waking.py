"""Without the laptop, phones that have slept find the presenter's remote, which stays awake."""

from __future__ import annotations

from contextlib import AsyncExitStack

from tests.e2e.classroom import Classroom
from tests.e2e.scenes import LEDGER, scene
from tests.e2e.sleep import sleep_deeply
from tests.e2e.waking import WakingClass, gather_class

pytestmark = scene(LEDGER, code="server.standbys = 3", phones=1, spoils=True)


async def sleep_again(class_: WakingClass) -> None:
    """The ways back that this needs were made without a bridge."""
    await class_.wait_for_ways_back()
    async with sleep_deeply(class_.students, moving=class_.students[:2]) as sleep:
        pass
    await class_.wait_for_votes(sleep.woken)


async def test_the_laptop_is_lost_and_then_the_phones_sleep(classroom: Classroom) -> None:
    class_ = await gather_class(classroom)
    async with class_.keep_voting():
        await class_.wait_for_votes(await class_.lose_laptop())
        async with sleep_deeply(class_.students, moving=class_.guests[:1]) as sleep:
            pass
        await class_.wait_for_votes(sleep.woken)
        await sleep_again(class_)


async def test_the_laptop_is_lost_while_the_phones_sleep(classroom: Classroom) -> None:
    """The guests wake first, so the remote has to go on without a second copy."""
    class_ = await gather_class(classroom)
    async with class_.keep_voting():
        async with AsyncExitStack() as guests:
            # They also sleep first, or the bridge would invite one to replace the member.
            first = await guests.enter_async_context(
                sleep_deeply(class_.guests, moving=class_.guests[:1])
            )
            async with sleep_deeply(class_.members) as sleep:
                await classroom.presenter.until("s.quorum && s.awakeStandbys === 1")
                await class_.lose_laptop()
                await guests.aclose()
                await class_.wait_for_votes(first.woken, [*class_.remotes, *class_.guests])
        await class_.wait_for_votes(sleep.woken)
        await sleep_again(class_)
