//! Combines results: the stress runs of several machines, the shares of a class that were graded
//! separately, or the deadlines of an academic term.

mod stress_runs;

use crate::commands::cli::MergeArgs;
use crate::course::merge::{self, Request};
use crate::error::GradeError;
use crate::results::FILE;

/// Reads all results, refuses them if they do not belong together, and prints one table.
pub(crate) fn merge(args: &MergeArgs) -> Result<u8, GradeError> {
    if args.results.iter().any(|results| results.is_file() || results.join(FILE).exists()) {
        stress_runs::merge_stress_runs(args)
    } else {
        merge::merge(&Request {
            results: &args.results,
            out: args.out.as_deref(),
            roster: args.roster.as_deref(),
            column: args.column.as_deref(),
            scaling: args.scaling.choice(),
            overwrites: args.overwrite,
        })
    }
}
