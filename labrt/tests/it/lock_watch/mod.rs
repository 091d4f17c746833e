//! Rule L4: an operation that may wait while a thread holds a lock causes a warning, once for each
//! pair of places. An operation that cannot wait causes none.

mod accepted;
mod common;
mod guards;
mod strict;
mod waits;
mod warnings;
