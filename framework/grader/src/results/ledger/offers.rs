//! Remembers each *offer*: a grade that the grader has written to a gradebook file. The grader
//! cannot see whether that file was imported. It needs the offers to tell its own grades in an
//! export from those that somebody entered by hand.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::stored;
use crate::error::GradeError;
use crate::support::text::decimal;

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
pub(crate) struct Offers {
    /// By the key of the column, and by the student's ID.
    columns: BTreeMap<String, BTreeMap<String, Offer>>,
    /// The column and ID of each student who had submitted nothing. An entry stays until an export
    /// shows a grade other than 0.
    #[serde(default)]
    missing: BTreeSet<(String, String)>,
    /// The cells that may be automatic or typed, by the key of the column and by the student's ID.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    unsure: BTreeMap<String, BTreeMap<String, String>>,
}

#[derive(Clone, Debug, Default, Serialize, Deserialize)]
struct Offer {
    /// The values that an import may have left in the cell. The latest is last.
    points: Vec<String>,
    /// Whether the latest offer came after the first gradebook, and no export has shown it yet.
    is_correction: bool,
    /// The grade that somebody has entered in place of all earlier offers.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    entered: Option<String>,
    /// The offers that cannot have been imported, because a later export had an empty cell.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    ruled_out: Vec<String>,
}

impl Offers {
    pub(crate) fn read(path: &Path) -> Result<Self, GradeError> {
        Ok(stored::read(path)?.unwrap_or_default())
    }

    pub(crate) fn bytes(&self) -> Vec<u8> {
        stored::bytes(self)
    }

    pub(crate) fn has_column(&self, column: &str) -> bool {
        self.columns.contains_key(column)
    }

    fn get(&self, column: &str, id: &str) -> Option<&Offer> {
        self.columns.get(column)?.get(id)
    }

    /// The values that an import may have left in the cell. The latest is last.
    pub(crate) fn points(&self, column: &str, id: &str) -> &[String] {
        self.get(column, id).map_or(&[], |offer| &offer.points)
    }

    pub(crate) fn has(&self, column: &str, id: &str, points: &str) -> bool {
        self.points(column, id).iter().any(|it| it == points)
    }

    pub(crate) fn was_missing(&self, column: &str, id: &str) -> bool {
        self.missing.contains(&(column.to_owned(), id.to_owned()))
    }

    /// Whether somebody entered this grade before all remembered offers, so that it cannot have
    /// been computed from one of them.
    pub(crate) fn began_with(&self, column: &str, id: &str, grade: &str) -> bool {
        self.get(column, id).is_some_and(|offer| offer.entered.as_deref() == Some(grade))
    }

    pub(crate) fn has_ruled_out(&self, column: &str, id: &str, points: &str) -> bool {
        self.get(column, id).is_some_and(|offer| offer.ruled_out.iter().any(|it| it == points))
    }

    /// Records that the student has submitted nothing. A learning platform may then give an
    /// automatic 0.
    pub(crate) fn add_missing(&mut self, column: &str, id: &str) {
        self.missing.insert((column.to_owned(), id.to_owned()));
    }

    pub(crate) fn is_unsure(&self, column: &str, id: &str, grade: &str) -> bool {
        self.unsure.get(column).and_then(|cells| cells.get(id)).is_some_and(|it| it == grade)
    }

    pub(crate) fn add_unsure(&mut self, column: &str, id: &str, grade: &str) {
        self.unsure.entry(column.to_owned()).or_default().insert(id.to_owned(), grade.to_owned());
    }

    /// Forgets that the cell was unsure, unless it still has the same grade.
    pub(crate) fn keep_unsure_if_same(&mut self, column: &str, id: &str, grade: &str) {
        if !self.is_unsure(column, id, grade)
            && let Some(cells) = self.unsure.get_mut(column)
        {
            cells.remove(id);
        }
    }

    pub(crate) fn latest(&self, column: &str, id: &str) -> Option<&String> {
        let offer = self.get(column, id)?;
        offer.points.last().or(offer.entered.as_ref())
    }

    pub(crate) fn is_correction(&self, column: &str, id: &str) -> bool {
        self.get(column, id).is_some_and(|offer| offer.is_correction)
    }

    /// Records that a gradebook file has these points for the student.
    pub(crate) fn add(&mut self, column: &str, id: &str, points: &str, is_first_gradebook: bool) {
        let offer =
            self.columns.entry(column.to_owned()).or_default().entry(id.to_owned()).or_default();
        if offer.points.last().or(offer.entered.as_ref()).is_none_or(|latest| latest != points) {
            offer.points.push(points.to_owned());
            offer.is_correction = !is_first_gradebook;
        }
    }

    /// Records that a new export shows these points, and forgets the offers before them. If an
    /// older value appears in a later export, somebody must have entered it.
    pub(crate) fn confirm(&mut self, column: &str, id: &str, points: &str) {
        if points != "0" {
            self.missing.remove(&(column.to_owned(), id.to_owned()));
        }
        let offer = self.columns.get_mut(column).and_then(|offers| offers.get_mut(id));
        if let Some(offer) = offer
            && let Some(at) = offer.points.iter().position(|it| it == points)
        {
            offer.points.drain(..at);
            offer.entered = None;
            offer.is_correction = offer.points.last().is_some_and(|latest| latest != points);
        }
    }

    /// Records that a new export has an empty cell, which suggests that no earlier offer was
    /// imported. The export might only be an edited old one, so this rules out only the offers
    /// above the latest. Then a wrong guess never costs the student points.
    pub(crate) fn confirm_empty(&mut self, column: &str, id: &str) {
        if let Some(offer) = self.columns.get_mut(column).and_then(|offers| offers.get_mut(id))
            && let Some(latest) = offer.points.last().and_then(|latest| decimal(latest))
        {
            let is_higher =
                |points: &mut String| decimal(points).is_none_or(|points| latest < points);
            offer.ruled_out.extend(offer.points.extract_if(.., is_higher));
        }
    }

    /// Records that somebody has entered this grade by hand, and forgets the cell's earlier offers.
    pub(crate) fn overrule(&mut self, column: &str, id: &str, grade: &str) {
        let offer = Offer { entered: Some(grade.to_owned()), ..Offer::default() };
        self.columns.entry(column.to_owned()).or_default().insert(id.to_owned(), offer);
    }

    /// Adds the offers of `other` for the students who have none here.
    pub(crate) fn complete_with(&mut self, other: Offers) {
        self.missing.extend(other.missing);
        for (column, cells) in other.unsure {
            self.unsure.entry(column).or_default().extend(cells);
        }
        for (column, mut offers) in other.columns {
            let own = self.columns.entry(column).or_default();
            offers.append(own);
            *own = offers;
        }
    }
}
