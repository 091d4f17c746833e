//! Reads the fields of Figure 2 in a real state, if they have the paper's names in any letter case.
//!
//! This file infers no layout: it treats a log as a plain list, whose log indexes are not known.

use lab_trace::{Bracket, Compound, Fields, Item};

const TERM: &str = "currentterm";
const VOTE: &str = "votedfor";
const LOG: &str = "log";
const COMMIT: &str = "commitindex";
const APPLIED: &str = "lastapplied";
const MATCH: &str = "matchindex";
/// The fields that a step shows first. Figure 2 has no name for the role, so these are the usual ones.
const SHOWN_FIRST: [&str; 10] =
    [TERM, VOTE, LOG, "logs", COMMIT, APPLIED, MATCH, "nextindex", "role", "state"];
/// The fields may be in structs within the state, up to this depth.
const DEPTH_MAX: usize = 3;

/// Whether this is the path of a field of the paper, or of a part of it.
pub(super) fn is_of_paper(path: &str) -> bool {
    path.split(['.', '[']).any(|part| SHOWN_FIRST.iter().any(|name| is_named(part, name)))
}

fn is_named(field: &str, name: &str) -> bool {
    let letters = field.chars().filter(|symbol| *symbol != '_');
    letters.map(|symbol| symbol.to_ascii_lowercase()).eq(name.chars())
}

/// A field with its path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Field<T> {
    pub(super) path: String,
    pub(super) value: T,
}

/// The fields of a state and of the structs in it, the outer ones first.
pub(super) struct PaperState<'a>(Vec<(String, Item<'a>)>);

impl<'a> PaperState<'a> {
    pub(super) fn new(fields: &'a Fields) -> Self {
        let outer =
            |(name, value): (&'a str, &'a str)| (name.to_owned(), Item { key: Some(name), value });
        let mut all: Vec<_> = fields.iter().map(outer).collect();
        let mut level = 0..all.len();
        for _ in 1..DEPTH_MAX {
            for place in level.clone() {
                let (path, item) = all[place].clone();
                // Only a struct or a wrapper begins with a name.
                if item.value.starts_with(char::is_alphabetic)
                    && let Some(inner) = Compound::parse_unwrapped(item.value)
                    && inner.is_struct()
                {
                    let with_path =
                        |it: Item<'a>| (format!("{path}.{}", it.key.unwrap_or_default()), it);
                    all.extend(inner.items.into_iter().map(with_path));
                }
            }
            level = level.end..all.len();
        }
        Self(all)
    }

    fn field(&self, name: &str) -> Option<&(String, Item<'a>)> {
        self.0.iter().find(|(_, item)| item.key.is_some_and(|key| is_named(key, name)))
    }

    /// Whether the state has the field with this name of Figure 2.
    pub(super) fn has(&self, name: &str, server_count: usize) -> bool {
        match name {
            "current_term" => self.term().is_some(),
            "log" => self.field(LOG).or_else(|| self.field("logs")).is_some(),
            "match_index" if !self.match_indexes(server_count).is_empty() => true,
            _ => self.field(&name.replace('_', "")).is_some(),
        }
    }

    fn number(&self, name: &str) -> Option<Field<u64>> {
        let (path, item) = self.field(name)?;
        Some(Field { path: path.clone(), value: item.number()? })
    }

    pub(super) fn term(&self) -> Option<Field<u64>> {
        self.number(TERM).or_else(|| self.term_next_to_vote())
    }

    /// Finds a field `term` in the struct that also has the vote. Many other structs have such a
    /// field, but theirs is not the current term.
    fn term_next_to_vote(&self) -> Option<Field<u64>> {
        let owner = |path: &'_ str| path.rsplit_once('.').map(|(owner, _)| owner.to_owned());
        let (vote, _) = self.field(VOTE)?;
        let (path, item) = self.0.iter().find(|(path, item)| {
            owner(path) == owner(vote) && item.key.is_some_and(|key| is_named(key, "term"))
        })?;
        Some(Field { path: path.clone(), value: item.number()? })
    }

    pub(super) fn commit_index(&self) -> Option<Field<u64>> {
        self.number(COMMIT)
    }

    pub(super) fn last_applied(&self) -> Option<Field<u64>> {
        self.number(APPLIED)
    }

    /// The vote. Any value other than a number means that there is none.
    pub(super) fn vote(&self) -> Option<Field<Option<u64>>> {
        let (path, item) = self.field(VOTE)?;
        Some(Field { path: path.clone(), value: item.number() })
    }

