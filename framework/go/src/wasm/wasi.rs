//! A simulated machine behind WASI. No function here makes a system call.
//!
//! The clock is virtual, and random numbers come from the seed. The only file is `/etc/hosts`, but
//! a program can open any other for writing: the text then counts as printed. A few functions, such
//! as `fd_sync`, succeed without an effect, and all others fail.

use std::io::Read;

use rand::RngExt;
use wasmtime::{Error, Linker, Module, Result, Val};

use super::state::{BOOT_NANOS, Caller, GuestMemory, State};

const WASI: &str = "wasi_snapshot_preview1";

const SUCCESS: i32 = 0;
const EBADF: i32 = 8;
const ENOENT: i32 = 44;

const ROOT_FD: u32 = 3;
const LOG_FD: u32 = 4;
const HOSTS_FD: u32 = 5;
const O_CREAT: u32 = 1;
const RIGHT_TO_WRITE: u64 = 1 << 6;
const CLOCK_REALTIME: u32 = 0;

/// Go simulates network listeners inside the program, but needs this file to resolve `localhost`.
const HOSTS_PATH: &[u8] = b"etc/hosts";
const HOSTS: &[u8] = b"127.0.0.1 localhost\n";
const EMPTY_FILESTAT: [u8; 64] = [0; 64];

/// A step keeps at least this much of the end of its output.
const PRINTED_BYTES_KEPT: usize = 1 << 20;

pub(super) fn add_to(linker: &mut Linker<State>, module: &Module) -> Result<()> {
    linker.allow_shadowing(true);
    // First give each import a stub that returns a fixed code. The functions below shadow these.
    for import in module.imports().filter(|it| it.module() == WASI) {
        let Some(signature) = import.ty().func().cloned() else { continue };
        let code = match import.name() {
            "fd_close"
            | "fd_filestat_set_size"
            | "fd_seek"
            | "fd_sync"
            | "path_create_directory"
            | "sched_yield" => SUCCESS,
            name if name.starts_with("path_") => ENOENT,
            _ => EBADF,
        };
        linker.func_new(WASI, import.name(), signature, move |_, _, results| {
            results.fill(Val::I32(code));
            Ok(())
        })?;
    }
    add_strings(linker, "args", |_| vec!["solution"])?;
    add_strings(linker, "environ", |it| {
        it.environment.variables.iter().map(String::as_str).collect()
    })?;
    add_files(linker)?;
    linker
        .func_wrap(WASI, "clock_time_get", clock_time_get)?
        .func_wrap(WASI, "random_get", random_get)?
        .func_wrap(
            WASI,
            "poll_oneoff",
            |caller: Caller<'_>, _: u32, _: u32, _: u32, count: u32| answer(caller, count, &[0; 4]),
        )?
        .func_wrap(WASI, "proc_exit", |code: u32| -> Result<()> {
            Err(Error::msg(format!("the program has ended with exit code {code}")))
        })?;
    Ok(())
}

fn answer(mut caller: Caller<'_>, address: u32, bytes: &[u8]) -> Result<i32> {
    GuestMemory::with_state(&mut caller).0.write(address, bytes)?;
    Ok(SUCCESS)
}

fn add_strings(
    linker: &mut Linker<State>,
    name: &str,
    list: fn(&State) -> Vec<&str>,
) -> Result<()> {
    let sizes = move |mut caller: Caller<'_>, count: u32, size: u32| {
        let (mut memory, state) = GuestMemory::with_state(&mut caller);
        let list = list(state);
        memory.write(count, &(list.len() as u32).to_le_bytes())?;
        memory.write(size, &((list.concat().len() + list.len()) as u32).to_le_bytes())?;
        Ok(SUCCESS)
    };
    let contents = move |mut caller: Caller<'_>, mut pointer: u32, mut buffer: u32| {
        let (mut memory, state) = GuestMemory::with_state(&mut caller);
        for text in list(state) {
            memory.write(pointer, &buffer.to_le_bytes())?;
            memory.write(buffer, format!("{text}\0").as_bytes())?;
            pointer += 4;
            buffer += text.len() as u32 + 1;
        }
        Ok(SUCCESS)
    };
    linker.func_wrap(WASI, &format!("{name}_sizes_get"), sizes)?;
    linker.func_wrap(WASI, &format!("{name}_get"), contents)?;
    Ok(())
}

