//! Finds the two known soundness holes of the compiler through which safe Rust can read and write
//! any memory.
//!
//! Code can hide them on purpose, for example in a macro. So this is not the only protection:
//! `lab_record::Ordered::apart` keeps such code away from the record's pipe.

/// Describes the first line of `source` with one of the holes. `name` is the name of the file.
pub fn find_hole(name: &str, source: &str) -> Option<String> {
    let without_comments = source.lines().map(|line| line.split("//").next().unwrap_or_default());
    let code: String = without_comments.flat_map(|line| [line, "\n"]).collect();
    let (at, what) = match lifetimes(&code) {
        Some(at) => (at, "a reference to a reference of another named lifetime"),
        None => (projection(&code)?, "an associated type for every type, `?Sized` included"),
    };
    let line = code[..at].matches('\n').count() + 1;
    Some(format!(
        "{name}:{line} has {what}: by a bug of the compiler, safe code can reach any memory with it; \
         write it in another way"
    ))
}

/// Finds the pattern of rust-lang/rust#25860. `&'a &'b` tells the compiler that `'b` outlives `'a`,
/// but a function with such a parameter can also be called with lifetimes for which that is false.
fn lifetimes(code: &str) -> Option<usize> {
    code.match_indices("&'").map(|(at, _)| at).find(|at| {
        let Some((outer, rest)) = lifetime(&code[*at..]) else { return false };
        let rest = rest.strip_prefix("mut").unwrap_or(rest);
        let rest = rest.trim_start_matches(|symbol: char| symbol.is_whitespace() || symbol == '(');
        lifetime(rest).is_some_and(|(inner, _)| {
            inner != outer && ![inner, outer].contains(&"static") && inner != "_" && outer != "_"
        })
    })
}

/// The lifetime of the reference at the beginning of `code`, and the rest of the code.
fn lifetime(code: &str) -> Option<(&str, &str)> {
    let code = code.strip_prefix("&'")?;
    let end = code.find(|symbol: char| !symbol.is_alphanumeric() && symbol != '_')?;
    Some((&code[..end], code[end..].trim_start()))
}

/// Finds the pattern of rust-lang/rust#57893. A type `dyn Trait<Type = X>` gets two associated
/// types: the one that it names, and the one from a blanket implementation.
fn projection(code: &str) -> Option<usize> {
    code.match_indices("impl<").map(|(at, _)| at).find(|at| {
        let Some((head, body)) = code[*at..].split_once('{') else { return false };
        let Some((_, target)) = head.rsplit_once(" for ") else { return false };
        let target = target.split_whitespace().next().unwrap_or_default();
        let is_any = head.split(['<', ',', '>']).any(|parameter| {
            parameter.split_once(':').is_some_and(|(name, bounds)| {
                name.trim() == target && bounds.split('+').any(|bound| bound.trim() == "?Sized")
            })
        });
        is_any && body.trim_start().starts_with("type ")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_holes_are_found() {
        for source in [
            "\nfn longer<'a, 'b, T>(_: &'a &'b (), v: &'b T) -> &'a T { v }",
            "\nfn longer<'a, 'b, T>(_: &'a mut (&'b ()), v: &'b T) -> &'a T { v }",
            "\nimpl<T: ?Sized, U> Object<U> for T {\n    type Output = U;\n}",
        ] {
            let found = find_hole("log.rs", source).unwrap_or_default();
            assert!(found.starts_with("log.rs:2 has "), "{source}");
        }
    }

    #[test]
    fn similar_code_is_accepted() {
        for source in [
            "fn first<'a>(names: &'a [&'a str]) -> &'a str { names[0] }",
            "const NAMES: &'static &'static str = &\"a\";",
            "struct Reader<'a, 'b> { log: &'a mut Log<'b>, name: &'b str }",
            "fn longest<'a>(x: &'a &'a str) -> &'a str { x }",
            "// It once took a &'a &'b str.",
            "impl<T: Command> Machine for T {\n    type Reply = T::Reply;\n}",
            "impl<T: ?Sized> Name for T {\n    fn name(&self) {}\n}",
            "impl<'a> Iterator for Entries<'a> {\n    type Item = &'a Entry;\n}",
        ] {
            assert_eq!(find_hole("log.rs", source), None, "{source}");
        }
    }
}
