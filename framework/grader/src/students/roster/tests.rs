//! Rosters as people save them, and exports as learning platforms write them.

use std::path::Path;

use super::{Candidate, Roster};
use crate::students::identity::Match;
use crate::students::intake::Upload;
use crate::students::lms::{Lateness, Lms};

fn parse(bytes: impl Into<Vec<u8>>) -> Result<Roster, String> {
    Roster::parse(Path::new("roster.csv"), bytes.into()).map_err(|error| error.to_string())
}

fn utf_16(text: &str) -> Vec<u8> {
    format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect()
}

/// Matches `uploads` to the rows of `roster`. Each upload is given as its sender and its person.
fn matches(roster: &str, lms: Lms, uploads: &[(&str, &str)]) -> Vec<Match> {
    let candidate = |(sender, person): &(&str, &str)| {
        let sender = (*sender).to_owned();
        let person = (*person).to_owned();
        let upload = Upload { lms, file: sender.clone(), sender, person, ..Upload::default() };
        Candidate {
            files: vec![upload.file.clone()],
            name: upload.label(),
            upload,
            is_named: false,
        }
    };
    let candidates: Vec<Candidate> = uploads.iter().map(candidate).collect();
    parse(roster).expect("a roster").matches(&candidates)
}

#[test]
fn a_roster_means_the_same_in_every_form() {
    let clean = "file,name,days_late\nann.zip,\"Quill, Zoë\",0\nbob.zip,Bob,1.5\n";
    let meaning = |bytes: Vec<u8>| {
        let members = parse(bytes).expect("a roster").members.into_iter();
        members.map(|it| (it.file, it.cells[0].value.clone(), it.lateness)).collect::<Vec<_>>()
    };
    let expected = [
        ("ann.zip".to_owned(), "Quill, Zoë".to_owned(), Lateness::Days(0)),
        ("bob.zip".to_owned(), "Bob".to_owned(), Lateness::Days(2)),
    ];
    for form in [
        clean.into(),
        format!("Roster, autumn\n,,\n{clean}").into(),
        format!("sep=,\r\n{clean}").into(),
        format!("```\n{clean}Total,,3\n```\n").into(),
        "name,days_late,file\n\"Quill, Zoë\",0,ann.zip\nBob,2,bob.zip\n".into(),
        clean.replace('\n', "\r").into(),
        clean.trim_end().into(),
        clean.replace(",\"", ", \"").into(),
        "\u{feff}File;Name;Days late\r\nann.zip;Quill, Zoë;0\r\nbob.zip;Bob;1,5\r\n".into(),
        utf_16("file\tname\tdays_late\nann.zip\tQuill, Zoë\t0\nbob.zip\tBob\t2\n"),
        clean.chars().map(|symbol| symbol as u8).collect(),
    ] {
        assert_eq!(meaning(form.clone()), expected, "{}", String::from_utf8_lossy(&form));
    }
}

#[test]
fn a_line_that_makes_no_sense_is_named() {
    for (roster, fact) in [
        ("", ":1  it is empty"),
        ("PK\x03\x04", ":1  it is not text"),
        ("file,days_late\nann,two\n", ":2  `two` is not a number of days"),
        ("file,id\r\n\r\nann,1\r\nann,1\r\n", ":4  `ann` is in it twice, first in line 3"),
        ("file,days_late\nann,1\nann,2\n", ":3  `ann` is in it twice"),
        ("file,name\nann,Ann \"Annie\nbob,Bob\n", ":2  a quote begins here"),
        ("file,name\nann,\"A\nB\"\nbob,\"Bob\ncyd,\"Cyd\"\n", ":4  a quote begins here"),
        ("file,name\nann,\"Ann\nbob,\"Bob\n", ":2  a quote begins here"),
        ("file,name\nann,Ann\nbob,\"Bob", ":3  a quote begins here"),
        ("file,name,days_late\nann,Quill,1,0\n", ":2  it has more cells"),
    ] {
        let message = parse(roster).expect_err(roster);
        assert!(message.contains(fact), "{message}");
    }
}

#[test]
fn a_file_is_found_in_any_spelling_unless_two_fit() {
    let roster = "file,Matr.-Nr.\nZoë.zip,1\nANN.zip,2\nwen,3\nbo.zip,4\nbo.zip,5\ndan.zip,6\n";
    let files = ["Zoe\u{308}.zip", "ann.zip", "wen.zip", "wen.tar", "bo.zip"].map(|it| (it, ""));
    let sure = Match::Sure;
    let doubtful = Match::Suggested(vec![2, 3]);
    let expected = [sure(0), sure(1), doubtful, sure(4), sure(4), Match::None];
    assert_eq!(matches(roster, Lms::None, &files), expected);
}

