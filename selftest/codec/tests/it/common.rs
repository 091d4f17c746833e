//! Types and random values that several tests of the codec use.

use std::collections::BTreeMap;

use proptest::collection::{btree_map, vec};
use proptest::option;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Entry {
    pub term: u64,
    pub command: Vec<u8>,
}

/// Has a field for each shape that a message or a saved state may have.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Everything {
    numbers: (u8, u16, u32, u64, usize),
    unit: Unit,
    signed: (i8, i16, i32, i64, isize),
    floats: (f32, f64),
    others: (bool, char, String, ()),
    pub vote: Option<usize>,
    pub log: Vec<Entry>,
    small: (Vec<Newtype>, [u8; 3], Vec<Option<u8>>),
    store: BTreeMap<String, BTreeMap<i32, String>>,
    tree: Tree,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Unit;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Newtype(u8);

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum Tree {
    Leaf,
    Number(i64),
    Pair(Box<Tree>, u8),
    Named { left: Option<Box<Tree>>, right: Vec<Tree> },
}

/// The same cases in every run, and no file of failures.
pub fn seeded(cases: u32) -> ProptestConfig {
    ProptestConfig {
        cases,
        rng_seed: RngSeed::Fixed(1),
        failure_persistence: None,
        ..Default::default()
    }
}

/// Each width is equally likely, because each has its own encoding. A cast to a smaller type gives
/// all of that type's widths.
fn number() -> impl Strategy<Value = i64> {
    (any::<i64>(), 0..64).prop_map(|(bits, shift)| bits >> shift)
}

fn text() -> impl Strategy<Value = String> {
    vec(any::<char>(), 0..32).prop_map(String::from_iter)
}

fn tree() -> impl Strategy<Value = Tree> {
    prop_oneof![Just(Tree::Leaf), number().prop_map(Tree::Number)].prop_recursive(
        5,
        16,
        3,
        |below| {
            let boxed = below.clone().prop_map(Box::new);
            prop_oneof![
                (boxed.clone(), any::<u8>()).prop_map(|(tree, byte)| Tree::Pair(tree, byte)),
                (option::of(boxed), vec(below, 0..3))
                    .prop_map(|(left, right)| Tree::Named { left, right }),
            ]
        },
    )
}

prop_compose! {
    fn entry()(term in number(), command in vec(any::<u8>(), 0..300)) -> Entry {
        Entry { term: term as u64, command }
    }
}

prop_compose! {
    pub fn everything()(
        [a, b, c, d, e] in [number(), number(), number(), number(), number()],
        // These are never NaN, which does not equal itself.
        floats in (any::<f32>(), any::<f64>()),
        others in (any::<bool>(), any::<char>(), text(), Just(())),
        vote in option::of(number()),
        log in vec(entry(), 0..20),
        small in (vec(any::<u8>().prop_map(Newtype), 0..3), any::<[u8; 3]>(), any::<Vec<Option<u8>>>()),
        store in btree_map(text(), btree_map(any::<i32>(), text(), 0..3), 0..3),
        tree in tree(),
    ) -> Everything {
        Everything {
            numbers: (a as u8, b as u16, c as u32, d as u64, e as usize),
            unit: Unit,
            signed: (a as i8, b as i16, c as i32, d, e as isize),
            floats,
            others,
            vote: vote.map(|vote| vote as usize),
            log,
            small,
            store,
            tree,
        }
    }
}
