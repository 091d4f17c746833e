//! Finds the upload of each student in the roster, by the keys that both have.

use std::collections::{BTreeMap, BTreeSet};

use unicode_normalization::UnicodeNormalization;

use super::file::Roster;
use super::member::{Member, plain_id};
use crate::students::identity::{Identity, Key, Match, Proof, identify};
use crate::students::intake::{Upload, former_folder_name, stem};
use crate::students::lms::{Class, Lms};
use crate::support::text::{folded, letters};

/// An upload, with the names by which a roster can refer to it.
pub(crate) struct Candidate {
    pub(crate) upload: Upload,
    pub(crate) files: Vec<String>,
    /// The name of its results.
    pub(crate) name: String,
    /// Whether the command line names this upload as the only submission.
    pub(crate) is_named: bool,
}

impl Roster {
    /// The upload of each member.
    pub(crate) fn matches(&self, candidates: &[Candidate]) -> Vec<Match> {
        let class = self.class();
        let members: Vec<Identity> =
            self.members.iter().map(|it| self.member_identity(it)).collect();
        let uploads: Vec<Identity> =
            candidates.iter().map(|it| self.upload_identity(it, &class)).collect();
        let mut matches = identify(&members, &uploads);
        share_in_teams(&self.members, &mut matches);
        matches
    }

    pub(crate) fn class(&self) -> Class {
        let names = |member: &Member| {
            let all = member.names.iter().chain(&member.groups).map(|name| letters(name));
            (folded(&member.sender), all.collect())
        };
        Class {
            senders: self.members.iter().map(names).collect(),
            names: self.members.iter().map(|member| letters(&member.name)).collect(),
            has_groups: self.members.iter().any(|member| !member.groups.is_empty()),
            titles: self.layout.grades.iter().map(|column| letters(&column.title)).collect(),
        }
    }

    fn member_identity(&self, member: &Member) -> Identity {
        let file = &member.file;
        let file_keys = [
            Key::new(Proof::File, file),
            Key::new(Proof::FileInAnyCase, folded(file)),
            Key::new(Proof::NumberedResults, file),
            Key::new(Proof::Stem, folded(stem(file))),
        ];
        // Rows that name a file with the same text are a group.
        let mut keys: Vec<Key> = file_keys.map(|key| key.in_group(file)).into();
        keys.extend(self.lms.platform().keys_of_member(member));
        for id in &member.ids {
            if self.lms != Lms::None {
                keys.extend(
                    [Proof::IdOfNamedFile, Proof::OtherId].map(|proof| Key::new(proof, id)),
                );
            }
            keys.push(likeness(id));
        }
        let alike = member.names.iter().map(String::as_str).chain([&member.team, stem(file)]);
        keys.extend(alike.map(likeness));
        keys.push(likeness(surname(&member.name)));
        keys.into_iter().collect()
    }

    fn upload_identity(&self, candidate: &Candidate, class: &Class) -> Identity {
        let Candidate { upload, files, name, is_named } = candidate;
        let mut keys = Vec::new();
        for file in files {
            keys.push(Key::new(Proof::File, file));
            keys.push(Key::new(Proof::FileInAnyCase, folded(file)));
            keys.push(Key::new(Proof::Stem, folded(stem(file))));
            keys.push(Key::new(Proof::Stem, folded(&former_folder_name(file))));
            keys.push(likeness(stem(file)));
        }
        if *name != upload.label() {
            keys.push(Key::new(Proof::NumberedResults, name));
        }
        keys.push(Key::new(Proof::Stem, folded(&upload.label())));
        keys.push(Key::new(Proof::Stem, folded(stem(&upload.sender))));
        if upload.lms == self.lms {
            keys.extend(self.lms.platform().keys_of_upload(upload, class));
        }
        if upload.lms == Lms::None {
            // The instructor may have received the file by mail, and named it after the student's
            // ID.
            let proof = if *is_named { Proof::IdOfNamedFile } else { Proof::OtherId };
            keys.push(Key::new(proof, plain_id(stem(&upload.file))));
        }
        let persons = upload.person.split(" - ").chain([&*upload.person, &upload.sender]);
        keys.extend(persons.chain([surname(&upload.person)]).map(likeness));
        keys.into_iter().collect()
    }
}

/// The letters of a name, without accents.
fn likeness(name: &str) -> Key {
    let is_accent = |symbol: &char| ('\u{300}'..='\u{36f}').contains(symbol);
    Key::new(Proof::Likeness, letters(name).nfd().filter(|it| !is_accent(it)).collect::<String>())
}

/// The surname: `Quill` in `Ada Quill` and in `Quill, Ada`. It suggests a match even if the student
/// uses another first name.
fn surname(name: &str) -> &str {
    let surname = name.split_once(',').map(|(front, _)| front).or(name.rsplit(' ').next());
    surname.filter(|it| !it.contains(char::is_numeric)).unwrap_or_default()
}

/// Gives each member without an upload the upload of the team, if the team has exactly one.
fn share_in_teams(members: &[Member], matches: &mut [Match]) {
    let mut uploads = BTreeMap::<String, BTreeSet<usize>>::new();
    for (member, found) in members.iter().zip(&*matches) {
        if !member.team.is_empty() {
            uploads.entry(folded(&member.team)).or_default().extend(found.sure());
        }
    }
    for (member, found) in members.iter().zip(matches).filter(|(_, it)| it.sure().is_none()) {
        let by_team = uploads.get(&folded(&member.team));
        match by_team.map(|found| found.iter().collect::<Vec<_>>()).as_deref() {
            None | Some([]) => {}
            Some([only]) => *found = Match::Sure(**only),
            Some(several) => *found = Match::Suggested(several.iter().map(|at| **at).collect()),
        }
    }
}
