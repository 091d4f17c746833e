//! Everything that a folder knows about the gradebook of the learning platform.

use std::collections::BTreeMap;

use super::exports::Exports;
use super::offers::Offers;
use super::transaction::Transaction;
use super::{EXPORTS, OFFERS, OVERWRITTEN};
use crate::error::GradeError;

pub(crate) struct Books {
    pub(crate) exports: Exports,
    pub(crate) offers: Offers,
    pub(crate) overwritten: Offers,
    /// The first two as they were before this command.
    pub(crate) earlier_exports: Exports,
    pub(crate) earlier_offers: Offers,
    /// For a term: what its deadlines have seen and offered.
    pub(crate) other_exports: Exports,
    pub(crate) other_offers: Vec<Offers>,
    /// Whether this command has brought an export that shows the learning platform as it is now.
    pub(crate) is_export_new: bool,
    /// By column and ID: our grade from which the learning platform can have computed the cell.
    pub(crate) computed_from: BTreeMap<(String, String), String>,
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
        })
    }

    /// Notes the export that the command names, if there is one.
    pub(crate) fn bring(&mut self, fingerprint: Option<&str>) {
        self.is_export_new = fingerprint.is_some_and(|it| self.exports.bring(it));
    }

    /// Whether a gradebook has had this grade, or may replace it.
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
