//! Chooses the source that the text of a failure quotes.

use crate::excerpt::Excerpt;
use crate::failure::{Failure, Link};
use crate::kind::FailureKind;
use crate::step_source::{excerpts_of, helpers_of};

/// The text of a failure quotes at most this many functions.
const EXCERPTS_MAX: usize = 4;
/// The most stack frames of a panic that are quoted, so that the step before the panic has room
/// too.
const FRAMES_MAX: usize = 2;
/// After two excerpts, a further one is quoted only if all fit into this many lines.
const LINES_MAX: usize = 32;
/// The room for the first excerpt, and for each other one. Their essential lines may take more.
const LINES_FIRST: usize = 14;
const LINES_EACH: usize = 7;
/// The room for one excerpt if the run does not show which lines have changed the state.
const LINES_EACH_WITHOUT_STATE: usize = 30;

impl Failure {
    /// Quotes the lines that its facts name, and the critical sections of its trail.
    /// `read` is as for [`Excerpt::of`].
    pub fn quote(&mut self, read: impl Fn(&str) -> Option<String>) {
        for fact in &mut self.trail {
            let excerpt = fact.source.as_ref().and_then(|place| Excerpt::of(place, &read));
            fact.function = excerpt.and_then(|it| it.function);
        }
        // The battery of an earlier release sends no `focus`.
        let trail_sources = self.trail.iter().rev().filter_map(|fact| fact.source.as_ref());
        let mut places = Vec::from_iter(&self.focus);
        if self.wrong_write.is_none() {
            places.extend(trail_sources);
        }
        let mut steps: Vec<_> = places.into_iter().map(|it| self.sections(it, &read)).collect();
        let unsuspected = steps.split_off(self.focus.len()).concat();
        let cited = self.cited_lines(&read);
        // If a wrong write is known, it is quoted first: a panic only shows that the state is wrong.
        let mut excerpts = if self.wrong_write.is_some() {
            [steps.concat(), cited].concat()
        } else {
            [cited, interleaved(steps), unsuspected].concat()
        };
        let helpers = excerpts.iter().take(2).flat_map(|it| helpers_of(it, &read));
        let (predicates, others): (Vec<_>, Vec<_>) =
            helpers.partition(|it| it.lines.iter().any(|line| line.contains("-> bool")));
        let after_three = excerpts.len().min(3);
        excerpts.splice(after_three..after_three, predicates);
        excerpts.extend(others);

        self.code.clear();
        let mut line_count = 0;
        for excerpt in excerpts {
            let Some(mut excerpt) = self.code.iter().try_fold(excerpt, Excerpt::without) else {
                continue;
            };
            self.mark_actions(&mut excerpt);
            let room = if self.code.is_empty() { LINES_FIRST } else { LINES_EACH };
            let count =
                excerpt.narrow(if self.has_state { room } else { LINES_EACH_WITHOUT_STATE });
            if self.code.len() < 2
                || self.code.len() < EXCERPTS_MAX && line_count + count <= LINES_MAX
            {
                line_count += count;
                self.code.push(excerpt);
            }
        }
        if self.is_unwritten()
            && let Some(excerpt) = self.code.first_mut()
            && let Some(number) = excerpt.number()
        {
            // The lines after a placeholder mostly belong to the next function.
            excerpt.lines.truncate(number + 1 - excerpt.first);
        }
    }

    /// Excerpts of the lines that the facts name. A panic keeps the order of its stack. Otherwise
    /// the first line of `focus` comes first.
    fn cited_lines(&self, read: impl Fn(&str) -> Option<String>) -> Vec<Excerpt> {
        let mut places: Vec<_> = self.facts.iter().filter_map(|it| it.source.as_ref()).collect();
        places.dedup();
        if self.kind == Some(FailureKind::Panic) {
            let frames = places.into_iter().filter_map(|place| self.frame(place, &read));
            return frames.take(FRAMES_MAX).collect();
        }
        places.sort_by_key(|place| self.focus.first() != Some(place));
        places.into_iter().filter_map(|place| Excerpt::of(place, &read)).collect()
    }

    /// An excerpt of the lines that lead up to `place`, which is a frame on the stack of a panic.
    fn frame(&self, place: &str, read: impl Fn(&str) -> Option<String>) -> Option<Excerpt> {
        let mut excerpt = Excerpt::up_to(place, read)?;
        excerpt.marked.extend(excerpt.number());
        if let Some(last) = self.trail.last() {
            excerpt.keep_path(&last.lines_run);
        }
        Some(excerpt)
    }

