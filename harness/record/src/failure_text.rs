//! The part of a failure's text that both the battery and the grader read.

/// The label of the lines that name the guessed rules.
pub const GUESSES_LABEL: &str = "look at";

/// The rule that the text of a failure names as its likeliest guess.
///
/// ```
/// let text = "2C::figure8 FAIL  a symptom\nlook at C1 one rule\n        C2 another";
/// assert_eq!(lab_record::first_guess(text), Some("C1"));
/// assert_eq!(lab_record::first_guess("2C::figure8 FAIL  a symptom"), None);
/// ```
pub fn first_guess(text: &str) -> Option<&str> {
    let guesses = text.lines().rev().find_map(|line| line.strip_prefix(GUESSES_LABEL))?;
    guesses.split_whitespace().next()
}
