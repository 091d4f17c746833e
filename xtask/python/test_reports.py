"""The bugs fit their solutions, and a shown line counts only inside a changed function."""

import unittest

import elsewhere
import habits
import several
from gradings import Case
from solutions import ROOT, Bug, read_bugs


class Reports(unittest.TestCase):
    def test_each_written_bug_changes_its_solution(self):
        for name in elsewhere.SETS:
            for bug in read_bugs(ROOT / f"selftest/reports/{name}.toml"):
                with self.subTest(bug.name):
                    self.assertTrue(elsewhere.changed_functions(Case([bug], bug.crates)))

    def test_a_function_ends_with_its_brace(self):
        lines = ["impl A {", "    pub(crate) fn a() {", "        if b {", "        }", "    }", "}", "const C: u8 = 1;"]
        self.assertEqual(elsewhere.function_around(lines, 3), range(1, 5))
        self.assertEqual(elsewhere.function_around(lines, 6), range(6, 7))

    def test_two_changes_of_one_text_are_no_pair(self):
        change = {"file": "raft/src/state.rs", "find": "self.current_term += 1;", "replace": ""}
        bug = Bug("E2z", "reference", ["E2"], [change])
        self.assertTrue(several.fits(Case([bug], {"raft"})))
        self.assertFalse(several.fits(Case([bug, bug], {"raft"})))

    def test_each_habit_fits_with_each_mutant(self):
        for case in habits.pairs():
            with self.subTest(case.name):
                self.assertTrue(several.fits(case))

    def test_a_bug_without_a_label_stops_the_measurement(self):
        change = {"file": "raft/src/state.rs", "find": "self.current_term += 1;", "replace": "self.current_term *= 1;"}
        cases = [Case([Bug(name, "reference", [], [change])], {"raft"}) for name in ["known", "drawn-anew"]]
        elsewhere.require_labels(cases, {"known": ["E2"], "drawn-anew": []})
        with self.assertRaisesRegex(SystemExit, r"(?s)^drawn-anew\n.*\+ +self.current_term \*= 1;.*labels.toml"):
            elsewhere.require_labels(cases, {"known": ["E2"]})
