//! Linearizability by its definition: tries every order of every choice of operations.

use lab_history::{Action, KvInput, Operation};

/// One copy of the service. It has all keys, so that the tests also check that the checker may treat
/// each key alone.
#[derive(Clone, Default)]
struct Kv(std::collections::BTreeMap<String, String>);

impl Kv {
    /// Applies an operation, and returns whether the answer is the one that the client got.
    fn does(&mut self, input: &KvInput, output: Option<&String>) -> bool {
        let KvInput { key, action } = input;
        match action {
            Action::Get => {
                let value = self.0.get(key).cloned().unwrap_or_default();
                output.is_none_or(|output| *output == value)
            }
            Action::Put(value) => {
                self.0.insert(key.clone(), value.clone());
                true
            }
            Action::Append(value) => {
                self.0.entry(key.clone()).or_default().push_str(value);
                true
            }
        }
    }
}

/// Whether there is an order that explains the operations.
pub(crate) fn linearizable(operations: &[Operation]) -> bool {
    fits(operations, &mut vec![false; operations.len()], &Kv::default())
}

fn fits(operations: &[Operation], done: &mut Vec<bool>, copy: &Kv) -> bool {
    let waiting = |done: &[bool], operation: usize| {
        !done[operation] && operations[operation].returned.is_some()
    };
    if (0..operations.len()).all(|operation| !waiting(done, operation)) {
        return true;
    }
    (0..operations.len()).any(|number| {
        let operation = &operations[number];
        let too_early = (0..operations.len()).any(|other| {
            let returned = operations[other].returned;
            waiting(done, other) && returned.is_some_and(|returned| returned < operation.call)
        });
        if done[number] || too_early {
            return false;
        }
        let mut copy = copy.clone();
        let output = operation.returned.and(operation.output.as_ref());
        if !copy.does(&operation.input, output) {
            return false;
        }
        done[number] = true;
        let fits = fits(operations, done, &copy);
        done[number] = false;
        fits
    })
}
