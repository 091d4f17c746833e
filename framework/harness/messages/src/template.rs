//! Builds requests in a submission's own format: copies a request that the submission has sent, and
//! changes the fields of the paper. Additional fields therefore stay valid.

use labgob::Value;
use serde::Serialize;

use crate::fields::{Field, Fields, Numbering, find, first_bytes, number, unwrapped};
use crate::figure2::EntryId;

/// How a submission writes 0 in each field, for example as `None` or as -1.
#[derive(Clone, Default)]
pub struct Zeros {
    by_field: [Option<Vec<u8>>; Field::COUNT],
    /// Whether the struct `{ index, term }` of this field is `None` when there is no entry.
    is_pair_optional: [bool; Field::COUNT],
    numbering: Numbering,
}

const OPTIONAL: [Field; 7] = [
    Field::PrevLogIndex,
    Field::PrevLogTerm,
    Field::LeaderCommit,
    Field::LastLogIndex,
    Field::LastLogTerm,
    Field::LastIncludedIndex,
    Field::LastIncludedTerm,
];

impl Zeros {
    /// Creates an empty `Zeros` for a submission with this `numbering`.
    #[doc(hidden)]
    pub fn numbered(numbering: Numbering) -> Self {
        Self { numbering, ..Self::default() }
    }

    /// Learns from a request of the submission.
    pub fn learn(&mut self, request: &[u8]) {
        let fields = Fields::parse(request).numbered(self.numbering);
        for field in OPTIONAL.into_iter().filter(|field| fields.number(*field) == Some(0)) {
            let Some(found) = fields.found(field) else { continue };
            if found.pair.is_some_and(Value::is_none) {
                self.is_pair_optional[field as usize] = true;
            } else {
                self.by_field[field as usize] = Some(found.value.bytes().to_vec());
            }
        }
    }

    /// A copy of `request` with these `numbers`. A `payload` replaces its entries or its snapshot
    /// data, and must be encoded already.
    pub fn rewrite(
        &self,
        request: &[u8],
        numbers: &[(Field, u64)],
        payload: Option<(Field, Vec<u8>)>,
    ) -> Vec<u8> {
        let fields = Fields::parse(request);
        let mut changes = Vec::new();
        for (field, number) in numbers {
            let Some(found) = fields.found(*field) else { continue };
            let zero = &self.by_field[*field as usize];
            changes.push(match (found.pair, zero) {
                (Some(pair), _) if pair.is_none() => continue,
                (Some(pair), _) if *number == 0 && self.is_pair_optional[*field as usize] => {
                    (pair, encoded(&None::<u64>))
                }
                (_, Some(zero)) if *number == 0 => (found.value, zero.clone()),
                _ => {
                    let own = number.saturating_sub(self.numbering.offset(*field));
                    (unwrapped(found.value), encoded(&own))
                }
            });
        }
        if let Some((field, content)) = payload {
            changes.extend(fields.value(field).map(|old| (unwrapped(old), content)));
        }
        replaced(request, changes)
    }
}

/// Whether [`Zeros::rewrite`] can set every field of `request`. It cannot if a struct
/// `{ index, term }` is `None`.
pub fn is_complete(request: &[u8]) -> bool {
    let fields = Fields::parse(request);
    let mut found = OPTIONAL.into_iter().filter_map(|field| fields.found(field));
    found.all(|found| !found.pair.is_some_and(Value::is_none))
}

/// An entry of this AppendEntries that is not a no-op.
pub fn sample_entry(request: &[u8]) -> Option<Value<'_>> {
    let has_command = |entry: &Value<'_>| {
        let command = find(*entry, "command").and_then(first_bytes).and_then(Value::as_bytes);
        command.is_some_and(|bytes| !bytes.is_empty())
    };
    unwrapped(Fields::parse(request).value(Field::Entries)?).elements()?.find(has_command)
}