#[test]
fn two_students_with_one_name_are_not_guessed() {
    let head = "OrgDefinedId,Last Name,First Name,file,End-of-Line Indicator";
    let uploads = [("51001", "Wen Lio"), ("51002", "Wen Lio")];
    let found = |file: &str| {
        let roster = format!("{head}\n#1,Lio,Wen,{file},#\n#2,Lio,Wen,,#\n");
        matches(&roster, Lms::Brightspace, &uploads)
    };
    assert_eq!(found(""), [Match::Suggested(vec![0, 1]), Match::Suggested(vec![0, 1])]);
    assert_eq!(found("51002"), [Match::Sure(1), Match::Sure(0)]);
}

#[test]
fn the_number_of_a_moodle_group_is_not_taken_for_a_participant() {
    let roster = "Identifier,Full name,Group,Grade,Maximum Grade\nParticipant 7,Ada,Team 1,,15\n\
                  Participant 8,Bo,Team 2,,15\nParticipant 9,Cyd,Team 2,,15\n";
    let expected = [Match::None, Match::Sure(0), Match::Sure(0)];
    assert_eq!(matches(roster, Lms::Moodle, &[("7", "Team 2")]), expected);
    let other_assignment = [Match::None, Match::Suggested(vec![0]), Match::None];
    assert_eq!(matches(roster, Lms::Moodle, &[("7", "Bo")]), other_assignment);
}

#[test]
fn an_export_says_how_late_a_student_is() {
    let moodle = "Identifier,Status,Grade,Maximum Grade,Last modified (submission)\n\
                  Participant 1,Submitted for grading,,1,-\n\
                  Participant 2,Submitted for grading - 1 day 2 hours late - Graded,,1\n";
    let gradescope =
        "SID,Total Score,Submission ID,Lateness (H:M:S)\n1,,5,00:00:00\n2,,6,24:00:01\n";
    for export in [moodle, gradescope] {
        let days: Vec<_> =
            parse(export).expect(export).members.iter().map(|it| it.lateness.days()).collect();
        assert_eq!(days, [Some(0), Some(2)], "{export}");
    }
}

#[test]
fn names_that_are_only_alike_prove_nothing() {
    let sure = Match::Sure(0);
    let suggested = Match::Suggested(vec![0]);
    let none = Match::None;
    let moodle = "Identifier,Full name,Group,Grade,Maximum Grade\nParticipant 1,Ada,T1-12,,15\n\
                  Participant 2,Bo,T11-2,,15\nParticipant 3,Cyd,A_1: B,,15\n";
    for (upload, expected) in [
        (("2", "T1-12"), [&sure, &none, &none]),
        (("9", "T1.12"), [&suggested, &suggested, &none]),
        (("9", "A 1 B"), [&none, &none, &sure]),
        (("2", "T11-2-Bo"), [&none, &sure, &none]),
    ] {
        assert_eq!(
            matches(moodle, Lms::Moodle, &[upload]),
            expected.map(Match::clone),
            "{upload:?}"
        );
    }
    let teams = "Student,ID,SIS Login ID,team\nA,11,a,T1-12\nB,12,b,T11-2\nC,13,c,t1-12\n";
    assert_eq!(matches(teams, Lms::Canvas, &[("11", "t112")]), [sure.clone(), none, sure]);
    for (roster, lms, upload) in [
        ("OrgDefinedId,Last Name,First Name\n#1,Lee,Ann A\n", Lms::Brightspace, ("5", "Anna Lee")),
        ("Last Name,First Name,Username\nBerg,B,berg\n", Lms::Blackboard, ("van_berg", "van_berg")),
        (
            "OrgDefinedId,Last Name,First Name\n#1,Öström,Bo\n",
            Lms::Brightspace,
            ("5", "Bobbie Ostrom"),
        ),
        ("file,id\nt1-12.zip,1\n", Lms::None, ("t11-2.zip", "")),
        ("file,id\na&b.zip,1\n", Lms::None, ("a b.zip", "")),
    ] {
        assert_eq!(matches(roster, lms, &[upload]), std::slice::from_ref(&suggested), "{roster}");
    }
}

fn import(roster: &Roster) -> String {
    let form = roster.layout.import.as_ref().expect("an export");
    let column = roster.column_for(&["2A"]).expect("a column");
    let (_, bytes) =
        roster.import_file(form, &[column], &[(&roster.members[0], vec!["7.5".into()])]);
    String::from_utf8(bytes).expect("text").replace("\r\n", "\n")
}

