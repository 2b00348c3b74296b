"""A tablet whose last user has been deleted changes hands without her answers."""

import pytest

from tests.examples.test_voting_claims import RIGHT, quiz


@pytest.mark.parametrize("others", [[], ["Cleo"]])
@pytest.mark.parametrize("is_deleted_first", [True, False])
def test_in_a_reopened_run_her_answers_stay_hers(school, is_deleted_first, others):
    school.page("add", "9a", ["Ada", "Ben", "Cleo"])
    run = school.start("9a")
    school.tap("tablet", "set_name", name="Ada")
    for name in others:
        school.tap(name, "set_name", name=name)
    quiz(school.room, tablet=RIGHT)
    school.page("setDeleted", "9a", "Ada", is_deleted_first)
    school.start("")
    school.page("reopen", run)
    school.page("sendList")
    school.page("setDeleted", "9a", "Ada", True)
    assert not [one for one in school.phone("tablet").state["polls"].values() if "mine" in one]

    school.tap("tablet", "set_name", name="Ben")
    school.page("setDeleted", "9a", "Ada", False)
    table = school.table("byStudent", run)
    assert (table["Ada"]["Points"], table["Ben"]["Points"]) == (1000, 0)
