//! Rules D1, D2, D3, D4 and D5: a lock that clients share through a server.

use std::collections::BTreeMap;
use std::time::Duration;

use crate::breach::{Rule, breaches, r};
use crate::{Act, Breach, Check, Moment, Violation, seconds};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("D1", "at most one client holds a lock",
        "write with the version at which the lock was free, and return only if that put took effect"),
    r("D2", "after `Maybe`, `acquire` reads the key to find out whether it holds the lock",
        "write an ID that no other `Lock` has, and look for it in the next read"),
    r("D3", "`release` frees the lock once",
        "after `Maybe` another client may hold the lock already: do not write again, and do not \
         wait until it is free"),
    r("D4", "locks with different names are independent, and a new `Lock` changes no holder",
        "use the name as the key, and never write over an existing key in `make`"),
    r("D5", "a waiting client sleeps between two reads, and never takes the lock from its holder",
        "sleep for 10 ms to a second, and then read again, without a limit"),
];

breaches! {
    TWO_HOLDERS: Harm, proves ["D1", "D2", "D3"], follows Lock,
        "two clients hold one lock";
    ACQUIRE_HANGS: Limit, suggests ["D2", "D3", "D5"], follows Lock,
        "`acquire` does not return";
    RELEASE_HANGS: Limit, suggests ["D3"], follows Lock,
        "`release` does not return";
    MAKE_HANGS: Limit, suggests ["D4"], follows Lock,
        "`make` of a lock does not return";
    NAMES_INTERFERE: Limit, suggests ["D4", "D5"], follows Lock,
        "a client cannot acquire a free lock while another lock is held";
    POLLS_TOO_OFTEN: Limit + own_limit (amount), proves ["D5"], follows Traffic,
        "a waiting client sends too many requests";
}

/// The client that holds each lock, and since when.
#[derive(Debug, Default)]
pub struct Holders(BTreeMap<String, (usize, Duration)>);

impl Holders {
    /// Checks D1 when `acquire` of `client` has returned.
    pub fn acquired(&mut self, name: &str, client: usize, now: Duration) -> Check {
        let Some((holder, since)) = self.0.insert(name.to_owned(), (client, now)) else {
            return Ok(());
        };
        let moment = Moment::Client(holder, since);
        let since = seconds(since);
        Err(Violation::new(
            Breach::TWO_HOLDERS,
            format!(
                "client {client} to wait: client {holder} has held lock {name:?} since {since}"
            ),
            format!(
                "`acquire` of client {client} returned before client {holder} called `release`"
            ),
        )
        .by(Act::Answer { client, until: now })
        .recalling([moment]))
    }

    /// Records that the holder is about to call `release`.
    pub fn releases(&mut self, name: &str) {
        self.0.remove(name);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lock_has_one_holder_at_a_time() {
        let mut holders = Holders::default();
        let now = Duration::ZERO;
        assert_eq!(holders.acquired("a", 0, now), Ok(()));
        assert_eq!(holders.acquired("b", 1, now), Ok(()), "another name is another lock");
        holders.releases("a");
        assert_eq!(holders.acquired("a", 2, now), Ok(()), "it was released");
        assert_eq!(holders.acquired("a", 0, now).map_err(|it| it.breach), Err(Breach::TWO_HOLDERS));
    }
}
