//! Shows variables of lab code in the picture of a run.

use std::fmt::Debug;

/// Shows values in the picture's table of this server, from this moment until the next `watch!` of the
/// same name.
///
/// A value needs `Debug`. Its name is the expression without its first `variable.`, so
/// `self.next_index` and `state.next_index` are the same row. You can also give a name yourself.
///
/// The values are formatted only while a picture is made, and that does not change the run. The page
/// of `./grade.sh cluster` shows them too.
///
/// ```
/// struct State {
///     next_index: Vec<u64>,
///     log: Vec<u64>,
/// }
/// let state = State { next_index: vec![1, 4, 4], log: vec![1, 1, 2] };
/// labrt::watch!(state.next_index);
/// labrt::watch!(state.next_index, state.log);
/// labrt::watch!("entries" => state.log.len());
/// ```
#[macro_export]
macro_rules! watch {
    ($($name:literal => $value:expr),+ $(,)?) => {{
        $($crate::__watch($name, &&$value);)+
    }};
    ($($value:expr),+ $(,)?) => {{
        $($crate::__watch(::core::stringify!($value), &&$value);)+
    }};
}

/// Only for [`watch!`]. It is not generic, so each use compiles to one call.
#[doc(hidden)]
#[track_caller]
pub fn __watch(name: &'static str, value: &dyn Debug) {
    labrt_host::watch::variable(name, value, labrt_host::Place::caller());
}
