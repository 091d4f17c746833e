//! Parses and validates a picture that untrusted code wrote, such as the process of a submission.

use crate::{Change, Event, FORMAT, Picture};

/// The highest log index that a picture may have. The page reads the whole log, and no log in the
/// lab is longer.
const INDEX_MAX: u64 = 1 << 20;
const SERVERS_MAX: usize = 32;

/// Why a text is not a valid picture.
#[derive(Debug, thiserror::Error)]
#[error("{0}")]
pub struct NoPicture(String);

impl Picture {
    /// Reads the JSON of a picture, and checks that everything it refers to is there.
    ///
    /// # Errors
    /// If it is not a picture, or if it contradicts itself.
    pub fn parse(json: &str) -> Result<Self, NoPicture> {
        let contradicts = |why: &str| Err(NoPicture(why.to_owned()));
        let picture: Self = serde_json::from_str(json).map_err(|error| {
            NoPicture(format!("it does not have the format of a picture: {error}"))
        })?;
        if picture.format != FORMAT {
            let found = picture.format;
            let why = format!("it has version {found}, but this program reads version {FORMAT}");
            return Err(NoPicture(why));
        }
        if picture.servers > SERVERS_MAX {
            return contradicts("it has too many servers");
        }
        let sizes = picture.groups.iter().map(|group| group.servers);
        let are_fit = sizes.clone().all(|size| (1..=SERVERS_MAX).contains(&size));
        if !are_fit || sizes.reduce(|a, b| a + b).is_some_and(|all| all != picture.servers) {
            return contradicts("its groups do not have its servers");
        }
        let is_fit = |(place, event): (usize, &Event)| {
            event.lane <= picture.servers
                && event.cause.is_none_or(|cause| cause < place)
                && event.lost.iter().all(|lane| *lane <= picture.servers)
                && is_bounded(&event.now)
        };
        if !picture.events.iter().enumerate().all(is_fit) {
            return contradicts("an event refers to something that does not exist");
        }
        if picture.states.iter().any(|update| picture.servers <= update.lane) {
            return contradicts("a state belongs to no server");
        }
        let mut needs = picture.threads.iter().flat_map(|thread| &thread.needs);
        if needs.any(|thread| picture.threads.len() <= *thread) {
            return contradicts("a thread waits for one that does not exist");
        }
        Ok(picture)
    }
}

fn is_bounded(now: &Change) -> bool {
    let log_end = now.log.as_ref().map(|(from, terms)| from.saturating_add(terms.len() as u64));
    let starts = now.log.as_ref().is_none_or(|(from, _)| *from > 0);
    starts && [log_end, now.snapshot].iter().flatten().all(|index| *index <= INDEX_MAX)
}
