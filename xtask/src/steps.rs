//! Named steps: selects them, runs them, and prints a summary.

use std::time::Instant;

use anyhow::{Result, ensure};

/// One check or measurement. Its name may have a group: `lint::clippy`.
pub(crate) struct Step<F> {
    pub(crate) name: &'static str,
    about: &'static str,
    pub(crate) run: F,
}

impl<F> Step<F> {
    pub(crate) const fn new(name: &'static str, about: &'static str, run: F) -> Self {
        Step { name, about, run }
    }

    pub(crate) fn group(&self) -> &'static str {
        self.name.split_once("::").map_or(self.name, |(group, _)| group)
    }

    fn is_named(&self, name: &str) -> bool {
        name == self.name || name == self.group()
    }
}

pub(crate) fn help<F>(steps: &[Step<F>]) -> String {
    format!("Steps:{}", list(steps.iter()))
}

/// Lists the steps with their descriptions, one to a line. Each line begins with a line break.
pub(crate) fn list<'a, F: 'a>(steps: impl Iterator<Item = &'a Step<F>> + Clone) -> String {
    let width = steps.clone().map(|step| step.name.len()).max().unwrap_or_default();
    steps.map(|step| format!("\n  {:width$}  {}", step.name, step.about)).collect()
}

/// The steps and groups with these names, in the order of the table. Without names, all steps.
pub(crate) fn select<'a, F>(
    steps: &'a [Step<F>],
    names: &[impl AsRef<str>],
) -> Result<Vec<&'a Step<F>>> {
    for name in names.iter().map(AsRef::as_ref) {
        let is_known = steps.iter().any(|step| step.is_named(name));
        ensure!(is_known, "there is no step `{name}`\n\n{}", help(steps));
    }
    let is_named = |step: &Step<F>| names.iter().any(|name| step.is_named(name.as_ref()));
    Ok(steps.iter().filter(|step| names.is_empty() || is_named(step)).collect())
}

/// Calls `run` for each step, even after a failure, so that one long run shows all failures. `command`
/// is the subcommand that repeats a step.
pub(crate) fn run_all<F>(
    command: &str,
    steps: &[&Step<F>],
    mut run: impl FnMut(&Step<F>) -> Result<()>,
) -> Result<()> {
    let mut summary = String::new();
    let mut failed = Vec::new();
    let start = Instant::now();
    for step in steps {
        println!("\n== {}: {}", step.name, step.about);
        let step_start = Instant::now();
        let verdict = match run(step) {
            Ok(()) => "ok",
            Err(error) => {
                eprintln!("error in {}: {error:#}", step.name);
                failed.push(step.name);
                "FAILED"
            }
        };
        summary += &format!("{verdict:6} {:5} s  {}\n", step_start.elapsed().as_secs(), step.name);
    }
    println!("\n{summary}total  {:5} s", start.elapsed().as_secs());
    ensure!(failed.is_empty(), "to repeat what failed: cargo xtask {command} {}", failed.join(" "));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    const STEPS: &[Step<bool>] = &[
        Step::new("lint::format", "", false),
        Step::new("lint::clippy", "", true),
        Step::new("test", "", true),
    ];

    /// The steps that ran, and the error.
    fn run(names: &[&str]) -> (Vec<&'static str>, Option<String>) {
        let mut ran = Vec::new();
        let result = select(STEPS, names).and_then(|steps| {
            run_all("ci", &steps, |step| {
                ran.push(step.name);
                ensure!(step.run, "it fails");
                Ok(())
            })
        });
        (ran, result.err().map(|it| it.to_string()))
    }

    #[test]
    fn a_name_selects_a_step_or_a_group() {
        assert_eq!(run(&["test", "lint::clippy", "test"]), (vec!["lint::clippy", "test"], None));
        assert_eq!(run(&["lint"]).0, ["lint::format", "lint::clippy"]);
    }

    #[test]
    fn an_unknown_name_runs_nothing() {
        let (ran, error) = run(&["test", "lin"]);
        assert!(ran.is_empty(), "{ran:?}");
        assert!(error.is_some_and(|it| it.starts_with("there is no step `lin`")));
    }

    #[test]
    fn a_failure_is_reported_after_all_steps_have_run() {
        let (ran, error) = run(&[]);
        assert_eq!(ran.len(), STEPS.len());
        assert!(error.is_some_and(|it| it.ends_with("cargo xtask ci lint::format")));
    }
}
