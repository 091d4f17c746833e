//! The real state of the servers, as their `Debug` text. This module knows no field by name.
//!
//! * `history` keeps the state after each line that may have changed it, as far as `budget` allows
//! * `syntax` splits a value into its parts, `difference` compares two, and `brief` shortens one
//! * `search` finds the section at which a state changed, over several replays
//! * `saved` reads the saves of code that shows no state

mod brief;
mod budget;
mod difference;
mod fields;
mod history;
mod saved;
mod search;
mod section;
mod syntax;

pub use brief::brief;
pub use budget::Selection;
pub use fields::Fields;
pub use history::{Path, State, StateHistory};
pub use search::{Search, Turn};
pub use section::{Section, Version};
pub use syntax::{Bracket, Compound, Item};
