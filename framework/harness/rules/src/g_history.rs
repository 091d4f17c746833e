//! Checks that the answers of the controller are linearizable. Rules G1, G2, G3.
//!
//! Configurations have numbers, so a query shows its own place in the order. Only the places of
//! concurrent changes need a search.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use labapi::Config;

use crate::g_controller::{Change, describe_config};
use crate::{Act, Breach, Check, Violation, seconds};

/// The requests of all clients to the controller. Its time is logical: a *moment* is a counter that
/// grows with each call and return.
#[derive(Default)]
pub struct ConfigHistory {
    changes: Vec<ChangeCall>,
    queries: Vec<QueryCall>,
    /// Each configuration, as the first query returned it, and the time of that answer.
    configs: BTreeMap<u64, (Config, Duration)>,
    moment: u64,
}

struct ChangeCall {
    change: Change,
    called: u64,
    /// `u64::MAX` until it returns.
    returned: u64,
    /// The answer to its client.
    answer: Option<Act>,
}

impl ChangeCall {
    /// Attributes `violation` to this change, so that the trail follows the change and not the
    /// query that has shown its result.
    fn blame(&self, violation: Violation) -> Violation {
        match self.answer {
            Some(answer) => violation.by(answer),
            None => violation,
        }
    }
}

struct QueryCall {
    called: u64,
    returned: u64,
    number: u64,
    /// Whether the answer claims that there is no later configuration.
    is_latest: bool,
}

impl ConfigHistory {
    /// Advances the logical clock, and returns the new moment. Call it before a query begins.
    pub fn next_moment(&mut self) -> u64 {
        self.moment += 1;
        self.moment
    }

    /// The number of changes and of finished queries.
    pub fn request_count(&self) -> usize {
        self.changes.len() + self.queries.len()
    }

    /// Adds a change before it begins, and returns its index for `end_change`.
    pub fn begin_change(&mut self, change: Change) -> usize {
        let called = self.next_moment();
        self.changes.push(ChangeCall { change, called, returned: u64::MAX, answer: None });
        self.changes.len() - 1
    }

    /// Records that the change with this index has returned.
    pub fn end_change(&mut self, place: usize, answer: Act) {
        self.changes[place].returned = self.next_moment();
        self.changes[place].answer = Some(answer);
    }

    /// Adds a query for configuration `asked` that returns now, and checks its answer.
    pub fn end_query(
        &mut self,
        called: u64,
        asked: Option<u64>,
        answer: &Config,
        now: Duration,
    ) -> Check {
        let number = answer.number;
        let returned = self.next_moment();
        let query = QueryCall { called, returned, number, is_latest: asked != Some(number) };
        self.check_number(&query, asked)?;
        self.queries.push(query);
        let (first, at) = self.configs.entry(number).or_insert_with(|| (answer.clone(), now));
        if first == answer {
            return Ok(());
        }
        let expected =
            format!("the same answer as at {}\n{}", seconds(*at), describe_config(first));
        let seen = if describe_config(first) == describe_config(answer) {
            format!("the servers were {:?}, and are now {:?}", first.groups, answer.groups)
        } else {
            format!("another one came\n{}", describe_config(answer))
        };
        Err(Violation::new(Breach::CONFIG_DIFFERS, expected, seen))
    }

    fn check_number(&self, query: &QueryCall, asked: Option<u64>) -> Check {
        let wanted = asked.map_or("the latest".to_owned(), |it| format!("number {it}"));
        let seen = format!("a query for {wanted} returned configuration {}", query.number);
        if let Some(asked) = asked.filter(|asked| *asked < query.number) {
            let expected = format!("configuration {asked}, which the query named");
            return Err(Violation::new(Breach::OTHER_CONFIG, expected, seen));
        }
        let begun = self.changes.len() as u64;
        if begun < query.number {
            let expected = format!("no configuration after number {begun}, one for each change");
            // The answer may just echo the number in the query, which would break G3 instead.
            let cause = (asked == Some(query.number)).then_some("G3");
            return Err(
                Violation::new(Breach::EXTRA_CONFIG, expected, seen).likely_caused_by(cause)
            );
        }
        let finished = self.changes.iter().filter(|it| it.returned < query.called).count() as u64;
        let least = finished.max(self.known_before(query.called));
        if query.is_latest && query.number < least {
            let expected = format!("configuration {least} to exist, as earlier answers show");
            return Err(Violation::new(Breach::CHANGE_MISSING, expected, seen));
        }
        Ok(())
    }