    /// The excerpts for the step of the trail whose source line is `place`. `read` is as for
    /// [`Excerpt::of`].
    pub fn sections(&self, place: &str, read: impl Fn(&str) -> Option<String>) -> Vec<Excerpt> {
        let steps = || self.trail.iter().filter(|fact| fact.source.as_deref() == Some(place));
        match steps().find(|fact| !fact.changes.is_empty()).or(steps().next_back()) {
            Some(step) => excerpts_of(step, place, &read),
            None => Vec::from_iter(Excerpt::from_critical_section(place, read)),
        }
    }

    /// Also marks the lines of saves and sends that are in an excerpt anyway. They are as relevant
    /// as writes.
    fn mark_actions(&self, excerpt: &mut Excerpt) {
        if self.wrong_write.is_some() || excerpt.marked.is_empty() {
            return;
        }
        let actions = self.trail.iter().filter(|fact| fact.link == Link::Direct);
        for place in actions.filter_map(|fact| fact.source.as_ref()) {
            if *place != excerpt.place {
                excerpt.marked.extend(excerpt.number_of(place));
            }
        }
        excerpt.marked.sort_unstable();
        excerpt.marked.dedup();
    }
}

/// Orders the excerpts of several steps. Either of the first two steps may be the wrong one, so the first
/// function of the second follows that of the first.
fn interleaved(mut steps: Vec<Vec<Excerpt>>) -> Vec<Excerpt> {
    let Some(first) = steps.first().and_then(|step| step.first()).cloned() else {
        return steps.concat();
    };
    let is_other = |it: &Excerpt| first.number_of(&it.place).is_none();
    if let Some(second) =
        steps[1..].iter().filter_map(|step| step.first()).find(|it| is_other(it)).cloned()
    {
        steps[0].insert(1, second);
    }
    steps.concat()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Beginning, Fact, FieldChange};

    /// `lock` is at line 2, and `handle` locks at line 5 and ends at line 46.
    fn source() -> String {
        let body = "step();\n".repeat(40);
        format!("fn lock() {{\nit.lock()\n}}\nfn handle() {{\nit.lock();\n{body}}}\n")
    }

    fn with_state(trail: Vec<Fact>) -> Failure {
        Failure { trail, has_state: true, ..Failure::default() }
    }

    /// The quote for a step that has passed one line, and has changed a field at each of the others.
    fn quoted(passed: usize, writes: &[usize]) -> Excerpt {
        let place = |line: &usize| Some(format!("raft/a.rs:{line}"));
        let change = |line| FieldChange { source: place(line), ..FieldChange::default() };
        let changes = writes.iter().map(change).collect();
        let step = Fact { source: place(&passed), changes, ..Fact::default() };
        let mut failure = with_state(vec![step]);
        failure.quote(|_| Some(source()));
        failure.code.remove(0)
    }

    fn shown(excerpt: &Excerpt) -> Vec<usize> {
        excerpt.shown().collect()
    }

    #[test]
    fn only_the_lines_near_the_writes_of_a_step_are_quoted() {
        let excerpt = quoted(5, &[40, 20]);
        assert_eq!(excerpt.marked, [20, 40]);
        assert_eq!(shown(&excerpt), Vec::from_iter((17..=23).chain(37..=43)));
    }

    #[test]
    fn a_section_of_code_that_shows_no_state_gets_more_room() {
        let step = Fact { source: Some("raft/a.rs:5".to_owned()), ..Fact::default() };
        let mut failure = Failure { trail: vec![step], ..Failure::default() };
        failure.quote(|_| Some(source()));
        let excerpt = failure.code.remove(0);
        assert_eq!(shown(&excerpt), Vec::from_iter(4..4 + LINES_EACH_WITHOUT_STATE));
        assert!(excerpt.is_marked(5));
    }

    #[test]
    fn a_helper_that_only_takes_the_lock_gives_way_to_the_function_that_writes() {
        assert_eq!(quoted(2, &[20]).function.as_deref(), Some("handle"));
        assert_eq!(quoted(2, &[]).function.as_deref(), Some("lock"));
    }

    #[test]
    fn a_step_in_go_quotes_only_the_lines_that_ran() {
        let lines_run = [("raft/a.rs".to_owned(), vec![5, 6, 30])].into();
        let step = Fact { source: Some("raft/a.rs:5".to_owned()), lines_run, ..Fact::default() };
        let mut failure = with_state(vec![step]);
        failure.quote(|_| Some(source()));
        assert_eq!(shown(&failure.code[0]), [5, 6, 30]);
    }

    #[test]
    fn an_assignment_in_a_callee_is_followed_by_the_call() {
        let source = "func set(x int) {\n\tterm = x\n}\nfunc handle() {\n\tcheck()\n\tset(0)\n}\n";
        let write = Some("raft/a.go:2".to_owned());
        let step = Fact {
            source: write.clone(),
            changes: vec![FieldChange { source: write, ..FieldChange::default() }],
            lines_run: [("raft/a.go".to_owned(), vec![2, 5, 6])].into(),
            ..Fact::default()
        };
        let mut failure = with_state(vec![step]);
        failure.quote(|_| Some(source.to_owned()));
        let quoted: Vec<_> = failure.code.iter().map(|it| (shown(it), it.marked.clone())).collect();
        assert_eq!(quoted, [(vec![2], vec![2]), (vec![5, 6], vec![6])]);
    }

    /// The functions that are quoted for a step of `handle` whose line `write` has changed the term.
    fn functions_after(write: usize) -> Vec<String> {
        let source = "fn update() {\ndecide(&mut it.lock());\n}\nfn handle() {\nit.lock().adopt();\n}\n\
                      fn adopt() {\nif is_new {\nself.term = 1;\n}\n}\n";
        let write = Some(format!("raft/src/lib.rs:{write}"));
        let change =
            FieldChange { name: "term".to_owned(), source: write.clone(), ..Default::default() };
        let beginning = Some(Beginning::Method("handle".to_owned()));
        let step = Fact {
            source: write,
            changes: vec![change],
            beginning,
            section: Some(0),
            ..Fact::default()
        };
        let mut failure = with_state(vec![step]);
        failure.quote(|_| Some(source.to_owned()));
        assert!(
            failure.to_string().contains("lib.rs:9, in `adopt`, which changed `term`"),
            "{failure}"
        );
        failure.code.into_iter().filter_map(|it| it.function).collect()
    }

    #[test]
    fn a_callee_in_rust_comes_before_a_function_that_only_calls_it_and_before_a_wrapper() {
        assert_eq!(functions_after(5), ["adopt", "handle"]);
        assert_eq!(functions_after(2), ["adopt", "handle", "update"]);
    }

    #[test]
    fn a_function_that_has_only_waited_for_a_reply_comes_last_and_a_distant_one_is_left_out() {
        let source = "func send() {\n\tcall()\n}\nfunc onReply() {\n\tterm = 1\n}\n\
                      func clone() {\n\ta()\n\tb()\n\tc()\n}\n";
        let line = |number| Some(format!("raft/a.go:{number}"));
        let step = Fact {
            source: line(2),
            link: Link::Next,
            changes: vec![FieldChange { source: line(5), ..FieldChange::default() }],
            lines_run: [("raft/a.go".to_owned(), vec![2, 5, 8, 9, 10])].into(),
            ..Fact::default()
        };
        let mut failure = with_state(vec![step]);
        failure.quote(|_| Some(source.to_owned()));
        let functions: Vec<_> = failure.code.iter().flat_map(|it| &it.function).collect();
        assert_eq!(functions, ["onReply", "send"]);
    }

    #[test]
    fn a_save_in_a_quoted_step_is_marked_too() {
        let line = |number| Some(format!("raft/a.rs:{number}"));
        let changes = vec![FieldChange { source: line(20), ..FieldChange::default() }];
        let step = Fact { source: line(5), link: Link::Passed, changes, ..Fact::default() };
        let save = Fact { source: line(40), ..Fact::default() };
        let focus = vec!["raft/a.rs:5".to_owned()];
        let mut failure = Failure { trail: vec![step, save], focus, ..Failure::default() };
        failure.quote(|_| Some(source()));
        assert_eq!(failure.code[0].marked, [20, 40]);
    }

    #[test]
    fn a_panic_shows_the_lines_before_it_unless_a_wrong_write_comes_first() {
        let at = |line| Fact { source: Some(format!("raft/a.rs:{line}")), ..Fact::default() };
        let kind = Some(FailureKind::Panic);
        let mut failure = Failure { kind, facts: vec![at(30)], ..Failure::default() };
        failure.focus = vec!["raft/a.rs:2".to_owned()];
        failure.quote(|_| Some(source()));
        assert_eq!(shown(&failure.code[0]), Vec::from_iter(4..=30));
        failure.wrong_write = Some("raft/a.rs:2".to_owned());
        failure.quote(|_| Some(source()));
        assert_eq!(failure.code[0].function.as_deref(), Some("lock"));
    }

    #[test]
    fn a_write_that_the_trail_names_is_the_only_mark() {
        assert_eq!(quoted(20, &[40, 20]).marked, [20]);
    }
}
