//! The published figures: their data, and the pages that show them.

mod data;
mod pages;

pub(crate) use data::{Figures, Measurement, Published, Table, share};