    /// The highest number that a query has returned before this moment.
    fn known_before(&self, moment: u64) -> u64 {
        let earlier = self.queries.iter().filter(|query| query.returned < moment);
        earlier.map(|query| query.number).max().unwrap_or_default()
    }

    /// Finds the change that made each configuration, and checks its balance. Queries must have
    /// returned all configurations. Returns all violations, so that a mere cost hides no other.
    pub fn violations(&self) -> Vec<Violation> {
        let configs: Vec<&Config> = self.configs.values().map(|(config, _)| config).collect();
        if let Some(first) = configs.first().filter(|first| ***first != Config::default()) {
            let expected = "a configuration 0 without groups and owners";
            return vec![Violation::new(
                Breach::CONFIG_UNEXPLAINED,
                expected,
                describe_config(first),
            )];
        }
        let search = |allows_flaws| Search::run(self, &configs, allows_flaws);
        // Search for flawless moves first. If a move may change other shards, concurrent moves also
        // fit in a wrong order.
        let order = search(false).or_else(|_| search(true));
        let is_explained = order.is_ok();
        let (Ok(order) | Err(order)) = &order;
        let mut found = Vec::new();
        for (pair, place) in configs.windows(2).zip(order) {
            let call = &self.changes[*place];
            if let Err(violation) = call.change.check_balance(pair[0], pair[1]) {
                found.push(call.blame(violation));
            }
        }
        if is_explained {
            return found;
        }
        let before = configs[order.len()];
        let after = configs[order.len() + 1];
        let next = self.may_follow(order).map(|place| self.changes[place].change.to_string());
        let next = next.collect::<Vec<_>>().join(", or ");
        let mut seen =
            format!("it differs\n{}\n{}", describe_config(before), describe_config(after));
        if after.groups != before.groups {
            seen += &format!("\nits servers are {:?}", after.groups);
        }
        let expected = format!("configuration {} to be the result of {next}", after.number);
        let violation = Violation::new(Breach::CONFIG_UNEXPLAINED, expected, seen);
        found.push(match self.may_follow(order).next() {
            Some(place) => self.changes[place].blame(violation),
            None => violation,
        });
        found
    }

    /// The changes that can come after those in `order`, because no other had returned before them.
    fn may_follow(&self, order: &[usize]) -> impl Iterator<Item = usize> {
        let open = (0..self.changes.len()).filter(|place| !order.contains(place));
        let first_return = open.clone().map(|place| self.changes[place].returned).min();
        open.filter(move |place| Some(self.changes[*place].called) < first_return)
    }

    /// Whether the queries allow that `change` has made configuration `number`.
    fn may_have_made(&self, change: &ChangeCall, number: u64) -> bool {
        let misses_it = |query: &QueryCall| {
            query.is_latest && change.returned < query.called && query.number < number
        };
        self.known_before(change.called) < number && !self.queries.iter().any(misses_it)
    }
}

/// A depth-first search for the order of the changes.
struct Search<'a> {
    history: &'a ConfigHistory,
    configs: &'a [&'a Config],
    /// Whether a move may also balance the shards.
    allows_flaws: bool,
    /// The sets of changes with which no complete order begins.
    tried: BTreeSet<BTreeSet<usize>>,
    longest: Vec<usize>,
}

