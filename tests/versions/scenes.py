"""Short lessons whose data ``record_scenes.py`` has saved with the voting app of a release.

They run with that release's ftweb, so this module imports nothing from today's. What a scene
returns is saved beside the state, for its test.
"""

import functools
import hashlib
import itertools
import json

KEY = "010:salt"
RIGHT, WRONG = "1", "0"
ERASED, ERASED_ID = "Ada Lovelace", "sd726c0755a2c655e"
"""A student's name, and the id that pages derive from it."""
PLACES = ("in progress", "paused", "archived")
PADDINGS = {"usual": "", "huge": "😀" * 189}


def do(room, type_, /, **members):
    return room.join("teacher", presenter=True).send({"type": type_, **members})


def create_poll(room, kind, **members):
    question = {"kind": kind, "question": "Which planet has the longest day?", "options": []}
    return do(room, "create_poll", **question | members)["poll_id"]


def vote(room, poll_id, choice, phone):
    room.join(phone).send({"type": "vote", "poll_id": poll_id, "choice": choice})


def set_names(room, **names):
    for phone, name in names.items():
        room.join(phone).send({"type": "set_name", "name": name})


def hold_quiz(room, **choices):
    key = {"sealed": "a sealed key", "commitment": hashlib.sha256(KEY.encode()).hexdigest()}
    poll_id = create_poll(room, "single", options=["Mercury", "Venus", "Mars"], key=key)
    for phone, choice in choices.items():
        vote(room, poll_id, choice, phone)
    do(room, "reveal", poll_id=poll_id, key=KEY)
    return poll_id


def start_class(room, **name):
    do(room, "start_run", lesson_id="l0", **name)


def pause_lesson(room):
    do(room, "select_lesson", **do(room, "create_lesson"))


def teach_one_student(room):
    """Archive a quiz of 9a that only Ada took, wrongly. Return its poll's id."""
    start_class(room, name="9a")
    set_names(room, ada="Ada")
    poll_id = hold_quiz(room, ada=WRONG)
    start_class(room, name="9b")
    return poll_id


def teach_a_nameless_phone(room):
    """Archive a quiz that Anna got wrong and a nameless phone right. Return that device's id."""
    start_class(room, name="9a")
    set_names(room, anna="Anna", ben="Ben")
    hold_quiz(room, anna=WRONG, nameless=RIGHT)
    start_class(room)
    return room.join("nameless").device_id


def teach_one_name_on_three_phones(room):
    """Give Anna a new phone in each of three lessons. Return a poll with a hidden answer."""
    for phone in ("first", "second", "third"):
        start_class(room, name="9a")
        set_names(room, **{phone: "Anna"})
        hold_quiz(room, **{phone: RIGHT})
    vote(room, written := create_poll(room, "text"), "6,90", "ada")
    do(room, "moderate", poll_id=written, answer="6,90", show=False)
    return written


def teach_a_student_who_leaves(room, *, is_deleted):
    """Archive three lessons, in which a prankster has her name first. Return that device's id."""
    prankster = room.join("prankster").device_id
    start_class(room, name="9a")
    set_names(room, prankster=ERASED)
    do(room, "remove_name", device_id=prankster)
    set_names(room, ada="Ada", ben="Ben")
    hold_quiz(room, ada=RIGHT, ben=RIGHT)
    start_class(room, name="9a")
    set_names(room, ada=ERASED, ben="Ben")
    hold_quiz(room, ada=RIGHT)
    start_class(room, name="9a")
    if is_deleted:  # the list of 1.2 has only this of a deleted student
        edit = {ERASED_ID: {"deleted": True}}
        changes = {"run": room.state["run"]["id"], "changes": edit}
        do(room, "put_students", **changes, edits=1, sealed=json.dumps(edit).encode().hex())
    set_names(room, ben="Ben")
    hold_quiz(room, ben=RIGHT)
    start_class(room)
    return prankster


def ask_a_hall(room, students, padding=""):
    """Collect a different written answer from each student. Return the poll's id."""
    poll_id = create_poll(room, "text")
    for number in range(students):
        vote(room, poll_id, f"Answer {number}{padding}", f"student {number}")
    return poll_id


def archive_a_hall(room):
    """Archive 40 written answers, of which one is hidden."""
    do(room, "moderate", poll_id=ask_a_hall(room, 40), answer="Answer 35", show=False)
    start_class(room)


def fill_cloud(room):
    """Collect 75 words, which are more than a phone is sent. Return the poll's id."""
    poll_id = create_poll(room, "cloud")
    for student in range(25):
        vote(room, poll_id, [f"word {student} {word}" for word in "abc"], f"student {student}")
    return poll_id


