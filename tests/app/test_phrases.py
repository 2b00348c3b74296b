"""A phrase renders its English, refuses values that do not fit, and crosses JSON whole."""

import datetime
import functools
import json
import re
import time

import pytest

from ftweb import Phrase
from ftweb.app.api.phrases import decode_phrase, encode_phrase, make_phrase

DAY = datetime.date(2020, 3, 4)


def test_the_english_has_each_value_in_its_gap():
    phrase = Phrase("{} has {n} of {}, since {d}", "{n} \\1 {}", 1200, Phrase("{x}"), DAY)
    assert str(phrase) == "{n} \\1 {} has 1,200 of {x}, since 4 March 2020"
    assert str(Phrase("{d}", datetime.date(time.localtime().tm_year, 1, 2))) == "2 January"


def test_a_list_leaves_out_what_is_empty():
    listed = Phrase.join(", ", ["9a", "", None, Phrase(""), 0, DAY])
    assert (listed.key, str(listed)) == ("{}, {n}, {d}", "9a, 0, 4 March 2020")
    assert not Phrase.join(", ", [""])


@pytest.mark.parametrize(
    "arguments, cause",
    [
        ((7,), "key must be a string, not int"),
        (("the recipe {}",), "needs a value for each gap: 1, not 0"),
        (("{} stars", 3), "{} takes a string or a Phrase, not int"),
        (("{n} stars", True), "{n} takes an int, not bool"),
        (("on {d}", 1.5), "{d} takes a datetime.date, not float"),
    ],
)
def test_a_value_that_does_not_fit_is_named(arguments, cause):
    with pytest.raises(TypeError, match=re.escape(cause)):
        Phrase(*arguments)


def test_a_phrase_crosses_json_whole():
    phrase = Phrase("{} {n} {d} {}", "a", 1, DAY, make_phrase("plain"))
    assert decode_phrase(json.loads(json.dumps(encode_phrase(phrase))), "") == phrase


def test_what_is_no_phrase_gives_the_english_as_a_text():
    deep = functools.reduce(lambda inner, _: Phrase("{}", inner), range(30), Phrase("x"))
    odd = {"key": "{}", "values": [{"colour": "red"}]}
    for encoded in (None, 7, [], "x", {}, {"key": "{}", "values": 1}, odd, encode_phrase(deep)):
        assert decode_phrase(encoded, "Soup") == Phrase("{}", "Soup")
