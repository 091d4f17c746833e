//! Finds the fields of the paper in a message, whatever form the message has.
//!
//! A field may be inside nested structs or a variant of an enum. A number may have any integer
//! type, and may be an `Option` or a newtype.

use labgob::{Value, from_bytes};
use smallvec::SmallVec;

/// Structs are searched to this depth.
const DEPTH_MAX: u8 = 4;
/// An upper bound on indexes that no log in a test reaches. The harness can calculate with smaller
/// numbers without an overflow.
pub const INDEX_LIMIT: u64 = 1 << 20;
/// Like [`INDEX_LIMIT`], for terms.
pub const TERM_LIMIT: u64 = 1 << 48;

/// A field of Figure 2 or Figure 13.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[allow(missing_docs)]
pub enum Field {
    Term,
    CandidateId,
    LeaderId,
    PrevLogIndex,
    PrevLogTerm,
    Entries,
    LeaderCommit,
    LastLogIndex,
    LastLogTerm,
    LastIncludedIndex,
    LastIncludedTerm,
    Data,
    VoteGranted,
    Success,
}

impl Field {
    pub(crate) const COUNT: usize = Self::Success as usize + 1;

    /// Whether a run can reach this number in this field. The other fields need no limit, because
    /// the harness only compares them.
    fn can_be(self, number: u64) -> bool {
        match self {
            Self::Term => number < TERM_LIMIT,
            Self::PrevLogIndex | Self::LastLogIndex | Self::LastIncludedIndex => {
                number < INDEX_LIMIT
            }
            _ => true,
        }
    }

    pub(crate) fn named(name: &[u8]) -> Option<Self> {
        Some(match name {
            b"term" => Self::Term,
            b"candidate_id" => Self::CandidateId,
            b"leader_id" => Self::LeaderId,
            b"prev_log_index" => Self::PrevLogIndex,
            b"prev_log_term" => Self::PrevLogTerm,
            b"entries" => Self::Entries,
            b"leader_commit" => Self::LeaderCommit,
            b"last_log_index" => Self::LastLogIndex,
            b"last_log_term" => Self::LastLogTerm,
            b"last_included_index" => Self::LastIncludedIndex,
            b"last_included_term" => Self::LastIncludedTerm,
            b"data" => Self::Data,
            b"vote_granted" => Self::VoteGranted,
            b"success" => Self::Success,
            _ => return None,
        })
    }

    /// The two fields that a struct `{ index, term }` with this name stands for.
    fn pair_named(name: &[u8]) -> Option<[Self; 2]> {
        match name {
            b"prev" | b"prev_log" | b"prev_entry" | b"prev_log_id" | b"previous" => {
                Some([Self::PrevLogIndex, Self::PrevLogTerm])
            }
            b"last" | b"last_log" | b"last_entry" | b"last_log_id" => {
                Some([Self::LastLogIndex, Self::LastLogTerm])
            }
            b"last_included" | b"last_included_entry" => {
                Some([Self::LastIncludedIndex, Self::LastIncludedTerm])
            }
            _ => None,
        }
    }
}

/// Which index fields of a submission count from 0. Each has its own flag, because a commit index
/// may be a count instead.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Numbering {
    pub(crate) log: bool,
    pub(crate) last_log_index: bool,
    pub(crate) leader_commit: bool,
    pub(crate) is_guess: bool,
}

impl Numbering {
    /// Whether the first entry has index 0 in AppendEntries.
    pub fn is_zero_based(self) -> bool {
        self.log
    }

    /// Whether the numbering is only a guess: a request named an entry while both numberings were
    /// still possible.
    pub fn is_guess(self) -> bool {
        self.is_guess
    }

    /// The amount to add to this field to get the harness's index, which counts from 1.
    pub(crate) fn offset(self, field: Field) -> u64 {
        u64::from(match field {
            Field::PrevLogIndex | Field::LastIncludedIndex => self.log,
            Field::LastLogIndex => self.log && self.last_log_index,
            Field::LeaderCommit => self.log && self.leader_commit,
            _ => false,
        })
    }
}

