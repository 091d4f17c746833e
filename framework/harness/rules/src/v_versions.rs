//! Rules V1, V2, V3, V4, V5, V6 and V7: a single server whose keys have versions, and its clerk.

use lab_history::Evidence;
use lab_history::versions::{Operation, check};
use labapi::PutOutcome;

use crate::breach::{Rule, breaches, r};
use crate::k_wrong_read::NO_ORDER;
use crate::{Act, Breach, Check, Moment, Violation, counted, seconds};

#[rustfmt::skip]
pub(crate) const RULES: &[Rule] = &[
    r("V1", "a get returns the value and the version of the last successful put",
        "a key with an empty value exists, and a get changes nothing"),
    r("V2", "a put takes effect only if it names the version of the key",
        "a missing key accepts only version 0, an existing key only its own version, and a refused \
         put changes nothing"),
    r("V3", "each handler does all its work in one critical section",
        "call `lock` once, and keep the guard from the comparison to the write"),
    r("V4", "the clerk sends the same request again until a reply arrives",
        "loop without a limit, with the same arguments, and pause for about 100 ms after a call \
         without a reply"),
    r("V5", "a repeated put that is refused for its version ends as `Maybe`",
        "an earlier copy may have taken effect, or another client's put: the clerk cannot know which"),
    r("V6", "the clerk returns `Maybe` only if it cannot know the outcome",
        "only `WrongVersion` after a lost message of the same put becomes `Maybe`"),
    r("V7", "the server keeps nothing for each client or request",
        "the version already keeps a repeated put from taking effect twice, so the map is enough"),
];

breaches! {
    WRONG_READ: Harm, suggests ["V1", "V2", "V4"], follows Actor,
        "a get returns a wrong value or version";
    WRONG_OUTCOME: Harm, suggests ["V2", "V4", "V5"], follows Actor,
        "a put returns a wrong outcome";
    REFUSED_BUT_APPLIED: Harm, proves ["V5"], follows Actor,
        "a put is reported as refused, although it took effect";
    NEEDLESS_MAYBE: Harm, proves ["V6", "V4"], follows Actor,
        "a put ends as `Maybe`, although the clerk could know its outcome";
    CAUTIOUS_MAYBE: Deviation + cost, proves ["V6"], follows Nothing,
        "a retried put ends as `Maybe`, although the server's answer was definite";
    NEVER_MAYBE: Limit + own_limit, suggests ["V7", "V5"], follows Nothing,
        "no put ends as `Maybe`, although replies are lost",
        hint "MIT's tester requires this outcome: the server must not remember requests, so it \
              refuses a repeated put, and the clerk cannot know why";
    VERSIONS_NOT_LINEARIZABLE: Harm, fits ["V3", "V2", "V1", "V5", "V4"], follows Actor,
        "the history is not linearizable: no order of the gets and puts explains their answers";
    CLERK_HANGS: Limit, suggests ["V4", "V3"], follows Actor,
        "a get or a put does not end";
    MEMORY_GROWS: Harm + own_limit, proves ["V7"], follows Actor,
        "the memory grows with the number of clerks";
}

/// How the network treated the calls of one operation.
#[derive(Clone, Copy, Debug, Default)]
pub struct Delivery {
    /// Whether the clerk has called again while an earlier call had no reply.
    pub is_repeated: bool,
    /// Whether a reply has arrived since then.
    pub is_repeat_answered: bool,
    /// Whether the server may have handled a call whose reply the clerk did not get in time.
    pub has_missed_reply: bool,
}

/// Checks V4 and V6 when a put returns: only the reply to a repeated call can leave it in doubt.
pub fn check_maybe(put: &Operation, delivery: Delivery) -> Check {
    if put.outcome() != Some(PutOutcome::Maybe) || delivery.is_repeat_answered {
        return Ok(());
    }
    let why = if delivery.is_repeated {
        "no repeated call has received a reply"
    } else {
        "it has not repeated a call that had no reply"
    };
    Err(needless_maybe(Breach::NEEDLESS_MAYBE, put, why))
}

