//! The flags that say who the students are, and the roster that follows from them.

use std::path::Path;

use super::entry::Entry;
use crate::error::GradeError;
use crate::results::{Decisions, Names, Report};
use crate::students::intake::Item;
use crate::students::roster::Roster;
use crate::support::digest::digest;
use crate::support::print::remark;

pub(crate) struct Request<'a> {
    pub(crate) submissions: &'a Path,
    pub(crate) results: &'a Path,
    /// The reports that the results folder already has.
    pub(crate) earlier: &'a [Report],
    pub(crate) roster: Option<&'a Path>,
    pub(crate) kept_roster: &'a Path,
    /// The hash of a roster among the submissions that an earlier `--roster` has overridden.
    pub(crate) overruled_roster: Option<&'a str>,
    /// Whether to look for the names that learning platforms give to files.
    pub(crate) reads_names: bool,
}

pub(super) struct ChosenRoster {
    pub(super) roster: Option<Roster>,
    /// A hash of the roster among the submissions, if the instructor has named another one.
    pub(super) overruled_roster: Option<String>,
    /// Whether its days late are those that an earlier command has used.
    pub(super) are_days_repeated: bool,
}

impl Request<'_> {
    /// The roster that the command names or finds, or else the one that the results keep.
    pub(super) fn choose_roster(&self, around: &[Item]) -> Result<ChosenRoster, GradeError> {
        let hash = |roster: &Roster| digest([("roster", roster.bytes.as_slice())]);
        let mut overruled = self.overruled_roster.map(str::to_owned);
        let given = match self.roster {
            Some(path) => {
                let named = Roster::read(path)?;
                let other =
                    Roster::among(around).ok().flatten().filter(|it| it.bytes != named.bytes);
                overruled = other.as_ref().map(hash).or(overruled);
                Some(named)
            }
            None => Roster::among(around)?.filter(|found| Some(hash(found)) != overruled),
        };
        let kept = Roster::kept_at(self.kept_roster);
        let mut are_days_repeated = given.is_none();
        let roster = match (given, kept) {
            (Some(given), Ok(Some(kept))) => {
                let has_own_days = given.has_days_late();
                let (roster, headings) = given.with_columns_of(&kept)?;
                are_days_repeated =
                    roster.bytes == kept.bytes || has_own_days != roster.has_days_late();
                for heading in headings {
                    remark!(
                        "note    the roster has no column `{heading}`, so that of the last roster counts"
                    );
                }
                Some(roster)
            }
            (Some(given), _) => Some(given),
            (None, kept) => {
                let kept = kept?;
                kept.iter()
                    .for_each(|it| remark!("as before: the roster in `{}`", it.path.display()));
                kept
            }
        };
        Ok(ChosenRoster { roster, overruled_roster: overruled, are_days_repeated })
    }

    /// Reads and checks the decisions about these students, so that an error in them stops the
    /// command before any build.
    pub(super) fn decisions(&self, entries: &[Entry]) -> Result<Decisions, GradeError> {
        let mut names = Names::default();
        entries.iter().for_each(|it| names.add(&it.name, Some(&it.student), &it.cells));
        let mut decisions = Decisions::edited(self.results)?;
        decisions.bind_to("", &names);
        decisions.check(false)?;
        Ok(decisions)
    }
}
