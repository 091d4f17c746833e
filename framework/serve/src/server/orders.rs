//! The orders that `cluster` sends to a server's stdin, one per line. They cannot be sent over the
//! network.

use std::io;
use std::sync::Arc;

use crate::error::Error;
use crate::rpc::Network;

pub(crate) const CUT_OFF: &str = "cut off";
pub(crate) const RECONNECT: &str = "reconnect";
/// The order for a partition. The numbers of the servers on the other sides follow, each after a
/// space.
pub(crate) const APART: &str = "apart";

/// Executes the orders on a thread. The process exits when its stdin closes, so it cannot outlive
/// `cluster`, even if that is killed.
pub(super) fn follow(network: Arc<Network>) -> Result<(), Error> {
    let thread = std::thread::Builder::new().name("orders".to_owned()).spawn(move || {
        for order in io::stdin().lines().map_while(Result::ok) {
            match order.as_str() {
                CUT_OFF => network.cut_off(),
                RECONNECT => network.reconnect(),
                _ => {
                    if let Some(servers) = order.strip_prefix(APART) {
                        network.keep_apart(servers.split(' ').flat_map(str::parse).collect());
                    }
                }
            }
        }
        std::process::exit(0);
    });
    thread.map(drop).map_err(Error::system("start a thread"))
}
