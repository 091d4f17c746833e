//! The mapping without a run, and its file. `tests/it/fields.rs` tests the inference from behaviour.

use super::*;
use crate::build::FieldKind::{Boolean, Integer, Interface, List};
use crate::build::{Field, Method};

fn methods() -> Vec<Method> {
    let fields = [
        ("args.Term", Integer),
        ("args.Before", Integer),
        ("args.PervLogTerm", Integer),
        ("args.LeaderCommit", Integer),
        ("args.Batch", List),
        ("args.Batch.Epoch", Integer),
        ("args.Batch.Op", Interface),
        ("reply.Term", Integer),
        ("reply.Bad", Boolean),
    ];
    let fields = fields.map(|(path, kind)| Field { path: path.to_owned(), kind }).to_vec();
    vec![Method {
        service: "Raft".into(),
        name: "AppendEntries".into(),
        fields,
        ..Method::default()
    }]
}

fn corrected(text: &str) -> Result<String, String> {
    let mut mapping = infer(&methods(), &Observations::default());
    mapping.correct(text, &methods())?;
    Ok(mapping.in_lines().concat().replace('"', ""))
}

#[test]
fn without_evidence_only_types_and_typos_count() {
    let expected = "[AppendEntries] prev_log_term = PervLogTerm, entries = Batch, entry_command = Batch.Op, \
        not found: prev_log_index, entry_term, success";
    assert_eq!(corrected("").as_deref(), Ok(expected));
}

#[test]
fn a_file_of_format_1_opens() {
    let expected = "[AppendEntries] prev_log_index = Before+1, prev_log_term = PervLogTerm, entries = Batch, \
        entry_term = Batch.Epoch, entry_command = Batch.Op, success = !Bad, not found: leader_commit";
    let text = include_str!("../../tests/fixtures/fields-format-1.toml");
    for text in [text.to_owned(), format!("\u{feff}{}", text.replace('\n', "\r\n"))] {
        assert_eq!(corrected(&text).as_deref(), Ok(expected));
    }
}

#[test]
fn a_wrong_file_is_refused_with_the_cause() {
    for (text, cause) in [
        ("format = 2", "it has format 2"),
        ("[AppendArgs]", "the sections can be [AppendEntries]"),
        ("AppendEntries.previous = 'Before'", "unknown variant `previous`"),
        ("AppendEntries.success = 'Term'", "of the right type are: Bad"),
        ("AppendEntries.term = 'Term + 1'", "only an index"),
        ("AppendEntries.term = '!Term'", "only a boolean"),
        ("AppendEntries.vote_granted = 'Bad'", "another kind of message"),
        ("AppendEntries = { term = 'Before', leader_id = 'Before' }", "the same field"),
    ] {
        let error = corrected(text).expect_err(text);
        assert!(error.contains(cause), "{text}: {error}");
    }
}
