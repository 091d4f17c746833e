//! Extracts what a picture claims about each server, so that the audit of reports can check it.

use lab_picture::Kind;
use lab_record::VariableChange;
use lab_trace::Trace;

use crate::timeline::draw;

/// The limit keeps the labels small enough for a record.
const LABELS_MAX: usize = 2_000;

/// The last labels and roles in the picture of `trace`.
pub fn labels(trace: &Trace) -> Vec<VariableChange> {
    let names: Vec<_> = trace.groups.iter().flat_map(|members| &members.names).collect();
    let mut labels = Vec::new();
    for event in draw(trace, None, None).events {
        let Some(&server) = names.get(event.lane) else { continue };
        let label =
            matches!(event.kind, Kind::Step | Kind::Fault).then_some(("label", event.words));
        let role = event.now.role.map(|role| ("role", format!("{role:?}")));
        for (name, value) in label.into_iter().chain(role) {
            labels.push(VariableChange {
                at_us: event.at,
                server: server.clone(),
                name: name.to_owned(),
                value,
            });
        }
    }
    labels.split_off(labels.len().saturating_sub(LABELS_MAX))
}
