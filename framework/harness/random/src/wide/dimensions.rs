//! The extreme parameters, each with its values and their weights. The first value is the ordinary
//! one. `docs/battery/lab2.md` to `lab4.md` list them.
//!
//! A large value is rarer than a small one, because it costs more CPU time.

use std::ops::RangeInclusive;
use std::time::Duration;

use lab_cluster::Dimension;
use lab_rules::{LabOnly, counted};

/// All parameters.
pub static ALL: &[&Dimension] = &[
    &SERVERS,
    &ROUND_TRIP,
    &JITTER,
    &SLOW_REPLY,
    &FAULT_TIME,
    &IDLE_TIME,
    &REPEATS,
    &BATCH,
    &SIZE,
    &TEXT,
    &COMMAND_GAP,
    &SNAPSHOT_INTERVAL,
    &SNAPSHOT_LAG,
    &UNEVEN_SNAPSHOTS,
    &DELIVERY_TIME,
    &BUSY_TIME,
    &SNAPSHOT_LIMIT,
    &CLERKS,
    &KEYS,
    &GROUPS,
    &GROUP_SIZE,
    &UNEVEN_GROUPS,
    &CONFIGURATIONS,
    &MEMBERS,
    &FIRST_ID,
];

const ANY: RangeInclusive<u64> = 0..=u64::MAX;

/// The unusual values that MIT's course does not demand.
static LAB_ONLY: &[(&Dimension, RangeInclusive<u64>, LabOnly)] = &[
    (&SERVERS, 1..=1, LabOnly::SingleServer),
    (&SNAPSHOT_LAG, ANY, LabOnly::OldSnapshotIndex),
    (&ROUND_TRIP, ANY, LabOnly::ExtremeParameters),
    (&JITTER, ANY, LabOnly::ExtremeParameters),
    (&SLOW_REPLY, ANY, LabOnly::ExtremeParameters),
    (&BATCH, ANY, LabOnly::ExtremeParameters),
    (&SIZE, ANY, LabOnly::ExtremeParameters),
    // MIT's tests also start many commands at once.
    (&COMMAND_GAP, 1..=u64::MAX, LabOnly::ExtremeParameters),
    (&DELIVERY_TIME, ANY, LabOnly::ExtremeParameters),
    (&BUSY_TIME, ANY, LabOnly::ExtremeParameters),
];

/// The requirement beyond MIT's course that an unusual `value` of the parameter `name` tests, if
/// any.
#[doc(hidden)]
pub fn lab_only(name: &str, value: u64) -> Option<LabOnly> {
    LAB_ONLY.iter().find_map(|(dimension, values, requirement)| {
        (dimension.name == name && values.contains(&value)).then_some(*requirement)
    })
}

/// The cluster size. Any fault leaves a single server without a majority, so only the basic
/// randomized tests use size 1.
pub static SERVERS: Dimension = Dimension {
    name: "servers",
    values: &[(3, 48), (5, 32), (4, 8), (2, 4), (6, 2), (7, 6)],
    words: |count| format!("{count} servers"),
};

/// The longest round trip, in microseconds. The paper assumes round trips well below the election
/// timeout (§5.6).
pub static ROUND_TRIP: Dimension = Dimension {
    name: "round trip",
    values: &[(4_000, 60), (200, 8), (40_000, 12), (220_000, 20)],
    words: |micros| format!("round trips of up to {:?}", Duration::from_micros(micros)),
};

/// How much faster than the slowest message another one can be, in percent.
pub static JITTER: Dimension = Dimension {
    name: "jitter",
    values: &[(20, 75), (95, 25)],
    words: |percent| format!("message times that vary by {percent} %"),
};

/// The delay of a slow reply, in milliseconds. Only the replies of a minority are that slow.
pub static SLOW_REPLY: Dimension = Dimension {
    name: "slow reply",
    values: &[(50, 10), (300, 30), (1500, 60)],
    words: |millis| format!("slow replies that take {:?}", Duration::from_millis(millis)),
};

/// The duration of a lasting fault, in milliseconds.
pub static FAULT_TIME: Dimension = Dimension {
    name: "lasting fault",
    values: &[(1000, 53), (12_000, 28), (130_000, 16), (900_000, 3)],
    words: |millis| format!("a fault that lasts for up to {} s", millis / 1000),
};

/// The duration of a phase without requests, in milliseconds.
pub static IDLE_TIME: Dimension = Dimension {
    name: "idle time",
    values: &[(1000, 25), (12_000, 25), (130_000, 36), (900_000, 12)],
    words: |millis| format!("an idle time of up to {} s", millis / 1000),
};

/// How often one fault repeats.
pub static REPEATS: Dimension = Dimension {
    name: "repeats",
    values: &[(3, 42), (12, 30), (70, 22), (270, 6)],
    words: |count| format!("a fault that comes up to {count} times"),
};

/// The number of commands or operations in one batch. A server that is down misses all of them.
pub static BATCH: Dimension = Dimension {
    name: "batch",
    values: &[(5, 50), (40, 25), (300, 20), (1200, 5)],
    words: |count| format!("batches of up to {count} requests"),
};

/// The size of a command, or of a value in a batch, in bytes.
pub static SIZE: Dimension = Dimension {
    name: "size",
    values: &[(12, 72), (500, 18), (70_000, 6), (1_100_000, 4)],
    words: |bytes| format!("requests of {bytes} bytes"),
};

