//! Hashes that tell texts and files apart.

use hmac_sha256::Hash;

/// Returns one SHA-256 hash of named pieces, in hexadecimal. Each name and each piece is prefixed
/// with its length, so that moving a boundary changes the hash.
pub(crate) fn digest<'a>(pieces: impl IntoIterator<Item = (&'a str, &'a [u8])>) -> String {
    let mut hash = Hash::new();
    for (name, bytes) in pieces {
        for part in [name.as_bytes(), bytes] {
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part);
        }
    }
    let bytes = hash.finalize();
    bytes.as_chunks().0.iter().map(|half| format!("{:032x}", u128::from_be_bytes(*half))).collect()
}

/// Returns a hash of 16 hexadecimal digits. It depends on the order of the texts.
pub(crate) fn short_digest<'a>(texts: impl IntoIterator<Item = &'a str>) -> String {
    digest(texts.into_iter().map(|text| ("", text.as_bytes())))[..16].to_owned()
}

/// Returns a CRC-32 of each block of `bytes`. Their digest takes a fraction of the time of that of
/// the bytes, and misses an edit only if each edited block happens to keep its CRC.
pub(crate) fn checksums(bytes: &[u8]) -> Vec<u8> {
    const BLOCK_BYTES: usize = 16 << 10;
    let mut sums = (bytes.len() as u64).to_be_bytes().to_vec();
    for block in bytes.chunks(BLOCK_BYTES) {
        sums.extend_from_slice(&crc32fast::hash(block).to_be_bytes());
    }
    sums
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_do_not_run_into_each_other() {
        let digest = |pieces: &[(&str, &[u8])]| digest(pieces.iter().copied());
        assert_ne!(digest(&[("ab", b"c")]), digest(&[("a", b"bc")]));
    }
}