fn add_files(linker: &mut Linker<State>) -> Result<()> {
    /// The WASI `prestat` of the root: a folder whose name, `/`, is one byte long.
    const ROOT: [u8; 8] = [0, 0, 0, 0, 1, 0, 0, 0];
    linker
        .func_wrap(WASI, "fd_prestat_get", |caller: Caller<'_>, fd: u32, to: u32| {
            if fd == ROOT_FD { answer(caller, to, &ROOT) } else { Ok(EBADF) }
        })?
        .func_wrap(WASI, "fd_prestat_dir_name", |caller: Caller<'_>, _: u32, to: u32, _: u32| {
            answer(caller, to, b"/")
        })?
        .func_wrap(WASI, "fd_filestat_get", |caller: Caller<'_>, _: u32, to: u32| {
            answer(caller, to, &EMPTY_FILESTAT)
        })?
        .func_wrap(WASI, "path_filestat_get", path_filestat_get)?
        .func_wrap(WASI, "fd_read", fd_read)?
        .func_wrap(WASI, "path_open", path_open)?
        .func_wrap(WASI, "fd_write", fd_write)?;
    Ok(())
}

fn is_hosts(caller: &mut Caller<'_>, path: u32, length: u32) -> Result<bool> {
    Ok(GuestMemory::with_state(caller).0.slice(path, length)? == HOSTS_PATH)
}

fn path_filestat_get(
    mut caller: Caller<'_>,
    _folder: u32,
    _lookup: u32,
    path: u32,
    length: u32,
    to: u32,
) -> Result<i32> {
    if is_hosts(&mut caller, path, length)? {
        answer(caller, to, &EMPTY_FILESTAT)
    } else {
        Ok(ENOENT)
    }
}

#[expect(clippy::too_many_arguments, reason = "WASI defines them")]
fn path_open(
    mut caller: Caller<'_>,
    _folder: u32,
    _lookup: u32,
    path: u32,
    length: u32,
    flags: u32,
    rights: u64,
    _inherited: u64,
    _fd_flags: u32,
    opened: u32,
) -> Result<i32> {
    if is_hosts(&mut caller, path, length)? {
        caller.data_mut().unread_hosts = HOSTS;
        return answer(caller, opened, &HOSTS_FD.to_le_bytes());
    }
    if flags & O_CREAT == 0 && rights & RIGHT_TO_WRITE == 0 {
        Ok(ENOENT)
    } else {
        answer(caller, opened, &LOG_FD.to_le_bytes())
    }
}

fn fd_read(mut caller: Caller<'_>, fd: u32, buffers: u32, _count: u32, read: u32) -> Result<i32> {
    let (mut memory, state) = GuestMemory::with_state(&mut caller);
    let (address, length) = memory.buffer(buffers)?;
    let count =
        if fd == HOSTS_FD { state.unread_hosts.read(memory.slice(address, length)?)? } else { 0 };
    answer(caller, read, &(count as u32).to_le_bytes())
}

/// Writes only the first buffer, which WASI allows. Go never passes more.
fn fd_write(
    mut caller: Caller<'_>,
    _fd: u32,
    buffers: u32,
    _count: u32,
    written: u32,
) -> Result<i32> {
    let (mut memory, state) = GuestMemory::with_state(&mut caller);
    let (address, length) = memory.buffer(buffers)?;
    let printed = &mut state.exchange.lock().step.printed;
    printed.extend_from_slice(memory.slice(address, length)?);
    if 2 * PRINTED_BYTES_KEPT < printed.len() {
        printed.drain(..printed.len() - PRINTED_BYTES_KEPT);
    }
    memory.write(written, &length.to_le_bytes())?;
    Ok(SUCCESS)
}

/// Reading the clock does not advance it, so an added log line does not change the run.
fn clock_time_get(caller: Caller<'_>, clock: u32, _precision: u64, to: u32) -> Result<i32> {
    let state = caller.data();
    let start = if clock == CLOCK_REALTIME { state.environment.date_nanos } else { BOOT_NANOS };
    let time = start + state.exchange.lock().now_nanos;
    answer(caller, to, &time.to_le_bytes())
}

fn random_get(mut caller: Caller<'_>, to: u32, length: u32) -> Result<i32> {
    let (mut memory, state) = GuestMemory::with_state(&mut caller);
    state.environment.random.fill(memory.slice(to, length)?);
    Ok(SUCCESS)
}
