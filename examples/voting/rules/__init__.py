"""The rules that the pages must follow too.

Limits, kinds and settings are generated for the pages. Other rules have a *twin* there, since only
the presenter's page can open a finished run, and a phone marks its own answers. Change a rule
together with its twin. A test in ftweb's source, under ``tests/examples``, gives both the same
random inputs:

============================  ===================================  =============================
the server                    its twin                             the test
============================  ===================================  =============================
questions.py                  web/rules/questions.ts               term/test_twins.py
ballots.py                    web/rules/ballots.ts                 term/test_late_twins.py
ballots.py: count             pages/lib/polls.js                   term/test_twins.py
serving.py, lessons.py        web/rules/serving.ts                 term/test_late_twins.py
scores.py                     pages/lib/marks.js                   term/test_twins.py
asking/casting.py, app.py     web/rules/casting.ts                 term/test_late_twins.py
asking/paced.py               web/rules/paced.ts                   term/test_twins.py
editing/corrections.py        web/rules/corrections.ts             term/test_twins.py
migrations/roll_upgrade.py    web/rules/roll-upgrade.ts            term/test_twins.py
people/attending.py: _enrol   web/late/late-students.ts            term/test_late_twins.py
people/matching.py            web/rules/matching.ts                term/test_twins.py
people/roll.py                web/rules/roll.ts                    term/test_twins.py
rules/anonymity.py            web/rules/anonymity.ts               term/test_anonymity.py
rules/earlier.py              web/rules/earlier.ts                 term/test_twins.py
rules/folds.py                pages/lib/polls.js                   term/test_twins.py
rules/marking.py              pages/lib/marks.js                   term/test_twins.py
rules/numerals.py             pages/lib/numbers.js                 term/test_twins.py
rules/rounds.py: marked       pages/lib/marks.js                   term/test_twins.py
rules/rounds.py: practice     web/rules/rounds.ts                  term/test_late_twins.py
rules/settings.py             web/rules/settings.ts                term/test_twins.py
rules/union.py                web/rules/union.ts                   term/test_union.py
rules/spelling.py             /ftweb/answers.js                    test_voting_spelling.py
============================  ===================================  =============================
"""
