"""Opens the catch-ups that ftweb 1.4 has stored. No later release can start one.

``samples/catch-ups.json.gz`` and ``samples/catch-up.ftweb-term`` were written by commit c51cdfef,
through its ``School`` and the page's call ``catchUp``, with TZ=UTC. Each sample in the first has a
laptop's state, its archive's files, its clock, and ``notes`` with the ids that tests need.

Most begin with one lesson of 9a (Ada, Ben, Cem, Dua), the run ``missed``. Ada got its questions
``one`` and ``two`` right, and Ben only ``two``, which weighs 2. Nobody answered a third. ``key``
opens ``one``. Unless said otherwise, a catch-up has just begun.

- ``begun``: just that.
- ``paused``: Cem got ``one`` right, and then the teacher chose another lesson.
- ``second``: Cem got ``one`` right in the catch-up ``first``, and a second has begun.
- ``two rounds``: both got ``two`` right in its second round, ``again``.
- ``typed``: Ada also answered Venus to the short question ``typed``, whose answer is Mars.
- ``edited lesson``: the class also had a second round, an anonymous poll and a slide. Then ``one``
  was rewritten and flagged, and ``two`` deleted, which left the lesson's ``order``.
- ``deleted lesson``: the lesson was deleted first.

The others have lessons of their own:

- ``large``: 50 long questions, which are not all open yet.
- ``lesson of 1.1``: Ada got ``one`` wrong under ftweb 1.1.
- ``written``: Ana got all 3 marks in ``missed``, 2 of them by hand for ``written``. Cem was absent.
- ``home``: the runs ``first``, a second one and ``stray`` of one lesson. ``school`` began as its
  copy, filed ``stray`` under 9b, merged Benjamin Ode into Ben, and catches up on the second.
- ``term 0`` to ``term 2``: random terms with finished catch-ups, and the ``tables`` that 1.4 made
  of them, which agreed with its test's model.

The term file has the lesson Tides of 9k, in which Ida got both questions right. In its finished
catch-up, Jon got the first right and Ida got it wrong. Kim came to neither.
"""

import gzip
import json
from pathlib import Path
from types import SimpleNamespace

from tests.examples.term.laptops import Laptop

SAMPLES = Path(__file__).parent / "samples"
APP_VERSION = 6
"""The voting app's version in ftweb 1.4."""


def open_sample(script, name, school_class=Laptop):
    """Return a laptop that has upgraded a sample's data. Its ``notes`` are the sample's."""
    sample = json.loads(gzip.decompress((SAMPLES / "catch-ups.json.gz").read_bytes()))[name]
    school = school_class(script, sample["state"], version=APP_VERSION, key=sample["key"])
    school.files, school.uploads = sample["files"], sample["uploads"]
    school.notes = SimpleNamespace(**sample["notes"])
    school.room.wait(max(0, sample["time"] - school.do("clock")))
    return school
