"""``make test`` has a test of each promise, and what CI leaves out is in a documented part."""

import re
import subprocess
import sys

from tests.versions.releases import RELEASES, ROOT

GUARANTEES = {
    "Acknowledged means durable": [
        "e2e/test_no_bridge.py::test_the_bridge_comes_back_and_nothing_is_lost",
        "bridge/maintenance/test_check.py::test_a_kill_alone_loses_nothing",
    ],
    "Exactly once": [
        "e2e/test_takeover.py::test_two_takeovers_in_a_row",
        "e2e/test_takeover.py::test_votes_sent_just_as_the_host_dies_count_once",
    ],
    "All or nothing": [
        "app/test_host.py::test_a_handler_that_raises_changes_nothing",
        "e2e/test_misbehaving_app.py::test_a_handler_that_raises_changes_nothing",
    ],
    "A [database](databases.md) is part of the request": [
        "disk/test_beside_sqlite.py::test_the_rows_agree"
    ],
    "Jobs run once": [
        "app/test_jobs.py::test_jobs_run_once_each_in_order_of_time_whoever_hosts",
        "e2e/test_jobs.py::test_the_host_is_killed_just_before_or_after",
    ],
    "In order": [
        "e2e/test_takeover.py::test_two_takeovers_in_a_row",
        "e2e/test_takeover.py::test_votes_sent_just_as_the_host_dies_count_once",
    ],
    "Linearizable requests": [
        "simulation/schedule/test_run.py::test_requests_are_linearizable",
        "simulation/schedule/test_run.py::test_no_schedule_shows",
    ],
    "One host": ["e2e/test_takeover.py::test_a_frozen_host_is_replaced"],
    "Liveness": [
        "bridge/test_relay.py::test_another_tab_takes_over_when_the_host_dies",
        "e2e/test_takeover.py::test_a_hosting_phone_that_loses_its_network_is_replaced",
    ],
    "Requests survive a reload": ["e2e/test_phone_lifecycle.py::test_a_vote_that_did_not_get_out"],
    "Live state is ordered, not instantaneous": [
        "bridge/test_stream.py::test_changes_are_coalesced_and_nothing_is_left_out"
    ],
    "Messages arrive once": ["bridge/test_stream.py::test_messages_missed_between_two_sockets"],
    "No impersonation": ["attacks/test_forged_requests.py::test_a_client_cannot_send_another"],
    "What is hidden is not sent": ["attacks/test_hidden_state.py::test_no_hidden_byte_reaches"],
    "Sealed values stay sealed": [
        "client/test_sealing.py::test_only_the_addressee_opens",
        "e2e/test_quiz.py::test_no_phone_has_the_key_before_the_reveal",
    ],
    "Files arrive intact": [
        "e2e/test_files.py::test_downloads_survive_the_tab_that_shared_the_file",
        "files/test_transfer.py::test_a_wrong_chunk_is_discarded",
    ],
    "How many losses are survived": ["e2e/test_takeover.py::test_two_takeovers_in_a_row"],
    "When nothing happens": ["raft/test_rest.py::test_tabs_replace_a_laptop_that_has_silently"],
    "When phones sleep": [
        "rejoin/test_life.py::test_phones_that_close_together_cost_half_a_second",
        "e2e/test_sleeping.py::test_four_of_five_phones_leave_an_app_that_continues",
    ],
    "When the laptop can be lost": [
        "e2e/test_no_bridge.py::test_the_laptop_dies_and_the_phones",
        "e2e/test_bridge_lost.py::test_the_first_laptop_is_killed",
        "e2e/test_sleeping.py::test_the_laptop_dies_in_a_lull_and_restarts",
    ],
    "When no bridge is left": [
        "e2e/test_no_bridge.py::test_the_laptop_dies_and_the_phones",
        "e2e/test_waking.py::test_the_laptop_is_lost_and_then_the_phones_sleep",
        "e2e/test_waking.py::test_the_laptop_is_lost_while_the_phones_sleep",
    ],
    "When a majority is gone for good": [
        "rejoin/test_life.py::test_an_app_that_continues_does_so_provisionally",
        "e2e/test_sleeping.py::test_four_of_five_phones_leave_an_app_that_waits",
        "e2e/test_cut_off.py::test_the_laptop_merges_with_the_phones_after_its_link_was_down",
        "e2e/test_changed_outcome.py::test_a_voter_is_told",
    ],
    "When a laptop returns": [
        "bridge/test_returning.py::test_classes_survive_a_move",
        "bridge/test_returning.py::test_points_and_dates_of_finished_classes_stay",
    ],
}
"""The promises and sections of docs/reference/guarantees.md, and how their tests' ids begin."""