/// The entries of an AppendEntries, each with its index.
pub fn entries_of(
    request: &[u8],
    numbering: Numbering,
) -> Option<impl Iterator<Item = (u64, Value<'_>)>> {
    let fields = Fields::parse(request).numbered(numbering);
    let entries = unwrapped(fields.value(Field::Entries)?).elements()?;
    Some((fields.number(Field::PrevLogIndex)? + 1..).zip(entries))
}

/// The fields of an entry that the paper does not have, with their names.
pub fn extras_of(entry: Value<'_>) -> impl Iterator<Item = (&str, Value<'_>)> {
    let fields = entry.fields().into_iter().flatten();
    let named = fields.filter_map(|(name, value)| Some((str::from_utf8(name).ok()?, value)));
    named.filter(|(name, _)| !["term", "index", "command"].contains(name))
}

/// An additional field that grows by one with each entry, such as an index without no-op entries.
pub struct Counter {
    name: String,
    /// Its value minus the index of its entry.
    lead: i128,
}

impl Counter {
    /// The counters of the entry `last` at `index`, which follows the entry `before`.
    pub fn all_of(before: Value<'_>, last: Value<'_>, index: u64) -> Vec<Self> {
        let counter = |(name, value): (&str, Value<'_>)| {
            let earlier = number(before.field(name)?)?;
            let later = number(value)?;
            let lead = i128::from(later) - i128::from(index);
            (later.checked_sub(earlier) == Some(1)).then(|| Self { name: name.to_owned(), lead })
        };
        extras_of(last).filter_map(counter).collect()
    }

    fn at(&self, index: u64) -> u64 {
        u64::try_from(self.lead + i128::from(index)).unwrap_or_default()
    }
}

/// Whether the field `index` of the `entry` at `index` counts from 0.
pub fn has_zero_based_index(entry: Value<'_>, index: u64) -> bool {
    find(entry, "index").and_then(number) == index.checked_sub(1)
}

/// A copy of the `sample` entry with another index, term and command.
pub fn rewrite_entry(
    sample: Value<'_>,
    EntryId { index, term }: EntryId,
    command: &[u8],
    counters: &[Counter],
    is_zero_based: bool,
) -> Vec<u8> {
    let own_index = index - u64::from(is_zero_based);
    let counted = |it: &Counter| Some((unwrapped(sample.field(&it.name)?), encoded(&it.at(index))));
    let changes = [
        find(sample, "term").map(|old| (unwrapped(old), encoded(&term))),
        find(sample, "index").map(|old| (unwrapped(old), encoded(&own_index))),
        find(sample, "command").and_then(first_bytes).map(|old| (old, encoded(command))),
    ];
    replaced(
        sample.bytes(),
        changes.into_iter().chain(counters.iter().map(counted)).flatten().collect(),
    )
}

/// `bytes` with new contents for some values inside them.
fn replaced(bytes: &[u8], mut changes: Vec<(Value<'_>, Vec<u8>)>) -> Vec<u8> {
    let start = |value: &Value<'_>| value.bytes().as_ptr().addr() - bytes.as_ptr().addr();
    changes.sort_by_key(|(old, _)| start(old));
    let mut changed = Vec::with_capacity(bytes.len());
    let mut copied = 0;
    for (old, content) in &changes {
        // A value inside one that is replaced already needs no change.
        if copied <= start(old) {
            changed.extend_from_slice(&bytes[copied..start(old)]);
            changed.extend_from_slice(content);
            copied = start(old) + old.bytes().len();
        }
    }
    changed.extend_from_slice(&bytes[copied..]);
    changed
}

/// The bytes of a sequence of encoded elements: "array 32" in the MessagePack specification.
pub fn sequence(elements: &[Vec<u8>]) -> Vec<u8> {
    let length = u32::try_from(elements.len()).expect("a message has fewer elements");
    [&[0xdd][..], &length.to_be_bytes(), &elements.concat()].concat()
}

/// The bytes of a number or of a command.
pub fn encoded<T: Serialize + ?Sized>(content: &T) -> Vec<u8> {
    labgob::to_bytes(content).expect("numbers and bytes can be encoded")
}
