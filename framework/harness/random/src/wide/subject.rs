//! The `Subject` trait: the part of a trial that differs between the labs.

use lab_cluster::{Group, GroupKind};

use crate::{Features, Nemesis, Plan, Random};

/// A request of a client in a fault schedule. The lab chooses the operation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Request {
    Read,
    Write,
}

/// The work of a client. Its argument is a function that makes one request and waits for the reply.
pub(super) type Work = Box<dyn FnOnce(&mut dyn FnMut(Request)) + Send>;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Clerk {
    /// A long-lived clerk, whose cached leader and configuration may be stale.
    Regular,
    New,
}

/// The servers under test, with their clients.
pub(super) trait Subject {
    type Kind: GroupKind;

    /// Chooses the group that the next phase acts on.
    fn choose_group(&self, random: &mut Random) -> Group<Self::Kind>;

    fn features(&self) -> Features;

    /// Starts a little work in the background. It need not make progress.
    fn begin_work(&mut self, random: &mut Random);

    /// Ends the background work. A majority of each group is connected, so pending operations must
    /// finish.
    fn end_work(&mut self);

    /// Checks that a few requests succeed. The `connected` servers of `group` are a majority.
    fn check_progress(
        &mut self,
        group: &Group<Self::Kind>,
        connected: &[usize],
        random: &mut Random,
    );

    /// Checks that a batch of requests succeeds. The `connected` servers are a majority.
    fn check_batch(&mut self, group: &Group<Self::Kind>, connected: &[usize], random: &mut Random);

    /// Checks that the logs of the `connected` servers are within their size limit.
    fn check_logs(&self, _group: &Group<Self::Kind>, _connected: &[usize]) {}

    /// Gives `group` something to do that no client asks for, such as a move.
    fn stir(&mut self, _group: &Group<Self::Kind>, _random: &mut Random) {}

    /// Called just before `leader` is deposed for a while, so that the lab can start work that this
    /// interrupts.
    fn before_comeback(&mut self, _: &Group<Self::Kind>, _leader: usize, _: &mut Random) {}

    /// Checks that the servers with slow replies catch up. All servers are connected.
    fn check_slow_servers(&mut self) {}

    /// Runs `count` steps of random faults, as in the basic randomized tests, and then heals all
    /// faults.
    fn storm(&mut self, group: &Group<Self::Kind>, count: usize, random: &mut Random) {
        let plan = Plan::draw(random, self.features(), count);
        let mut nemesis = Nemesis::new(group);
        nemesis.impose(&plan.conditions);
        plan.steps.iter().for_each(|step| nemesis.take(step, |_, _| {}));
        nemesis.recover(&plan.conditions);
        nemesis.heal();
    }

    /// Runs a phase that only this lab has. The phase must heal all its faults.
    fn own_phase(&mut self, group: &Group<Self::Kind>, random: &mut Random);

    /// Starts a client in the background, until [`Subject::end_work`]. Returns its number, if the lab
    /// has clients.
    fn start_client(&mut self, clerk: Clerk, work: Work) -> Option<usize>;

    /// The number of clients from `start_client` that have not finished yet.
    fn busy_count(&mut self) -> usize;

    /// Injects a fault at `server` that only this lab has. The fault ends when the network's links
    /// are restored.
    fn disturb(&mut self, _: &Group<Self::Kind>, _server: usize, _: &mut Random) {}

    /// Checks that all servers catch up without new requests. All faults have ended.
    fn check_followers(&self) {}

    /// Chooses the group of a fault schedule, and may begin a move that cannot finish yet.
    fn open_schedule(&mut self, random: &mut Random) -> Group<Self::Kind> {
        self.choose_group(random)
    }

    /// Called when a step of a fault schedule begins, so that the lab can add a move.
    fn begin_schedule_step(&mut self, _: &mut Random) {}

    /// Called after all links were restored, so that the lab can again cut those that block a move.
    fn keep_schedule(&self) {}

    /// Lets the earlier requests between groups arrive again.
    fn repeat_old_transfers(&self) {}

    /// Lets all moves finish.
    fn close_schedule(&mut self) {}

    /// Checks everything that the trial has written. All servers are connected.
    fn check_all(&mut self, random: &mut Random);
}
