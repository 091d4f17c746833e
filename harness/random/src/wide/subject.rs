//! The part of a trial that differs between the labs.

use lab_cluster::{Group, GroupKind};

use crate::{Features, Nemesis, Plan, Random};

/// A request of a client in a fault schedule. The lab chooses the operation.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Request {
    Read,
    Write,
}

/// The work of a client. It gets a function that makes one request, and waits for the answer.
pub(super) type Work = Box<dyn FnOnce(&mut dyn FnMut(Request)) + Send>;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Clerk {
    /// It remembers a leader and a configuration, which may be old ones.
    Regular,
    New,
}

/// The servers under test, with their clients.
pub(super) trait Subject {
    type Kind: GroupKind;

    /// The group that the next phase is about.
    fn choose_group(&self, random: &mut Random) -> Group<Self::Kind>;

    fn features(&self) -> Features;

    /// Starts a little work in the background. It need not make progress.
    fn begin_work(&mut self, random: &mut Random);

    /// Ends that work. A majority of each group is connected, so waiting operations must end.
    fn end_work(&mut self);

    /// A few requests must succeed. The `connected` servers of `group` are a majority.
    fn check_progress(
        &mut self,
        group: &Group<Self::Kind>,
        connected: &[usize],
        random: &mut Random,
    );

    /// A batch of requests must succeed, under the same condition.
    fn check_batch(&mut self, group: &Group<Self::Kind>, connected: &[usize], random: &mut Random);

    /// The logs of the `connected` servers must be within their limit.
    fn check_logs(&self, _group: &Group<Self::Kind>, _connected: &[usize]) {}

    /// Gives `group` something to do that no client asks for, such as a move.
    fn stir(&mut self, _group: &Group<Self::Kind>, _random: &mut Random) {}

    /// `leader` is about to lose its leadership for a while. The subject may aim at that moment.
    fn before_comeback(&mut self, _: &Group<Self::Kind>, _leader: usize, _: &mut Random) {}

    /// The servers whose replies are slow must catch up. All servers are connected.
    fn check_slow_servers(&mut self) {}

    /// Takes `count` steps of the other randomized tests, and then ends all faults.
    fn storm(&mut self, group: &Group<Self::Kind>, count: usize, random: &mut Random) {
        let plan = Plan::draw(random, self.features(), count);
        let mut nemesis = Nemesis::new(group);
        nemesis.impose(&plan.conditions);
        plan.steps.iter().for_each(|step| nemesis.take(step, |_, _| {}));
        nemesis.recover(&plan.conditions);
        nemesis.heal();
    }

    /// A phase that only this lab has. It ends all its faults.
    fn own_phase(&mut self, group: &Group<Self::Kind>, random: &mut Random);

    /// Starts a client in the background, until [`Subject::end_work`]. Returns its number, if the lab
    /// has clients.
    fn start_client(&mut self, clerk: Clerk, work: Work) -> Option<usize>;

    /// The number of those clients that have not ended yet.
    fn busy_count(&mut self) -> usize;

    /// A fault of `server` that only this lab has. It ends with the cuts of the network.
    fn disturb(&mut self, _: &Group<Self::Kind>, _server: usize, _: &mut Random) {}

    /// All servers must catch up without new requests. All faults have ended.
    fn check_followers(&self) {}

    /// Chooses the group of a fault schedule, and may begin a move that stays open.
    fn open_schedule(&mut self, random: &mut Random) -> Group<Self::Kind> {
        self.choose_group(random)
    }

    /// A step begins, and the lab may add a move.
    fn begin_schedule_step(&mut self, _: &mut Random) {}

    /// All cuts have just ended, but those that keep a move open must stay.
    fn keep_schedule(&self) {}

    /// Lets the earlier requests between groups arrive again.
    fn repeat_old_transfers(&self) {}

    /// Lets all moves finish.
    fn close_schedule(&mut self) {}

    /// Checks everything that the trial has written. All servers are connected.
    fn check_all(&mut self, random: &mut Random);
}
