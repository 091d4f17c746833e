//! Applies the instructor's edits of `decisions.csv` in a results folder, and the flags for its
//! gradebook. This needs no submissions, and runs no test.

use crate::commands::cli::DecideArgs;
use crate::course::outcome::Outcome;
use crate::course::publish;
use crate::course::undo::records_in;
use crate::error::GradeError;
use crate::exit_code;
use crate::results::ledger::Transaction;

pub(crate) fn decide(args: &DecideArgs) -> Result<u8, GradeError> {
    records_in(&args.results)?;
    Transaction::run(&args.results, &[], |ledger| {
        let before = publish::lines(ledger)?;
        publish::remember_column(ledger, args.column.as_deref(), args.scaling.choice())?;
        let outcome = Outcome { names_column: args.column.is_some(), ..Outcome::default() };
        publish::publish(ledger, &before, outcome)?.print();
        Ok(exit_code::ALL_PASSED)
    })
}
