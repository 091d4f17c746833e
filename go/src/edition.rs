//! The names of the labs in each year of MIT's course.

/// The year.
#[derive(Clone, Copy)]
pub(crate) struct Edition(pub(crate) u32);

/// The folders of the labs that the battery cannot run in Go.
const UNTESTED: [&str; 8] =
    ["mr", "kvsrv", "kvsrv1", "kvraft1", "shardmaster", "shardctrler", "shardkv", "shardkv1"];

impl Edition {
    /// Since 2025, the service has versioned puts, and no `Append`.
    pub(crate) fn has_our_service(self) -> bool {
        self.0 < 2025
    }

    /// The edition's name for one of our parts, if it has that part.
    pub(crate) fn name_of(self, part: &str) -> Option<String> {
        match (self.0, part.split_at_checked(1)?) {
            (_, (_, "X" | "R")) | (..=2020, ("2", "D")) | (2025.., ("3", _)) => None,
            (..=2023, _) => Some(part.to_owned()),
            (_, ("2", letter)) => Some(format!("3{letter}")),
            (_, (_, letter)) => Some(format!("4{letter}")),
        }
    }

    /// For example `2C (your 3C)`.
    pub(crate) fn both_names(self, part: &str) -> String {
        match self.name_of(part) {
            Some(own) if own != part => format!("{part} (your {own})"),
            _ => part.to_owned(),
        }
    }
}

pub(crate) fn untested_labs(folders: &[String]) -> Vec<&'static str> {
    UNTESTED.into_iter().filter(|lab| folders.iter().any(|it| it == lab)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_has_two_names_only_if_they_differ() {
        let names = |year| ["2D", "2X", "3A"].map(|part| Edition(year).both_names(part));
        assert_eq!(names(2023), ["2D", "2X", "3A"]);
        assert_eq!(names(2024), ["2D (your 3D)", "2X", "3A (your 4A)"]);
        assert_eq!(names(2026), ["2D (your 3D)", "2X", "3A"]);
    }
}