def fill_three_clouds(room):
    """Return the ids of an archived, a paused and a current cloud."""
    archived = fill_cloud(room)
    start_class(room)
    paused = fill_cloud(room)
    pause_lesson(room)
    return archived, paused, fill_cloud(room)


def moderate_numbers(room, place):
    """Hide or approve one spelling of a number in each of six polls.

    Return each poll's id, that spelling, whether it was approved, and the counts that phones saw.
    """
    polls = []
    for is_approved, judged in itertools.product([False, True], ["3.10", "3.1", "3,1"]):
        do(room, "settings", moderated=is_approved)
        poll_id = create_poll(room, "text")
        for student, text in enumerate(["3.10", "3.1", "3,1", "Paris"] * 2):
            vote(room, poll_id, text, f"student {student}")
        do(room, "moderate", poll_id=poll_id, answer=judged, show=is_approved)
        do(room, "select_poll", poll_id=None)
        public = room.join("ada").state["polls"][poll_id]["counts"]
        polls.append((poll_id, judged, is_approved, public))
    if place == "paused":
        pause_lesson(room)
    elif place == "archived":
        start_class(room)
    return polls


def moderate_lone_numbers(room):
    """Hide the question 3.10, and mark 4.20 as answered. Return the poll's id."""
    do(room, "settings", moderated=True)
    poll_id = create_poll(room, "questions")
    vote(room, poll_id, ["3.10", "4.20"], "ada")
    do(room, "moderate", poll_id=poll_id, answer="3.10", show=False)
    do(room, "moderate", poll_id=poll_id, answer="4.20", show=True)
    do(room, "mark_answered", poll_id=poll_id, answer="4.20")
    return poll_id


def pause_a_quiz(room):
    """Pause a quiz of 9a that Ada got right and Ben wrong."""
    start_class(room, name="9a")
    set_names(room, ada="Ada", ben="Ben")
    hold_quiz(room, ada=RIGHT, ben=WRONG)
    pause_lesson(room)


def restart_beside_a_paused_quiz(room):
    """Restart another lesson, which puts a copy of the paused quiz into the archive."""
    pause_a_quiz(room)
    do(room, "restart_lesson", lesson_id=room.state["lesson"])


def archive_a_quiz_of_a_hall(room):
    """Archive a quiz that 650 named students got right."""
    phones = [f"student {number}" for number in range(650)]
    set_names(room, **{phone: phone.title() for phone in phones})
    hold_quiz(room, **dict.fromkeys(phones, RIGHT))
    start_class(room)


def archive_a_huge_hall(room):
    """Archive more written answers than fit into one state change."""
    ask_a_hall(room, 180, PADDINGS["huge"])
    start_class(room)


def prepare_a_formula(room):
    create_poll(room, "text", question="What is $x^2$?", open=False)


def ask_for_texts_in_a_quiz(room, **settings):
    """Ask one Text question of a quiz, and prepare another. Return their ids."""
    do(room, "settings", **settings)
    start_class(room, name="9a")
    set_names(room, ada="Ada")
    hold_quiz(room, ada=RIGHT)
    vote(room, asked := create_poll(room, "text", question="Why?"), "It spins slowly", "ada")
    return asked, create_poll(room, "text", question="How?", weight=2, open=False)


SWITCHES = {
    "on": {"mark_written": True},
    "off": {"mark_written": False},
    "off, with names": {"mark_written": False, "names": True},
    "never set": {},
}

MODERATED = {
    f"moderated numbers, {place}": functools.partial(moderate_numbers, place=place)
    for place in PLACES
}

SCENES = {
    "1.1-final": {
        "one student": teach_one_student,
        "one name on three phones": teach_one_name_on_three_phones,
        "a student who leaves": functools.partial(teach_a_student_who_leaves, is_deleted=False),
        "an archived hall": archive_a_hall,
        "an archived hall, huge": archive_a_huge_hall,
        "a formula": prepare_a_formula,
        **{
            f"an open hall, {size}": functools.partial(ask_a_hall, students=180, padding=padding)
            for size, padding in PADDINGS.items()
        },
        **MODERATED,
    },
    "1.2-final": {
        "a nameless phone": teach_a_nameless_phone,
        "a student who leaves": functools.partial(teach_a_student_who_leaves, is_deleted=True),
        "three clouds": fill_three_clouds,
        "lone numbers": moderate_lone_numbers,
        "a paused quiz": pause_a_quiz,
        "a restart": restart_beside_a_paused_quiz,
        "the quiz of a hall": archive_a_quiz_of_a_hall,
        **MODERATED,
    },
    "1.4": {
        "a restart": restart_beside_a_paused_quiz,
        **{
            f"mark_written {name}": functools.partial(ask_for_texts_in_a_quiz, **settings)
            for name, settings in SWITCHES.items()
        },
    },
}
"""The scenes of each record, by name."""