    /// The entries of the log, which is a list, or a struct with one list.
    pub(super) fn entries(&self) -> Option<Field<Vec<Item<'a>>>> {
        let (log, item) = self.field(LOG).or_else(|| self.field("logs"))?;
        let is_list = |item: &Item<'_>| item.value.starts_with('[');
        let (path, list) = if is_list(item) {
            (log, item)
        } else {
            let is_in_log =
                |path: &str| path.strip_prefix(log).is_some_and(|it| it.starts_with('.'));
            let mut lists = self.0.iter().filter(|(path, item)| is_in_log(path) && is_list(item));
            let (path, only) = lists.next()?;
            if lists.next().is_some() {
                return None;
            }
            (path, only)
        };
        Some(Field { path: path.clone(), value: Compound::parse(list.value)?.items })
    }

    /// Each server's number and match index. They are in a list or a map, of numbers or of structs.
    pub(super) fn match_indexes(&self, server_count: usize) -> Vec<(usize, Field<u64>)> {
        if let Some((path, item)) = self.field(MATCH) {
            let field = |(server, it): (usize, Item<'_>)| {
                Some((server, Field { path: format!("{path}[{server}]"), value: it.number()? }))
            };
            return by_server(item.value, server_count).into_iter().filter_map(field).collect();
        }
        let mut found = Vec::new();
        for (path, item) in self.0.iter().filter(|(_, item)| item.value.contains("atch")) {
            for (server, peer) in by_server(item.value, server_count) {
                let fields =
                    Compound::parse_unwrapped(peer.value).map_or(Vec::new(), |it| it.items);
                found.extend(fields.iter().find_map(|field| {
                    let name = field.key.filter(|key| is_named(key, MATCH))?;
                    let path = format!("{path}[{server}].{name}");
                    Some((server, Field { path, value: field.number()? }))
                }));
            }
        }
        found
    }
}

/// The items of a list or a map, each with its server's number. A list must have one item for each
/// server, because its numbering is unclear if it leaves out the server itself.
fn by_server(text: &str, server_count: usize) -> Vec<(usize, Item<'_>)> {
    match Compound::parse_unwrapped(text) {
        Some(list) if list.bracket == Bracket::Square && list.items.len() == server_count => {
            list.items.into_iter().enumerate().collect()
        }
        Some(map) if map.bracket == Bracket::Curly => {
            let numbered = |item: Item<'_>| item.key?.parse().ok().filter(|it| *it < server_count);
            map.items.into_iter().filter_map(|item| Some((numbered(item)?, item))).collect()
        }
        _ => Vec::new(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read<T>(fields: &str, question: impl Fn(&PaperState<'_>) -> T) -> T {
        question(&PaperState::new(&Fields::default().updated(&format!("State {{ {fields} }}"))))
    }

    fn matches(fields: &str) -> Vec<String> {
        let all = read(fields, |state| state.match_indexes(2));
        all.iter().map(|(_, field)| format!("{}={}", field.path, field.value)).collect()
    }

    #[test]
    fn a_name_counts_in_any_letter_case_and_in_an_inner_struct() {
        let term = |fields| read(fields, |state| state.term()).map(|it| (it.path, it.value));
        assert_eq!(term("CurrentTerm: 3"), Some(("CurrentTerm".to_owned(), 3)));
        assert_eq!(
            term("hard: Hard { current_term: Term(4) }"),
            Some(("hard.current_term".to_owned(), 4))
        );
        assert_eq!(term("copy: Copy { current_term: 1 }, current_term: 2").map(|it| it.1), Some(2));
        assert_eq!(term("epoch: 3"), None);
        assert_eq!(term("term: 3, voted_for: None").map(|it| it.1), Some(3));
        assert_eq!(term("base: Entry { term: 3 }, voted_for: None"), None);
    }

    #[test]
    fn a_field_of_the_paper_may_be_in_a_struct() {
        assert!(is_of_paper("durable.log.entries") && is_of_paper("peers[1].next_index"));
        assert!(!is_of_paper("peers[1].deadline"));
    }

    #[test]
    fn match_indexes_are_read_only_where_the_server_is_clear() {
        assert_eq!(matches("matchIndex: [0, 4]"), ["matchIndex[0]=0", "matchIndex[1]=4"]);
        assert_eq!(matches("role: Leader(L { match_index: {1: 4} })"), ["role.match_index[1]=4"]);
        assert_eq!(matches("peers: {1: Peer { match_index: 4 }}"), ["peers[1].match_index=4"]);
        assert_eq!(matches("match_index: [4]"), [""; 0]);
    }

    #[test]
    fn a_log_must_have_exactly_one_list() {
        let count = |fields| read(fields, |state| state.entries().map(|it| it.value.len()));
        assert_eq!(count("log: [1, 2]"), Some(2));
        assert_eq!(count("log: Log { base: 3, entries: [1] }"), Some(1));
        assert_eq!(count("log: Log { terms: [1], commands: [2] }"), None);
    }
}
