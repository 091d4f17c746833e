//! The host functions that the guest imports. The overlay of Go's runtime and the Go package `host`
//! call them.

use std::future::poll_fn;
use std::task::Poll;

use wasmtime::{Error, Linker, Result};

use super::inspection::report_lines;
use super::protocol::{Goroutine, Notification, Request};
use super::sampler::Word;
use super::state::{BOOT_NANOS, Caller, GuestMemory, State};

pub(super) fn add_to(linker: &mut Linker<State>) -> Result<()> {
    linker
        .func_wrap_async("lab", "suspend", |caller, arguments| {
            Box::new(suspend(caller, arguments))
        })?
        .func_wrap("lab", "notify", notify)?
        .func_wrap("lab", "sample", sample)?
        .func_wrap("lab", "place", place)?
        .func_wrap("lab", "put_number", put_number)?
        .func_wrap("lab", "put_bytes", put_bytes)?
        .func_wrap("lab", "unsupported", unsupported)?
        .func_wrap("lab", "number", number)?
        .func_wrap("lab", "bytes", bytes)?;
    Ok(())
}

/// Ends the current step with a request. Returns the goroutine that the next step must run.
async fn suspend(
    mut caller: Caller<'_>,
    (op, argument, goroutine, place, next_timer): (u32, i64, u32, u32, i64),
) -> Result<Goroutine> {
    let request = Request::decode(op, argument).ok_or_else(|| Error::msg("an unknown request"))?;
    report_lines(&mut caller)?;
    // The first poll returns `Pending`, which ends `Instance::step`. The next step polls again.
    let mut has_waited = false;
    poll_fn(move |_| {
        let mut exchange = caller.data().exchange.lock();
        if has_waited {
            return Poll::Ready(Ok(exchange.next));
        }
        has_waited = true;
        let step = &mut exchange.step;
        step.goroutine = goroutine;
        step.request = request;
        step.place = caller.data().place(place);
        step.next_timer =
            (next_timer < i64::MAX).then(|| (next_timer as u64).saturating_sub(BOOT_NANOS));
        Poll::Pending
    })
    .await
}

fn notify(caller: Caller<'_>, kind: u32, goroutine: u32, place: u32) {
    caller.data().exchange.lock().step.notifications.push(Notification {
        goroutine,
        is_spawn: kind & 1 != 0,
        is_by_timer: kind & 2 != 0,
        place: caller.data().place(place),
    });
}

/// Returns the guest's number for a source line, or 0 if reports should name the caller instead.
fn place(mut caller: Caller<'_>, file: u32, length: u32, line: u32) -> Result<u32> {
    let (mut memory, state) = GuestMemory::with_state(&mut caller);
    let file = String::from_utf8_lossy(memory.slice(file, length)?);
    let Some(place) = (state.environment.place)(&file, line) else { return Ok(0) };
    let position = state.places.iter().position(|known| *known == place).unwrap_or_else(|| {
        state.places.push(place);
        state.places.len() - 1
    });
    Ok(position as u32 + 1)
}

fn sample(mut caller: Caller<'_>, word: u32) -> Result<()> {
    let (mut memory, state) = GuestMemory::with_state(&mut caller);
    state.exchange.lock().sampled = Word::of(memory.slice(word, 4)?);
    Ok(())
}

fn unsupported(mut caller: Caller<'_>, why: u32, length: u32) -> Result<()> {
    let (mut memory, _) = GuestMemory::with_state(&mut caller);
    Err(Error::msg(String::from_utf8_lossy(memory.slice(why, length)?).into_owned()))
}

fn put_number(caller: Caller<'_>, number: i64) {
    caller.data().exchange.lock().step.output.numbers.push(number);
}

fn put_bytes(mut caller: Caller<'_>, from: u32, length: u32) -> Result<()> {
    let (mut memory, state) = GuestMemory::with_state(&mut caller);
    state.exchange.lock().step.output.bytes.push(memory.slice(from, length)?.to_vec());
    Ok(())
}

fn number(caller: Caller<'_>, position: u32) -> i64 {
    caller.data().exchange.lock().input.number(position as usize)
}

/// Returns the length of a byte string of the input, and copies the bytes to `to` unless that is 0.
fn bytes(mut caller: Caller<'_>, position: u32, to: u32) -> Result<u32> {
    let (mut memory, state) = GuestMemory::with_state(&mut caller);
    let exchange = state.exchange.lock();
    let Some(bytes) = exchange.input.bytes.get(position as usize) else { return Ok(0) };
    if to != 0 {
        memory.write(to, bytes)?;
    }
    Ok(bytes.len() as u32)
}
