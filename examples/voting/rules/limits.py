"""The limits that both the server and the pages know. After a change, run ``web/generate.py``.

Lowering one deletes nothing: lessons and results that exceed it still open, and can be asked.
"""

from __future__ import annotations

from typing import Final

# --- lessons --------------------------------------------------------------------------------

LESSONS: Final = 500
"""As many as fit into ``STATE_BYTES``, with their results."""
LESSON_QUESTIONS: Final = 50
"""With 500 ballots each they fill 40 % of ``RUNS_BYTES``. A class may add as many quick ones."""
LESSON_PAGES: Final = 500
"""The pages of PDFs in a lesson. They take no ballots, so they do not count as questions."""
LESSON_VERSIONS: Final = 64
"""A lesson keeps its first mark and the latest. One that is further behind is kept twice."""
ROUNDS: Final = 5
"""How often a question is asked in one class. Each round has ballots of its own."""
TITLE_CHARS: Final = 80
"""A lesson's title or a class's name. Both go into the names of exported files."""

# --- questions ------------------------------------------------------------------------------

QUESTION_CHARS: Final = 2_000
"""A question, or a picture's description: enough for a passage to read, or some code."""
OPTIONS: Final = 20
"""More options cannot be read from the back row."""
OPTION_CHARS: Final = 300
"""A question with all its options must fit into one request of 64 KiB."""
EXPLANATION_CHARS: Final = 2_000
"""Every phone gets it at the reveal."""
ACCEPTED_ANSWERS: Final = 50
"""The spellings or numbers in one key. Only pages can count them, since a key is sealed."""
UNIT_CHARS: Final = 30
"""It stands beside the field on a phone."""
LEAST_SECONDS: Final = 5
MOST_SECONDS: Final = 3_600
"""A time limit is long enough for the question to reach the phones, and ends within a lesson."""
MOST_WEIGHT: Final = 10
"""Each whole mark of a written answer has a button."""
RAW_CHARS: Final = 8_000
"""Any text as it is sent. It may shrink when its spaces are collapsed."""
SEALED_CHARS: Final = 60_000
"""A sealed key or explanation, with two digits for each byte. It must fit into a request."""

# --- answers --------------------------------------------------------------------------------

ANSWER_CHARS: Final = 200
"""A written answer fits on a card on the projector."""
CLOUD_WORDS: Final = 3
CLOUD_WORD_CHARS: Final = 30
"""What one student adds to a word cloud. Each word has a field on her phone."""
SUPPORTED_QUESTIONS: Final = 10
"""How many of the class's questions one student asks or upvotes. Her ballot lists them all."""
POLL_BYTES: Final = 300_000
"""All written answers of one poll. A prankster with many device ids must not fill the state."""
DIGEST_ANSWERS: Final = 30
"""The written answers of a large poll that every phone gets. It asks for the others."""
ANSWERS_PER_PAGE: Final = 60
"""This many of the longest answers fit into a message, beside a device's own."""

# --- files ----------------------------------------------------------------------------------

FILE_MB: Final = 100
"""A PDF or a handout. The presenter's page holds it in memory."""
FILES: Final = 2_000
"""Of all lessons. The rest of a bridge's 10,000 files is for the archive and for pictures."""
HANDOUTS: Final = 20
"""Of one lesson. Every phone gets their list."""
FILE_NAME_CHARS: Final = 200
LINK_CHARS: Final = 2_000
"""The name of a PDF or a handout, and a handout's address. Both are in that list."""
LAST_PAGE_NUMBER: Final = 10_000
"""A script may take its slides from far into a long PDF."""
LOCKED_BYTES: Final = 8_000_000
LOCKED_FILES: Final = 100
"""The pictures that phones load ahead: some forty photos, and as much as a standby loads."""

# --- students -------------------------------------------------------------------------------

NAMES: Final = 1_000
"""In a class or a run. Everybody's points must fit into one state change."""
NAME_CHARS: Final = 30
"""A student's name fits on the podium."""
DEVICES: Final = 3
"""How many devices are remembered for a student who proves each with her code."""
IDLE_SECONDS: Final = 3 * 3_600
"""After this long without a question or a vote, a lesson is over."""

# --- the state (capacity.py) ----------------------------------------------------------------

STATE_BYTES: Final = 12 * 1024 * 1024
"""A lesson with slides, pictures and two classes' results takes about 17 kB of it."""
SPARE_BYTES: Final = 512 * 1024
"""What the teacher leaves free, for the answers to the question that is open."""
RUNS_BYTES: Final = 5632 * 1024
"""Beyond this size of the runs in progress and paused, no question is added or asked."""
ARCHIVED_RUNS: Final = 1_500
"""Three for each lesson."""
LARGEST_COUNT: Final = 2_000_000_000
"""A count that comes from another laptop. Counting on from it stays exact in JavaScript."""
