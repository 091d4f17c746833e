//! Chooses a field for each role, by type, spelling and behaviour.
//!
//! A field with the paper's name is trusted, as in a Rust submission: a wrong value there is a bug,
//! unless it is an index that is always off by one. Any other field must have had the right values
//! in the probe's run, and no *rival*: another field that fits as well. A role without a field only
//! turns checks off.

use std::collections::{BTreeMap, BTreeSet};

use super::mapping::{Mapping, MethodMapping, Source};
use super::observation::{Numbering, Observations, Sample};
use super::role::{Role, Rpc, Spelling};
use super::status;
use crate::build::{Field, FieldKind, Method};

/// The number of probe rounds that inference from values needs. With fewer leaders, terms and
/// indexes are too much alike to tell fields apart.
const ROUNDS_MIN: usize = 3;
/// The share of right values that confirms a near spelling.
const MOSTLY: f64 = 0.7;

pub(crate) fn infer(methods: &[Method], run: &Observations) -> Mapping {
    let mut all: Vec<_> = methods
        .iter()
        .map(|method| {
            let samples = run.samples.iter().filter(|it| it.method == method.name).collect();
            Evidence { method, samples, run, numbering: Numbering::WithHiddenNoOps }
        })
        .collect();
    if !all.iter().any(Evidence::confirms_numbering) {
        all.iter_mut().for_each(|it| it.numbering = Numbering::Applied);
    }
    let is_shifted = all.iter().any(Evidence::has_shifted_log);
    let mut mapping = Mapping::default();
    for evidence in &all {
        let rpc = evidence.rpc();
        // An exported helper can have the signature of a handler. So a method that was never called
        // is mapped only if it is a known kind of RPC, and no called method is of that kind.
        let has_rival =
            rpc == Rpc::Other || all.iter().any(|it| it.rpc() == rpc && !it.samples.is_empty());
        if !evidence.samples.is_empty() || !has_rival {
            let Method { service, name, .. } = evidence.method.clone();
            let fields = evidence.assign(rpc, is_shifted);
            let candidates = evidence.candidates(rpc, &fields);
            mapping.0.insert(name, MethodMapping { service, rpc, fields, candidates });
        }
    }
    mapping
}

/// One RPC handler, with its samples from the probe's run.
struct Evidence<'a> {
    method: &'a Method,
    samples: Vec<&'a Sample>,
    run: &'a Observations,
    numbering: Numbering,
}

