//! Format 1 of the data file. `docs/real-cluster.md` has its layout.
//!
//! A file has a fixed number of blocks: a header, the saves, and zeros for later saves. A save holds
//! only the bytes that differ from the save before it.
//!
//! A disk writes a block of 512 bytes atomically. So after a crash, each block of the last save is
//! either valid or still zero, and anything else is corruption.

use std::io::Cursor;
use std::{fmt, iter};

use bytes::Buf;

use super::tail::Tail;

pub(super) const FORMAT: u64 = 1;
pub(super) const BLOCK_BYTES: usize = 512;
/// The other 8 bytes of a block hold the number of its save, and its checksum.
const PAYLOAD_BYTES: usize = BLOCK_BYTES - 8;
const MAGIC: &[u8; 16] = b"raftlab kv data\n";
/// A save begins with four lengths.
const LENGTHS_BYTES: usize = 32;

/// A block as the file has it.
pub(super) type SealedBlock = [u8; BLOCK_BYTES];

/// The server that a file belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Owner {
    pub(crate) me: u64,
    pub(crate) server_count: u64,
    /// The CRC-32 of `--peers`.
    pub(crate) peers_checksum: u64,
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "server {} of a cluster of {}", self.me, self.server_count)
    }
}

/// The values of a persister.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Contents {
    pub(crate) raft_state: Vec<u8>,
    pub(crate) snapshot: Vec<u8>,
}

/// Why a file cannot be read. The text follows the file's name.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Flaw {
    #[error("is damaged, or is no data file: it does not begin with a header")]
    NoHeader,
    #[error("has format {0}, and this release reads only format {FORMAT}: use a later release")]
    Format(u64),
    #[error("is damaged: it has {found} bytes, and its header says {expected}")]
    Length { found: u64, expected: u64 },
    #[error("is damaged: the block at byte {0} has a wrong checksum")]
    Checksum(usize),
    #[error("is damaged: save {0} is incomplete, or does not continue the one before it")]
    Save(u32),
}

/// How a save differs from the one before it, first in the Raft state and then in the snapshot.
pub(super) struct Save<'a>([Change<'a>; 2]);

/// The new value is the first `kept` bytes of the old one, and then `added`.
struct Change<'a> {
    kept: usize,
    added: &'a [u8],
}

impl<'a> Change<'a> {
    fn between(old: &[u8], new: &'a [u8]) -> Self {
        // Large pieces first: comparing slices is much faster than comparing single bytes.
        let mut kept = 0;
        for piece_bytes in [4096, 64, 1] {
            let pieces = old[kept..].chunks_exact(piece_bytes);
            let pairs = pieces.zip(new[kept..].chunks_exact(piece_bytes));
            kept += piece_bytes * pairs.take_while(|(old, new)| old == new).count();
        }
        Self { kept, added: &new[kept..] }
    }
}

impl<'a> Save<'a> {
    pub(super) fn between(old: &Contents, raft_state: &'a [u8], snapshot: &'a [u8]) -> Self {
        Self([
            Change::between(&old.raft_state, raft_state),
            Change::between(&old.snapshot, snapshot),
        ])
    }

    /// The difference between `old` and a save that ends in `tail`. A `snapshot` of `None` keeps
    /// the old one. The bytes before the tail are not compared, because there may be many.
    pub(super) fn from_tail(old: &Contents, tail: &'a Tail, snapshot: Option<&'a [u8]>) -> Self {
        let mut raft_state = Change::between(&old.raft_state[tail.offset..], &tail.bytes);
        raft_state.kept += tail.offset;
        let snapshot = match snapshot {
            Some(snapshot) => Change::between(&old.snapshot, snapshot),
            None => Change { kept: old.snapshot.len(), added: &[] },
        };
        Self([raft_state, snapshot])
    }

    pub(super) fn changes(&self, old: &Contents) -> bool {
        let mut pairs = self.0.iter().zip([&old.raft_state, &old.snapshot]);
        pairs.any(|(change, old)| change.kept != old.len() || !change.added.is_empty())
    }

    pub(super) fn apply(&self, contents: &mut Contents) {
        for (change, value) in self.0.iter().zip([&mut contents.raft_state, &mut contents.snapshot])
        {
            value.truncate(change.kept);
            value.extend_from_slice(change.added);
        }
    }

    /// Encodes the blocks of save `number` of a file, starting at block `place`.
    pub(super) fn encode(
        &self,
        number: u32,
        place: usize,
    ) -> impl ExactSizeIterator<Item = SealedBlock> + use<'a> {
        let lengths = self.0.iter().flat_map(|change| [change.kept, change.added.len()]);
        let lengths: Vec<u8> = lengths.flat_map(|bytes| (bytes as u64).to_le_bytes()).collect();
        let [raft_state, snapshot] = &self.0;
        seal(Cursor::new(lengths).chain(raft_state.added).chain(snapshot.added), number, place)
    }

    /// Reads a save that follows `old`. `None` if it is incomplete or cannot follow.
    fn decode(payload: &'a [u8], old: &Contents) -> Option<Self> {
        let [state_kept, state_added, snapshot_kept, snapshot_added] = numbers(payload)?;
        let mut rest = payload.get(LENGTHS_BYTES..)?;
        let mut change = |old: &[u8], kept: u64, added: u64| {
            let added = rest.split_off(..usize::try_from(added).ok()?)?;
            (kept <= old.len() as u64).then_some(Change { kept: kept as usize, added })
        };
        Some(Self([
            change(&old.raft_state, state_kept, state_added)?,
            change(&old.snapshot, snapshot_kept, snapshot_added)?,
        ]))
    }
}

