//! A fake class on Canvas: the download of its submissions, its gradebook export, and its grades.

use crate::shell::Shell;

/// The names of the students' results. Each ends with the student's ID.
pub(crate) const ANN: &str = "ann_4101";
pub(crate) const BOB: &str = "bob_4102";

/// Writes `download.zip`. Each upload is a student's name, and the path of a `.tar.gz`.
pub(crate) fn download(course: &Shell, uploads: &[(&str, &str)]) {
    let mut script = "rm -rf download download.zip && mkdir download\n".to_owned();
    for (student, archive) in uploads {
        script.push_str(&format!("cp {archive} download/{student}_900001_lab.tar.gz\n"));
    }
    course.run(script + "zip -qj download.zip download/*").succeeds();
}

/// An export with a column for each of these deadlines. Bob is some days late.
pub(crate) fn export(deadlines: &[&str], days_late: u32) -> String {
    let column = |(number, part): (u32, &&str)| format!(",Lab {part} ({number})");
    let columns: String = (3301..).zip(deadlines).map(column).collect();
    let cells = ",".repeat(deadlines.len());
    format!(
        "Student,ID,SIS Login ID,Section{columns},days_late\n\
         Ann,4101,ann,DS{cells},\nBob,4102,bob,DS{cells},{days_late}\n"
    )
}

/// The cell of `student` in the `scores.csv` of a folder.
#[track_caller]
pub(crate) fn score(course: &Shell, folder: &str, student: &str, column: &str) -> String {
    let text = course.read(&format!("{folder}/scores.csv"));
    let mut table = csv::Reader::from_reader(text.as_bytes());
    let place = table.headers().expect("headings").iter().position(|it| it == column);
    let row = table.records().flatten().find(|row| &row[0] == student);
    match (row, place) {
        (Some(row), Some(place)) => row[place].to_owned(),
        _ => panic!("there is no `{column}` of {student} in\n{text}"),
    }
}
