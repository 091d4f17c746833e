//! The reason why a history is not linearizable, as text and as data for a picture.

use std::cmp::Reverse;
use std::fmt;
use std::time::Duration;

use lab_report::counted;
use lab_report::evidence::{self, Fit, micros};

use crate::history::{Action, Operation};

/// A counterexample: why the operations of one key cannot be linearized.
///
/// All operations that returned before [`blocked`](Self::blocked) can be linearized, as in `order`,
/// but no order also includes `blocked`. Operations that were called after `blocked` returned do
/// not matter, and are left out.
///
/// `Display` prints a summary of a few lines. The fields have all operations, with their times and
/// positions, for the picture.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Evidence {
    /// The key.
    pub key: String,
    /// The operations of this key that were called before `blocked` returned, by time of call.
    pub operations: Vec<evidence::Operation>,
    /// An order of all operations that returned before `blocked`, as indices into `operations`.
    /// The search prefers the order whose value comes closest to the answer of `blocked`, and then
    /// the shortest.
    pub order: Vec<usize>,
    /// The operation that cannot be linearized, as an index into `operations`.
    pub blocked: usize,
    /// Values that were possible when `blocked` returned, at most four, the closest to the answer
    /// first. The first is the value after `order`.
    pub values: Vec<String>,
    /// The value that `blocked` read. Without versions, `blocked` is always a get, because writes
    /// are legal at any time. With versions, this and `values` are descriptions, not raw values.
    pub answer: String,
}

impl Evidence {
    /// Builds the evidence from the search's dead ends. `blocked` and the elements of `orders` are
    /// indices into `operations`.
    pub(crate) fn new(
        key: &str,
        operations: &[&Operation],
        blocked: usize,
        orders: &[Vec<usize>],
    ) -> Self {
        let answer = operations[blocked].read().unwrap_or_default();
        let value_after = |order: &Vec<usize>| {
            let mut now = String::new();
            for number in order {
                match &operations[*number].input.action {
                    Action::Get => {}
                    Action::Put(value) => now.clone_from(value),
                    Action::Append(value) => now.push_str(value),
                }
            }
            now
        };
        let mut orders: Vec<(&Vec<usize>, String)> =
            orders.iter().map(|order| (order, value_after(order))).collect();
        orders.sort_by_key(|(order, value)| (Reverse(common_prefix(answer, value)), order.len()));
        let order = orders.first().map(|(order, _)| order.to_vec()).unwrap_or_default();

        let until = operations[blocked].returned.unwrap_or(Duration::MAX);
        let mut shown: Vec<usize> =
            (0..operations.len()).filter(|number| operations[*number].call <= until).collect();
        shown.sort_unstable_by_key(|number| (operations[*number].call, *number));
        let mut index = vec![0; operations.len()];
        for (at, number) in shown.iter().enumerate() {
            index[*number] = at;
        }

        let describe = |number: &usize| {
            let operation = operations[*number];
            evidence::Operation {
                client: operation.client,
                from: micros(operation.call),
                to: operation.returned.map(micros),
                words: describe(operation),
                fits: Fit::Open,
            }
        };
        let mut described: Vec<evidence::Operation> = shown.iter().map(describe).collect();
        for (place, number) in (1..).zip(&order) {
            described[index[*number]].fits = Fit::Place(place);
        }
        described[index[blocked]].fits = Fit::Nowhere;

        Self {
            key: key.to_owned(),
            operations: described,
            order: order.iter().map(|number| index[*number]).collect(),
            blocked: index[blocked],
            values: orders.into_iter().map(|(_, value)| value).take(VALUES_MAX).collect(),
            answer: answer.to_owned(),
        }
    }

    /// The operations that are not in `order`. They may take effect before or after `blocked`, and
    /// neither choice explains its answer.
    pub fn open(&self) -> impl Iterator<Item = &evidence::Operation> {
        self.operations.iter().filter(|operation| operation.fits == Fit::Open)
    }
}

