//! A client with the submission's clerk, and the checks of its answers.

use lab_history::versions::{Request, describe_found};
use lab_rules::v_versions::Delivery;
use lab_rules::{Act, Breach, Violation};
use labapi::{PutOutcome, Versioned, VersionedStore};
use labrt_host::{Machine, now};

use super::caller::{Caller, Pending};
use super::clients::Clients;
use super::recorded_clerk::RecordedClerk;

/// A client of a store with versions. It records each operation, and waits until it has finished.
pub struct VersionedClient(Caller<RecordedClerk>);

impl Clients {
    /// Gives a new client, which has this number and this machine, the clerk that `make` returns.
    pub fn versioned(
        &self,
        (number, machine): (usize, Machine),
        make: impl FnOnce() -> Box<dyn VersionedStore> + Send + 'static,
    ) -> VersionedClient {
        let clients = self.clone();
        let make = move || clients.recorded(number, make());
        VersionedClient(Caller::new(self, (number, machine), self.hang(), make))
    }

    fn hang(&self) -> Breach {
        if self.is_replicated { Breach::OPERATION_HANGS } else { Breach::CLERK_HANGS }
    }
}

fn describe_put(key: &str, value: &str, version: u64) -> String {
    Request::Put { value: value.to_owned(), version }.describe(key)
}

impl VersionedClient {
    /// The number by which failure messages and the history name the client.
    pub fn number(&self) -> usize {
        self.0.number
    }

    /// Reads `key`.
    pub fn get(&mut self, key: &str) -> Option<Versioned> {
        let what = Request::Get.describe(key);
        let key = key.to_owned();
        self.0.call(what, self.0.clients.hang(), move |clerk| clerk.get(&key))
    }

    /// Reads the version of `key`. It is 0 if there is no such key.
    pub fn version(&mut self, key: &str) -> u64 {
        self.get(key).map_or(0, |found| found.version)
    }

    /// Writes `key` if it has this version.
    pub fn put(&mut self, key: &str, value: &str, version: u64) -> PutOutcome {
        let what = describe_put(key, value, version);
        let key = key.to_owned();
        let value = value.to_owned();
        self.0.call(what, self.0.clients.hang(), move |clerk| clerk.put(&key, &value, version))
    }

    /// Runs `work` while the scenario goes on. `what` names it in failure messages.
    pub fn begin(
        mut self,
        what: &str,
        work: impl FnOnce(&mut Self) + Send + 'static,
    ) -> Pending<Self> {
        let clients = self.0.clients.clone();
        let hang = clients.hang();
        Pending::start(clients, self.number(), what, hang, move || {
            work(&mut self);
            self
        })
    }

    /// Reads `key`, and checks that it has this value and version. `None` means no such key.
    pub fn check_get(&mut self, key: &str, expected: Option<(&str, u64)>) {
        let found = self.get(key);
        self.check_found(key, found, expected);
    }

    /// Makes a put that must have one of the `expected` outcomes; `why` gives the reason.
    pub fn check_put(
        &mut self,
        (key, value, version): (&str, &str, u64),
        expected: &[PutOutcome],
        why: &str,
    ) {
        let outcome = self.put(key, value, version);
        let is_excused = outcome == PutOutcome::Maybe && self.0.clients.is_replicated;
        if !expected.contains(&outcome) && !is_excused {
            self.report_outcome(&describe_put(key, value, version), outcome, expected, why);
        }
    }

    /// Makes a put with the right version while no other client writes, and reads the key. The put
    /// must have taken effect once, whichever messages were lost.
    pub fn check_write(&mut self, key: &str, value: &str, version: u64) {
        let put = describe_put(key, value, version);
        let outcome = self.put(key, value, version);
        let has_missed_reply = self.delivery().has_missed_reply;
        let written = Versioned { value: value.to_owned(), version: version + 1 };
        if outcome == PutOutcome::WrongVersion
            && has_missed_reply
            && self.get(key).as_ref() == Some(&written)
        {
            let client = self.number();
            let written = describe_found(Some(&written));
            self.report(Violation::new(
                Breach::REFUSED_BUT_APPLIED,
                format!("{put} of client {client} to return `Maybe`: a reply to it was lost"),
                format!("it returned `WrongVersion`, but the next get returned {written}"),
            ));
        }
        if !matches!(outcome, PutOutcome::Done | PutOutcome::Maybe) {
            self.report_outcome(&put, outcome, &[PutOutcome::Done], "it names the right version");
        }
        self.check_get(key, Some((value, version + 1)));
    }

    /// How the network treated the client's last operation.
    fn delivery(&self) -> Delivery {
        let record = self.0.clients.log.lock();
        record.deliveries.get(&self.number()).copied().unwrap_or_default()
    }

    fn check_found(&self, key: &str, found: Option<Versioned>, expected: Option<(&str, u64)>) {
        let expected =
            expected.map(|(value, version)| Versioned { value: value.to_owned(), version });
        if found != expected {
            let get = Request::Get.describe(key);
            let client = self.number();
            let Delivery { is_repeated, is_repeat_answered, .. } = self.delivery();
            let has_given_up = is_repeated && !is_repeat_answered;
            let violation = Violation::new(
                Breach::WRONG_READ,
                format!("{get} of client {client} to return {}", describe_found(expected.as_ref())),
                format!("it returned {}", describe_found(found.as_ref())),
            );
            self.report(violation.likely_caused_by(has_given_up.then_some("V4")));
        }
    }

    fn report_outcome(&self, put: &str, outcome: PutOutcome, expected: &[PutOutcome], why: &str) {
        let may_be_maybe = expected.contains(&PutOutcome::Maybe);
        let expected: Vec<_> = expected.iter().map(|outcome| format!("`{outcome:?}`")).collect();
        // `RecordedClerk` has already failed the test for a `Maybe` that follows no retry.
        let is_cautious = outcome == PutOutcome::Maybe;
        let violation = Violation::new(
            if is_cautious { Breach::CAUTIOUS_MAYBE } else { Breach::WRONG_OUTCOME },
            format!("{put} of client {} to return {}: {why}", self.number(), expected.join(" or ")),
            format!("it returned `{outcome:?}`"),
        );
        let has_guessed = may_be_maybe && self.delivery().is_repeated;
        self.report(violation.likely_caused_by(has_guessed.then_some("V5")));
    }

    fn report(&self, violation: Violation) {
        let answer = Act::Answer { client: self.number(), until: now() };
        self.0.clients.world.check(Err(violation.by(answer)));
    }
}