impl<'a> Search<'a> {
    /// Returns an order that explains all configurations, or else, as the error, the order that
    /// explains the most.
    fn run(
        history: &'a ConfigHistory,
        configs: &'a [&'a Config],
        allows_flaws: bool,
    ) -> Result<Vec<usize>, Vec<usize>> {
        let mut search =
            Self { history, configs, allows_flaws, tried: BTreeSet::new(), longest: Vec::new() };
        if search.extend(&mut Vec::new()) { Ok(search.longest) } else { Err(search.longest) }
    }

    fn fits(&self, call: &ChangeCall, before: &Config, after: &Config) -> bool {
        let is_flawed_move = matches!(call.change, Change::Move { .. })
            && call.change.check_balance(before, after).is_err();
        call.change.explains(before, after)
            && (self.allows_flaws || !is_flawed_move)
            && self.history.may_have_made(call, after.number)
    }

    /// Whether an order that begins with `order` explains all configurations.
    fn extend(&mut self, order: &mut Vec<usize>) -> bool {
        if self.longest.len() < order.len() {
            self.longest.clone_from(order);
        }
        let Some(&[before, after]) = self.configs.get(order.len()..order.len() + 2) else {
            return true;
        };
        if !self.tried.insert(order.iter().copied().collect()) {
            return false;
        }
        for place in self.history.may_follow(order).collect::<Vec<_>>() {
            if self.fits(&self.history.changes[place], before, after) {
                order.push(place);
                if self.extend(order) {
                    return true;
                }
                order.pop();
            }
        }
        false
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Group 1 owns all shards, except those that group 2 owns. Before number 1 there is no group.
    fn config(number: u64, second_shards: &[usize]) -> Config {
        let mut config = Config { number, ..Config::default() };
        if number > 0 {
            config.groups = [(1, Vec::new()), (2, Vec::new())].into();
            config.shards =
                std::array::from_fn(|shard| 1 + u64::from(second_shards.contains(&shard)));
        }
        config
    }

    fn query(history: &mut ConfigHistory, asked: Option<u64>, answer: &Config) -> Option<Breach> {
        let called = history.next_moment();
        history.end_query(called, asked, answer, Duration::ZERO).err().map(|it| it.breach)
    }

    const ANSWER: Act = Act::Answer { client: 0, until: Duration::ZERO };
    const HALF: [usize; 5] = [5, 6, 7, 8, 9];

    fn after_join() -> ConfigHistory {
        let mut history = ConfigHistory::default();
        let join = history.begin_change(Change::Join(config(1, &[]).groups));
        history.end_change(join, ANSWER);
        assert_eq!(query(&mut history, Some(0), &config(0, &[])), None);
        assert_eq!(query(&mut history, Some(7), &config(1, &HALF)), None, "7 is too high");
        history
    }

    #[test]
    fn each_wrong_answer_has_its_own_breach() {
        let breach = |asked, answer| query(&mut after_join(), asked, &answer);
        assert_eq!(breach(None, config(1, &HALF)), None);
        assert_eq!(breach(None, config(0, &[])), Some(Breach::CHANGE_MISSING));
        assert_eq!(breach(None, config(2, &HALF)), Some(Breach::EXTRA_CONFIG));
        assert_eq!(breach(Some(0), config(1, &HALF)), Some(Breach::OTHER_CONFIG));
        assert_eq!(breach(Some(1), config(1, &[0, 1, 2, 3, 4])), Some(Breach::CONFIG_DIFFERS));
    }

    #[test]
    fn an_answer_that_repeats_too_high_a_number_proves_no_extra_change() {
        let blamed = |asked| {
            let mut history = after_join();
            let called = history.next_moment();
            let check = history.end_query(called, asked, &config(2, &HALF), Duration::ZERO);
            let found = check.expect_err("there was only one change");
            (found.proven_rule(), found.rules()[0])
        };
        assert_eq!(blamed(None), (Some("G1"), "G1"));
        assert_eq!(blamed(Some(2)), (None, "G3"));
    }

    #[test]
    fn concurrent_moves_get_the_order_in_which_each_changes_one_owner() {
        let mut history = after_join();
        history.begin_change(Change::Move { shard: 5, group: 2 });
        history.begin_change(Change::Move { shard: 6, group: 1 });
        assert_eq!(query(&mut history, Some(2), &config(2, &[5, 7, 8, 9])), None);
        assert_eq!(query(&mut history, Some(3), &config(3, &[5, 7, 8, 9])), None);
        assert_eq!(history.violations(), []);
    }

    #[test]
    fn only_concurrent_changes_may_take_effect_in_any_order() {
        let second_comes_first = |are_concurrent: bool| {
            let mut history = after_join();
            let first = history.begin_change(Change::Move { shard: 5, group: 1 });
            if !are_concurrent {
                history.end_change(first, ANSWER);
            }
            history.begin_change(Change::Move { shard: 6, group: 1 });
            assert_eq!(query(&mut history, Some(2), &config(2, &[5, 7, 8, 9])), None);
            assert_eq!(query(&mut history, Some(3), &config(3, &[7, 8, 9])), None);
            history.violations().first().map(|it| it.breach)
        };
        assert_eq!(second_comes_first(true), None);
        assert_eq!(second_comes_first(false), Some(Breach::CONFIG_UNEXPLAINED));
    }
}