/// A short description of the operation, with the value that it read: `get -> "a"`.
fn describe(operation: &Operation) -> String {
    // Values grow at their end, so the end is shown.
    let shown = |value: &str| quoted(value, value.len());
    match (&operation.input.action, operation.read()) {
        (Action::Get, Some(value)) => format!("get -> {}", shown(value)),
        (Action::Get, None) => "get".to_owned(),
        (Action::Put(value), _) => format!("put {}", shown(value)),
        (Action::Append(value), _) => format!("append {}", shown(value)),
    }
}

const VALUES_MAX: usize = 4;
/// How many operations of each kind the text shows.
const LINES_MAX: usize = 5;
/// The text shows at most this many characters of a value.
const VALUE_CHARS_MAX: usize = 60;

impl fmt::Display for Evidence {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        // The values are shortened around the place where they differ.
        let common = self.values.iter().map(|value| common_prefix(&self.answer, value));
        let alike = common.min().unwrap_or(0);
        let values: Vec<_> = self.values.iter().map(|value| quoted(value, alike)).collect();
        let more = if values.len() == VALUES_MAX { ", or possibly another" } else { "" };
        let this = format!("read -> {}", quoted(&self.answer, alike));
        self.explain(f, &this, &format!("by then the value was {}{more}", values.join(", or ")))
    }
}

impl Evidence {
    /// Writes the report: the blocked operation, described by `this`, the reason, and the
    /// operations around it.
    pub(crate) fn explain(
        &self,
        f: &mut fmt::Formatter<'_>,
        this: &str,
        because: &str,
    ) -> fmt::Result {
        writeln!(f, "key {:?}: not linearizable, no order has a place for", self.key)?;
        line(f, "this", &self.operations[self.blocked], this)?;
        writeln!(f, "        because {because}")?;

        let last = self.order.len().saturating_sub(LINES_MAX);
        if last > 0 {
            let earlier = counted(last, "operation that fits", "operations that fit");
            writeln!(f, "before  {earlier}, and then in this order")?;
        }
        for (at, index) in self.order[last..].iter().enumerate() {
            let operation = &self.operations[*index];
            let label = if at == 0 && last == 0 { "before" } else { "" };
            line(f, label, operation, &operation.words)?;
        }
        let open: Vec<_> = self.open().collect();
        for (at, operation) in open.iter().take(LINES_MAX).enumerate() {
            line(f, if at == 0 { "open" } else { "" }, operation, &operation.words)?;
        }
        if open.len() > LINES_MAX {
            writeln!(f, "        and {} more that were under way", open.len() - LINES_MAX)?;
        }
        write!(
            f,
            "means   each operation takes effect at one moment between its call and its return;\n        \
             one that never returned takes effect at any later moment, or never"
        )
    }
}

fn line(
    f: &mut fmt::Formatter<'_>,
    label: &str,
    operation: &evidence::Operation,
    text: &str,
) -> fmt::Result {
    let returned = match operation.to {
        Some(at) => format!(".. {}", seconds(at)),
        None => ".. never returned".to_owned(),
    };
    writeln!(
        f,
        "{label:<7} client {:<3} {} {returned}  {text}",
        operation.client,
        seconds(operation.from)
    )
}

fn seconds(micros: u64) -> String {
    format!("{:.6} s", micros as f64 / 1e6)
}

/// The length of the common prefix of two strings, in bytes. It ends at a character boundary.
fn common_prefix(left: &str, right: &str) -> usize {
    let same = left.chars().zip(right.chars()).take_while(|(left, right)| left == right);
    same.map(|(char, _)| char.len_utf8()).sum()
}

/// A value in quotes. If it is long, only the part around byte `around` is shown, with the number
/// of missing bytes.
fn quoted(value: &str, around: usize) -> String {
    if value.chars().count() <= VALUE_CHARS_MAX {
        return format!("{value:?}");
    }
    let from = value.floor_char_boundary(around.saturating_sub(VALUE_CHARS_MAX / 3));
    let part: String = value[from..].chars().take(VALUE_CHARS_MAX).collect();
    let left = value.len() - from - part.len();
    let before = if from > 0 { format!("({from} bytes) ..") } else { String::new() };
    let after = if left > 0 { format!(" and {left} more bytes") } else { String::new() };
    format!("{before}{part:?}{after}")
}
