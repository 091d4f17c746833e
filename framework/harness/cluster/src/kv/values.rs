//! Checks of the values that one client reads.

use lab_rules::k_service::{self, breach_of_wrong_value, excerpt, markers};
use lab_rules::{Act, Breach, Moment, Violation, seconds};
use labrt::thread;
use labrt::time::Duration;
use labrt_host::now;

use super::client::Client;

/// After a wrong read, the client waits this long and reads again, to tell a stale read from a lost
/// write.
const LATER: Duration = Duration::from_secs(1);

impl Client {
    /// Reads `key`, which must have this value.
    pub fn check_value(&mut self, key: &str, expected: &str) {
        let called = now();
        let value = self.get(key);
        if value == expected {
            return;
        }
        let until = now();
        let has = |wanted: &str| markers(&value).any(|it| it == wanted);
        let breach = if k_service::check_applied_once(&value).is_err() {
            Breach::APPLIED_TWICE
        } else if let Some(missing) = markers(expected).find(|it| !has(it)) {
            self.why_missing(key, missing)
        } else {
            thread::sleep(LATER);
            breach_of_wrong_value(&value, &self.get(key), expected)
        };
        let parting = expected.bytes().zip(value.bytes()).take_while(|(one, other)| one == other);
        let number = self.number;
        let at = parting.count();
        let read = Act::Answer { client: number, until };
        let answered = Moment::Client(number, until);
        let called = seconds(called);
        let until = seconds(until);
        let violation = Violation::new(
            breach,
            format!("key `{key}` to hold {}", excerpt(expected, at)),
            format!("client {number} read {} between {called} and {until}", excerpt(&value, at)),
        );
        let write = k_service::wrong_write(&value, expected);
        self.world.referee.fail(violation.about_write(write).by(read).recalling([answered]));
    }

    /// Chooses the violation after a read of `key` has lacked the text `appended`. Reads the key
    /// again to find out whether the append is only late.
    fn why_missing(&mut self, key: &str, appended: &str) -> Breach {
        thread::sleep(LATER);
        if self.get(key).contains(appended) {
            return Breach::STALE_READ;
        }
        let history = self.world.history();
        let mut read = history.operations().iter().filter_map(|it| it.output.as_ref());
        if read.any(|value| value.contains(appended)) {
            Breach::APPEND_FORGOTTEN
        } else if self.world.referee.was_committed(appended.as_bytes()) {
            Breach::APPEND_SKIPPED
        } else {
            Breach::APPEND_LOST
        }
    }

    /// Checks that `value`, which this client has read from `key`, has the `count` appends of
    /// client `me`, each once and in order.
    pub fn check_appends(&mut self, key: &str, value: &str, me: u32, count: u32) {
        let read = Act::Answer { client: self.number, until: now() };
        let check = k_service::check_appends(value, me, count, &mut |it| self.why_missing(key, it));
        self.world.check(check.map_err(|violation| violation.by(read)));
    }

    /// Checks that `value`, which the client has just read, contains no write twice.
    pub fn check_applied_once(&self, value: &str) {
        let read = Act::Answer { client: self.number, until: now() };
        self.world.check(k_service::check_applied_once(value).map_err(|it| it.by(read)));
    }
}
