//! Iterators over the parts of a [`Value`].

use crate::item::Item;
use crate::value::Value;

/// The fields of a struct. See [`Value::fields`].
#[derive(Clone, Debug)]
pub struct Fields<'a> {
    rest: &'a [u8],
    left: usize,
}

impl<'a> Fields<'a> {
    #[inline]
    pub(crate) fn of(mut rest: &'a [u8]) -> Option<Self> {
        let Item::Map(left) = Item::read(&mut rest)? else { return None };
        Some(Self { rest, left })
    }
}

impl<'a> Iterator for Fields<'a> {
    type Item = (&'a [u8], Value<'a>);

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        let left = self.left.checked_sub(1)?;
        let mut rest = self.rest;
        let Item::Str(name) = Item::read(&mut rest)? else { return None };
        let value = Value::next(&mut rest)?;
        *self = Self { rest, left };
        Some((name, value))
    }
}

/// The elements of a sequence. See [`Value::elements`].
#[derive(Clone, Debug)]
pub struct Elements<'a> {
    rest: &'a [u8],
    left: usize,
}

impl<'a> Elements<'a> {
    #[inline]
    pub(crate) fn of(mut rest: &'a [u8]) -> Option<Self> {
        let Item::Seq(left) = Item::read(&mut rest)? else { return None };
        Some(Self { rest, left })
    }
}

impl<'a> Iterator for Elements<'a> {
    type Item = Value<'a>;

    #[inline]
    fn next(&mut self) -> Option<Self::Item> {
        self.left = self.left.checked_sub(1)?;
        Value::next(&mut self.rest)
    }
}
