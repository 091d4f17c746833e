//! Defines a majority.

/// The majority of a group with a given number of servers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Quorum {
    servers: usize,
}

impl Quorum {
    /// The quorum of a group with this many servers.
    pub fn new(servers: usize) -> Self {
        Self { servers }
    }

    /// The number of servers in the smallest majority.
    pub fn size(self) -> usize {
        self.servers / 2 + 1
    }

    /// Whether `count` servers are a majority.
    pub fn is_reached_by(self, count: usize) -> bool {
        self.size() <= count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_majority_is_more_than_half() {
        assert_eq!([1, 2, 3, 4, 5].map(|servers| Quorum::new(servers).size()), [1, 2, 2, 3, 3]);
        assert!(Quorum::new(4).is_reached_by(3), "three of four are a majority");
        assert!(!Quorum::new(4).is_reached_by(2), "half is no majority");
    }
}
