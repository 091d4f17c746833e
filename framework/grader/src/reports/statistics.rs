//! Bounds for failure rates. They are exact, also for small counts.

use std::fmt;
use std::str::FromStr;

/// A failure rate between 0 and 1, as the user has written it.
#[derive(Clone, Debug)]
pub(crate) struct Rate {
    share: f64,
    text: String,
}

impl Rate {
    pub(crate) fn share(&self) -> f64 {
        self.share
    }

    /// The least number of runs without a failure whose [`upper_bound`] is at most this rate.
    pub(crate) fn runs_to_exclude(&self) -> u64 {
        (SELDOM.ln() / (-self.share).ln_1p()).ceil() as u64
    }
}

impl FromStr for Rate {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        let number = |text: &str| text.trim().parse::<f64>().unwrap_or(f64::NAN);
        let share = match (text.split_once('/'), text.strip_suffix('%')) {
            (Some((failed, runs)), _) => number(failed) / number(runs),
            (None, Some(percent)) => number(percent) / 100.0,
            (None, None) => number(text),
        };
        if share > 0.0 && share < 1.0 {
            return Ok(Rate { share, text: text.trim().to_owned() });
        }
        Err("a rate is between 0 and 1, for example `1/300`, `0.5%` or `0.002`")
    }
}

impl fmt::Display for Rate {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

/// The upper end of the one-sided 95 % confidence interval of a failure rate (Clopper and Pearson,
/// Biometrika 26, 1934). If the rate were higher, fewer than one in twenty such experiments would
/// have so few failures. Returns 1 if there were no runs.
pub(crate) fn upper_bound(failed: u64, runs: u64) -> f64 {
    if runs <= failed {
        return 1.0;
    }
    // The probability of at most `failed` failures falls as the rate rises, so bisection finds the
    // rate.
    let mut low = 0.0;
    let mut high = 1.0;
    while low < high {
        let middle = low + (high - low) / 2.0;
        if middle <= low || high <= middle {
            break; // there is no number between them
        }
        if at_most(failed, runs, middle) > SELDOM {
            low = middle;
        } else {
            high = middle;
        }
    }
    high
}

/// The significance level of the 95 % bound.
const SELDOM: f64 = 0.05;

/// The probability of at most `failed` failures in `runs` runs at this rate. Once the sum exceeds
/// [`SELDOM`], the function returns the partial sum. It keeps the terms as logarithms, because most
/// of them would underflow.
fn at_most(failed: u64, runs: u64, rate: f64) -> f64 {
    let odds = rate.ln() - (-rate).ln_1p();
    let mut term = runs as f64 * (-rate).ln_1p();
    let mut sum = 0.0;
    for count in 0..=failed {
        sum += term.exp();
        if sum > SELDOM {
            break;
        }
        term += ((runs - count) as f64 / (count + 1) as f64).ln() + odds;
    }
    sum
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn assert_near(value: f64, expected: f64, relative: f64) {
        let off = (value - expected).abs() / expected;
        assert!(off < relative, "{value} is not {expected}, off by {off:e}");
    }

    /// P(at most `failed` of `runs` fail), as a plain sum.
    fn binomial_tail(failed: u64, runs: u64, rate: f64) -> f64 {
        let mut term = (1.0 - rate).powf(runs as f64);
        let mut sum = term;
        for k in 0..failed {
            term *= (runs - k) as f64 / (k + 1) as f64 * rate / (1.0 - rate);
            sum += term;
        }
        sum
    }

    #[test]
    fn without_a_failure_the_bound_has_a_closed_form() {
        for runs in [1, 2, 10, 59, 1000, 1_000_000, 1_000_000_000] {
            assert_near(upper_bound(0, runs), -f64::exp_m1(0.05_f64.ln() / runs as f64), 1e-6);
        }
    }

    #[test]
    fn at_the_bound_such_a_result_has_a_probability_of_five_percent() {
        for (failed, runs) in [(1, 20), (3, 10), (2, 10_000), (40, 1000), (400, 2000), (9, 10)] {
            let bound = upper_bound(failed, runs);
            assert_near(binomial_tail(failed, runs, bound), 0.05, 1e-7);
        }
    }

    #[test]
    fn the_upper_bound_agrees_with_tables() {
        assert_near(upper_bound(0, 59), 0.0495, 1e-3);
        assert_near(upper_bound(1, 10), 0.394_163, 1e-5);
        assert_near(upper_bound(5, 100), 0.102_253, 1e-5);
    }

    #[test]
    fn a_rate_needs_just_enough_runs_to_exclude_it() {
        for (text, share) in [("1/300", 1.0 / 300.0), ("0.5%", 0.005), ("5 %", 0.05), ("0.5", 0.5)]
        {
            let runs = text.parse::<Rate>().expect(text).runs_to_exclude();
            assert!(upper_bound(0, runs) <= share && upper_bound(0, runs - 1) > share, "{text}");
        }
        for refused in ["", "0", "1", "300", "1/0", "0/5", "-1/3", "100%", "nan", "1 in 300"] {
            assert!(refused.parse::<Rate>().is_err(), "`{refused}` is no rate");
        }
    }

    #[test]
    fn the_bound_is_one_without_runs_and_if_all_failed() {
        assert_eq!((upper_bound(0, 0), upper_bound(7, 7)), (1.0, 1.0));
    }
}
