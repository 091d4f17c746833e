//! Determines the *shard*, the share of the runs that this process does. It comes from a flag, or
//! from the environment variables of a job array.

use std::fmt;
use std::num::NonZeroU64;
use std::str::FromStr;

use crate::error::GradeError;

/// One share of the runs. All shares together have the same runs, however many shares there are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Shard {
    /// The first share has index 0.
    pub(crate) index: u64,
    pub(crate) count: u64,
}

impl Shard {
    pub(crate) const ALL: Shard = Shard { index: 0, count: 1 };

    /// Whether the run with this number belongs to the share; the first run has number 0.
    pub(crate) fn takes(self, number: u64) -> bool {
        number % self.count == self.index
    }
}

impl fmt::Display for Shard {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.index + 1, self.count)
    }
}

impl FromStr for Shard {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let numbers = text.split_once('/').and_then(|(index, count)| {
            Some((index.parse::<u64>().ok()?, count.parse::<u64>().ok()?))
        });
        match numbers {
            Some((index, count)) if (1..=count).contains(&index) => {
                Ok(Shard { index: index - 1, count })
            }
            _ => Err("a share is `1/8` to `8/8`".to_owned()),
        }
    }
}

/// The variables by which a job array or a CI service numbers its jobs: the name of the service,
/// the variable of the index, the lowest index or its variable, and the variable of the count if
/// there is one.
type Variables = (&'static str, &'static str, &'static str, Option<&'static str>);

#[rustfmt::skip]
const KNOWN: [Variables; 7] = [
    ("Slurm array", SLURM_INDEX, "SLURM_ARRAY_TASK_MIN", Some("SLURM_ARRAY_TASK_COUNT")),
    ("Kubernetes indexed job", "JOB_COMPLETION_INDEX", "0", None),
    ("AWS Batch array", "AWS_BATCH_JOB_ARRAY_INDEX", "0", Some("AWS_BATCH_JOB_ARRAY_SIZE")),
    ("GitLab CI", "CI_NODE_INDEX", "1", Some("CI_NODE_TOTAL")),
    ("CircleCI", "CIRCLE_NODE_INDEX", "0", Some("CIRCLE_NODE_TOTAL")),
    ("Buildkite", "BUILDKITE_PARALLEL_JOB", "0", Some("BUILDKITE_PARALLEL_JOB_COUNT")),
    ("Azure Pipelines", "SYSTEM_JOBPOSITIONINPHASE", "1", Some("SYSTEM_TOTALJOBSINPHASE")),
];
const SLURM_INDEX: &str = "SLURM_ARRAY_TASK_ID";

