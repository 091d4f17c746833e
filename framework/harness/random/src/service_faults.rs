//! Injects the faults of a plan into a replicated service, and into the links of its clients.

use std::time::Duration;

use lab_cluster::KvCluster;
use lab_rules::servers;
use labrt_host::now;
use rand::RngExt;

use crate::draw::pick;
use crate::nemesis::Nemesis;
use crate::plan::Plan;

impl Plan {
    /// Takes the steps that begin before the time `end`, and then ends all faults. Some steps cut one
    /// of the `clients` off from some servers.
    pub fn inject(&self, cluster: &KvCluster, clients: &[usize], end: Duration) {
        let everyone = cluster.everyone();
        let mut nemesis = Nemesis::new(cluster);
        nemesis.impose(&self.conditions);
        for step in self.steps.iter().take_while(|_| now() < end) {
            nemesis.take(step, |target, random| {
                let client = clients[random.random_range(0..clients.len())];
                let reached = [vec![target], cluster.all_but(target), everyone.clone()];
                let reached = &reached[pick(random, &[0, 0, 1, 2])];
                cluster.describe_step(&format!("client {client} reaches {}", servers(reached)));
                cluster.connect_client(client, reached);
            });
        }
        clients.iter().for_each(|client| cluster.connect_client(*client, &everyone));
        nemesis.recover(&self.conditions);
        nemesis.heal();
    }
}
