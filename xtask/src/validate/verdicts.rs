//! Finds the wrong verdicts in the results of a validation, and summarises the results.

use std::collections::{BTreeMap, BTreeSet};

use super::matrix::Row;
use crate::figures::{Figures, Table, share};
use crate::implementations::Tally;

#[derive(Default)]
pub(super) struct Verdicts {
    pub(super) mutants: Vec<Row>,
    pub(super) variants: Vec<Row>,
    pub(super) other_rafts: Vec<Tally>,
}

impl Verdicts {
    /// A message for each wrong verdict, and for correct code that has runs without a verdict.
    pub(super) fn errors(&self) -> Vec<String> {
        let mut errors = Vec::new();
        for mutant @ Row { name, .. } in &self.mutants {
            if !mutant.is_caught() {
                errors.push(format!("the mutant {name} survives"));
            }
            if mutant.accused > 0 {
                errors.push(format!("a failure accuses a rule that the mutant {name} keeps"));
            }
        }
        for tally in self.variants.iter().map(tally_of).chain(self.other_rafts.clone()) {
            if tally.failed() > 0 {
                errors.push(format!("{} is correct, but loses points", tally.name));
            }
            if tally.inconclusive > 0 || tally.runs == 0 {
                errors.push(format!("{} has tests without a verdict", tally.name));
            }
        }
        errors
    }

    pub(super) fn summarise(&self, figures: &mut Figures) {
        figures.table("mutants", self.mutant_table());
        figures.table("correct-code", self.correct_code_table());
        if !(self.mutants.is_empty() || self.variants.is_empty() || self.other_rafts.is_empty()) {
            figures.table("headline", self.headline());
        }
        if !self.variants.is_empty() {
            let passing = self.variants.iter().filter(|it| it.failed_seeds() == 0);
            let exempt: usize =
                passing.flat_map(|row| row.tests.values()).map(|tally| tally.caught).sum();
            figures
                .fact("expected failures of variants, in tests from which they are exempt", exempt);
        }
    }

    fn mutant_table(&self) -> Table {
        let mut table = Table::new(&[
            "rules",
            "mutants",
            "caught",
            "caught only by a panic",
            "own rule named",
            "wrong rule blamed",
        ]);
        let mut add = |title: String, rows: Vec<&Row>| {
            let count =
                |test: fn(&Row) -> bool| rows.iter().filter(|it| test(it)).count().to_string();
            table.push([
                title,
                count(|_| true),
                count(Row::is_caught),
                count(|it| it.is_caught() && it.caught == 0),
                count(|it| it.own > 0),
                count(|it| it.accused > 0),
            ]);
        };
        let labs: BTreeSet<_> = self.mutants.iter().filter_map(|it| it.lab).collect();
        for &lab in &labs {
            add(
                format!("lab {lab}"),
                self.mutants.iter().filter(|it| it.lab == Some(lab)).collect(),
            );
        }
        if labs.len() > 1 {
            add("all".to_owned(), self.mutants.iter().collect());
        }
        table
    }

    fn correct_code_table(&self) -> Table {
        let mut table = Table::new(&["correct code", "runs", "failed", "without a verdict"]);
        let mut add = |title: String, tallies: &[Tally]| {
            let sum = |of: fn(&Tally) -> usize| tallies.iter().map(of).sum::<usize>().to_string();
            table.push([
                title,
                sum(|tally| tally.runs),
                sum(Tally::failed),
                sum(|tally| tally.inconclusive),
            ]);
        };
        let variants: Vec<_> = self.variants.iter().map(tally_of).collect();
        if !variants.is_empty() {
            add(format!("{} variants", variants.len()), &variants);
        }
        for tally in &self.other_rafts {
            add(format!("`{}`", tally.name), std::slice::from_ref(tally));
        }
        table
    }

    /// The table of the README.
    fn headline(&self) -> Table {
        let mut failures = BTreeMap::<_, usize>::new();
        for tally in &self.other_rafts {
            *failures.entry(tally.name.split(',').next()).or_default() += tally.failed();
        }
        let mut table = Table::new(&["what", "measured"]);
        for (what, measured) in [
            ("injected bugs (mutants) caught", share(&self.mutants, Row::is_caught)),
            (
                "correct variants that pass, apart from exempted tests",
                share(&self.variants, |it| it.failed_seeds() == 0),
            ),
            (
                "other Rafts that pass",
                share(&Vec::from_iter(failures.into_values()), |count| *count == 0),
            ),
        ] {
            table.push([what.to_owned(), measured]);
        }
        table
    }
}

fn tally_of(variant: &Row) -> Tally {
    let runs = variant.runs();
    let inconclusive = variant.undecided;
    let passed = runs - inconclusive - variant.failed_seeds();
    Tally { name: variant.name.clone(), runs, passed, inconclusive }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::validate::matrix::Count;

    fn right() -> Verdicts {
        let row = |name: &str| Row { name: name.to_owned(), ..Row::default() };
        let with_exempt_failures = [("4C::a".to_owned(), Count { runs: 10, caught: 2 })].into();
        Verdicts {
            mutants: vec![
                Row { lab: Some(2), caught: 1, own: 1, ..row("C1a") },
                Row { lab: Some(1), panics: true, panicked: 1, ..row("V5a") },
            ],
            variants: vec![Row { tests: with_exempt_failures, ..row("lazy") }],
            other_rafts: vec![Tally { name: "timers".into(), runs: 9, passed: 9, inconclusive: 0 }],
        }
    }

    #[track_caller]
    fn assert_error(change: fn(&mut Verdicts), expected: &str) {
        let mut verdicts = right();
        change(&mut verdicts);
        let errors = verdicts.errors();
        assert!(errors.len() == 1 && errors[0].contains(expected), "{errors:?}");
    }

    #[test]
    fn right_verdicts_are_accepted() {
        assert_eq!(right().errors(), [""; 0]);
    }

    #[test]
    fn each_wrong_verdict_is_named() {
        assert_error(|it| it.mutants[0].caught = 0, "C1a survives");
        assert_error(|it| it.mutants[1].panics = false, "V5a survives");
        assert_error(|it| it.mutants[0].accused = 1, "a rule that the mutant C1a keeps");
        assert_error(|it| it.variants[0].caught = 1, "lazy is correct, but loses");
        assert_error(|it| it.variants[0].panicked = 1, "lazy is correct, but loses");
        assert_error(|it| it.variants[0].undecided = 1, "lazy has tests without a verdict");
        assert_error(|it| it.variants[0].tests.clear(), "lazy has tests without a verdict");
        assert_error(|it| it.other_rafts[0].passed = 8, "timers is correct, but loses");
        assert_error(
            |it| {
                it.other_rafts[0].passed = 8;
                it.other_rafts[0].inconclusive = 1;
            },
            "timers has tests without a verdict",
        );
    }

    #[test]
    fn the_tables_have_the_counts() {
        let mut verdicts = right();
        let mutants = verdicts.mutant_table().to_string();
        assert!(mutants.contains("| lab 1 | 1 | 1 | 1 | 0 | 0 |\n| lab 2 | 1 | 1 | 0 | 1 | 0 |"));
        assert!(mutants.contains("| all | 2 | 2 | 1 | 1 | 0 |"), "{mutants}");
        assert!(verdicts.correct_code_table().to_string().contains("| `timers` | 9 | 0 | 0 |"));
        verdicts.mutants[0].caught = 0;
        assert!(verdicts.headline().to_string().contains("caught | 1 of 2 |"));
    }
}
