//! The IDs of the rules as a type, so that the compiler finds a misspelt one.

macro_rules! rule_ids {
    ($($id:ident)+) => {
        /// A rule of the student guide.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        #[allow(missing_docs, reason = "`lab_rules::RULES` has their texts")]
        pub enum RuleId {
            $($id),+
        }

        impl RuleId {
            const ALL: &[Self] = &[$(Self::$id),+];

            /// The ID as the guide writes it.
            pub fn as_str(self) -> &'static str {
                match self {
                    $(Self::$id => stringify!($id)),+
                }
            }
        }
    };
}

rule_ids! {
    V1 V2 V3 V4 V5 V6 V7
    D1 D2 D3 D4 D5
    L1 L2 L3 L4 L5 L6 L7
    S1 S2 S3 S4 S5
    E1 E2 E3 E4 E5 E6 E7 E8 E9 E10 E11 E12
    A1 A2 A3 A4 A5 A6 A7
    C1 C2 C3 C4 C5 C6 C7
    R1 R2 R3
    P1 P2 P3
    B1 B2 B3 B4
    N1 N2 N3 N4 N5 N6 N7 N8 N9 N10
    K1 K2 K3 K4 K5 K6 K7 K8 K9 K10 K11
    G1 G2 G3 G4 G5
    M1 M2 M3 M4 M5 M6 M7 M8 M9 M10 M11 M12 M13
    Q1 Q2 Q3 Q4
    T1 T2
    F1 F2 F3
    J1 J2 J3 J4 J5 J6 J7
}

impl RuleId {
    /// Parses a rule ID from a test or a violation. Returns `None` for an unknown one, since an
    /// instructor's test may name a rule that the guide lacks.
    pub(crate) fn parse(id: &str) -> Option<Self> {
        Self::ALL.iter().copied().find(|it| it.as_str() == id)
    }

    pub(crate) fn parse_all(ids: &[&str]) -> Vec<Self> {
        ids.iter().filter_map(|id| Self::parse(id)).collect()
    }

    /// The first of `ids`, which is the main rule of a test or a violation.
    pub(crate) fn first_of(ids: &[&str]) -> Option<Self> {
        Self::parse(ids.first()?)
    }

    pub(crate) fn is_among(self, ids: &[&str]) -> bool {
        ids.contains(&self.as_str())
    }

    /// The letter of its chapter in the guide.
    pub(crate) fn letter(self) -> &'static str {
        &self.as_str()[..1]
    }
}

/// The rule whose ID begins the message of a submission's assertion, if there is one.
pub(crate) fn rule_of_assertion(message: &str) -> Option<RuleId> {
    // `assert_eq!` puts its own text before the message.
    let own = message.strip_prefix("assertion `").and_then(|it| it.split_once("` failed: "));
    let (id, _) = own.map_or(message, |(_, own)| own).split_once(": ")?;
    RuleId::parse(id)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_rule_of_the_guide_has_an_id() {
        let typed: Vec<_> = RuleId::ALL.iter().map(|it| it.as_str()).collect();
        assert_eq!(typed, lab_rules::RULES.iter().map(|it| it.id).collect::<Vec<_>>());
    }
}
