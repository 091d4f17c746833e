//! The last lines of `cargo test` and of a grading: one line for each cause, and then the first cause in
//! full. A terminal shows the end of an output, so that is the place for what to fix first.

use colored::Colorize;

use crate::cause::{Cause, Consequence};
use crate::failure::Failure;
use crate::text::counted;

const TESTS_MAX: usize = 4;
const CONSEQUENCES_MAX: usize = 3;

/// A cause, as the list shows it.
#[derive(Clone, Debug, Default)]
pub struct CauseSummary {
    /// For example `rule C1: a committed entry is lost`.
    pub title: String,
    /// The tests that fail for it, each once.
    pub tests: Vec<String>,
    /// The points that it costs, with their noun, if they are known.
    pub points: Option<String>,
    /// Its other symptoms, each with a test that shows it.
    pub consequences: Vec<String>,
    /// The command that explains its example.
    pub replay: String,
}

impl CauseSummary {
    /// Its line in a list of `count` causes, in which it has this `number`.
    pub fn heading(&self, number: usize, count: usize) -> String {
        let tests = counted(self.tests.len(), "test", "tests");
        let points = self.points.as_ref().map_or(String::new(), |points| format!(", {points}"));
        format!("cause {number} of {count}: {} ({tests}{points})", self.title)
    }

    fn details(&self) -> String {
        let (shown, rest) = self.tests.split_at(self.tests.len().min(TESTS_MAX));
        let more =
            if rest.is_empty() { String::new() } else { format!(" and {} more", rest.len()) };
        let mut text = format!("fails   {}{more}\n", shown.join(", "));
        for consequence in self.consequences.iter().take(CONSEQUENCES_MAX) {
            text += &format!("also    {consequence}; it may follow from this cause\n");
        }
        if self.consequences.len() > CONSEQUENCES_MAX {
            let rest = self.consequences.len() - CONSEQUENCES_MAX;
            text += &format!("also    {}\n", counted(rest, "further symptom", "further symptoms"));
        }
        text
    }
}

impl Cause {
    /// Its summary, without points. `failures` is the list that it was found in.
    pub fn summary(&self, failures: &[&Failure]) -> CauseSummary {
        let mut tests =
            Vec::from_iter(self.members.iter().map(|place| failures[*place].test.clone()));
        tests.dedup();
        let symptom = |it: &Consequence| format!("{} ({})", it.title, failures[it.example].test);
        CauseSummary {
            title: self.title.clone(),
            tests,
            points: None,
            consequences: self.consequences.iter().map(symptom).collect(),
            replay: failures[self.example].replay.clone(),
        }
    }
}

/// Lists the `causes`, and ends with `example`, the whole text of the first one.
pub fn list_causes(causes: &[CauseSummary], example: &str) -> String {
    let Some(first) = causes.first() else { return String::new() };
    let mut text = String::new();
    for (number, cause) in (1..).zip(causes) {
        text += &format!("{}\n", cause.heading(number, causes.len()).red().bold());
        if number > 1 {
            text += &format!("        {}\n", cause.replay);
        }
    }
    if causes.len() > 1 {
        text += &format!("\n{}\n", "fix cause 1 first".red().bold());
    }
    format!("{text}{}\n{}\n", first.details(), example.trim_end())
}

/// Says how many tests reach code that is not written yet, and names the first such place. Empty if
/// none of the `failures` does.
pub fn missing_code(failures: &[&Failure]) -> String {
    let mut tests =
        Vec::from_iter(failures.iter().filter(|it| it.is_unwritten()).map(|it| &it.test));
    tests.dedup();
    if tests.is_empty() {
        return String::new();
    }
    let count = counted(tests.len(), "test reaches", "tests reach");
    let next = failures.iter().find_map(|failure| failure.next_step());
    let next = next.map_or(String::new(), |step| step + "\n");
    format!("missing {count} code that is not written yet\n{next}")
}

/// The line after a pass of these `parts` with one seed.
pub fn after_one_seed(parts: &[&str]) -> String {
    let parts = parts.join(" ");
    format!("next    one seed misses many bugs; `./grade.sh watch {parts}` keeps trying others\n")
}

impl Failure {
    /// The line that leads to the usual bugs of its proven or likeliest rule. Empty if it has none.
    pub fn rule_line(&self) -> String {
        let rule = self.rule().or(self.first_guess());
        rule.map_or(String::new(), |id| format!("rule    ./grade.sh explain {id}\n"))
    }
}