fn needless_maybe(breach: Breach, put: &Operation, why: &str) -> Violation {
    let client = put.client;
    let called = seconds(put.call);
    let until = put.returned.as_ref().map_or(put.call, |(at, _)| *at);
    Violation::new(
        breach,
        "`Maybe` only after the server has refused a repeated put",
        format!("client {client} called {put} at {called}; {why}"),
    )
    .by(Act::Answer { client, until })
    .recalling([Moment::Client(client, put.call)])
}

/// Checks V1, V2, V3 and V5: the history must be linearizable.
pub fn check_linearizable(operations: &[Operation]) -> Result<(), Box<(Violation, Evidence)>> {
    let Err(misfit) = check(operations) else { return Ok(()) };
    let violation = Violation::new(
        Breach::VERSIONS_NOT_LINEARIZABLE,
        crate::ONE_ORDER,
        format!("{NO_ORDER}{misfit}"),
    );
    let is_repeated_refusal =
        |put: &Operation| put.has_missed_reply && put.outcome() == Some(PutOutcome::WrongVersion);
    let is_clerk = check(&changed(operations, is_repeated_refusal, PutOutcome::Maybe)).is_ok();
    Err(Box::new((violation.likely_caused_by(is_clerk.then_some("V5")), misfit.evidence)))
}

/// Checks V6 in a linearizable history: if a put took effect and no reply was lost, the clerk knew
/// the outcome, and should not return `Maybe`. Such a `Maybe` does no harm, because a caller must
/// cope with one after any retry.
pub fn check_successes_reported(operations: &[Operation]) -> Check {
    let heard_all =
        |put: &Operation| !put.has_missed_reply && put.outcome() == Some(PutOutcome::Maybe);
    let needs_one_of = |is_chosen: &dyn Fn(&Operation) -> bool| {
        check(&changed(operations, is_chosen, PutOutcome::WrongVersion)).is_err()
    };
    if !needs_one_of(&heard_all) {
        return Ok(());
    }
    let mut doubted = operations.iter().filter(|put| heard_all(put));
    match doubted.find(|put| needs_one_of(&|other| other.call == put.call)) {
        Some(put) => {
            let why = "it took effect, and no reply to it was lost";
            Err(needless_maybe(Breach::CAUTIOUS_MAYBE, put, why))
        }
        None => Ok(()),
    }
}

/// Checks that a put has ended as `Maybe`, if any has lost a reply. Only MIT's tests require this.
pub fn check_some_maybe(operations: &[Operation]) -> Check {
    let is_doubtful = |it: &&Operation| it.has_missed_reply && it.outcome().is_some();
    let doubtful_count = operations.iter().filter(is_doubtful).count();
    if doubtful_count == 0 || operations.iter().any(|it| it.outcome() == Some(PutOutcome::Maybe)) {
        return Ok(());
    }
    Err(Violation::new(
        Breach::NEVER_MAYBE,
        "at least one put to return `Maybe`",
        format!("none did, although {} lost a reply", counted(doubtful_count, "put", "puts")),
    ))
}

/// The history in which the chosen puts have this outcome.
fn changed(
    operations: &[Operation],
    is_chosen: impl Fn(&Operation) -> bool,
    outcome: PutOutcome,
) -> Vec<Operation> {
    let change = |it: &Operation| if is_chosen(it) { it.with_outcome(outcome) } else { it.clone() };
    operations.iter().map(change).collect()
}

/// Checks V7: the heap has grown by `growth_bytes` while `clerk_count` clerks came and went.
pub fn check_memory(clerk_count: usize, growth_bytes: usize) -> Check {
    /// The allowed growth for each clerk. It is less than the smallest unique clerk ID needs in a
    /// collection.
    const EACH_BYTES_MAX: usize = 4;
    if growth_bytes <= EACH_BYTES_MAX * clerk_count {
        return Ok(());
    }
    let each = growth_bytes.div_ceil(clerk_count);
    Err(Violation::new(
        Breach::MEMORY_GROWS,
        format!(
            "at most {EACH_BYTES_MAX} more bytes of memory for each clerk that has come and gone"
        ),
        format!("{clerk_count} clerks have used one key, and left about {each} bytes each"),
    ))
}
