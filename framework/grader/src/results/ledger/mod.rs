//! A results folder is a ledger: it remembers how it was graded, and each command changes it in one
//! atomic step that can be undone.
//!
//! * `transaction`: a command prepares its files in [`NEW`], and commits all of them or none. It holds
//!   the folder's `lock` meanwhile, and a `journal` completes a commit that was killed.
//! * `history`: a record of each command. [`PREVIOUS`] keeps the files that the command replaced.
//! * `settings`: the flags that the folder remembers, so that a later command may omit them.
//! * `lineage`: the versions by which `merge` compares copies of the folder.
//! * `offers`: the grades that the grader has written to the folder's gradebook files.
//! * `exports`: the grades that it has seen in the learning platform's exports.
//! * `similarities`: the submissions that resemble the reference solution.
//! * `cache`: values that are slow to compute from the results.

mod books;
mod cache;
mod exports;
pub(crate) mod history;
mod journal;
mod lineage;
mod lock;
mod offers;
mod settings;
mod similarities;
mod stored;
mod transaction;

pub(crate) use books::Books;
pub(crate) use cache::{Cache, Key};
pub(crate) use exports::{ExportedCell, Exports};
pub(crate) use lineage::{Lineage, Part};
pub(crate) use lock::Lock;
pub(crate) use offers::Offers;
pub(crate) use settings::{Flags, PointsFile, Secret, Settings};
pub(crate) use similarities::Similarities;
pub(crate) use transaction::Transaction;

pub(crate) const NEW: &str = ".new";
pub(crate) const PREVIOUS: &str = ".previous";
const CACHE: &str = ".cache";
pub(crate) const SETTINGS: &str = ".settings.json";
/// The secret for the seeds, unless a flag names another one. It is no part of a transaction,
/// because the runs of a killed command need it too.
pub(crate) const SECRET: &str = ".secret";
/// A copy of the roster, and the heading of its column for the points.
pub(crate) const ROSTER: &str = ".roster";
pub(crate) const COLUMN: &str = ".column";
/// A file that contains `yes` if the points are scaled to the maximum of the gradebook column.
pub(crate) const SCALE: &str = ".scale";
/// The grades written to gradebook files. `undo` leaves this file alone, because it cannot undo an
/// import into the learning platform.
pub(crate) const OFFERS: &str = ".offers.json";
pub(crate) const EXPORTS: &str = ".exports.json";
/// The grades entered by others that `--overwrite` lets the grader replace, in the format of
/// `OFFERS`.
pub(crate) const OVERWRITTEN: &str = ".overwritten.json";
/// In the folder of a term (a semester), the subfolder with the results of each deadline.
pub(crate) const DEADLINES: &str = "deadlines";
/// The instructor's table, and its content at the end of the last command.
pub(crate) const DECISIONS: &str = "decisions.csv";
pub(crate) const APPLIED: &str = ".decisions.csv";
/// A file whose presence says that the column `comment` of [`APPLIED`] is for the students.
pub(crate) const COMMENTS: &str = ".comments";
/// Copies of the tables as the grader has written them.
pub(crate) const WRITTEN: &str = ".written";
pub(crate) const LINEAGE: &str = ".lineage.json";
pub(crate) const SIMILARITIES: &str = ".similarities.json";
