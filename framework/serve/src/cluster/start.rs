//! Runs a cluster until its check is over or the user stops it, and then ends all its processes.

use std::io;
use std::path::PathBuf;
use std::sync::Arc;

use tempfile::TempDir;
use tokio::task::AbortHandle;

use super::page;
use super::servers::Cluster;
use crate::args::ClusterArgs;
use crate::error::Error;
use crate::output::say;
use crate::{check, http};

pub(crate) fn run(args: ClusterArgs) -> Result<(), Error> {
    let listen = || args.http.listen_as_first_of(args.servers.into(), "--http");
    let page = if args.check { None } else { Some(listen()?) };
    let (folder, mut temporary) = folder(&args).map_err(Error::system("make the data folder"))?;
    let page_port = Some(args.http.port).filter(|port| !args.check && *port != 0);
    let cluster =
        Arc::new(Cluster::new(args.servers, &folder, &args.lost_folders, args.service, page_port)?);
    if let Some(page) = &page {
        cluster.show();
        // Ignore a failure: it only makes another command's error about a taken port less specific.
        let _ = page.local_addr().and_then(|address| cluster.publish_ports(address));
    }
    let fate = match (&temporary, args.check) {
        (None, _) => "",
        (Some(_), false) => "; it is removed at the end",
        (Some(_), true) => "; it is kept only if the check fails",
    };
    say(format_args!("folder  {} has the servers' data and output{fate}", folder.display()));

    let is_check = args.check;
    let its_cluster = Arc::clone(&cluster);
    let result = until_interrupted(async move {
        its_cluster.start_all().await?;
        match page {
            Some(listener) => {
                let names = [args.names, vec![args.http.host]].concat();
                Err(page::serve(its_cluster, listener, names).await)
            }
            None => check::run(its_cluster, &args).await,
        }
    });
    for server in cluster.servers() {
        cluster.kill(server);
    }
    if let (true, Err(Error::CheckFailed(_)), Some(kept)) = (is_check, &result, &mut temporary) {
        kept.disable_cleanup(true);
        say(format_args!("kept    {}, because the check has failed", folder.display()));
    }
    result
}

/// The folder of the cluster, and its guard if it is temporary.
fn folder(args: &ClusterArgs) -> io::Result<(PathBuf, Option<TempDir>)> {
    if let Some(folder) = &args.data {
        let named = |error| io::Error::other(format!("{}: {error}", folder.display()));
        std::fs::create_dir_all(folder).map_err(named)?;
        return Ok((std::path::absolute(folder)?, None));
    }
    let temporary = TempDir::with_prefix("raftlab-cluster-")?;
    Ok((temporary.path().to_owned(), Some(temporary)))
}

fn until_interrupted(
    work: impl Future<Output = Result<(), Error>> + Send + 'static,
) -> Result<(), Error> {
    http::runtime()?.block_on(async {
        let work = tokio::spawn(work);
        abort_at_signal(&work.abort_handle()).map_err(Error::system("handle signals"))?;
        match work.await {
            Ok(result) => result,
            Err(error) if error.is_cancelled() => Err(Error::Interrupted),
            Err(error) => std::panic::resume_unwind(error.into_panic()),
        }
    })
}

#[cfg(unix)]
fn abort_at_signal(work: &AbortHandle) -> io::Result<()> {
    use tokio::signal::unix::{SignalKind, signal};

    let hangup = (!is_hangup_ignored()).then(SignalKind::hangup);
    for kind in [SignalKind::interrupt(), SignalKind::terminate()].into_iter().chain(hangup) {
        let mut signal = signal(kind)?;
        let work = work.clone();
        tokio::spawn(async move {
            signal.recv().await;
            work.abort();
        });
    }
    Ok(())
}

/// Whether SIGHUP is ignored, as under `nohup`. Asking the system needs unsafe code, so this tests
/// a child process, which inherits the setting.
#[cfg(unix)]
fn is_hangup_ignored() -> bool {
    let child = std::process::Command::new("/bin/sh").args(["-c", "kill -HUP $$"]).output();
    child.is_ok_and(|child| child.status.success())
}

#[cfg(windows)]
fn abort_at_signal(work: &AbortHandle) -> io::Result<()> {
    let mut signal = tokio::signal::windows::ctrl_c()?;
    let work = work.clone();
    tokio::spawn(async move {
        signal.recv().await;
        work.abort();
    });
    Ok(())
}
