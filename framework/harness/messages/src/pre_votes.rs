//! Distinguishes pre-votes from real vote requests (thesis, section 9.6).
//!
//! The name of the method, of a variant, or of a flag usually identifies a pre-vote. Otherwise the
//! first election does: a server with pre-votes asks a peer twice before it leads a term, and an
//! additional field differs between the two requests.

use labgob::Value;

use crate::fields::Fields;
use crate::figure2::Request;
use crate::names::is_pre_vote_name;

/// An additional field: its name and its bytes.
type Extra = (Vec<u8>, Vec<u8>);

/// Recognises the pre-votes of one group.
#[derive(Default)]
pub struct PreVotes {
    /// The vote requests with additional fields before the first leader.
    early: Vec<EarlyRequest>,
    /// The values that make a request a pre-vote. `None` before the first leader.
    marks: Option<Vec<Extra>>,
    is_used: bool,
}

struct EarlyRequest {
    link: (usize, usize),
    term: u64,
    extras: Vec<Extra>,
}

impl PreVotes {
    /// Reads a request that server `from` sends to server `to`, and learns from it.
    pub(crate) fn read_sent<'a>(
        &mut self,
        from: usize,
        to: usize,
        method: &'a str,
        fields: &Fields<'a>,
    ) -> Request<'a> {
        let request = self.read(method, fields);
        match request {
            Request::PreVote { may_be_vote: Some((term, _)) } => {
                self.early.push(EarlyRequest { link: (from, to), term, extras: extras(fields) });
            }
            Request::PreVote { may_be_vote: None } => self.is_used = true,
            Request::Append(_) if self.marks.is_none() => {
                let marks = marks(&std::mem::take(&mut self.early));
                self.is_used |= !marks.is_empty();
                self.marks = Some(marks);
            }
            _ => {}
        }
        request
    }

    /// Reads a request, using what has been learned so far.
    pub fn read<'a>(&self, method: &'a str, fields: &Fields<'a>) -> Request<'a> {
        self.refine(Request::of(method, fields), fields)
    }

    /// Whether the submission has sent a pre-vote.
    pub fn are_used(&self) -> bool {
        self.is_used
    }

    fn refine<'a>(&self, request: Request<'a>, fields: &Fields<'_>) -> Request<'a> {
        let Request::Vote { term, last } = request else { return request };
        if !fields.has_extras() || fields.extras.iter().any(|(name, _)| is_pre_vote_name(name)) {
            return request;
        }
        match &self.marks {
            // This submission names its pre-votes, so the additional fields mean something else.
            None if self.is_used => request,
            None => Request::PreVote { may_be_vote: Some((term, last)) },
            Some(marks) if extras(fields).iter().any(|extra| marks.contains(extra)) => {
                Request::PreVote { may_be_vote: None }
            }
            Some(_) => request,
        }
    }
}

fn extras(fields: &Fields<'_>) -> Vec<Extra> {
    fields.extras.iter().map(|(name, value)| (name.to_vec(), value.bytes().to_vec())).collect()
}

/// Finds the field values in which a pre-vote differs from the vote request after it. A pre-vote
/// has either the same term as that request, or the term before it, which is 0 in the first
/// election.
fn marks(early: &[EarlyRequest]) -> Vec<Extra> {
    for (place, first) in early.iter().enumerate() {
        let follows = |next: &&EarlyRequest| {
            next.link == first.link && (next.term == first.term || first.term == 0)
        };
        for next in early[place + 1..].iter().filter(follows) {
            let mut marks = first.extras.clone();
            marks.retain(|extra| !next.extras.contains(extra));
            // A counter differs too, but a flag or a variant is the better sign.
            let is_number = |(_, bytes): &Extra| Value::new(bytes).as_u64().is_some();
            if !marks.iter().all(is_number) {
                marks.retain(|extra| !is_number(extra));
            }
            if !marks.is_empty() {
                return marks;
            }
        }
    }
    Vec::new()
}
