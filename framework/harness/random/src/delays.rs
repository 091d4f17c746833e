//! Delays messages: holds them for a while, and releases them at a chosen moment.

use std::sync::Arc;
use std::time::Duration;

use lab_cluster::{Group, GroupKind};
use lab_messages::Envelope;
use lab_rules::{Occasion, seconds};
use labrpc_host::Hold;
use labrt::thread;
use labrt_host::now;
use parking_lot::Mutex;
use rand::RngExt;

use crate::draw::{Random, millis_up_to, pick};

/// Messages wait at most this long for the trigger that releases them.
const OCCASION_LIMIT: Duration = Duration::from_secs(4);

/// When held messages are released. They do most harm when their receiver has just changed state.
#[derive(Clone, Copy)]
pub(crate) struct Release {
    after: Duration,
    /// A trigger of `server` to wait for once `after` has passed. The release follows `reaction`
    /// later.
    occasion: Option<Occasion>,
    server: usize,
    reaction: Duration,
}

impl Release {
    /// Draws a release at least `earliest` from now. It may also wait for one of the `occasions` at
    /// `server`.
    pub(crate) fn draw(
        random: &mut Random,
        earliest: Duration,
        server: usize,
        occasions: &[Occasion],
    ) -> Self {
        let most = pick(random, &[100, 1000, 2000]);
        Self {
            after: earliest + Duration::from_millis(random.random_range(0..most)),
            occasion: random.random_bool(0.7).then(|| pick(random, occasions)),
            server,
            reaction: millis_up_to(random, 16),
        }
    }

    pub(crate) fn describe(self) -> String {
        let Self { after, server, .. } = self;
        let then =
            self.occasion.map(|it| format!(", and then until server {server} {}", it.words()));
        format!("for {}{}", seconds(after), then.unwrap_or_default())
    }
}

/// The holds that delay messages. A background thread ends each one, unless `release_all` does so
/// first.
#[derive(Default)]
pub(crate) struct Delays(Vec<Arc<Mutex<Option<Hold>>>>);

impl Delays {
    /// Holds the messages that match `is_late` during the next `window`, until `release`.
    pub(crate) fn add<K: GroupKind>(
        &mut self,
        group: &Group<K>,
        window: Duration,
        release: Release,
        is_late: impl Fn(&Envelope<'_>) -> bool + Send + Sync + 'static,
    ) {
        let until = now() + window;
        let hold = group.hold(move |message| now() < until && is_late(message));
        let hold = Arc::new(Mutex::new(Some(hold)));
        self.0.push(hold.clone());
        let group = group.clone();
        thread::spawn(move || {
            thread::sleep(release.after);
            if let Some(occasion) = release.occasion {
                group.wait_for_occasion(occasion, Some(release.server), OCCASION_LIMIT);
                thread::sleep(release.reaction);
            }
            end(&hold);
        });
    }

    /// Ends `hold` after `time`.
    pub(crate) fn add_timed(&mut self, hold: Hold, time: Duration) {
        let hold = Arc::new(Mutex::new(Some(hold)));
        self.0.push(hold.clone());
        thread::spawn(move || {
            thread::sleep(time);
            end(&hold);
        });
    }

    pub(crate) fn release_all(&mut self) {
        self.0.drain(..).for_each(|hold| end(&hold));
    }
}

pub(crate) fn hold_time(random: &mut Random) -> Duration {
    let most = pick(random, &[300, 1500, 4000]);
    Duration::from_millis(random.random_range(0..most))
}

/// Ends the hold. The mutex is unlocked before the held messages are released.
fn end(hold: &Mutex<Option<Hold>>) {
    let ended = hold.lock().take();
    drop(ended);
}
