//! The late policy: when an upload is late, and what that costs.

use std::fmt;

use chrono::NaiveDateTime;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct LatePolicy {
    /// The deductions for one day late, two days, and so on. The last one also applies to all later
    /// days.
    pub(crate) percent_off: Vec<u32>,
    #[serde(default)]
    grace_minutes: u32,
    /// The deadline for uploads whose file names contain a time. It is a string or a TOML
    /// date-time.
    deadline: Option<toml::Value>,
}

/// How late a submission is, and how many points that costs.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub(crate) struct LatePenalty {
    pub(crate) days: u32,
    pub(crate) percent_off: u32,
}

impl fmt::Display for LatePenalty {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let days = if self.days == 1 { "day" } else { "days" };
        write!(f, "{} {days} late: {} % off", self.days, self.percent_off)
    }
}

impl LatePenalty {
    /// The penalty for `days` days late, under a policy that deducts these `percents`.
    pub(crate) fn new(days: u32, percents: &[u32]) -> Self {
        let percent_off = percents.iter().take(days as usize).next_back();
        LatePenalty { days, percent_off: percent_off.copied().unwrap_or(0) }
    }
}

impl LatePolicy {
    pub(super) fn mistake(&self) -> Option<String> {
        if let Some(percent) = self.percent_off.iter().find(|percent| **percent > 100) {
            return Some(format!("{percent} percent are more than all points"));
        }
        if self.deadline.is_some() && self.deadline().is_none() {
            return Some("`deadline` is not a local time like \"2026-11-02 23:59\"".to_owned());
        }
        self.percent_off.is_empty().then(|| "`percent_off` is empty".to_owned())
    }

    fn deadline(&self) -> Option<NaiveDateTime> {
        let text = match self.deadline.as_ref()? {
            toml::Value::Datetime(time) => time.to_string(),
            other => other.as_str()?.to_owned(),
        };
        // A deadline of 23:59 includes that minute.
        local_time(&text).or_else(|| local_time(&format!("{text}:59")))
    }

    /// How late an upload at this time is. `None` if there is no deadline.
    pub(crate) fn seconds_late(&self, time: &str) -> Option<u64> {
        Some((local_time(time)? - self.deadline()?).num_seconds().try_into().unwrap_or(0))
    }

    /// Converts seconds late to days late, rounding up. The first day begins after the grace
    /// period.
    pub(crate) fn days(&self, seconds_late: u64) -> u32 {
        let seconds = seconds_late.saturating_sub(60 * u64::from(self.grace_minutes));
        seconds.div_ceil(86_400).try_into().unwrap_or(u32::MAX)
    }
}

fn local_time(text: &str) -> Option<NaiveDateTime> {
    NaiveDateTime::parse_from_str(&text.replace('T', " "), "%F %T").ok()
}