OF_RELEASES = [
    *(f"versions/test_data.py::test_the_state_is_whole[{one}-voting" for one in RELEASES),
    "versions/test_surface.py::test_nothing_has_gone",
    "e2e/test_releases.py::test_nothing_has_gone_from_routes_outputs_and_javascript",
    "e2e/test_releases.py::test_an_example_gives_the_same_lesson[voting]",
]
"""The tests of each release's data, and of the baseline's programs."""


def found(pattern, path):
    return set(re.findall(pattern, (ROOT / path).read_text("utf-8"), re.MULTILINE))


def test_each_guarantee_names_its_tests():
    page = "docs/reference/guarantees.md"
    promised = found(r"^\*\*(.+?)\.\*\*", page) | found(r"^## (.+)", page)
    assert promised - {"In short", "Promises", "Not promised"} == GUARANTEES.keys()


def test_make_test_has_a_test_of_each_guarantee():
    listed = found(r"^tests/(.+)", "tests/readme_tests.txt")
    lists = found(r'^(?:sockets|processes|lans|computing)="(.+)"', "scripts/test")
    not_units = tuple(" ".join(lists).split())

    def is_run(name):
        is_listed = any(test.startswith(name) for test in listed)
        return is_listed or not f"tests/{name}".startswith(not_units)

    assert [promise for promise, names in GUARANTEES.items() if not any(map(is_run, names))] == []


def test_each_row_of_the_summary_leads_to_a_tested_section():
    page = (ROOT / "docs/reference/guarantees.md").read_text("utf-8")
    summary = page.partition("## In short\n")[2].partition("\n## ")[0]
    rows = re.findall(r"^\| .*", summary, re.MULTILINE)[1:]
    assert rows
    for row in rows:
        sections = set(re.findall(r"\[([^]]+)\]\(#", row))
        assert sections, row
        assert sections <= {"Promises", *GUARANTEES}, row


def test_none_of_them_is_left_to_a_release():
    wanted = {name for names in GUARANTEES.values() for name in names}
    wanted |= set(OF_RELEASES)
    wanted |= found(r"\S+", "tests/docs/security_tests.txt")
    files = sorted({f"tests/{name.partition('::')[0]}" for name in wanted})
    command = [sys.executable, "-m", "pytest", "--collect-only", "-q", "-m", "not release", *files]
    collected = subprocess.run(command, cwd=ROOT, capture_output=True, text=True, check=True).stdout
    assert sorted(name for name in wanted if f"tests/{name}" not in collected) == []


def test_each_part_is_run_and_documented():
    marked = {
        (path.relative_to(ROOT).parts[1], part)
        for path in ROOT.glob("tests/**/test_*.py")
        for part in found(r'mark\.release\b(?:\(part="(\w+)"\))?', path)
    }
    run = set(" ".join(found(r'^parts="(?:\$parts)?(.+)"', "scripts/test")).split())
    assert {part for _, part in marked} == run == found(r"^\| `(\w+)` \|", "CONTRIBUTING.md")
    for folder, part in marked:  # scripts/test looks for them only here
        if part in ("schedules", "planted"):
            assert folder == "simulation"
        elif part == "variants":
            assert folder in " ".join(found(r'^(?:sockets|processes)="(.+)"', "scripts/test"))
        else:
            assert folder in ["e2e", "lan", "packaging"]
