//! A parameter of the simulation: a size, a rate or a duration that the seed draws once in a trial.
//!
//! To shrink a failure, the runner can move a parameter back towards its ordinary value.

use std::collections::BTreeMap;

use lab_report::Parameter;

/// A parameter that the seed draws.
#[derive(Debug)]
pub struct Dimension {
    /// The parameter's name, as the table on the page of its lab gives it.
    pub name: &'static str,
    /// The possible values, each with its weight in the draw. The ordinary value comes first. A
    /// value's position in this list is its *level*.
    pub values: &'static [(u64, u32)],
    /// Describes a value, in a phrase that can follow "with".
    pub words: fn(u64) -> String,
}

impl Dimension {
    fn describe_level(&self, level: usize) -> String {
        (self.words)(self.values[level].0)
    }
}

/// The runner's choice for a parameter in one trial. It overrides the drawn level.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Choice {
    /// An index into [`Dimension::values`].
    pub level: usize,
    /// Whether the same trial is known to pass with the ordinary value.
    pub is_needed: bool,
    /// A value between two levels. It replaces the value of `level` in the search for a threshold.
    pub value: Option<u64>,
    /// The values between which the same trial begins to fail, if they are known.
    pub threshold: Option<Threshold>,
}

/// Two values of a parameter. A limit in the submission may lie between them.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Threshold {
    /// The trial passes with this value.
    pub passes: u64,
    /// The trial fails with this larger value.
    pub fails: u64,
}

/// The choices of a trial, by the names of their parameters.
pub type Choices = BTreeMap<&'static str, Choice>;

/// The parameters of one trial.
#[derive(Clone, Default)]
pub struct Drawn {
    pub(crate) choices: Choices,
    /// The parameters that the trial has used so far, each with its level.
    pub used: Vec<(&'static Dimension, usize)>,
    /// The unusual values that the scenario has drawn itself. Shrinking leaves them as they are.
    pub(super) fixed: Vec<Parameter>,
}

impl Drawn {
    /// The parameters that are not ordinary.
    pub fn unusual(&self) -> Vec<Parameter> {
        let mut parameters = self.fixed.clone();
        for (dimension, level) in self.used.iter().filter(|(_, level)| *level > 0) {
            parameters.push(Parameter {
                name: dimension.name.to_owned(),
                value: self.value(dimension, *level),
                is_needed: self.choices.get(dimension.name).is_some_and(|it| it.is_needed),
            });
        }
        parameters
    }

    /// One line for each parameter that is not ordinary, and one for its threshold.
    pub fn describe(&self) -> Vec<String> {
        let mut lines = Vec::new();
        for (dimension, level) in self.used.iter().filter(|(_, level)| *level > 0) {
            let drawn = dimension.describe_level(*level);
            let ordinary = dimension.describe_level(0);
            let choice = self.choices.get(dimension.name).copied().unwrap_or_default();
            lines.push(if choice.is_needed {
                format!("only with {drawn}: the same run passes with {ordinary}")
            } else {
                format!("this run has {drawn}")
            });
            if let Some(Threshold { passes, fails }) = choice.threshold {
                let [passes, fails] = [passes, fails].map(dimension.words);
                lines.push(format!("it also passes with {passes}, but fails with {fails}"));
            }
        }
        lines
    }

    pub(super) fn value(&self, dimension: &Dimension, level: usize) -> u64 {
        let chosen = self.choices.get(dimension.name).and_then(|choice| choice.value);
        chosen.unwrap_or(dimension.values[level].0)
    }
}
