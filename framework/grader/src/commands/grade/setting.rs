//! The settings that all students of one grading share. They provide the initial content of each
//! student's report and log.

use std::collections::BTreeMap;

use super::copies::Reference;
use crate::build::workspace::{Framework, no_files};
use crate::course::entries::{Entry, Work};
use crate::error::GradeError;
use crate::results::ledger::Transaction;
use crate::results::{Head, Report, SOURCES, Status};
use crate::run::plan::Plan;
use crate::run::shard::Shard;
use crate::run::verdict::clean;
use crate::sandbox::Sandbox;
use crate::students::intake::{self, Sources};
use crate::support::digest::digest;

pub(crate) struct Setting<'a> {
    pub(super) plan: &'a Plan,
    pub(super) sandbox: Sandbox,
    pub(super) ledger: &'a Transaction,
    /// The part of a log's head that is the same for all students.
    pub(super) head: Head,
    reference: Reference,
    hidden_hash: Option<String>,
    hidden_tests: Vec<String>,
}

impl<'a> Setting<'a> {
    pub(super) fn new(
        plan: &'a Plan,
        sandbox: Sandbox,
        ledger: &'a Transaction,
        framework: &Framework,
        shard: Option<Shard>,
    ) -> Result<Self, GradeError> {
        // These settings can change the result of a run. The other values of the points file only
        // decide how many points a run is worth.
        let file = &plan.grading.file;
        let settings = [
            ("the lab", framework.digest().map_err(no_files)?),
            ("the hidden tests", framework.hidden_hash().unwrap_or_default()),
            ("the limits", format!("{:?} {:?}", file.limits, file.build)),
            (Head::SECRET, plan.seeds.fingerprint()),
            ("the sandbox", format!("{} {}", sandbox.level, sandbox.cgroups())),
        ];
        let all = digest(settings.iter().map(|(what, value)| (*what, value.as_bytes())));
        let short = |(what, value): (&str, String)| {
            (what.to_owned(), digest([(what, value.as_bytes())])[..16].to_owned())
        };
        let head = Head {
            points: Some(digest([("points", plan.grading.text.as_bytes())])),
            settings: BTreeMap::from(settings.map(short)),
            ..Head::new(all).for_share(shard)
        };
        let reference = Reference::read(&framework.root);
        Ok(Setting {
            plan,
            sandbox,
            ledger,
            head,
            reference,
            hidden_hash: framework.hidden_hash(),
            hidden_tests: framework.hidden_tests.clone(),
        })
    }

    /// Fills in the fields of `report` that describe the student and the settings.
    pub(super) fn describe(&self, entry: &Entry, report: &mut Report) {
        report.submission.clone_from(&entry.name);
        report.student = Some(entry.student.clone());
        report.hidden_tests.clone_from(&self.hidden_hash);
        for name in &self.hidden_tests {
            report.test(name).into_iter().for_each(|test| test.is_hidden = true);
        }
        report.late_policy = self.plan.grading.late_policy().map(<[u32]>::to_vec);
        report.secret = self.head.settings.get(Head::SECRET).cloned();
        report.roster.clone_from(&entry.cells);
        let policy = self.plan.grading.late();
        report.late = policy.and_then(|policy| entry.student.penalty(policy));
        // Without sources there are no points that a penalty could lower.
        let sources = report.sources.as_deref().filter(|hash| !hash.is_empty());
        report.doubt =
            policy.zip(sources).and_then(|(policy, it)| entry.doubt_about_lateness(policy, it));
    }

    /// Whether earlier results still have their sources.
    pub(super) fn can_grade_again(&self, earlier: &Report) -> bool {
        self.ledger.folder().join(&earlier.submission).join(SOURCES).is_dir()
    }

    /// Reads the student's sources.
    pub(super) fn take(&self, entry: &Entry) -> Taken {
        let mut taken = Taken::default();
        let found = match &entry.work {
            Work::Sent(sent) => {
                let (found, remark) = sent.take();
                taken.remarks.extend(remark);
                found
            }
            Work::Kept(earlier) => {
                taken.remarks.clone_from(&earlier.remarks);
                intake::take(&self.ledger.folder().join(&earlier.submission).join(SOURCES))
            }
            Work::Nothing(status, message) => {
                return Taken { status: *status, message: message.clone(), ..taken };
            }
        };
        let is_needed =
            |krate: &str| self.plan.tests.iter().any(|it| self.plan.grading.needs(it, krate));
        match found.and_then(|sources| sources.check_unread(is_needed)) {
            Ok(sources) => {
                // For kept sources, the remarks were copied from the earlier report above.
                if matches!(entry.work, Work::Sent(_)) {
                    taken.remarks.extend(sources.remarks.iter().cloned());
                }
                taken.similarity = self.reference.remark(&sources);
                taken.sources = Some(sources);
            }
            Err(refusal) => {
                taken.status =
                    if refusal.leaves_grade_open() { Status::NotGraded } else { Status::Refused };
                taken.message = clean(&refusal.to_string());
            }
        }
        taken
    }
}

/// A student's sources, or else the status and the message that say why there are none.
#[derive(Default)]
pub(super) struct Taken {
    pub(super) sources: Option<Sources>,
    pub(super) status: Status,
    pub(super) message: String,
    pub(super) remarks: Vec<String>,
    pub(super) similarity: Option<String>,
}
