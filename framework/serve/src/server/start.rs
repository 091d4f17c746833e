//! Starts a server, and runs it until its process ends.

use std::net::TcpListener;
use std::sync::Arc;
use std::time::Duration;

use labapi::Persister;
use labapi::extensions::with_prefix_observer;
use labrpc::Transport;
use labrt_host::RunConfig;

use super::api::Api;
use super::incarnation::Server;
use super::saves::Saves;
use super::service::Service;
use super::surroundings::Surroundings;
use super::{growth, logger, orders};
use crate::address;
use crate::args::ServeArgs;
use crate::disk::{Addresses, Disk, Folder, MembersFile, Owner};
use crate::error::Error;
use crate::http;
use crate::inside::Recorder;
use crate::output::say;
use crate::rpc::{self, Membership, Network, Peer};

/// Everything that a server needs from the system.
struct Resources {
    network: Arc<Network>,
    for_peers: TcpListener,
    for_clients: TcpListener,
    persister: Persister,
    saves: Arc<Saves>,
}

/// Runs the server, and returns only if it cannot continue. It needs no orderly shutdown, because
/// no other process has observed a save that is not durable.
pub(crate) fn run(args: ServeArgs) -> Result<(), Error> {
    logger::install();
    let resources = prepare(&args)?;
    // Clerks draw their IDs from this seed, so each start of each server needs another one.
    let mut config = RunConfig::real_time(rand::random());
    config.limits.wall = Duration::MAX;
    match labrt_host::run(&config, move || serve(&args, resources)).result {
        Ok(result) => result,
        Err(failure) => Err(Error::StudentCode(without_own_frames(&failure.to_string()))),
    }
}

/// Removes this crate's frames from a backtrace. They are long, and tell a student nothing.
fn without_own_frames(report: &str) -> String {
    let (own_folder, _) = file!().split_once("src").unwrap_or_default();
    let own_place = format!(" at {own_folder}src/");
    let is_own = |line: &&str| line.contains(&own_place) && !line.trim().starts_with("at ");
    report.trim_end().lines().filter(|line| !is_own(line)).collect::<Vec<_>>().join("\n")
}

/// Opens the folder and the ports. It writes the data file last, so that a wrong command changes
/// nothing.
fn prepare(args: &ServeArgs) -> Result<Resources, Error> {
    let server_count = args.server_count()?;
    let owner = Owner {
        me: args.me.into(),
        server_count: server_count.into(),
        peers_checksum: crc32fast::hash(address::list(&args.peers).as_bytes()).into(),
    };
    let addresses = if args.moved { Addresses::Moved } else { Addresses::Same };
    let mut folder = Folder::open(&args.data, owner, addresses)?;
    for lost in &args.lost_folders {
        folder.declare_lost(*lost)?;
    }
    let for_peers = match &args.listen {
        Some(address) => address.listen("--listen")?,
        None => args.peers[usize::from(args.me)].listen("--peers")?,
    };
    let for_clients = args.http().listen("--http")?;

    let network = join_network(args, &folder)?;
    if folder.is_empty {
        say("note    the folder is empty, so this server starts without data");
    }

    let state = folder.contents.raft_state.len();
    let snapshot = folder.contents.snapshot.len();
    log::info!("starts with {state} bytes of Raft state, and {snapshot} bytes of snapshot");
    let persister = Persister::with(&folder.contents.raft_state, &folder.contents.snapshot);
    let saves = Arc::new(Saves::new(Disk::new(folder)?));
    Ok(Resources { network, for_peers, for_clients, persister, saves })
}

fn join_network(args: &ServeArgs, folder: &Folder) -> Result<Arc<Network>, Error> {
    let file = MembersFile::new(&args.data);
    let keep =
        move |members: &_| file.write(members).unwrap_or_else(|error| Error::Disk(error).exit());
    let membership = Membership::new(args.me, args.peers.clone(), folder.members.clone(), keep);
    let network = Arc::new(Network::new(args.me, membership));
    network.keep_apart(args.apart.clone());
    if args.cut_off {
        network.cut_off();
    }
    if args.supervised {
        orders::follow(Arc::clone(&network))?;
    }
    Ok(network)
}

/// The main function of the labrt run. HTTP stays on this labrt thread, so that its handlers can
/// spawn labrt threads.
fn serve(args: &ServeArgs, resources: Resources) -> Result<(), Error> {
    let Resources { network, for_peers, for_clients, persister, saves } = resources;
    let peers = (0..)
        .take(args.peers.len())
        .map(|number| Box::new(Peer::new(number, Arc::clone(&network))) as Box<dyn Transport>);
    let recorder = args.shown.as_deref().map(|json| recorder(json, &persister));
    let surroundings =
        Arc::new(Surroundings { me: args.me, peers: peers.collect(), saves, recorder });
    let persister = with_prefix_observer(persister, surroundings.clone());
    let me = usize::from(args.me);
    let snapshot_above =
        growth::first_limit(args.service.snapshot_above, persister.snapshot_bytes());
    let server = Arc::new(Server::start(&surroundings, persister, snapshot_above));

    announce(args, &for_peers, &for_clients).map_err(Error::system("read a socket's address"))?;
    let followed = Arc::clone(&server);
    let growing_limit = if args.service.snapshot_above.is_none() { snapshot_above } else { None };
    labrt::thread::spawn(move || growth::follow(&followed, growing_limit));
    let handler = Arc::clone(&server);
    labrt::thread::spawn(move || rpc::answer_calls(&for_peers, &network, || handler.current()));

    let service = Service::new(server, surroundings, Duration::from_secs(args.service.timeout));
    let api = Arc::new(Api { me: args.me, service: Arc::new(service) });
    let names = [&args.names[..], &[args.http().host, args.peers[me].host.clone()]].concat();
    let handle = move |request| Arc::clone(&api).handle(request);
    let Err(error) = http::runtime()?.block_on(http::answer_requests(for_clients, names, handle));
    Err(Error::system("listen for clients")(error))
}

fn recorder(last_log: &str, persister: &Persister) -> Arc<Recorder> {
    // A Raft that has saved nothing starts without its log.
    let last_log =
        if persister.raft_state_bytes() > 0 { serde_json::from_str(last_log).ok() } else { None };
    Recorder::start(last_log.unwrap_or_default(), persister.snapshot_bytes())
}

fn announce(args: &ServeArgs, peers: &TcpListener, clients: &TcpListener) -> std::io::Result<()> {
    let peers = peers.local_addr()?;
    let clients = clients.local_addr()?;
    say(format_args!(
        "server  {} of {}, data in {}",
        args.me,
        args.peers.len(),
        args.data.display()
    ));
    say(format_args!("peers   {peers}"));
    say(format_args!("clients http://{clients}/kv/KEY and /status"));
    if !peers.ip().is_loopback() || !clients.ip().is_loopback() {
        say(
            "note    there is no authentication: everybody who reaches these ports controls the data",
        );
    }
    Ok(())
}
