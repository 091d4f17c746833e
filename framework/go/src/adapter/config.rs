//! Encodes shard configurations for the guest; `guest/lab/shards.go` is the other side.
//!
//! The numbers are, in order: the configuration's number, the owner of each shard, the count of
//! groups, and each group's ID and size. The byte strings are the names of all servers.

use labapi::{Config, Groups};

use crate::wasm::protocol::Values;

pub(super) fn encode(config: Config) -> Values {
    let mut values = Values::new(&[config.number.cast_signed()], []);
    values.numbers.extend(config.shards.map(u64::cast_signed));
    add_groups(&mut values, config.groups);
    values
}

pub(super) fn add_groups(values: &mut Values, groups: Groups) {
    values.numbers.push(groups.len() as i64);
    for (group, servers) in groups {
        values.numbers.extend([group.cast_signed(), servers.len() as i64]);
        values.bytes.extend(servers.into_iter().map(String::into_bytes));
    }
}

pub(super) fn decode(values: Values) -> Config {
    let mut numbers = values.numbers.into_iter();
    let mut next = || numbers.next().unwrap_or_default().cast_unsigned();
    let mut names = values.bytes.iter().map(|name| String::from_utf8_lossy(name).into_owned());
    let number = next();
    let shards = std::array::from_fn(|_| next());
    let mut groups = Groups::new();
    for _ in 0..next() {
        let group = next();
        groups.insert(group, names.by_ref().take(next() as usize).collect());
    }
    Config { number, shards, groups }
}
