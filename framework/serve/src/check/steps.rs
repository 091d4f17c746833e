//! Runs a check: clients and faults, then a last read of each key, and the verdict.

use std::sync::Arc;
use std::time::Duration;

use lab_history::KvInput;
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};

use super::clients::{CheckClient, ClientHistory};
use super::faults::{Faults, PROGRESS_TIMEOUT, no_progress};
use super::verdict::{self, WrongAppends};
use crate::args::ClusterArgs;
use crate::cluster::Cluster;
use crate::error::Error;
use crate::output::say;

const CLIENT_COUNT: usize = 12;
const ADVICE: &str =
    "run     ./grade.sh stress 2R 3R --runs 100        a failure there can be replayed";

pub(crate) async fn run(cluster: Arc<Cluster>, args: &ClusterArgs) -> Result<(), Error> {
    let seed = args.seed.unwrap_or_else(|| rand::random::<u32>().into());
    say(format_args!("check   {CLIENT_COUNT} clients, until {} kills; seed {seed}", args.kills));
    let record = Arc::new(ClientHistory::new());
    let mut clients = JoinSet::new();
    for number in 0..CLIENT_COUNT {
        clients.spawn(CheckClient::new(number, &record, &cluster.ports).work());
    }
    let mut faults = Faults::new(&cluster, &record, seed);
    let mut result = faults.run(args.kills).await;
    clients.shutdown().await;
    if result.is_ok() {
        result = read_all_keys(&cluster, &record).await;
    }

    let history = record.history.lock();
    let answer_count = record.answer_count();
    let operations = history.operations();
    say(format_args!(
        "total   kills: {}, cuts: {}, operations with an answer: {answer_count}, without: {}",
        faults.kill_count,
        faults.cut_count,
        operations.len() - answer_count,
    ));
    let conclusion = conclude(result, verdict::judge(operations));
    let Some(file) = &args.json else { return conclusion };
    let wrong = WrongAppends::find(operations);
    let counts = json!({
        "kills": faults.kill_count,
        "cuts": faults.cut_count,
        "answered": answer_count,
        "unanswered": operations.len() - answer_count,
        "lost_appends": wrong.lost.len(),
        "repeated_appends": wrong.repeated.len(),
    });
    let written = std::fs::write(file, format!("{counts}\n"));
    // If the check has failed, report that instead of an error in writing the file.
    conclusion.and(written.map_err(|source| Error::NotWritten { file: file.clone(), source }))
}

/// Reads each key once more. These reads follow all acknowledged writes, so the history reveals
/// every lost write.
async fn read_all_keys(cluster: &Cluster, record: &Arc<ClientHistory>) -> Result<(), Error> {
    let mut client = CheckClient::new(CLIENT_COUNT, record, &cluster.ports);
    for key in record.keys() {
        let deadline = Instant::now() + PROGRESS_TIMEOUT;
        while !client.operate(KvInput::get(&key)).await {
            cluster.check_processes()?;
            if deadline < Instant::now() {
                return Err(no_progress(&format!("key {key:?} could not be read"), cluster).await);
            }
            sleep(Duration::from_millis(20)).await;
        }
    }
    cluster.check_processes()
}

/// Combines the two results. A check passes only if it ran to its end, and its history is correct.
fn conclude(result: Result<(), Error>, verdict: Result<(), Error>) -> Result<(), Error> {
    // The error of a server that has exited already includes advice.
    let needs_advice = !matches!(result, Err(Error::ServerEnded(_)));
    let mut failures = Vec::new();
    match result {
        Ok(()) => {}
        Err(Error::ServerEnded(text) | Error::CheckFailed(text)) => failures.push(text),
        Err(machine_error) => return Err(machine_error),
    }
    if let Err(Error::CheckFailed(text)) = &verdict {
        failures.push(text.clone());
    }
    if !failures.is_empty() {
        let text = failures.join("\nalso    ");
        return Err(Error::CheckFailed(if needs_advice { text + "\n" + ADVICE } else { text }));
    }
    verdict?;
    say("PASS    the history is linearizable, and no acknowledged write is lost");
    Ok(())
}
