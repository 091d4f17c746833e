//! Each released path of `lab-harness`. That crate offers the items of others by name, so one is easy to
//! lose. Then this file does not compile.

#![allow(unused_imports)]

use lab_harness::cluster::{
    A as _, Admin as _, Answer as _, AppliedLog as _, B as _, Background as _, C as _, Client as _,
    Cluster as _, Command as _, Committed as _, Crossing as _, CtrlerCluster as _, Dimension as _,
    Flag as _, Group as _, GroupKind as _, HeldMessage as _, Interval as _, KEYS as _, Keys as _,
    KvCluster as _, KvSetup as _, Lab as _, LockClient as _, Locks as _, Net as _, Omission as _,
    Overtaken as _, Pending as _, PlayResult as _, PlayedEntry as _, Rafts as _,
    RecordedMessage as _, Recording as _, ScriptedPeers as _, ServiceLag as _, ShardGroup as _,
    ShardedCluster as _, ShardedSetup as _, SingleServer as _, StudentCrate as _, Submission as _,
    VersionedClient as _, Wiretap as _, World as _, Writers as _, command as _, discard as _,
    drop_all as _, join_all as _,
};
use lab_harness::linearizability::{
    Action as _, Budget as _, Conclusion as _, Evidence as _, History as _, KvInput as _,
    Operation as _, check as _,
};
use lab_harness::messages::{
    EntryId as _, Envelope as _, Field as _, Kind as _, Zeros as _, request_term as _,
};
use lab_harness::random::wide::dimensions::{
    ALL as _, BATCH as _, BUSY_TIME as _, CLERKS as _, COMMAND_GAP as _, CONFIGURATIONS as _,
    DELIVERY_TIME as _, FAULT_TIME as _, FIRST_ID as _, GROUP_SIZE as _, GROUPS as _,
    IDLE_TIME as _, JITTER as _, KEYS as _, MEMBERS as _, REPEATS as _, ROUND_TRIP as _,
    SERVERS as _, SIZE as _, SLOW_REPLY as _, SNAPSHOT_INTERVAL as _, SNAPSHOT_LAG as _,
    SNAPSHOT_LIMIT as _, TEXT as _, UNEVEN_GROUPS as _,
};
use lab_harness::random::wide::{
    run_controller as _, run_rafts as _, run_service as _, run_shards as _,
};
use lab_harness::random::{
    Conditions as _, Features as _, MoveStep as _, Nemesis as _, Plan as _, Random as _,
    ShardNemesis as _, Step as _, Workload as _, disturb_single_server as _, millis_up_to as _,
    pick as _, play_history as _,
};
use lab_harness::rules::b_backing_up::{check_sent_once as _, check_steps_back as _};
use lab_harness::rules::k_service::{
    WhyMissing as _, breach_of_wrong_value as _, check_appends as _, check_applied_once as _,
    check_none_hangs as _, check_speed as _, excerpt as _, marker as _, markers as _,
};
use lab_harness::rules::r_replies::check_no_tight_loop as _;
use lab_harness::rules::s_structure::{check_threads_ended as _, check_undisturbed as _};
use lab_harness::rules::{
    Act as _, Breach as _, Check as _, Description as _, Moment as _, Occasion as _, RULES as _,
    Rule as _, Severity as _, Situation as _, Violation as _, check_at_most as _, counted as _,
    rule as _, seconds as _, servers as _, shown as _,
};
use lab_harness::{
    Approach as _, Battery as _, CountingAllocator as _, GroupId as _, GroupIndex as _, Party as _,
    Quorum as _, ServerId as _, StudentCrate as _, Submission as _, Test as _, TestRun as _,
    Verdict as _, main as _, run_test as _, run_with_picture as _,
};
