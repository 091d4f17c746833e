//! Types and random values that several tests of the codec use.

use std::collections::BTreeMap;

use rand::rngs::ChaCha8Rng;
use rand::{RngExt, SeedableRng};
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

/// Makes random values. The same seed gives the same values.
pub struct Dice(pub ChaCha8Rng);

/// Calls `check` with `count` seeds. The output of a failed test ends with the seed that failed.
pub fn with_seeds(count: u64, check: impl Fn(&mut Dice)) {
    for seed in 0..count {
        println!("seed {seed}");
        check(&mut Dice(ChaCha8Rng::seed_from_u64(seed)));
    }
}

impl Dice {
    /// Fewer than `limit` values from `make`.
    pub fn several<T>(&mut self, limit: usize, make: impl Fn(&mut Self) -> T) -> Vec<T> {
        (0..self.0.random_range(0..limit)).map(|_| make(self)).collect()
    }

    fn option<T>(&mut self, make: impl Fn(&mut Self) -> T) -> Option<T> {
        self.0.random::<bool>().then(|| make(self))
    }

    /// Each width is equally likely, because each has its own encoding. A cast to a smaller type
    /// gives all of that type's widths.
    fn number(&mut self) -> i64 {
        self.0.random::<i64>() >> self.0.random_range(0..64)
    }

    fn text(&mut self) -> String {
        self.several(32, |dice| dice.0.random::<char>()).into_iter().collect()
    }

    fn tree(&mut self, depth: u32) -> Tree {
        let below = |dice: &mut Self| dice.tree(depth - 1);
        match self.0.random_range(0..if depth == 0 { 2 } else { 4 }) {
            0 => Tree::Leaf,
            1 => Tree::Number(self.number()),
            2 => Tree::Pair(Box::new(below(self)), self.0.random()),
            _ => Tree::Named {
                left: self.option(below).map(Box::new),
                right: self.several(3, below),
            },
        }
    }

    pub fn everything(&mut self) -> Everything {
        let [a, b, c, d, e] = [(); 5].map(|()| self.number());
        let entry = |dice: &mut Self| Entry {
            term: dice.number() as u64,
            command: dice.several(300, |dice| dice.0.random()),
        };
        let map = |dice: &mut Self| {
            dice.several(3, |dice| (dice.number() as i32, dice.text())).into_iter().collect()
        };
        // NaN does not equal itself.
        let float = Some(f64::from_bits(self.0.random())).filter(|it| !it.is_nan()).unwrap_or(0.0);
        let narrow = Some(f32::from_bits(self.0.random())).filter(|it| !it.is_nan()).unwrap_or(0.0);
        Everything {
            numbers: (a as u8, b as u16, c as u32, d as u64, e as usize),
            unit: Unit,
            signed: (a as i8, b as i16, c as i32, d, e as isize),
            floats: (narrow, float),
            others: (self.0.random(), self.0.random(), self.text(), ()),
            vote: self.option(|dice| dice.number() as usize),
            log: self.several(20, entry),
            small: (
                self.several(3, |dice| Newtype(dice.0.random())),
                self.0.random(),
                self.several(100, |dice| dice.option(|dice| dice.0.random())),
            ),
            store: self.several(3, |dice| (dice.text(), map(dice))).into_iter().collect(),
            tree: self.tree(5),
        }
    }
}
