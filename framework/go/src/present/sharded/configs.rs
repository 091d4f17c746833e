//! Checks the configurations that queries return.

use std::collections::BTreeMap;
use std::time::Duration;

use lab_rules::{Act, Breach, Moment, Violation, seconds};

use crate::adapter::ShardConfig;

/// A finished call of `Query`.
#[derive(Clone)]
pub(super) struct Query {
    pub(super) client: usize,
    pub(super) called: Duration,
    pub(super) returned: Duration,
    pub(super) config: ShardConfig,
}

#[derive(Default)]
pub(super) struct Configs {
    /// The configurations that the test has given to controllers.
    proposed: Vec<ShardConfig>,
    /// The first query that has returned each number.
    published: BTreeMap<u64, Query>,
}

impl Configs {
    pub(super) fn propose(&mut self, config: ShardConfig) {
        self.proposed.push(config);
    }

    /// The configuration with the highest number that a query has returned.
    pub(super) fn latest(&self) -> Option<&ShardConfig> {
        self.published.values().next_back().map(|query| &query.config)
    }

    /// Checks `query` against the earlier ones. Returns whether its configuration is the latest, and new.
    pub(super) fn add(&mut self, query: &Query) -> Result<bool, Box<Violation>> {
        let Query { client, called, returned, config } = query;
        let expected = |what: String| format!("`Query` of client {client} to return {what}");
        let seen = format!("it returned {config} at {}", seconds(*returned));
        // A controller may give its configuration another number, if it has lost the first one.
        let is_it = |it: &ShardConfig| it.owners == config.owners && it.groups == config.groups;
        if !self.proposed.iter().any(is_it) {
            let expected = expected("a configuration that a controller was given".to_owned());
            let violation = Violation::new(Breach::CONFIG_NOT_PROPOSED, expected, seen);
            return Err(Box::new(violation.by(Act::Answer { client: *client, until: *returned })));
        }
        let contradict = |breach, what, earlier: &Query| {
            let Query { client: other, returned: at, config, .. } = earlier;
            let seen = format!("{seen}\nclient {other} got {config} at {}", seconds(*at));
            let moments = [Moment::Client(*client, *returned), Moment::Client(*other, *at)];
            Err(Box::new(Violation::new(breach, expected(what), seen).recalling(moments)))
        };
        let mut later = self.published.values().filter(|it| config.number < it.config.number);
        if let Some(later) = later.rfind(|it| it.returned < *called) {
            let what = format!("configuration {} or a later one", later.config.number);
            return contradict(Breach::OLD_CONFIG_PUBLISHED, what, later);
        }
        let is_new = self.latest().is_none_or(|latest| latest.number < config.number);
        let first = self.published.entry(config.number).or_insert_with(|| query.clone());
        if first.config != *config {
            let what = format!("the same configuration {} as other queries", config.number);
            return contradict(Breach::TWO_WINNERS, what, first);
        }
        Ok(is_new)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config(number: u64, owner: u64) -> ShardConfig {
        ShardConfig { number, owners: vec![owner; 2], groups: [owner].into() }
    }

    /// The result of the last query. Each has its times in seconds, a number, and the owner of all shards.
    fn last(queries: &[([u64; 2], u64, u64)]) -> Result<bool, Breach> {
        let mut configs = Configs::default();
        [config(1, 1), config(2, 2), config(2, 3)].into_iter().for_each(|it| configs.propose(it));
        let mut add = |&(times, number, owner): &([u64; 2], u64, u64)| {
            let [called, returned] = times.map(Duration::from_secs);
            let query = Query { client: 0, called, returned, config: config(number, owner) };
            configs.add(&query).map_err(|violation| violation.breach)
        };
        queries.iter().try_fold(false, |_, query| add(query))
    }

    #[test]
    fn only_a_concurrent_query_may_return_an_older_configuration() {
        assert_eq!(last(&[([1, 2], 2, 2), ([1, 3], 1, 1)]), Ok(false));
        assert_eq!(last(&[([1, 2], 2, 2), ([3, 4], 1, 1)]), Err(Breach::OLD_CONFIG_PUBLISHED));
    }

    #[test]
    fn each_number_has_one_configuration() {
        assert_eq!(last(&[([1, 2], 2, 2), ([3, 4], 2, 2)]), Ok(false));
        assert_eq!(last(&[([1, 2], 2, 2), ([3, 4], 3, 3)]), Ok(true));
        assert_eq!(last(&[([1, 2], 2, 2), ([1, 4], 2, 3)]), Err(Breach::TWO_WINNERS));
    }

    #[test]
    fn a_configuration_comes_from_a_controller() {
        assert_eq!(last(&[([1, 2], 1, 1)]), Ok(true));
        assert_eq!(last(&[([1, 2], 1, 4)]), Err(Breach::CONFIG_NOT_PROPOSED));
    }
}
