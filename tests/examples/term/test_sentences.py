"""What the pages say fits what has happened."""

import re

import pytest


@pytest.mark.parametrize(
    "offers, mended, words",
    [
        ([], 0, ["addNothingNew", "addSame"]),
        ([], 2, ["addMended", "addSame"]),
        ([{}], 0, ["addChoose", "addSame"]),
        ([{}], 2, ["addMended", "addChoose", "addSame"]),
    ],
)
def test_a_file_that_was_put_back_is_news(school, offers, mended, words):
    said = school.page("describeFindings", {"offers": offers, "same": 4, "mended": mended})
    assert re.findall(r"add\w+", said) == words


@pytest.mark.parametrize(
    "earlier, word",
    [
        (["stands", "stands"], "stepsEarlier"),
        (["stands", "told"], "stepsTold"),
        (["stands", "draft"], "stepsDone"),
        (["stands", None], "stepsDone"),
        ([], "stepsDone"),
    ],
)
def test_a_student_is_not_offered_to_change_earlier_answers(school, earlier, word):
    asked = [{"poll": {"earlier": {"standing": one}}} for one in earlier]
    assert school.page("chooseFinishedWord", asked) == word
