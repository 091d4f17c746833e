//! Decides when a value is replaced, and by what. The seed of the run decides both.

use labrt::rand::random;
use labrt::time::{Duration, Instant};

/// The highest term or index to pass to the reference. A higher one would only make it panic, and
/// so end the run early.
pub(super) const PLAUSIBLE_MAX: u64 = 100_000;

/// Decides how one server or clerk misbehaves.
#[derive(Clone, Copy)]
pub(super) struct Whim {
    /// No value is replaced before this time, so that the test can make progress first.
    begin: Instant,
    one_in: u64,
    /// A bit mask of the kinds of values to replace.
    kinds: u64,
}

pub(super) fn pick<T: Clone>(values: &[T]) -> T {
    values[random::<u64>() as usize % values.len()].clone()
}

impl Whim {
    pub(super) fn draw() -> Self {
        let calm = Duration::from_millis(pick(&[0, 0, 700, 1500, 4000]));
        let kinds =
            pick(&[1 << (random::<u64>() % 16), random::<u64>() & random::<u64>(), u64::MAX]);
        Self { begin: Instant::now() + calm, one_in: pick(&[1, 3, 20, 200]), kinds }
    }

    pub(super) fn strikes(self, kind: u32) -> bool {
        self.kinds >> kind & 1 == 1
            && self.begin <= Instant::now()
            && random::<u64>().is_multiple_of(self.one_in)
    }

    pub(super) fn number(self, kind: u32, value: &mut u64) {
        if self.strikes(kind) {
            let before = value.wrapping_sub(1);
            let after = value.wrapping_add(1);
            let large = [1 << 19, 1 << 20, 1 << 32, 1 << 47, 1 << 63, u64::MAX - 1, u64::MAX];
            *value = pick(&[0, 0, 1, before, after, pick(&large), pick(&large), u64::MAX]);
        }
    }

    pub(super) fn bytes(self, kind: u32, bytes: &mut Vec<u8>) {
        if self.strikes(kind) {
            let half = bytes[..bytes.len() / 2].to_vec();
            *bytes = pick(&[Vec::new(), half, bytes.repeat(2), vec![0xdf; 40], vec![0xff; 3]]);
        }
    }

    pub(super) fn text(self, kind: u32, text: String) -> String {
        if !self.strikes(kind) {
            return text;
        }
        let half = text.chars().take(text.len() / 2).collect();
        pick(&[String::new(), half, text.repeat(2), "é".repeat(99), format!("€{text}\n\0")])
    }
}
