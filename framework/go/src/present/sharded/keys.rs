//! The shards of keys, as MIT's `shardcfg` computes them.

pub(super) const SHARD_COUNT: usize = 12;

/// `Key2Shard`: the 32-bit FNV-1a hash of the key, modulo the number of shards.
pub(super) fn shard_of(key: &str) -> usize {
    let mix = |hash: u32, byte: u8| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193);
    key.bytes().fold(0x811c_9dc5, mix) as usize % SHARD_COUNT
}

/// A key in `shard` that begins with `prefix`.
pub(super) fn key_in(shard: usize, prefix: &str) -> String {
    let mut keys = (0_u32..).map(|number| format!("{prefix}{number}"));
    keys.find(|key| shard_of(key) == shard).expect("the hash reaches every shard")
}

/// A key in each shard, in the order of the shards.
pub(super) fn one_per_shard() -> Vec<String> {
    (0..SHARD_COUNT).map(|shard| key_in(shard, "k")).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn mits_sixty_keys_have_one_for_each_shard() {
        let sixty = crate::present::store::keys(60);
        assert!(one_per_shard().iter().all(|key| sixty.contains(key)));
    }

    #[test]
    fn the_hash_is_fnv_1a() {
        // The test vectors of the FNV reference.
        for (key, hash) in [("", 0x811c_9dc5), ("a", 0xe40c_292c), ("foobar", 0xbf9c_f968)] {
            assert_eq!(shard_of(key), hash % SHARD_COUNT);
        }
    }
}
