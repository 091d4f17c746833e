//! Tests of the inference without a probe, and of the mapping file. `tests/it/fields.rs` tests the
//! inference from behaviour.

use super::*;
use crate::build::FieldKind::{Boolean, Integer, Interface, List, Text};
use crate::build::{Code, CodeValue, Field, Method};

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
    let field = |(path, kind): (&str, _)| Field { path: path.to_owned(), kind, codes: Vec::new() };
    let mut fields = fields.map(field).to_vec();
    let code = |name: &str| Code {
        name: name.to_owned(),
        value: CodeValue::Text(name.to_lowercase()),
        tests: Vec::new(),
    };
    fields.push(Field { codes: vec![code("OK"), code("Stale")], ..field(("reply.Err", Text)) });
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
        not found: prev_log_index (perhaps Before), entry_term (perhaps Batch.Epoch), success (perhaps Bad or Err)";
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
fn an_error_quotes_only_the_ends_of_a_long_line() {
    for (depth, is_shortened) in [(100, false), (100_000, true)] {
        let text = format!("a = {}{}", "[".repeat(depth), "]".repeat(depth));
        let error = corrected(&text).expect_err("it nests too deep");
        assert_eq!((error.len() < 2000, error.contains("...")), (true, is_shortened), "{error}");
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
        ("AppendEntries.success = 'Err == Fine'", "the known ones are: OK, Stale"),
        ("AppendEntries.success = 'Err == 1'", "the known ones are: OK, Stale"),
        ("AppendEntries.success = 'Code == OK'", "of the reply are: Term, Err"),
        ("AppendEntries.success = 'Err = OK'", "write `Field == A`"),
        ("AppendEntries.success = 'Err == OK || Term == 1'", "write `Field == A`"),
        ("AppendEntries.success = '(Err == OK)'", "write `Field == A`"),
        ("AppendEntries.success = 'Err != OK || Err != Stale'", "write `Field == A`"),
        ("AppendEntries.success = 'Err'", "compare a status code"),
        ("AppendEntries.term = 'Term == 1'", "only success and"),
        ("AppendEntries.term = '!Term'", "only a boolean"),
        ("AppendEntries.vote_granted = 'Bad'", "another kind of message"),
        ("AppendEntries = { term = 'Before', leader_id = 'Before' }", "the same field"),
    ] {
        let error = corrected(text).expect_err(text);
        assert!(error.contains(cause), "{text}: {error}");
    }
}

#[test]
fn a_comparison_is_printed_as_it_can_be_written() {
    for line in [
        r#"success = "Err == OK""#,
        r#"success = "Err != Stale""#,
        r#"success = 'Err == OK || Err == "all right"'"#,
    ] {
        let mut mapping = infer(&methods(), &Observations::default());
        mapping.correct(&format!("AppendEntries.{line}"), &methods()).expect(line);
        assert!(mapping.in_lines().concat().contains(line), "{:?}", mapping.in_lines());
    }
}
