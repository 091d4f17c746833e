//! A results folder's records about the learning platform's gradebook.
//!
//! An *export* is a table that the instructor downloads from the platform. An *offer* is a grade
//! that the grader has written to a gradebook file, which the instructor may have imported.

use std::collections::{BTreeMap, BTreeSet};

use super::exports::Exports;
use super::offers::Offers;
use super::transaction::Transaction;
use super::{EXPORTS, OFFERS, OVERWRITTEN};
use crate::error::GradeError;

pub(crate) struct Books {
    pub(crate) exports: Exports,
    pub(crate) offers: Offers,
    /// The cells that are no score, such as letter grades, and that `--overwrite` allows the grader
    /// to replace.
    pub(crate) overwritten: Offers,
    /// `exports` and `offers` as they were before this command.
    pub(crate) earlier_exports: Exports,
    pub(crate) earlier_offers: Offers,
    /// In the folder of an academic term: the exports and offers of its deadlines' folders.
    pub(crate) other_exports: Exports,
    pub(crate) other_offers: Vec<Offers>,
    /// Whether this command was given a new export, which shows the platform's current grades.
    pub(crate) is_export_new: bool,
    /// By column and student ID: the grader's own grade from which the learning platform may have
    /// computed the cell, for example by rounding.
    pub(crate) computed_from: BTreeMap<(String, String), String>,
    /// The column and student ID of each cell that the gradebook must not set.
    pub(crate) withheld: BTreeSet<(String, String)>,
}

impl Books {
    pub(crate) fn open(ledger: &Transaction) -> Result<Self, GradeError> {
        let exports = Exports::read(&ledger.path(EXPORTS))?;
        let offers = Offers::read(&ledger.path(OFFERS))?;
        Ok(Books {
            earlier_exports: exports.clone(),
            earlier_offers: offers.clone(),
            exports,
            offers,
            overwritten: Offers::read(&ledger.path(OVERWRITTEN))?,
            other_exports: Exports::default(),
            other_offers: Vec::new(),
            is_export_new: false,
            computed_from: BTreeMap::new(),
            withheld: BTreeSet::new(),
        })
    }

    /// Records the export that the command names, if there is one.
    pub(crate) fn record_export(&mut self, fingerprint: Option<&str>) {
        self.is_export_new = fingerprint.is_some_and(|it| self.exports.record_export(it));
    }

    /// Whether the grader may replace this grade in an export: either the grader offered it, or
    /// `--overwrite` released it.
    pub(crate) fn is_ours(&self, column: &str, id: &str, grade: &str) -> bool {
        self.all_offers().any(|offers| offers.has(column, id, grade))
    }

    pub(crate) fn all_offers(&self) -> impl Iterator<Item = &Offers> {
        self.other_offers.iter().chain([&self.offers, &self.overwritten])
    }

    pub(crate) fn close(&self, ledger: &mut Transaction) -> Result<(), GradeError> {
        ledger.write(EXPORTS, &self.exports.bytes())?;
        ledger.write(OFFERS, &self.offers.bytes())?;
        ledger.write(OVERWRITTEN, &self.overwritten.bytes())
    }
}
