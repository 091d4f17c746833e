//! Runs the fault schedules of a trial. Each begins and ends with all servers connected.

use std::time::Duration;

use lab_cluster::{Group, Lab};
use lab_rules::Occasion;
use labrt::thread;
use rand::{RngExt, SeedableRng};

use super::interlude::{Boundary, Interlude};
use super::limits::{dwell, has_budget, round_trip};
use super::script::{FaultSchedule, ScheduleStep};
use super::steps::{repeat_old_requests, say};
use super::subject::Subject;
use super::workloads::{self, ClientWorkload, LULL};
use crate::Nemesis;
use crate::draw::Random;
use crate::plan::{Fault, OCCASION_LIMIT, Step, Target};

const SCHEDULES: usize = 3;
/// In each fault schedule, the network keeps copies of this many requests per method, and may
/// deliver them again later.
const COPIES: usize = 6;
/// A log counts as grown if the saved state grows by more than this. A new term and vote alone add
/// less.
const GROWTH_BYTES_MIN: usize = 200;

/// Runs the fault schedules of one trial.
pub(super) fn run<S: Subject>(lab: &Lab, subject: &mut S, interlude: Interlude<'_, S>) {
    let random = &mut Random::seed_from_u64(lab.random(0..u64::MAX));
    lab.lift_time_limits();
    lab.network().set_crashed_traffic_arrives(random.random_bool(0.5));
    let schedules: Vec<FaultSchedule> =
        (0..SCHEDULES).map(|_| FaultSchedule::draw(random, subject.features())).collect();
    let first = subject.choose_group(random);
    subject.check_progress(&first, &first.everyone(), random);
    for schedule in schedules.iter().take_while(|_| has_budget(lab)) {
        let random = &mut Random::seed_from_u64(schedule.seed);
        lab.network().keep_copies(COPIES);
        let group = subject.open_schedule(random);
        interlude(Boundary::Before, subject, random);
        Stage { nemesis: Nemesis::new(&group), group: &group, subject }.run(schedule, random);
        subject.close_schedule();
        subject.end_work();
        subject.check_progress(&group, &group.everyone(), random);
        subject.check_logs(&group, &group.everyone());
        interlude(Boundary::After, subject, random);
    }
    subject.check_all(random);
}

struct Stage<'a, S: Subject> {
    subject: &'a mut S,
    group: &'a Group<S::Kind>,
    nemesis: Nemesis<S::Kind>,
}

impl<S: Subject> Stage<'_, S> {
    fn run(&mut self, schedule: &FaultSchedule, random: &mut Random) {
        self.nemesis.impose(&schedule.conditions);
        for step in &schedule.steps {
            self.run_step(step);
            if step.is_checked && self.group.begin_step().is_none() {
                self.group.describe_step("all faults end, and all servers must catch up");
                self.nemesis.heal();
                self.subject.check_followers();
            }
            if step.is_checked {
                self.nemesis.impose(&schedule.conditions);
            }
        }
        self.nemesis.heal();
        self.group.network().set_duplicates(None);
        self.subject.keep_schedule();
        if let Some(workload) = schedule.lull
            && self.group.begin_step().is_none()
        {
            self.lull(workload, random);
        }
    }

    fn run_step(&mut self, step: &ScheduleStep) {
        // Each step has its own random numbers, so it keeps its choices when others are left out.
        let mut seeds = Random::seed_from_u64(step.seed);
        let [moves, before, after, copies] =
            &mut [(); 4].map(|()| Random::seed_from_u64(seeds.random()));
        if let Some(strain) = &step.strain {
            self.take(strain);
        }
        self.subject.begin_schedule_step(moves);
        self.begin_workload(step.workloads[0], before);
        let mut last = self.take(&step.fault).then_some(&step.fault);
        self.begin_workload(step.workloads[1], after);
        if let Some(sequel) = &step.sequel {
            if let Some(fault) = last {
                self.await_effect(fault);
                thread::sleep(sequel.pause);
            }
            if sequel.heals {
                self.repair();
            }
            last = self.take(&sequel.step).then_some(&sequel.step);
        }
        if let Some(fault) = last {
            self.await_effect(fault);
        }
        // Old requests do most harm at a new leader, whose service may still be in an old state.
        if copies.random_bool(0.35) && self.group.begin_step().is_none() {
            self.subject.repeat_old_transfers();
            repeat_old_requests(self.group, copies);
        }
        if last.is_some() {
            thread::sleep(step.rest);
        }
        self.repair();
    }

    /// Executes `step`, and returns whether it injected a fault, judging by whether it described
    /// one.
    fn take(&mut self, step: &Step) -> bool {
        let Self { subject, group, nemesis } = self;
        let count = group.taken_count();
        nemesis.take(step, |target, random| subject.disturb(group, target, random));
        count < group.taken_count()
    }

    fn begin_workload(&mut self, workload: ClientWorkload, random: &mut Random) {
        if self.group.begin_step().is_none() {
            workloads::begin(workload, self.subject, self.group, random);
        }
    }

    /// Waits for the election that `step` may cause, or else for a moment.
    fn await_effect(&self, step: &Step) {
        let hits_leader = matches!(step.target, Target::Leader | Target::Actor)
            || matches!(step.fault, Fault::RestartAll | Fault::Succeed);
        let spares_leader = matches!(step.fault, Fault::Stall | Fault::Hold);
        if hits_leader && !spares_leader {
            let limit = OCCASION_LIMIT + 4 * round_trip(self.group);
            self.group.wait_for_occasion(Occasion::NewLeader, None, limit);
        } else {
            thread::sleep(Duration::from_millis(100));
        }
    }

    fn repair(&mut self) {
        if self.group.begin_step().is_none() {
            self.group.describe_step(&self.group.with_label("all servers are up and connected"));
            self.nemesis.repair();
            self.group.network().set_duplicates(None);
            self.subject.keep_schedule();
        }
    }

    /// Runs a long quiet time without new faults. The group's move may stay unfinished. A log can
    /// only shrink once its leader commits an entry of its own term, so its size is checked only if
    /// it has grown meanwhile.
    fn lull(&mut self, workload: ClientWorkload, random: &mut Random) {
        let group = self.group;
        let largest = || group.all().map(|server| group.raft_state_bytes(server)).max();
        say(group, "a quiet time begins");
        workloads::begin(workload, self.subject, group, random);
        let before = largest().unwrap_or_default();
        dwell(group, LULL);
        if before + GROWTH_BYTES_MIN < largest().unwrap_or_default() {
            self.subject.check_logs(group, &group.everyone());
        }
    }
}
