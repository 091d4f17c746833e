"""A soak blames a run for its verdict and its warnings, and for no other note."""

import unittest

from soak import complaints
from solutions import LABS, crate_of, solution, with_all_crates


def run(verdict, text="", notes=()):
    return {"verdict": verdict, "text": text, "typed_notes": list(notes)}


class Soak(unittest.TestCase):
    def test_a_pass_may_have_notes_that_blame_nobody(self):
        self.assertEqual(complaints(run("pass", notes=[{"kind": "other_seed"}, {"kind": "checks_off"}])), [])

    def test_a_warning_and_each_other_verdict_are_named(self):
        warning = {"kind": "warning", "symptom": "a late save"}
        self.assertEqual(complaints(run("pass", notes=[warning])), ["warning: a late save"])
        self.assertEqual(complaints(run("fail", "2A::a FAIL  no leader\n  expected")), ["2A::a FAIL  no leader"])
        self.assertEqual(complaints(run("inconclusive")), ["inconclusive"])

    def test_the_reference_fills_in_only_whole_crates(self):
        sources = with_all_crates("pipeline")
        self.assertEqual({crate_of(file) for file in sources}, set(LABS))
        self.assertEqual({file: text for file, text in sources.items() if crate_of(file) == "raft"}, solution("pipeline"))
