"""The proof accepts right verdicts, and names each kind of wrong one."""

import json
import tempfile
import unittest
from dataclasses import replace
from pathlib import Path

import tables
import verdicts
from audit import Audit
from verdicts import Proof, Row, Stress
from write import ROOT

GOOD = Proof(
    mutants=[Row("C1a", lab=2, caught=1, own=1), Row("V5a", lab=1, panics=True, panicked=1)],
    variants=[Row("pre-vote", runs=10), Row("no-deletion", runs=10, failures=2)],
    independent=[Stress("timers", 1200, 1200, 0)],
    seeds=2,
    audit=Audit(fact_count=9),
)


class Verdicts(unittest.TestCase):
    def test_right_verdicts_are_accepted(self):
        self.assertEqual(GOOD.mistakes(), [])

    def test_each_wrong_verdict_is_named(self):
        for change, words in [
            ({"audit": Audit(fact_count=9, false_facts=["leader 0"])}, "false fact: leader 0"),
            ({"audit": Audit()}, "compared no fact"),
            ({"mutants": [Row("C1a", runs=9)]}, "C1a survives"),
            ({"mutants": [Row("C1a", panicked=1)]}, "C1a survives"),
            ({"mutants": [Row("C1a", caught=1, accused=1)]}, "accuses a rule that the mutant C1a keeps"),
            ({"variants": [Row("lazy", runs=9, caught=1)]}, "lazy loses points"),
            ({"variants": [Row("lazy", runs=9, panicked=1)]}, "lazy loses points"),
            ({"variants": [Row("lazy", runs=9, undecided=1)]}, "lazy has tests without a verdict"),
            ({"variants": [Row("lazy")]}, "lazy has tests without a verdict"),
            ({"independent": [Stress("timers", 9, 8, 0)]}, "timers loses points"),
            ({"independent": [Stress("timers", 9, 8, 1)]}, "timers has tests without a verdict"),
        ]:
            with self.subTest(words):
                [mistake] = replace(GOOD, **change).mistakes()
                self.assertIn(words, mistake)

    def test_the_last_line_of_a_stress_run_is_read(self):
        table = "  2A::a  5  0\ntotal 1,618 runs: 1,584 passed, 33 failed, 1 inconclusive; 12 runs a second\n"
        self.assertEqual(verdicts.parse_stress("timers", table), Stress("timers", 1618, 1584, 1))
        with self.assertRaisesRegex(verdicts.Incomplete, "timers was not run"):
            verdicts.parse_stress("timers", "error[build]\n")

    def test_missing_results_prove_nothing(self):
        with tempfile.TemporaryDirectory() as name:
            folder = Path(name)
            with self.assertRaisesRegex(verdicts.Incomplete, "mutants.json cannot be read"):
                verdicts.read(folder)
            for interrupted, words in [(True, "does not have all rows"), (False, "event-loop has no results")]:
                for file in ["mutants.json", "variants.json"]:
                    (folder / file).write_text(json.dumps({"interrupted": interrupted, "rows": [{}]}))
                with self.assertRaisesRegex(verdicts.Incomplete, words):
                    verdicts.read(folder)


class Tables(unittest.TestCase):
    def test_the_tables_have_the_counts_and_the_version(self):
        text = tables.figures(GOOD, "9.9.9 (1a2b3c4d)")
        for words in ["9.9.9 (1a2b3c4d)", "| all | 2 | 2 | 1 | 1 | 0 |", "| `timers` | 1,200 | 0 | 0 |", "failed 2 runs"]:
            self.assertIn(words, text)
        self.assertIn("| lab 1 | 1 | 1 | 1 | 0 | 0 |\n| lab 2 | 1 | 1 | 0 | 1 | 0 |", text)
        self.assertIn("| 0 of 1 |", tables.headline(replace(GOOD, mutants=[Row("C1a")])))

    def test_an_edit_by_hand_is_noticed(self):
        empty = f"before\n{tables.BEGIN.format(checksum=0)}{tables.END}after\n"
        page = tables.with_section(empty, "308 of 309\n")
        self.assertTrue(page.startswith("before\n") and page.endswith("after\n"))
        self.assertTrue(tables.is_as_written(page))
        self.assertFalse(tables.is_as_written(page.replace("308 of", "309 of")))

    def test_nobody_has_edited_the_tables_of_the_project(self):
        for name in ["README.md", "docs/figures.md"]:
            page = (ROOT / name).read_text(encoding="utf-8")
            self.assertTrue(tables.is_as_written(page), f"run .ci/prove to write the tables of {name}")
