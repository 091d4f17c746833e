//! Shows the commands that have changed a folder of results, and the settings that it remembers.

use crate::commands::cli::HistoryArgs;
use crate::course::undo::records_in;
use crate::error::GradeError;
use crate::exit_code;
use crate::results::ledger::{COLUMN, ROSTER, SETTINGS, Settings};
use crate::students::intake::shown;
use crate::students::roster::Roster;
use crate::support::print::say;

pub(crate) fn history(args: &HistoryArgs) -> Result<u8, GradeError> {
    let folder = &args.results;
    let records = records_in(folder)?;
    if records.is_empty() {
        say!("`{}` has no record of a command; releases before 0.4.0 wrote none", folder.display());
    }
    for record in records {
        say!("{:<3} {}", record.number, record.title());
        record.changes.iter().for_each(|change| say!("    changed {change}"));
    }
    let mut remembered = Vec::new();
    if let Some(settings) = Settings::read(&folder.join(SETTINGS))? {
        remembered.extend(settings.described());
        remembered.push(("--grading", settings.points.path));
        remembered.extend(settings.hidden.map(|path| ("--hidden", path)));
        remembered.extend(settings.secret.and_then(|secret| Some(("--secret", secret.path?))));
    }
    remembered.extend(Roster::kept_at(&folder.join(ROSTER))?.map(|it| ("the roster", it.kind())));
    let column = std::fs::read_to_string(folder.join(COLUMN)).ok();
    remembered.extend(column.map(|heading| ("the column", shown(&heading))));
    if !remembered.is_empty() {
        say!("\nThe folder remembers:");
    }
    remembered.iter().for_each(|(what, value)| say!("    {what:18}{value}"));
    Ok(exit_code::ALL_PASSED)
}
