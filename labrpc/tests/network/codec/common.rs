//! Types and random values that several tests of the codec use.

use std::collections::BTreeMap;

use proptest::collection::{btree_map, vec};
use proptest::prelude::*;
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

fn tree() -> impl Strategy<Value = Tree> {
    let leaf = prop_oneof![Just(Tree::Leaf), any::<i64>().prop_map(Tree::Number)];
    leaf.prop_recursive(5, 20, 3, |tree| {
        let boxed = tree.clone().prop_map(Box::new);
        prop_oneof![
            (boxed.clone(), any::<u8>()).prop_map(|(tree, byte)| Tree::Pair(tree, byte)),
            (proptest::option::of(boxed), vec(tree, 0..3))
                .prop_map(|(left, right)| Tree::Named { left, right }),
        ]
    })
}

pub fn everything() -> impl Strategy<Value = Everything> {
    let entry = (any::<u64>(), vec(any::<u8>(), 0..300));
    let log = vec(entry.prop_map(|(term, command)| Entry { term, command }), 0..20);
    let small =
        (vec(any::<u8>().prop_map(Newtype), 0..3), any::<[u8; 3]>(), any::<Vec<Option<u8>>>());
    let store = btree_map(any::<String>(), btree_map(any::<i32>(), any::<String>(), 0..3), 0..3);
    let scalars = (any::<(u8, u16, u32, u64, usize)>(), any::<(i8, i16, i32, i64, isize)>());
    let others = (any::<(f32, f64)>(), any::<(bool, char, String, ())>(), any::<Option<usize>>());
    (scalars, others, log, small, store, tree()).prop_map(
        |((numbers, signed), (floats, others, vote), log, small, store, tree)| Everything {
            numbers,
            unit: Unit,
            signed,
            floats,
            others,
            vote,
            log,
            small,
            store,
            tree,
        },
    )
}
