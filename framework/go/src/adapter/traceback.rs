//! Reads the text that Go's runtime prints for a panic or a fatal error.

use crate::build::Description;

const FRAMES_MAX: usize = 8;
const MESSAGE_LINES_MAX: usize = 6;

pub(super) struct Traceback<'a> {
    /// The program's own output before the traceback.
    pub(super) earlier: &'a str,
    pub(super) message: String,
    /// The calls in the user's files, the innermost first: the function, and `file:line`.
    frames: Vec<(&'a str, String)>,
}

impl<'a> Traceback<'a> {
    pub(super) fn find(printed: &'a str, description: &Description) -> Option<Self> {
        let starts =
            ["panic: ", "fatal error: "].into_iter().flat_map(|it| printed.match_indices(it));
        // Take the last match that begins a line, which skips an indented second panic. If there is
        // none, the program has left a line unfinished, so take the first match.
        let start = starts.map(|(at, _)| at).max_by_key(|at| {
            let begins_line = *at == 0 || printed[..*at].ends_with('\n');
            (begins_line, if begins_line { *at } else { printed.len() - at })
        })?;
        let (earlier, report) = printed.split_at(start);
        let mut message: Vec<_> =
            report.lines().take_while(|it| !it.is_empty()).take(MESSAGE_LINES_MAX).collect();
        message.retain(|line| !line.starts_with("[signal "));
        if report.starts_with("fatal error: the program calls os.Exit") {
            message.extend(earlier.lines().last()); // the text of `log.Fatal`
        }
        let lines = report.split("\ngoroutine ").nth(1).unwrap_or_default().lines();
        let frame = |(call, place): (&'a str, &str)| {
            let (file, rest) = place.strip_prefix('\t')?.rsplit_once(':')?;
            let function = call.strip_suffix(')')?.rsplit_once('(')?.0.rsplit('/').next()?;
            Some((function, format!("{}:{}", description.own_file(file)?, rest.split(' ').next()?)))
        };
        let mut frames: Vec<_> = lines.clone().zip(lines.skip(1)).filter_map(frame).collect();
        frames.dedup();
        frames.truncate(FRAMES_MAX);
        Some(Self { earlier, message: message.join("\n"), frames })
    }

    pub(super) fn place(&self) -> Option<&str> {
        Some(&self.frames.first()?.1)
    }

    pub(super) fn in_lines(&self) -> String {
        self.frames.iter().map(|(function, place)| format!("{function} at {place}\n")).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const STACK: &str = "\n\ngoroutine 7 [running]:\nsort.Ints({0x1, 0x2})\n\tsort/sort.go:9 +0x3\n\
        course/raft.(*Raft).commit(...)\n\t/course/src/raft/raft.go:41\n\
        created by course/raft.Make in goroutine 1\n\t/course/src/raft/raft.go:12 +0x5\n";

    fn description() -> Description {
        Description {
            files: [("raft/raft.go".to_owned(), Vec::new())].into(),
            ..Description::default()
        }
    }

    #[test]
    fn only_the_users_calls_are_frames() {
        for earlier in ["", "don't panic: all is well\n", "no line break"] {
            let printed = format!("{earlier}panic: one\n\tpanic: two{STACK}");
            let found = Traceback::find(&printed, &description()).expect("a traceback");
            assert_eq!((found.earlier, &*found.message), (earlier, "panic: one\n\tpanic: two"));
            assert_eq!(found.in_lines(), "raft.(*Raft).commit at raft/raft.go:41\n");
        }
    }

    #[test]
    fn a_printed_stack_is_no_panic() {
        assert!(Traceback::find(STACK, &description()).is_none());
    }
}
