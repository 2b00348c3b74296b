"""Who the teacher is told is absent or nameless, and whom an unlisted name may mean."""

CLASS = ["Alexander Wolf", "Alexandra Vogt", "Mia Kern", "Samuel Roth", "Zoë Adams", "مريم حداد"]


def test_the_likeliest_student_is_guessed_first(school):
    for typed, guesses in {
        "Sammy": ["Samuel Roth"],
        "adams zoe": ["Zoë Adams"],
        "Alex V.": ["Alexandra Vogt", "Alexander Wolf"],
        "مريم": ["مريم حداد"],
        "Batman": [],
        "🙂": [],
    }.items():
        assert school.page("guessNames", typed, CLASS) == guesses


def test_absent_students_are_those_of_the_list_without_a_phone(school):
    school.page("add", "9a", ["Ben", "Cleo", "Dan", "Eva", "Finn"])
    school.page("setDeleted", "9a", "Eva", True)
    school.page("merge", "9a", "Finn", "Dan")
    school.start("9a")
    school.tap("first", "set_name", name="Ben")
    school.tap("second", "set_name", name="Batman")
    assert school.page("absentNames") == ["Cleo", "Dan"]
    school.page("merge", "9a", "Batman", "Cleo")
    assert school.page("absentNames") == ["Dan"]


def test_a_phone_is_nameless_only_for_answers_that_need_a_name(school):
    school.start("9a")
    school.tap("named", "set_name", name="Ben")
    for names, phones in ((False, ["anonymous", "nameless"]), (True, ["named", "nameless"])):
        school.do("settings", names=names)
        poll = school.do("create_poll", kind="rating", question="How was it?", options=[])
        for phone in phones:
            school.tap(phone, "vote", choice=3, **poll)
    nameless = school.phone("nameless").device_id
    assert school.page("namelessPhones") == [{"device": nameless, "answers": 1}]
