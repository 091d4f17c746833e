//! Classroom 50's `result.json`, schema `classroom50/result/v1`. The points of a test are a whole
//! number there.
//!
//! The runner of Classroom 50 starts the grader, and names the assignment in environment variables.
//! The file has no owner and no times, because the runner adds them itself.

use serde_json::{Value, json};

use crate::results::{Report, Status};

/// The content of the file. `variable` looks up an environment variable. Returns `None` if the
/// grader was not started by Classroom 50.
pub(crate) fn result(report: &Report, variable: impl Fn(&str) -> Option<String>) -> Option<Value> {
    let classroom = variable("CLASSROOM")?;
    let tests =
        || report.parts.iter().flat_map(|part| part.tests.iter().map(move |test| (part, test)));
    let maxima = whole(tests().map(|(_, test)| (test.score.points_max, u32::MAX)));
    let points = tests().map(|(_, test)| report.final_share(test.score));
    let scores = whole(points.zip(maxima.iter().copied()));
    let lines = tests().zip(&scores).zip(&maxima).map(|(((part, test), score), maximum)| {
        json!({
            "test-name": format!("{}::{}", part.part, test.test),
            "passed": report.status == Status::Graded && test.has_passed(),
            "score": score,
            "max-score": maximum,
        })
    });
    let commit = variable("COMMIT_URL");
    Some(json!({
        "schema": "classroom50/result/v1",
        "classroom": classroom,
        "assignment": variable("ASSIGNMENT"),
        "submission": variable("SUBMISSION_TAG"),
        "release": variable("RELEASE_URL"),
        "review": variable("REVIEW_URL").or_else(|| commit.clone()),
        "commit": commit,
        "score": scores.iter().sum::<u32>(),
        "max-score": maxima.iter().sum::<u32>(),
        "tests": lines.collect::<Vec<_>>(),
    }))
}

/// The value that the environment variable `name` had when the `earlier` file was written.
pub(crate) fn variable_in(earlier: &Value, name: &str) -> Option<String> {
    let field = name.split('_').next()?.to_lowercase();
    earlier[field].as_str().map(str::to_owned)
}

/// Rounds the points of tests, each with its maximum, so that the sum is also correct: each test gets
/// the rounding errors of the earlier ones. Classroom 50 rejects a test above its maximum.
fn whole(tests: impl Iterator<Item = (f64, u32)>) -> Vec<u32> {
    let mut sum = 0.0;
    let mut given = 0;
    let round = |(points, points_max): (f64, u32)| {
        sum += points;
        let hundredths = (sum * 100.0).round() as u32;
        let score = ((hundredths + 50) / 100).saturating_sub(given).min(points_max);
        given += score;
        score
    };
    tests.map(round).collect()
}

#[cfg(test)]
mod tests {
    use rand::{RngExt, SeedableRng};

    use super::*;

    #[test]
    fn the_rounded_points_add_up() {
        let tests = [3.4, 3.4, 3.4, 0.0, 5.0, 0.3].map(|points| (points, 5));
        assert_eq!(whole(tests.into_iter()), [3, 4, 3, 0, 5, 1], "15.5 points are 16");
    }

    #[test]
    fn no_test_gets_more_than_its_maximum() {
        let mut random = rand::rngs::ChaCha8Rng::seed_from_u64(1);
        for _ in 0..20_000 {
            let mut test = |_| {
                let passed = f64::from(random.random_range(1..=20_u32).min(10)) / 10.0;
                let points_max = random.random_range(1..=5_u32);
                (passed * passed * f64::from(points_max), points_max)
            };
            let tests: Vec<(f64, u32)> = (0..10).map(&mut test).collect();
            let scores = whole(tests.iter().copied());
            assert!(scores.iter().zip(&tests).all(|(score, test)| *score <= test.1), "{tests:?}");
            let exact: f64 = tests.iter().map(|test| test.0).sum();
            assert!((exact - f64::from(scores.iter().sum::<u32>())).abs() < 0.501, "{tests:?}");
        }
    }
}
