//! The data file after saves, crashes and damage. The properties have a fixed seed.

use std::fs;
use std::path::Path;

use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::Index;

use super::folder::DATA_FILE;
use super::format::{self, BLOCK_BYTES, Contents, Flaw, Save, SealedBlock};
use super::members_file::MEMBERS_FILE;
use super::writer::{NEW_FILE, SPARE_BLOCKS};
use super::{Addresses, Disk, DiskError, Folder, Owner, Tail};

const OWNER: Owner = Owner { me: 1, server_count: 3, peers_checksum: 7 };

fn contents(raft_state: &[u8], snapshot: &[u8]) -> Contents {
    Contents { raft_state: raft_state.to_vec(), snapshot: snapshot.to_vec() }
}

/// Builds a file with these saves. Also returns the first block of each save after the first,
/// followed by the first spare block.
fn file_of(saves: &[Contents]) -> (Vec<u8>, Vec<usize>) {
    let (blocks, mut place) = format::new_file(OWNER, &saves[0], 32);
    let mut file = bytes_of(blocks);
    let mut places = vec![place];
    for (number, pair) in (2..).zip(saves.windows(2)) {
        let save = Save::between(&pair[0], &pair[1].raft_state, &pair[1].snapshot);
        let blocks = bytes_of(save.encode(number, place));
        file[place * BLOCK_BYTES..][..blocks.len()].copy_from_slice(&blocks);
        place += blocks.len() / BLOCK_BYTES;
        places.push(place);
    }
    (file, places)
}

fn bytes_of(blocks: impl Iterator<Item = SealedBlock>) -> Vec<u8> {
    blocks.flatten().collect()
}

fn erase(file: &mut [u8], block: usize) {
    file[block * BLOCK_BYTES..][..BLOCK_BYTES].fill(0);
}

/// Generates values that often share a prefix, as successive saves of a server do.
fn saves() -> impl Strategy<Value = Vec<Contents>> {
    let value = || {
        (0..900_usize, vec(any::<u8>(), 0..20))
            .prop_map(|(common, end)| [vec![7; common], end].concat())
    };
    vec((value(), value()).prop_map(|(state, snapshot)| contents(&state, &snapshot)), 2..7)
}

proptest! {
    #![proptest_config(crate::tests::seeded())]

    #[test]
    fn a_file_gives_back_its_last_save(saves in saves()) {
        let last = saves[saves.len() - 1].clone();
        prop_assert_eq!(format::read(&file_of(&saves).0), Ok((OWNER, last)));
    }

    #[test]
    fn an_interrupted_save_leaves_the_one_before(saves in saves(), lost in vec(any::<Index>(), 1..4)) {
        let (mut file, places) = file_of(&saves);
        let last = places[places.len() - 2]..places[places.len() - 1];
        for block in lost {
            erase(&mut file, last.start + block.index(last.len()));
        }
        prop_assert_eq!(format::read(&file), Ok((OWNER, saves[saves.len() - 2].clone())));
    }

    #[test]
    fn a_lost_block_of_an_earlier_save_is_damage(saves in saves(), lost: Index) {
        let (mut file, places) = file_of(&saves);
        erase(&mut file, lost.index(places[places.len() - 2]));
        prop_assert!(format::read(&file).is_err());
    }

    #[test]
    fn any_changed_byte_is_damage(saves in saves(), at: Index, bits in 1..=255_u8) {
        let (mut file, places) = file_of(&saves);
        // Most of a file is spare, so leave out all but one of those blocks.
        file[at.index((places[places.len() - 1] + 1) * BLOCK_BYTES)] ^= bits;
        prop_assert!(matches!(format::read(&file), Err(Flaw::Checksum(_) | Flaw::NoHeader)));
    }

    #[test]
    fn a_shorter_file_is_damage(saves in saves(), length: Index) {
        let (file, _) = file_of(&saves);
        prop_assert!(format::read(&file[..length.index(file.len())]).is_err());
    }

    #[test]
    fn a_save_with_impossible_lengths_changes_nothing(lengths: [u64; 4], small in 0..4_usize) {
        let first = contents(b"state", b"");
        let (blocks, place) = format::new_file(OWNER, &first, 4);
        let mut file = bytes_of(blocks);
        let mut lengths = lengths.map(|length| length | 1 << 20);
        lengths[..small].fill(0);
        let block = bytes_of(format::seal(lengths.map(u64::to_le_bytes).as_flattened(), 2, place));
        file[place * BLOCK_BYTES..][..BLOCK_BYTES].copy_from_slice(&block);
        prop_assert_eq!(format::read(&file), Ok((OWNER, first)));
    }

    #[test]
    fn garbage_is_refused(garbage in vec(any::<u8>(), 1..1500), kept in 0..600_usize) {
        let (file, _) = file_of(&[Contents::default()]);
        prop_assert!(format::read(&[&file[..kept], &garbage].concat()).is_err());
    }
}

/// Never regenerate this fixture: every later release must read it.
#[test]
fn a_folder_of_format_1_opens() {
    let fixture = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures/format-1.data");
    let folder = tempfile::tempdir().expect("a folder");
    fs::copy(fixture, folder.path().join(DATA_FILE)).expect("the fixture");
    // It has three saves, and the first block of a fourth.
    let state = [&b"entry ".repeat(100)[..], b"term 3"].concat();
    assert_eq!(open(folder.path()).expect("it opens").contents, contents(&state, b"snapshot 2"));
}