#[test]
fn a_worksheet_of_moodle_is_read_in_any_language() {
    let date = "\"Montag, 2. November 2026, 21:10\"";
    let german = format!(
        "ID,Vollständiger Name,E-Mail-Adresse,Abteilung,Status,Gruppe,Bewertung,Bestwertung,Änderbar,Abgabe,Bewertet,Feedback\n\
         Teilnehmer/in7,Ada Quill,a@example.org,CS - MSc,Abgegeben - 1 Tag 2 Stunden zu spät,G1,,\"15,00\",Ja,{date},-,gut\n\
         Teilnehmer/in8,Bo,b@example.org,,Keine Abgabe - überfällig seit: 3 Tage,G2,,\"15,00\",Ja,-,-,\n\
         Teilnehmer/in9,Cyd,c@example.org,,Abgegeben,G1,\"7,50\",\"15,00\",Ja,{date},{date},\n"
    );
    let roster = parse(german.clone()).expect("a worksheet");
    let lateness: Vec<Lateness> = roster.members.iter().map(|member| member.lateness).collect();
    assert_eq!(lateness[0].days(), Some(2));
    assert_eq!(lateness[1..], [Lateness::NoUpload, Lateness::Days(0)]);
    let expected = "ID,Vollständiger Name,E-Mail-Adresse,Bewertung,Bewertet\n\
                    Teilnehmer/in7,Ada Quill,a@example.org,7.5,-\n";
    assert_eq!(import(&roster), expected);
    assert_eq!(
        matches(&german, Lms::Moodle, &[("8", "G1")]),
        [Match::Sure(0), Match::None, Match::Sure(0)]
    );

    let blind = "識別子,状態,評点,最大評点,変更,提出日時,評定日時\n参加者7,提出済み - 2 日 遅く,,15.00,Yes,2026年11月2日 21:10,-\n";
    let roster = parse(blind).expect("a worksheet");
    assert_eq!((roster.lms, roster.members[0].lateness), (Lms::Moodle, Lateness::Unreadable));
    assert_eq!(matches(blind, Lms::Moodle, &[("7", "参加者")]), [Match::Sure(0)]);
    let own = "Abgabe,Punkte,Maximum\nteam1,,15\nteam2,,15\n";
    assert_eq!(parse(own).expect("a table").lms, Lms::None);
}

#[test]
fn an_import_has_only_the_columns_that_identify_a_student_and_ours() {
    for (export, expected) in [
        (
            "LastName;FirstName;ID;SIS Login ID;Section;Notes;Quiz (1);Lab 2A (2);Current Score;days_late\n\
             ;;;;;;;Manual Posting;;\n    Points Possible;;;;;;5,00;15,00;(read only);\n\
             =Quill;Ada;41;=2+2;DS;shy;4;;80;1\nOstrom;Bo;42;bo;DS;;3;;60;\n",
            "LastName,FirstName,ID,SIS Login ID,Section,Lab 2A (2)\n    Points Possible,,,,,15.00\n\
             '=Quill,Ada,41,'=2+2,DS,7.5\n",
        ),
        (
            "Identifier,Full name,Status,Grade,Maximum grade,Last modified (grade),Feedback comments\n\
             Participant 7,Ada,Submitted,,15,-,well done\n",
            "Identifier,Full name,Grade,Last modified (grade)\nParticipant 7,Ada,7.5,-\n",
        ),
        (
            "Nachname,Vorname,Benutzername,Zugriff,Quiz |1,Lab 2A [Punkte: 15] |2\nQuill,Ada,aq,-,4,\n",
            "\"Nachname\",\"Vorname\",\"Benutzername\",\"Lab 2A [Punkte: 15] |2\"\n\"Quill\",\"Ada\",\"aq\",\"7.5\"\n",
        ),
        (
            "OrgDefinedId,Username,Last Name,Email,Quiz Points Grade,Lab 2A Points Grade,End-of-Line Indicator\n\
             #1,#aq,Quill,a@example.org,4,,#\n",
            "OrgDefinedId,Username,Lab 2A Points Grade,End-of-Line Indicator\n#1,#aq,7.5,#\n",
        ),
    ] {
        assert_eq!(import(&parse(export).expect(export)), expected);
    }
}

#[test]
fn a_column_is_found_by_whole_words_and_again_after_it_was_renamed() {
    let roster = parse("Student,ID,Quiz 12A (1),Lab2b (2),Lab 1 (3),Lab 10 (4)\nAda,41\n")
        .expect("an export");
    let title = |found: Result<&crate::students::lms::GradeColumn, String>| {
        found.ok().map(|it| it.title.clone())
    };
    assert_eq!(title(roster.column_for(&["2A"])), None);
    assert_eq!(title(roster.column_named("2A")), None);
    assert_eq!(title(roster.column_for(&["2B"])).as_deref(), Some("Lab2b"));
    assert_eq!(title(roster.column_named("quiz")).as_deref(), Some("Quiz 12A"));
    assert_eq!(title(roster.column_as_before("Elections (3)")).as_deref(), Some("Lab 1"));
    assert_eq!(title(roster.column_as_before("Lab 1 (9)")), None, "another assignment");
}