impl Evidence<'_> {
    fn rpc(&self) -> Rpc {
        let Self { method, samples, run, .. } = self;
        let name = method.name.to_lowercase();
        let has = |role: Role| role.candidates(method).next().is_some();
        // Only a request for a vote can be the first message of a run.
        let asks_first = run.samples.first().is_some_and(|it| it.method == method.name);
        let has_entries = samples.iter().any(|it| run.first_entry(it, method).is_some());
        let has_snapshot = samples.iter().any(|it| run.has_snapshot(it, method));
        match (asks_first, has_entries, has_snapshot) {
            (true, false, false) => Rpc::Vote,
            (false, true, false) => Rpc::Append,
            (false, false, true) => Rpc::Snapshot,
            (false, false, false) if name.contains("vote") => Rpc::Vote,
            (false, false, false) if has(Role::Data) && name.contains("snap") => Rpc::Snapshot,
            (false, false, false) if has(Role::Entries) && !name.contains("snap") => Rpc::Append,
            (false, false, false) => Rpc::Other,
            _ => Rpc::Mixed,
        }
    }

    /// Whether some field has always matched `prev_log_index` under `self.numbering`. This needs
    /// several terms: with one leader, a hidden no-op entry looks like a constant offset.
    fn confirms_numbering(&self) -> bool {
        let role = Role::PrevLogIndex;
        let entries = self.samples.iter().filter_map(|it| self.run.first_entry(it, self.method));
        let mut sources = role.candidates(self.method).flat_map(|field| readings(role, field));
        entries.map(|it| it.term).collect::<BTreeSet<_>>().len() >= ROUNDS_MIN
            && sources.any(|it| self.agreement(role, &it) == Some(1.0))
    }

    /// Whether the indexes in this message differ from those on the apply channel.
    fn has_shifted_log(&self) -> bool {
        self.assign(self.rpc(), false).get(&Role::PrevLogIndex).is_some_and(|it| it.offset != 0)
    }

    fn assign(&self, rpc: Rpc, is_shifted: bool) -> BTreeMap<Role, Source> {
        let mut fields = BTreeMap::<Role, Source>::new();
        // The last pass runs twice, because a rival may have been assigned to another role
        // meanwhile.
        for spelling in [Spelling::Exact, Spelling::Near, Spelling::Other, Spelling::Other] {
            for &role in rpc.roles() {
                let fitting: Vec<_> = role
                    .candidates(self.method)
                    .filter(|it| role.spelling_of(&it.path) == spelling)
                    .filter(|it| is_free(it, &fields))
                    .filter_map(|it| self.source(role, it, is_shifted))
                    .collect();
                if let Some(source) = self.without_rival(role, fitting) {
                    fields.entry(role).or_insert(source);
                }
            }
        }
        for &role in rpc.roles() {
            if let Some(source) = self.status_code(role, &fields) {
                fields.entry(role).or_insert(source);
            }
        }
        fields
    }

    fn status_code(&self, role: Role, taken: &BTreeMap<Role, Source>) -> Option<Source> {
        let free = status::candidates(role, self.method).filter(|it| is_free(it, taken));
        let mut fitting: Vec<_> =
            free.filter_map(|field| status::infer(role, field, self.method, self.run)).collect();
        if fitting.len() > 1 {
            // Prefer a field with named codes to one that holds a literal, such as -1 or an empty
            // string.
            fitting.retain(|source| {
                source.codes.iter().all(|code| code.name.starts_with(char::is_alphabetic))
            });
        }
        if fitting.len() == 1 { fitting.pop() } else { None }
    }

    /// The fields that the user could still name for each role that is not `taken`.
    fn candidates(&self, rpc: Rpc, taken: &BTreeMap<Role, Source>) -> BTreeMap<Role, Vec<String>> {
        let mut candidates = BTreeMap::<Role, Vec<String>>::new();
        for &role in rpc.roles().iter().filter(|role| !taken.contains_key(role)) {
            // If no list has ever begun with a command, the list's elements are not the paper's
            // entries.
            let has_entry = |sample: &&Sample| self.run.first_entry(sample, self.method).is_some();
            if role == Role::EntryTerm && self.run.rounds > 0 && !self.samples.iter().any(has_entry)
            {
                continue;
            }
            // A boolean always remains a candidate, because the user may negate it.
            let may_fit = |field: &&Field| {
                field.kind == FieldKind::Boolean
                    || readings(role, field).iter().any(|it| self.is_plausible(role, it))
            };
            let with_codes =
                status::candidates(role, self.method).filter(|it| !it.codes.is_empty());
            for field in role.candidates(self.method).filter(may_fit).chain(with_codes) {
                if is_free(field, taken) {
                    candidates
                        .entry(role)
                        .or_default()
                        .push(Source::plain(&field.path).to_string());
                }
            }
        }
        candidates
    }

    fn is_plausible(&self, role: Role, source: &Source) -> bool {
        self.agreement(role, source).is_none_or(|share| share >= MOSTLY)
    }

    fn without_rival(&self, role: Role, mut fitting: Vec<Source>) -> Option<Source> {
        if fitting.len() > 1 {
            fitting.retain(|it| it.is_plain() && self.agreement(role, it) == Some(1.0));
        }
        // The probe causes elections only when all entries are committed, so it cannot tell the
        // last entry from the last committed one. The field's name must decide.
        if fitting.len() > 1 && matches!(role, Role::LastLogIndex | Role::LastLogTerm) {
            fitting.retain(|it| !it.path.to_lowercase().contains("commit"));
        }
        if fitting.len() == 1 { fitting.pop() } else { None }
    }

    /// Returns how to read `field` as `role`, or `None` if the evidence does not support that.
    fn source(&self, role: Role, field: &Field, is_shifted: bool) -> Option<Source> {
        let plain = Source::plain(&field.path);
        let spelling = role.spelling_of(&field.path);
        if role == Role::Entries {
            let mut commands = Role::EntryCommand.candidates(self.method);
            let has_command = commands.any(|command| {
                self.method.list_around(command).is_some_and(|list| list.path == field.path)
            });
            return (has_command || spelling == Spelling::Exact).then_some(plain);
        }
        if matches!(role, Role::EntryCommand | Role::Data) {
            return self.holds_payload(field).then_some(plain);
        }
        if self.run.rounds >= ROUNDS_MIN && (role != Role::Done || spelling == Spelling::Exact) {
            let is_always_right =
                |it: &Source| self.agreement(role, it) == Some(1.0) && self.is_informative(role);
            if let Some(confirmed) = readings(role, field).into_iter().find(is_always_right) {
                return Some(confirmed);
            }
        }
        let is_plausible = self.is_plausible(role, &plain);
        let is_trusted = match spelling {
            // In a shifted log, the name of an index does not tell its offset.
            _ if is_shifted && role.is_index() => false,
            _ if role == Role::LastIncludedIndex && self.numbering != Numbering::Applied => false,
            // Solutions often declare such a field, and never set it.
            Spelling::Exact if role.is_optional() => is_plausible,
            Spelling::Exact => true,
            Spelling::Near => is_plausible,
            Spelling::Other => false,
        };
        is_trusted.then_some(plain)
    }

    /// Whether `field` has carried the command or the snapshot in each sample that has one. True if
    /// no sample has one.
    fn holds_payload(&self, field: &Field) -> bool {
        let Self { method, samples, run, .. } = self;
        let is_payload = |bytes: &[u8]| {
            run.commands.contains_key(bytes)
                || run.snapshot.as_ref().is_some_and(|it| it.1 == bytes)
        };
        let mut loaded = samples.iter().filter(|it| match field.kind {
            FieldKind::Bytes => run.has_snapshot(it, method),
            _ => run.first_entry(it, method).is_some(),
        });
        loaded.all(|sample| {
            sample.value(&field.path).and_then(|value| value.as_bytes()).is_some_and(is_payload)
        })
    }

    /// Whether the samples are informative for `role`: a field that is never set, or always true,
    /// would have had a wrong value in one of them.
    fn is_informative(&self, role: Role) -> bool {
        let refutes = |value| {
            let mut expected = self
                .samples
                .iter()
                .filter_map(|it| self.run.expected(role, it, self.method, self.numbering));
            expected.any(|range| !range.contains(&value))
        };
        refutes(0) && (role.kind() != FieldKind::Boolean || refutes(1))
    }

    /// The share of the samples in which `source` has the right value. `None` if no sample has a
    /// known right value.
    fn agreement(&self, role: Role, source: &Source) -> Option<f64> {
        let is_right = |sample: &&Sample| {
            let value = sample.value(&source.path)?;
            let number = match value.as_bool() {
                Some(flag) => u64::from(flag != source.is_negated),
                // The battery reads a negative number as 0.
                None => u64::try_from(value.as_i64()?.saturating_add(source.offset)).unwrap_or(0),
            };
            Some(self.run.expected(role, sample, self.method, self.numbering)?.contains(&number))
        };
        let results: Vec<_> = self.samples.iter().filter_map(is_right).collect();
        let right_count = results.iter().filter(|it| **it).count();
        (!results.is_empty()).then(|| right_count as f64 / results.len() as f64)
    }
}

fn is_free(field: &Field, taken: &BTreeMap<Role, Source>) -> bool {
    taken.values().all(|source| source.path != field.path)
}

/// The ways to read a field, the simplest first.
fn readings(role: Role, field: &Field) -> Vec<Source> {
    let plain = || Source::plain(&field.path);
    let mut readings = vec![plain()];
    if role.is_index() {
        readings.extend([1, -1].map(|offset| Source { offset, ..plain() }));
    }
    // Negate only a flag whose name means a refusal. A negated `IsStale` would also agree with
    // every sample, but that flag is false for other kinds of refusal.
    let name = field.path.to_lowercase();
    if role.kind() == FieldKind::Boolean
        && ["reject", "refus", "deni", "deny", "fail"].iter().any(|it| name.contains(it))
    {
        readings.push(Source { is_negated: true, ..plain() });
    }
    readings
}
