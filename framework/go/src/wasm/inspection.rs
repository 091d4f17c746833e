//! The imports through which the replay of a failure sees a server's fields, and the lines that
//! have run. They are not requests: the goroutine continues, and its lab thread takes no step.
//!
//! A *mark* is a flag in the guest's memory that a statement sets when it runs.

use labrt_host::watch::{Access, DESCRIPTION_BYTES_MAX, Undescribed};
use labrt_host::{Place, dispatch};
use wasmtime::{Error, Linker, Result};

use super::state::{Caller, GuestMemory, State};

/// The kinds of access, in the order of the constants in `guest/lab/inspection.go`.
const ACCESSES: [Access; 4] = [Access::Shows, Access::Writes, Access::HasWritten, Access::Releases];
/// The length of the guest's array of marks, `lab.Ran`.
const MARKS_MAX: usize = 1 << 16;

pub(super) fn add_to(linker: &mut Linker<State>) -> Result<()> {
    linker
        .func_wrap("lab", "inspect", inspect)?
        .func_wrap("lab", "wants_state", wants_state)?
        .func_wrap("lab", "put_state", put_state)?;
    Ok(())
}

/// Stores the address of the guest's marks. Returns whether the run has an inspector.
fn inspect(mut caller: Caller<'_>, marks: u32) -> u32 {
    let is_inspected = dispatch::engine().is_some_and(|engine| engine.is_inspected());
    caller.data_mut().marks = is_inspected.then_some(marks);
    is_inspected.into()
}

/// Returns the time of the run if the guest must describe this server, and -1 otherwise.
fn wants_state(mut caller: Caller<'_>, server: u32, access: u32, statement: u32) -> Result<i64> {
    let unknown = || Error::msg("an unknown checkpoint");
    let engine = dispatch::engine().ok_or_else(unknown)?;
    let state = caller.data_mut();
    let access = *ACCESSES.get(access as usize).ok_or_else(unknown)?;
    let lines = (state.environment.statements)().get(statement as usize).ok_or_else(unknown)?;
    let place = *lines.first().ok_or_else(unknown)?;
    let number = *state.state_numbers.entry(server).or_insert_with(|| engine.number_state());
    Ok(if engine.wants_state(number, access, place) {
        engine.now_nanos().cast_signed()
    } else {
        -1
    })
}

fn put_state(mut caller: Caller<'_>, text: u32, length: u32) -> Result<()> {
    let (mut memory, _) = GuestMemory::with_state(&mut caller);
    let description = match length as usize {
        0 => Err(Undescribed::Fails),
        1..=DESCRIPTION_BYTES_MAX => {
            Ok(String::from_utf8_lossy(memory.slice(text, length)?).into_owned())
        }
        _ => Err(Undescribed::TooLong),
    };
    if let Some(engine) = dispatch::engine() {
        engine.deliver_state(description);
    }
    Ok(())
}

/// Reports to the inspector the statements that have run since the last call, and clears their
/// marks.
pub(super) fn report_lines(caller: &mut Caller<'_>) -> Result<()> {
    let (Some(marks), Some(engine)) = (caller.data().marks, dispatch::engine()) else {
        return Ok(());
    };
    let (mut memory, state) = GuestMemory::with_state(caller);
    let statements = (state.environment.statements)();
    let marks = memory.slice(marks, statements.len().min(MARKS_MAX) as u32)?;
    let marked = marks.iter().zip(statements).filter(|(mark, _)| **mark != 0);
    let lines: Vec<Place> = marked.flat_map(|(_, lines)| lines).copied().collect();
    marks.fill(0);
    if !lines.is_empty() {
        engine.report_lines(&lines);
    }
    Ok(())
}