#[test]
fn members_of_each_format_tell_a_lost_folder_from_its_replacement() {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
    for name in ["format-1.members", "format-2.members"] {
        let folder = tempfile::tempdir().expect("a folder");
        fs::copy(fixtures.join("format-1.data"), folder.path().join(DATA_FILE)).expect("a copy");
        fs::copy(fixtures.join(name), folder.path().join(MEMBERS_FILE)).expect("a copy");
        let mut opened = open(folder.path()).expect("it opens");
        assert_eq!(opened.members.check(1, u64::MAX), Ok(()), "{name}");
        assert!(opened.members.check(1, 7).is_err_and(|it| it.is_lost), "{name}");
        assert!(opened.declare_lost(u64::MAX).is_err(), "a folder in use is not lost");
    }
}

/// Never regenerate this fixture either.
#[test]
fn members_of_format_1_open_and_count_only_with_their_data() {
    let fixtures = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/fixtures");
    let folder = tempfile::tempdir().expect("a folder");
    fs::copy(fixtures.join("format-1.members"), folder.path().join(MEMBERS_FILE)).expect("a copy");
    assert_ne!(open(folder.path()).expect("it opens").members.own, u64::MAX, "it has no data");
    fs::copy(fixtures.join("format-1.data"), folder.path().join(DATA_FILE)).expect("a copy");
    let members = open(folder.path()).expect("it opens").members;
    assert!(members.own == u64::MAX && members.knows(0, 5) && members.knows(1, 7), "{members:?}");

    for (text, reason) in [
        ("", "is damaged"),
        (r#"{"format":3,"members":0}"#, "has format 3"),
        (r#"{"format":1,"members":{"own":1,"known":[[1],[],[]]}}"#, "does not belong to server 1"),
    ] {
        fs::write(folder.path().join(MEMBERS_FILE), text).expect("a file");
        let error = open(folder.path()).expect_err(reason).to_string();
        assert!(error.contains(reason), "{error}");
    }
}

#[test]
fn a_later_format_is_named() {
    let (mut file, _) = file_of(&[Contents::default()]);
    file[16] = 2;
    let header = bytes_of(format::seal(&file[..64], 0, 0));
    file[..BLOCK_BYTES].copy_from_slice(&header);
    assert_eq!(format::read(&file), Err(Flaw::Format(2)));
}

fn open(path: &Path) -> Result<Folder, DiskError> {
    Folder::open(path, OWNER, Addresses::Same)
}

fn on_disk(path: &Path) -> Contents {
    format::read(&fs::read(path.join(DATA_FILE)).expect("a file")).expect("no damage").1
}

#[test]
fn each_save_is_in_the_file_when_it_returns() {
    let folder = tempfile::tempdir().expect("a folder");
    fs::write(folder.path().join(NEW_FILE), "left by a killed process").expect("a file");
    let mut disk = Disk::new(open(folder.path()).expect("a new folder")).expect("a disk");
    // The third of the large saves does not fit, and replaces the file.
    let large = |byte| vec![byte; SPARE_BLOCKS * BLOCK_BYTES * 2 / 5];
    let snapshots = [vec![], large(1), large(2), large(3), large(3), vec![]];
    for (number, snapshot) in snapshots.iter().enumerate() {
        let state = format!("state {number}");
        disk.save(&Tail::whole(state.as_bytes()), Some(snapshot)).expect("a save");
        assert!(on_disk(folder.path()) == contents(state.as_bytes(), snapshot), "save {number}");
    }
    drop(disk);
    assert_eq!(open(folder.path()).expect("it is free").contents, contents(b"state 5", b""));
}

#[test]
fn a_save_without_a_snapshot_keeps_the_one_before() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut disk = Disk::new(open(folder.path()).expect("a new folder")).expect("a disk");
    disk.save(&Tail::whole(b"first"), Some(b"snapshot")).expect("a save");
    disk.save(&Tail::whole(b"second"), None).expect("a save");
    assert_eq!(on_disk(folder.path()), contents(b"second", b"snapshot"));
}

#[test]
fn a_tail_replaces_only_the_end_of_the_raft_state() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut disk = Disk::new(open(folder.path()).expect("a new folder")).expect("a disk");
    for (offset, tail, state) in
        [(0, "abc", "abc"), (3, "d", "abcd"), (1, "bx", "abx"), (2, "", "ab")]
    {
        disk.save(&Tail { offset, bytes: tail.into() }, None).expect("a save");
        assert_eq!(on_disk(folder.path()), contents(state.as_bytes(), b""));
    }
}

#[test]
fn a_save_that_fails_keeps_the_one_before() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut disk = Disk::new(open(folder.path()).expect("a new folder")).expect("a disk");
    disk.save(&Tail::whole(b"old"), None).expect("a save");
    fs::create_dir(folder.path().join(NEW_FILE)).expect("an obstacle");
    let failed = disk.save(&Tail::whole(b"new"), Some(&vec![1; 2 * SPARE_BLOCKS * BLOCK_BYTES]));
    assert!(matches!(failed, Err(DiskError::Write { .. })), "{failed:?}");
    assert_eq!(on_disk(folder.path()), contents(b"old", b""));
}