/// The shard that the flags or the environment name, and a description of the variable that named
/// it, if one did. Without either, the shard has all runs.
pub(crate) fn find(
    shard: Option<Shard>,
    shards: Option<NonZeroU64>,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<(Shard, Option<String>), GradeError> {
    if let Some(shard) = shard {
        return Ok((shard, None));
    }
    let known = KNOWN.iter().find(|(_, index, ..)| variable(index).is_some());
    match (known, shards) {
        (Some(known), shards) => from_variables(known, shards, variable),
        (None, None) => Ok((Shard::ALL, None)),
        (None, Some(shards)) => Err(GradeError::Usage {
            why: format!("no variable says which of the {shards} shares this is"),
            instead: format!("the same command with --shard I/{shards}"),
        }),
    }
}

fn from_variables(
    (name, index_variable, first, count_variable): &Variables,
    shards: Option<NonZeroU64>,
    variable: impl Fn(&str) -> Option<String>,
) -> Result<(Shard, Option<String>), GradeError> {
    let wrong = |why: String| GradeError::Usage {
        why: format!("the variables of {} do not say which share this is\n  {why}", name),
        instead: "the same command with --shard I/N, or with --shards N for the number alone"
            .to_owned(),
    };
    let number = |name: &str| match variable(name) {
        None => Err(wrong(format!("{name} is not set"))),
        Some(text) => {
            text.parse::<u64>().map_err(|_| wrong(format!("{name} is `{text}`, not a number")))
        }
    };
    let index = number(index_variable)?;
    let mut first = first.parse().or_else(|_| number(first))?;
    if *index_variable == SLURM_INDEX {
        if shards.is_none() && !is_whole_slurm_array(&variable) {
            return Err(wrong(format!(
                "{index_variable} is {index}, and the array is not 1-N or 0-N: it may repeat some jobs \
                 of a larger one"
            )));
        }
        // If only some jobs are submitted again, Slurm's minimum is not that of the original array.
        first = first.min(1);
    }
    let count = match (shards, count_variable) {
        (Some(shards), _) => shards.get(),
        (None, Some(count)) => number(count)?,
        (None, None) => {
            return Err(wrong(format!(
                "{index_variable} is {index}, and no variable has the number of shares"
            )));
        }
    };
    match index.checked_sub(first) {
        Some(from_zero) if from_zero < count => Ok((
            Shard { index: from_zero, count },
            Some(format!("{name}, {index_variable} {index}")),
        )),
        _ => Err(wrong(format!("{index_variable} is {index}, the first is {first}, of {count}"))),
    }
}

/// Whether the array has several jobs, begins at 0 or 1, and has no gaps. Slurm only describes the
/// jobs that were submitted together, so with `--array=3,7` the number of shares is unknown.
fn is_whole_slurm_array(variable: impl Fn(&str) -> Option<String>) -> bool {
    let number = |name| variable(&format!("SLURM_ARRAY_TASK_{name}"))?.parse::<u64>().ok();
    let first = number("MIN").unwrap_or(1);
    let count = number("COUNT").unwrap_or(0);
    first <= 1
        && count > 1
        && number("STEP").is_none_or(|step| step <= 1)
        && number("MAX").is_none_or(|last| last.checked_sub(first) == Some(count - 1))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn found(
        variables: &[(&str, &str)],
        shards: Option<u64>,
    ) -> Result<(Shard, Option<String>), GradeError> {
        find(None, shards.and_then(NonZeroU64::new), |asked| {
            let pair = variables.iter().find(|(name, _)| *name == asked);
            pair.map(|(_, value)| (*value).to_owned())
        })
    }

    #[track_caller]
    fn assert_shard(variables: &[(&str, &str)], shards: Option<u64>, shard: &str, source: &str) {
        let (found, named) = found(variables, shards).expect("variables that fit");
        assert_eq!(found.to_string(), shard);
        assert_eq!(named.as_deref(), Some(source), "the source names the service and its variable");
    }

    #[test]
    fn a_flag_has_a_number_and_a_count() {
        assert_eq!("3/8".parse(), Ok(Shard { index: 2, count: 8 }));
        for wrong in ["0/8", "9/8", "3", "a/b", "3/", "-1/2", "1/0"] {
            assert!(wrong.parse::<Shard>().is_err(), "`{wrong}` is no share");
        }
    }

    #[test]
    fn any_number_of_shards_together_has_all_runs() {
        for count in [1, 2, 7, 64] {
            for number in 0..200 {
                let takers =
                    (0..count).filter(|index| Shard { index: *index, count }.takes(number));
                assert_eq!(takers.count(), 1, "run {number} of {count} shares");
            }
        }
    }

    #[test]
    fn variables_of_arrays_and_ci_are_read() {
        let kubernetes = [("JOB_COMPLETION_INDEX", "0")];
        assert_shard(&kubernetes, Some(5), "1/5", "Kubernetes indexed job, JOB_COMPLETION_INDEX 0");
        let gitlab = [("CI_NODE_INDEX", "1"), ("CI_NODE_TOTAL", "3")];
        assert_shard(&gitlab, None, "1/3", "GitLab CI, CI_NODE_INDEX 1");
        let circle = [("CIRCLE_NODE_INDEX", "2"), ("CIRCLE_NODE_TOTAL", "3")];
        assert_shard(&circle, None, "3/3", "CircleCI, CIRCLE_NODE_INDEX 2");
        assert_eq!(found(&[], None).expect("nothing said").0, Shard::ALL);
    }

    #[test]
    fn a_repeated_slurm_job_gets_its_old_share_or_an_error() {
        let share = |values: [&str; 5], shards| {
            let names =
                ["ID", "MIN", "MAX", "STEP", "COUNT"].map(|it| format!("SLURM_ARRAY_TASK_{it}"));
            let variables: Vec<_> = names.iter().map(String::as_str).zip(values).collect();
            found(&variables, shards).ok().map(|(shard, _)| shard.to_string())
        };
        assert_eq!(share(["3", "1", "8", "1", "8"], None).as_deref(), Some("3/8"), "--array=1-8");
        assert_eq!(share(["3", "0", "7", "1", "8"], None).as_deref(), Some("4/8"), "--array=0-7");
        for (array, values) in [
            ("3,7", ["3", "3", "7", "4", "2"]),
            ("3", ["3", "3", "3", "1", "1"]),
            ("2-4", ["3", "2", "4", "1", "3"]),
            ("1,3,4", ["3", "1", "4", "1", "3"]),
            ("1,3", ["3", "1", "3", "2", "2"]),
        ] {
            assert_eq!(share(values, None), None, "--array={array}");
            assert_eq!(share(values, Some(8)).as_deref(), Some("3/8"), "--array={array}");
        }
    }

    #[test]
    fn errors_name_the_variables_that_do_not_fit() {
        let error_for = |variables: &[(&str, &str)], shards| {
            found(variables, shards).expect_err("they do not fit").to_string()
        };
        let uncounted = error_for(&[("JOB_COMPLETION_INDEX", "3")], None);
        assert!(
            uncounted
                .contains("JOB_COMPLETION_INDEX is 3, and no variable has the number of shares"),
            "{uncounted}"
        );
        let beyond = error_for(&[("CI_NODE_INDEX", "4"), ("CI_NODE_TOTAL", "3")], None);
        assert!(beyond.contains("CI_NODE_INDEX is 4, the first is 1, of 3"), "{beyond}");
        let text = error_for(&[("CIRCLE_NODE_INDEX", "x"), ("CIRCLE_NODE_TOTAL", "3")], None);
        assert!(text.contains("CIRCLE_NODE_INDEX is `x`, not a number"), "{text}");
        let unset = error_for(&[("SLURM_ARRAY_TASK_ID", "3")], None);
        assert!(unset.contains("SLURM_ARRAY_TASK_MIN is not set"), "{unset}");
        let nobody = error_for(&[], Some(4));
        assert!(nobody.contains("no variable says which of the 4 shares"), "{nobody}");
    }
}
