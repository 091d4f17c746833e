//! The orders that `cluster` gives a server on its stdin, one a line. No port takes them.

use std::io;
use std::sync::Arc;

use crate::error::Error;
use crate::rpc::Network;

pub(crate) const CUT_OFF: &str = "cut off";
pub(crate) const RECONNECT: &str = "reconnect";
/// The numbers of the servers on the other sides of a split follow, each after a space.
pub(crate) const APART: &str = "apart";

/// Follows the orders on a thread. The process ends with its stdin, so it cannot outlive `cluster`,
/// even if that is killed.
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