/// A field that was found.
#[derive(Clone, Copy)]
pub(crate) struct Found<'a> {
    pub(crate) value: Value<'a>,
    depth: u8,
    /// The struct `{ index, term }` that contains the field. If the message has `None` in place of
    /// that struct, `value` is that `None` too.
    pub(crate) pair: Option<Value<'a>>,
}

/// The fields of one message.
#[derive(Default)]
pub struct Fields<'a> {
    found: [Option<Found<'a>>; Field::COUNT],
    /// All fields that the paper does not have, without those that are structs.
    pub(crate) extras: SmallVec<(&'a [u8], Value<'a>), 2>,
    /// The names of the nested structs and variants.
    pub(crate) wrappers: SmallVec<&'a [u8], 2>,
    /// Code that sees every message sets this in place, because [`Fields::numbered`] copies all fields.
    pub(crate) numbering: Numbering,
}

impl<'a> Fields<'a> {
    /// Searches an encoded message.
    pub fn parse(bytes: &'a [u8]) -> Self {
        let mut fields = Self::default();
        let message = Value::new(bytes);
        if !fields.search(message, 0) {
            fields.extras.push((b"", message));
        }
        // A snapshot may call its last entry `last`.
        if fields.has(Field::Data) && !fields.has(Field::LastIncludedIndex) {
            fields.found.swap(Field::LastLogIndex as usize, Field::LastIncludedIndex as usize);
            fields.found.swap(Field::LastLogTerm as usize, Field::LastIncludedTerm as usize);
        }
        fields
    }

    /// The same fields, whose indexes read as if they counted from 1.
    pub fn numbered(mut self, numbering: Numbering) -> Self {
        self.numbering = numbering;
        self
    }

    /// Collects the fields of `parent` and of its nested structs. Returns whether `parent` is a
    /// struct.
    fn search(&mut self, parent: Value<'a>, depth: u8) -> bool {
        if depth >= DEPTH_MAX {
            return false;
        }
        let Some(children) = parent.fields() else { return false };
        for (name, value) in children {
            if let Some(field) = Field::named(name) {
                self.add(field, name, Found { value, depth, pair: None });
            } else if !self.add_pair(name, value, depth) {
                self.add_unknown(name, value, depth);
            }
        }
        true
    }

    fn add_unknown(&mut self, name: &'a [u8], value: Value<'a>, depth: u8) {
        // The term of some entry, for example in a hint about a conflict, is not the message's term.
        let is_entry_id = value.field("index").is_some() || name.starts_with(b"conflict");
        if !is_entry_id && self.search(value, depth + 1) {
            self.wrappers.push(name);
        } else {
            self.extras.push((name, value));
        }
    }

    /// Records a field. If two fields have the same name, the outer one is the paper's, and the
    /// inner one is an extra.
    fn add(&mut self, field: Field, name: &'a [u8], new: Found<'a>) {
        let slot = &mut self.found[field as usize];
        let inner = match *slot {
            Some(known) if known.depth <= new.depth => Some(new),
            _ => slot.replace(new),
        };
        self.extras.extend(inner.map(|inner| (name, inner.value)));
    }

    /// If `pair` is a struct `{ index, term }` that stands for two fields of the paper, records
    /// both, and returns `true`.
    fn add_pair(&mut self, name: &'a [u8], pair: Value<'a>, depth: u8) -> bool {
        let Some([index_field, term_field]) = Field::pair_named(name) else { return false };
        let parts = if pair.is_none() {
            Some((pair, pair))
        } else {
            pair.field("index").zip(pair.field("term"))
        };
        let Some((index, term)) = parts else { return false };
        self.add(index_field, name, Found { value: index, depth, pair: Some(pair) });
        self.add(term_field, name, Found { value: term, depth, pair: Some(pair) });
        true
    }

