//! The part of a trial that differs between the labs.

use lab_cluster::{Group, GroupKind};

use crate::{Features, Nemesis, Plan, Random};

/// The servers under test, with their clients.
pub(super) trait Subject {
    type Kind: GroupKind;

    /// The group that the next episode is about.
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

    /// Takes `count` steps of the other random runs, and then ends all faults.
    fn storm(&mut self, group: &Group<Self::Kind>, count: usize, random: &mut Random) {
        let plan = Plan::draw(random, self.features(), count);
        let mut nemesis = Nemesis::new(group);
        nemesis.impose(&plan.conditions);
        plan.steps.iter().for_each(|step| nemesis.take(step, |_, _| {}));
        nemesis.recover(&plan.conditions);
        nemesis.heal();
    }

    /// An episode that only this lab has. It ends all its faults.
    fn own_episode(&mut self, group: &Group<Self::Kind>, random: &mut Random);

    /// Checks everything that the trial has written. All servers are connected.
    fn check_all(&mut self, random: &mut Random);
}
