//! Atomics whose operations are scheduling points. Under the virtual clock another thread may run
//! between any two operations. So tests find code that reads a value and then writes a new one in
//! two operations, where it needs a single one.
//!
//! The engine changes the order of threads, but does not reorder operations as weak memory would.

use std::fmt;

use labrt_host::{Place, dispatch, point};

pub use std::sync::atomic::{Ordering, fence};

/// Defines methods that are a scheduling point, followed by std's method of the same name.
macro_rules! operations {
    ($($(#[$doc:meta])* $method:ident($($argument:ident: $type:ty),*) $(-> $result:ty)?;)*) => {$(
        $(#[$doc])*
        #[track_caller]
        pub fn $method(&self, $($argument: $type),*) $(-> $result)? {
            point(Place::caller());
            self.0.$method($($argument),*)
        }
    )*};
}

macro_rules! atomic {
    ($name:ident, $value:ty, [$($extra:ident),*]) => {
        #[doc = concat!("Like `std::sync::atomic::", stringify!($name), "`. Each operation is a scheduling point.")]
        #[derive(Default)]
        pub struct $name(std::sync::atomic::$name);

        impl $name {
            /// An atomic with this value.
            pub const fn new(value: $value) -> Self {
                Self(std::sync::atomic::$name::new(value))
            }

            operations! {
                /// Returns the value.
                load(order: Ordering) -> $value;
                /// Replaces the value.
                store(value: $value, order: Ordering);
                /// Replaces the value and returns the old one.
                swap(value: $value, order: Ordering) -> $value;
                /// Replaces the value if it is `expected`. Returns the old value, in `Ok` if it was
                /// `expected`.
                compare_exchange(
                    expected: $value, value: $value, success: Ordering, failure: Ordering
                ) -> Result<$value, $value>;
                /// Replaces the value with the result of `f`, in one operation. Returns the old
                /// value, in `Err` if `f` returned `None`.
                try_update(
                    set_order: Ordering, fetch_order: Ordering, f: impl FnMut($value) -> Option<$value>
                ) -> Result<$value, $value>;
                /// Replaces the value with the result of `f`, in one operation. Returns the old value.
                update(set_order: Ordering, fetch_order: Ordering, f: impl FnMut($value) -> $value) -> $value;
                $(
                    #[doc = concat!("Like std's `", stringify!($extra), "`. Returns the old value.")]
                    $extra(value: $value, order: Ordering) -> $value;
                )*
            }

            /// std's other name for `try_update`.
            #[track_caller]
            pub fn fetch_update(
                &self,
                set_order: Ordering,
                fetch_order: Ordering,
                f: impl FnMut($value) -> Option<$value>,
            ) -> Result<$value, $value> {
                self.try_update(set_order, fetch_order, f)
            }

            /// Like `compare_exchange`, but under the real clock it may fail spuriously.
            #[track_caller]
            pub fn compare_exchange_weak(
                &self,
                expected: $value,
                value: $value,
                success: Ordering,
                failure: Ordering,
            ) -> Result<$value, $value> {
                point(Place::caller());
                match dispatch::engine() {
                    // The hardware's spurious failures do not follow the seed, so use the strong
                    // form.
                    Some(_) => self.0.compare_exchange(expected, value, success, failure),
                    None => self.0.compare_exchange_weak(expected, value, success, failure),
                }
            }

            /// The value, without a scheduling point: `&mut self` proves that no other thread can
            /// use it.
            pub fn get_mut(&mut self) -> &mut $value {
                self.0.get_mut()
            }

            /// Returns the value.
            pub fn into_inner(self) -> $value {
                self.0.into_inner()
            }
        }

        impl From<$value> for $name {
            fn from(value: $value) -> Self {
                Self::new(value)
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                fmt::Debug::fmt(&self.0, f)
            }
        }
    };
}

macro_rules! integer {
    ($($name:ident, $value:ty;)*) => {
        $(atomic!($name, $value, [fetch_add, fetch_sub, fetch_and, fetch_or, fetch_xor, fetch_max, fetch_min]);)*
    };
}

atomic!(AtomicBool, bool, [fetch_and, fetch_or, fetch_xor]);
integer! {
    AtomicU8, u8; AtomicU16, u16; AtomicU32, u32; AtomicU64, u64; AtomicUsize, usize;
    AtomicI8, i8; AtomicI16, i16; AtomicI32, i32; AtomicI64, i64; AtomicIsize, isize;
}
