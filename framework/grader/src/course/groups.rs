//! Chooses the students that a command grades. Those with the same upload are graded once.

use std::collections::{BTreeMap, BTreeSet};
use std::num::NonZeroU64;
use std::path::Path;

use crate::course::entries::{Entry, Work};
use crate::error::GradeError;
use crate::run::shard::{self, Shard};
use crate::support::print::remark;

/// The students who share one upload. Most groups have a single member.
pub(crate) struct Group {
    /// The member in whose folder the runs happen.
    pub(crate) first: Entry,
    pub(crate) others: Vec<Entry>,
}

impl Group {
    pub(crate) fn is_sent(&self) -> bool {
        matches!(self.first.work, Work::Sent(_))
    }
}

/// The students whose uploads the command names.
pub(crate) fn sent_names(groups: &[Group]) -> BTreeSet<String> {
    let sent = groups.iter().filter(|group| group.is_sent());
    sent.flat_map(|it| it.others.iter().chain([&it.first]))
        .map(|entry| entry.name.clone())
        .collect()
}

/// Returns the groups to grade, and their shard if the command grades only a share of the class.
/// `share` and `share_count` are the flags `--shard` and `--shards`.
pub(crate) fn choose(
    folder: &Path,
    entries: Vec<Entry>,
    is_one: bool,
    share: Option<Shard>,
    share_count: Option<NonZeroU64>,
) -> Result<(Vec<Group>, Option<Shard>), GradeError> {
    let mut groups = by_upload(entries);
    // Ignore the shard variables of job arrays and CI if the job names a single submission.
    let has_several = groups.iter().filter(|group| group.is_sent()).count() > 1;
    let variable = |name: &str| if has_several { std::env::var(name).ok() } else { None };
    let (shard, source) = shard::find(share, share_count, variable)?;
    if let Some(source) = source {
        remark!("share   {shard} ({source}); `--shard 1/1` grades all submissions");
    }
    if !is_one && shard != Shard::ALL {
        let mut numbers = 0..;
        groups.retain(|group| match group.first.work {
            Work::Sent(_) => numbers.next().is_some_and(|number| shard.takes(number)),
            Work::Kept(_) => false,
            Work::Nothing(..) => true,
        });
    }
    let shard = (shard != Shard::ALL).then_some(shard);
    if groups.iter().all(|group| matches!(group.first.work, Work::Nothing(..))) {
        let share = shard.map_or(String::new(), |shard| format!(" for share {shard}"));
        let why = format!("there is no submission in `{}`{share}", folder.display());
        let instead = match shard {
            Some(_) => "the same command with fewer shares",
            None => "the same command with another folder",
        };
        return Err(GradeError::Nothing { why, instead });
    }
    Ok((groups, shard))
}

/// Groups the students by upload. The order depends only on the files, so that all machines agree
/// on the shards.
fn by_upload(entries: Vec<Entry>) -> Vec<Group> {
    let mut members = BTreeMap::<_, Vec<Entry>>::new();
    for entry in entries {
        let file = entry.student.upload.as_ref().map(|upload| upload.file.clone());
        members.entry((file, entry.group())).or_default().push(entry);
    }
    let group = |mut members: Vec<Entry>| {
        members.sort_by(|one, other| one.name.cmp(&other.name));
        Group { first: members.remove(0), others: members }
    };
    members.into_values().map(group).collect()
}
