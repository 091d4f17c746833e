//! Matches uploads, roster rows and existing results that belong to the same student. All such
//! matching happens here.
//!
//! `identify` looks for each *seeker* among a list of *candidates*. Both are described by keys,
//! such as an ID or a file name. Equal keys prove a match only if the match is unambiguous. Any
//! other likeness is only a suggestion for the instructor.

use std::collections::{BTreeMap, BTreeSet};

/// The kind of a key. An earlier kind outranks a later one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Proof {
    /// The ID that a roster gives a student.
    Id,
    /// The name or the path of a file, in its exact spelling.
    File,
    FileInAnyCase,
    /// The name of a results folder with a number, like `ann-2`. Matching it before `Stem` leaves
    /// one candidate fewer for `ann`.
    NumberedResults,
    /// The name of a file without its ending, or the name of its results.
    Stem,
    /// An ID that is the name of the one file on the command line.
    IdOfNamedFile,
    /// The name of a group.
    Team,
    /// The learning platform's ID of the sender.
    Sender,
    /// Any other ID of a student, such as a login.
    OtherId,
    /// The full name of a person.
    Name,
    /// The name of a results folder.
    Results,
    /// The letters of a name. They suggest a match, and never prove one.
    Likeness,
}

#[derive(Clone, Debug)]
pub(crate) struct Key {
    proof: Proof,
    text: String,
    /// Seekers with the same group may all match the same candidate.
    group: Option<String>,
}

impl Key {
    pub(crate) fn new(proof: Proof, text: impl Into<String>) -> Self {
        Key { proof, text: text.into(), group: None }
    }

    /// The same key, for a member of this group.
    pub(crate) fn in_group(self, group: impl Into<String>) -> Self {
        Key { group: Some(group.into()), ..self }
    }
}

/// The keys and accounts that identify one person or upload.
#[derive(Clone, Debug, Default)]
pub(crate) struct Identity {
    pub(crate) keys: Vec<Key>,
    /// IDs of which a person has only one, by issuer. Two identities with different IDs from the
    /// same issuer never match.
    pub(crate) accounts: BTreeMap<&'static str, String>,
}

impl FromIterator<Key> for Identity {
    fn from_iter<T: IntoIterator<Item = Key>>(keys: T) -> Self {
        Identity { keys: keys.into_iter().collect(), accounts: BTreeMap::new() }
    }
}

impl Identity {
    fn keys_of(&self, proof: Proof) -> impl Iterator<Item = &Key> {
        self.keys.iter().filter(move |key| key.proof == proof && !key.text.is_empty())
    }

    fn contradicts(&self, other: &Identity) -> bool {
        let differs = |(issuer, id)| other.accounts.get(issuer).is_some_and(|other| other != id);
        self.accounts.iter().any(differs)
    }
}

/// The result for one seeker. The numbers are indices into the list of candidates.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Match {
    Sure(usize),
    /// One of these may be the right one.
    Suggested(Vec<usize>),
    None,
}

impl Match {
    pub(crate) fn sure(&self) -> Option<usize> {
        if let Match::Sure(at) = self { Some(*at) } else { None }
    }
}

/// The match of each seeker. A candidate goes to one seeker, or to the members of one group.
pub(crate) fn identify(seekers: &[Identity], candidates: &[Identity]) -> Vec<Match> {
    let mut sure = vec![None; seekers.len()];
    let mut suggested = vec![BTreeSet::new(); seekers.len()];
    let mut taken = BTreeSet::new();
    let proofs: BTreeSet<Proof> =
        seekers.iter().flat_map(|seeker| &seeker.keys).map(|key| key.proof).collect();
    for proof in proofs {
        let mut free = BTreeMap::<&str, Vec<usize>>::new();
        for (at, candidate) in candidates.iter().enumerate().filter(|(at, _)| !taken.contains(at)) {
            candidate.keys_of(proof).for_each(|key| free.entry(&key.text).or_default().push(at));
        }
        // For each seeker, the candidates that fit; for each candidate, the parties that claim it.
        let mut fitting = BTreeMap::<usize, BTreeSet<usize>>::new();
        let mut parties = BTreeMap::<usize, BTreeSet<Party<'_>>>::new();
        for (at, seeker) in seekers.iter().enumerate().filter(|(at, _)| sure[*at].is_none()) {
            for key in seeker.keys_of(proof) {
                let found = free.get(key.text.as_str()).into_iter().flatten();
                for &candidate in found.filter(|it| !seeker.contradicts(&candidates[**it])) {
                    let party = key.group.as_deref().map_or(Party::Single(at), Party::Group);
                    fitting.entry(at).or_default().insert(candidate);
                    parties.entry(candidate).or_default().insert(party);
                }
            }
        }
        for (at, found) in fitting {
            match found.iter().collect::<Vec<_>>()[..] {
                [&only] if proof != Proof::Likeness && parties[&only].len() == 1 => {
                    sure[at] = Some(only);
                    taken.insert(only);
                }
                _ => suggested[at].extend(found),
            }
        }
    }
    let conclude = |(sure, suggested): (Option<usize>, BTreeSet<usize>)| {
        let open: Vec<usize> = suggested.difference(&taken).copied().collect();
        match sure {
            Some(at) => Match::Sure(at),
            None if open.is_empty() => Match::None,
            None => Match::Suggested(open),
        }
    };
    sure.into_iter().zip(suggested).map(conclude).collect()
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Party<'a> {
    Single(usize),
    Group(&'a str),
}

#[cfg(test)]
mod tests {
    use super::*;

    fn each(proof: Proof, texts: &[&str]) -> Vec<Identity> {
        texts.iter().map(|text| [Key::new(proof, *text)].into_iter().collect()).collect()
    }

    #[test]
    fn a_key_proves_a_match_only_if_it_leaves_no_choice() {
        let seekers = each(Proof::Name, &["ada", "wen", "wen", "bo", ""]);
        let found = identify(&seekers, &each(Proof::Name, &["ada", "wen", "bo", "bo", ""]));
        let wen = Match::Suggested(vec![1]);
        let bo = Match::Suggested(vec![2, 3]);
        assert_eq!(found, [Match::Sure(0), wen.clone(), wen, bo, Match::None]);
    }

    #[test]
    fn a_likeness_only_suggests() {
        let alike = each(Proof::Likeness, &["ada"]);
        assert_eq!(identify(&alike, &alike), [Match::Suggested(vec![0])]);
    }

    #[test]
    fn only_the_members_of_one_group_share_a_candidate() {
        let member = |group| Identity::from_iter([Key::new(Proof::Team, "T 1").in_group(group)]);
        let upload = each(Proof::Team, &["T 1"]);
        assert_eq!(identify(&["T_1", "T_1"].map(member), &upload), vec![Match::Sure(0); 2]);
        let found = identify(&["T_1", "T 1"].map(member), &upload);
        assert_eq!(found, vec![Match::Suggested(vec![0]); 2]);
    }

    #[test]
    fn two_accounts_are_two_people() {
        let wen = |id: &str| Identity {
            keys: vec![Key::new(Proof::Name, "wen")],
            accounts: [("roster", id.to_owned())].into(),
        };
        assert_eq!(identify(&[wen("1")], &[wen("2"), wen("1")]), [Match::Sure(1)]);
    }
}