/// The blocks of a new file with `contents` as save 1, and at least `spare_blocks` for later saves.
/// Also returns the number of the first spare block.
pub(super) fn new_file(
    owner: Owner,
    contents: &Contents,
    spare_blocks: usize,
) -> (impl Iterator<Item = SealedBlock>, usize) {
    let nothing = Contents::default();
    let first = Save::between(&nothing, &contents.raft_state, &contents.snapshot).encode(1, 1);
    let used_blocks = 1 + first.len();
    // The spare space grows with the contents, so that large contents are not copied more often.
    let spare_blocks = spare_blocks.max(used_blocks);
    let file_bytes = (used_blocks + spare_blocks) * BLOCK_BYTES;

    let fields = [FORMAT, file_bytes as u64, owner.me, owner.server_count, owner.peers_checksum];
    let mut header = MAGIC.to_vec();
    header.extend(fields.into_iter().flat_map(u64::to_le_bytes));
    let spare = iter::repeat_n([0; BLOCK_BYTES], spare_blocks);
    (seal(Cursor::new(header), 0, 0).chain(first).chain(spare), used_blocks)
}

/// The owner of a file, and its contents after the last complete save.
pub(super) fn read(file: &[u8]) -> Result<(Owner, Contents), Flaw> {
    let owner = read_header(file)?;
    let blocks = file.as_chunks::<BLOCK_BYTES>().0.iter().enumerate().skip(1);
    let blocks: Vec<_> = blocks.map(|(place, it)| open(it, place)).collect::<Result<_, _>>()?;

    let mut contents = Contents::default();
    let mut rest = &blocks[..];
    let mut number = 1;
    loop {
        let save_blocks = rest.iter().map_while(|block| block.filter(|block| block.save == number));
        let payloads: Vec<&[u8]> = save_blocks.map(|block| block.payload).collect();
        let payload = payloads.concat();
        let Some(save) = Save::decode(&payload, &contents) else { break };
        save.apply(&mut contents);
        rest = &rest[payloads.len()..];
        number += 1;
    }
    // A crash may have interrupted save `number`. But then no later save follows it. It also cannot
    // be save 1, which was complete before the file was renamed into place.
    if number == 1 || rest.iter().flatten().any(|block| block.save != number) {
        return Err(Flaw::Save(number));
    }
    Ok((owner, contents))
}

fn read_header(file: &[u8]) -> Result<Owner, Flaw> {
    let fields = file.strip_prefix(MAGIC).and_then(numbers).ok_or(Flaw::NoHeader)?;
    let [format, file_bytes, me, server_count, peers_checksum] = fields;
    // Every later format keeps the header block's checksum, so corruption is not mistaken for a new
    // format.
    open(file.get(..BLOCK_BYTES).ok_or(Flaw::NoHeader)?, 0)?;
    if format != FORMAT {
        return Err(Flaw::Format(format));
    }
    if file.len() as u64 != file_bytes {
        return Err(Flaw::Length { found: file.len() as u64, expected: file_bytes });
    }
    Ok(Owner { me, server_count, peers_checksum })
}

#[derive(Clone, Copy)]
struct Block<'a> {
    payload: &'a [u8],
    save: u32,
}

/// Splits `payload` into the blocks of `save`, the first of which is block `place` of the file. Each
/// block is made when it is needed, so a large save is never copied as a whole.
pub(super) fn seal(
    mut payload: impl Buf,
    save: u32,
    place: usize,
) -> impl ExactSizeIterator<Item = SealedBlock> {
    let end = place + payload.remaining().div_ceil(PAYLOAD_BYTES);
    (place..end).map(move |place| {
        let mut block = [0; BLOCK_BYTES];
        let (checked, sum) = block.split_at_mut(BLOCK_BYTES - 4);
        payload.copy_to_slice(&mut checked[..payload.remaining().min(PAYLOAD_BYTES)]);
        checked[PAYLOAD_BYTES..].copy_from_slice(&save.to_le_bytes());
        sum.copy_from_slice(&checksum(checked, place));
        block
    })
}

/// Checks a whole block. `None` if it was never written.
fn open(block: &[u8], place: usize) -> Result<Option<Block<'_>>, Flaw> {
    if block == [0; BLOCK_BYTES] {
        return Ok(None);
    }
    let (checked, sum) = block.split_at(BLOCK_BYTES - 4);
    match checked.split_last_chunk() {
        Some((payload, save)) if sum == checksum(checked, place) => {
            Ok(Some(Block { payload, save: u32::from_le_bytes(*save) }))
        }
        _ => Err(Flaw::Checksum(place * BLOCK_BYTES)),
    }
}

/// The checksum of a block. It covers the block's position, so a misplaced block has a wrong
/// checksum.
fn checksum(bytes: &[u8], place: usize) -> [u8; 4] {
    let mut hasher = crc32fast::Hasher::new();
    hasher.update(&(place as u64).to_le_bytes());
    hasher.update(bytes);
    hasher.finalize().to_le_bytes()
}

/// The `N` numbers at the beginning of `bytes`.
fn numbers<const N: usize>(bytes: &[u8]) -> Option<[u64; N]> {
    let numbers = bytes.as_chunks().0.first_chunk::<N>()?;
    Some(numbers.map(u64::from_le_bytes))
}