/// The contents of requests. 0 means plain text. 1 adds empty strings, separators and other
/// alphabets, or arbitrary bytes for Raft.
pub static TEXT: Dimension = Dimension {
    name: "text",
    values: &[(0, 70), (1, 30)],
    words: |kind| if kind == 0 { "plain text" } else { "unusual text" }.to_owned(),
};

/// The time between two commands of a batch, in microseconds.
pub static COMMAND_GAP: Dimension = Dimension {
    name: "command gap",
    values: &[(50_000, 30), (8_000, 30), (1_000, 20), (0, 20)],
    words: |micros| match micros {
        0 => "all commands of a batch at once".to_owned(),
        _ => format!("a command every {:?}", Duration::from_micros(micros)),
    },
};

/// The number of entries between two snapshots; 0 means no snapshots.
pub static SNAPSHOT_INTERVAL: Dimension = Dimension {
    name: "snapshot interval",
    values: &[(0, 35), (10, 30), (3, 15), (1, 8), (100, 12)],
    words: |entries| match entries {
        0 => "no snapshots".to_owned(),
        1 => "a snapshot after each entry".to_owned(),
        _ => format!("a snapshot after every {entries} entries"),
    },
};

/// How many entries a snapshot lags behind the last applied one.
pub static SNAPSHOT_LAG: Dimension = Dimension {
    name: "snapshot lag",
    values: &[(0, 50), (1, 20), (5, 20), (40, 10)],
    words: |entries| match entries {
        0 => "snapshots of the newest entry".to_owned(),
        _ => format!("snapshots that are {} old", counted(entries, "entry", "entries")),
    },
};

/// The time that the service needs for each applied entry, in milliseconds.
pub static DELIVERY_TIME: Dimension = Dimension {
    name: "delivery time",
    values: &[(0, 70), (2, 15), (30, 15)],
    words: |millis| match millis {
        0 => "a service that takes each entry at once".to_owned(),
        _ => format!("a service that needs {millis} ms for each entry"),
    },
};

/// How long a busy service receives nothing from the apply channel, in milliseconds.
pub static BUSY_TIME: Dimension = Dimension {
    name: "busy service",
    values: &[(300, 20), (8_000, 45), (70_000, 35)],
    words: |millis| format!("a service that is busy for {:?}", Duration::from_millis(millis)),
};

/// With 1, only the service of server 0 makes snapshots, so a follower's snapshot can be ahead of
/// its leader's.
pub static UNEVEN_SNAPSHOTS: Dimension = Dimension {
    name: "uneven snapshots",
    values: &[(0, 70), (1, 30)],
    words: |is_uneven| {
        format!("snapshots on {}", if is_uneven == 0 { "all servers" } else { "server 0 alone" })
    },
};

/// The log size above which a service must make a snapshot, in bytes; 0 means no snapshots.
pub static SNAPSHOT_LIMIT: Dimension = Dimension {
    name: "snapshot limit",
    values: &[(0, 20), (1000, 35), (1, 12), (3000, 25), (10_000, 8)],
    words: |bytes| match bytes {
        0 => "no snapshots".to_owned(),
        _ => format!("a snapshot threshold of {}", counted(bytes, "byte", "bytes")),
    },
};

/// The number of clerks that share a batch.
pub static CLERKS: Dimension = Dimension {
    name: "clerks",
    values: &[(1, 52), (4, 25), (40, 17), (300, 6)],
    words: |count| counted(count, "clerk", "concurrent clerks"),
};

/// The number of keys that a batch writes.
pub static KEYS: Dimension = Dimension {
    name: "keys",
    values: &[(3, 55), (30, 25), (300, 20)],
    words: |count| format!("up to {count} keys in a batch"),
};

/// The number of groups in a sharded service. With eleven, there are more groups than shards.
pub static GROUPS: Dimension = Dimension {
    name: "groups",
    values: &[(2, 55), (3, 35), (4, 7), (11, 3)],
    words: |count| format!("{count} groups"),
};

/// The number of servers in each group of a sharded service.
pub static GROUP_SIZE: Dimension = Dimension {
    name: "group size",
    values: &[(3, 82), (5, 10), (4, 4), (2, 4)],
    words: |count| format!("{count} servers in each group"),
};

/// The number of extra servers in every second group.
pub static UNEVEN_GROUPS: Dimension = Dimension {
    name: "uneven groups",
    values: &[(0, 75), (2, 25)],
    words: |count| match count {
        0 => "groups of one size".to_owned(),
        _ => format!("{count} more servers in every second group"),
    },
};

/// The number of configurations that a group misses, or of requests in a batch to the controller.
pub static CONFIGURATIONS: Dimension = Dimension {
    name: "configurations",
    values: &[(3, 45), (14, 35), (70, 15), (270, 5)],
    words: |count| format!("up to {count} configurations at once"),
};

/// The number of group IDs that each client of the controller uses for joins and leaves.
pub static MEMBERS: Dimension = Dimension {
    name: "members",
    values: &[(3, 50), (12, 30), (70, 20)],
    words: |count| format!("up to {count} groups for each client"),
};

/// The lowest group ID in a trial of the controller.
pub static FIRST_ID: Dimension = Dimension {
    name: "group IDs",
    values: &[(1, 55), (1 << 32, 20), (u64::MAX - 9_999, 25)],
    words: |first| format!("group IDs from {first} on"),
};