    pub(crate) fn found(&self, field: Field) -> Option<Found<'a>> {
        self.found[field as usize]
    }

    /// The value of this field, in any form.
    pub fn value(&self, field: Field) -> Option<Value<'a>> {
        Some(self.found(field)?.value)
    }

    pub(crate) fn has(&self, field: Field) -> bool {
        self.found(field).is_some()
    }

    /// The number in this field. `None` if the field is missing, is no number, or is larger than
    /// any run can reach.
    pub fn number(&self, field: Field) -> Option<u64> {
        let number = match self.numbering.offset(field) {
            0 => number(self.value(field)?)?,
            _ if self.is_none(field) => 0,
            offset => number(self.value(field)?)?.saturating_add(offset),
        };
        field.can_be(number).then_some(number)
    }

    /// Whether this field is `None` or negative.
    pub(crate) fn is_none(&self, field: Field) -> bool {
        self.value(field).is_some_and(is_none)
    }

    /// The value of this field, if it is a boolean.
    pub fn says(&self, field: Field) -> Option<bool> {
        unwrapped(self.value(field)?).as_bool()
    }

    /// Whether the message has fields that the paper does not have.
    pub fn has_extras(&self) -> bool {
        !self.extras.is_empty()
    }

    /// Whether the additional fields of two messages have the same values.
    pub fn has_extras_of(&self, other: &Self) -> bool {
        let contents = |(name, value): &(&'a [u8], Value<'a>)| (*name, value.bytes());
        self.extras.iter().map(contents).eq(other.extras.iter().map(contents))
    }

    /// The highest number that the additional fields can contain. A list or a struct can contain any.
    pub fn extra_number_max(&self) -> u64 {
        let highest = |value: Value<'_>| match number(value) {
            Some(number) => number.saturating_add(self.numbering.offset(Field::PrevLogIndex)),
            None if value.as_bool().is_some() => 0,
            None => u64::MAX,
        };
        self.extras.iter().map(|(_, value)| highest(*value)).max().unwrap_or_default()
    }
}

/// The value inside structs that have only one field.
pub(crate) fn unwrapped(mut value: Value<'_>) -> Value<'_> {
    for _ in 0..DEPTH_MAX {
        let Some(mut fields) = value.fields() else { break };
        match (fields.next(), fields.next()) {
            (Some((_, only)), None) => value = only,
            _ => break,
        }
    }
    value
}

/// Reads an integer. `None` and negative numbers read as 0, which means no entry, or no term.
#[inline]
pub(crate) fn number(value: Value<'_>) -> Option<u64> {
    value.as_u64().or_else(|| if is_none(value) { Some(0) } else { unwrapped(value).as_u64() })
}

/// Whether `value` stands for no entry, or no term.
fn is_none(value: Value<'_>) -> bool {
    value.as_u64().is_none() && (unwrapped(value).is_none() || is_negative(value))
}

pub(crate) fn is_negative(value: Value<'_>) -> bool {
    from_bytes::<i64>(unwrapped(value).bytes()).is_ok_and(i64::is_negative)
}

/// The first field with this name, in `parent` or in a struct inside it.
pub(crate) fn find<'a>(parent: Value<'a>, name: &str) -> Option<Value<'a>> {
    fn below<'a>(parent: Value<'a>, name: &str, depth: u8) -> Option<Value<'a>> {
        if depth >= DEPTH_MAX {
            return None;
        }
        parent
            .field(name)
            .or_else(|| parent.fields()?.find_map(|(_, it)| below(it, name, depth + 1)))
    }
    below(parent, name, 0)
}

/// The first byte string in `value`. It may be inside an enum or a struct.
pub(crate) fn first_bytes(value: Value<'_>) -> Option<Value<'_>> {
    fn below(value: Value<'_>, depth: u8) -> Option<Value<'_>> {
        if value.as_bytes().is_some() {
            return Some(value);
        }
        if depth >= DEPTH_MAX {
            return None;
        }
        value.fields()?.find_map(|(_, it)| below(it, depth + 1))
    }
    below(value, 0)
}
