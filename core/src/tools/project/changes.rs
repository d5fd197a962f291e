//! Tests changes against the worst findings of a plan or a maintenance: the question is asked again with each. Searches
//! test their own, in `explore`.

use super::StackReview;
use crate::base::time::MINUTE;
use crate::run::report::finding::{FindingKind, FindingSeverity, RatedFinding};
use crate::run::report::verdict::Verdict;
use crate::run::scenario::ParsedScenario;
use crate::run::simulation::RunOptions;
use crate::state::model::{RestartCondition, Service, ServiceMode, SpecEdit, UpdateOrder};
use crate::swarm::Swarm;
use crate::tools::explore::sequences::{advice_for, restart_window};
use crate::tools::maintenance::{Maintenance, MaintenanceOptions, Order, Rehearsal};
use crate::tools::rehearse::late_check_ns;

impl StackReview<'_> {
    /// Tests changes against the worst findings of the maintenance of a scenario, in the same order of nodes.
    pub fn test_maintenance(
        &self,
        maintenance: &mut Maintenance,
        scenario: &ParsedScenario,
        options: &RunOptions,
    ) {
        let nodes: Vec<String> = maintenance.nodes.iter().map(|it| it.node.clone()).collect();
        let question = MaintenanceOptions {
            reboot_ns: maintenance.reboot_ns,
            order: Order::Given(nodes.clone()),
        };
        let order_by = maintenance.order_by;
        self.test_changes(
            &mut maintenance.verdict,
            self.simulation.swarm(),
            &|service, edit| {
                let changed =
                    scenario.edited(|it| it.edits.push((service.to_owned(), edit.clone())));
                let mut verdict = Rehearsal::prepare(&changed, options, &question)
                    .ok()?
                    .play(order_by, &nodes)
                    .verdict;
                self.project
                    .review(&changed, options)
                    .ok()?
                    .judge(&mut verdict, &changed);
                Some(verdict)
            },
        );
    }

    /// `ask` returns the marked verdict with a change of a service. `before` is the swarm that has the data.
    pub(super) fn test_changes(
        &self,
        verdict: &mut Verdict,
        before: &Swarm,
        ask: &dyn Fn(&str, &SpecEdit) -> Option<Verdict>,
    ) {
        let swarm = self.simulation.swarm();
        let worst = verdict
            .worst_news()
            .into_iter()
            .filter(|it| it.place.is_some() && !it.is_old() && !it.is_minor());
        for finding in worst.cloned().collect::<Vec<_>>() {
            let name = finding.review.as_ref().and_then(|it| it.service.as_deref());
            let Some(service) = name.and_then(|it| swarm.kernel.store.service_by_name(it)) else {
                continue;
            };
            let (mut change, mut rejected) = (None, Vec::new());
            for edit in self.edits(finding.kind, service, before) {
                let is_cure =
                    ask(service.name(), &edit).is_some_and(|it| is_cured(&finding, verdict, &it));
                let advice = advice_for(swarm, service.name(), edit);
                if is_cure {
                    change = Some(advice);
                    break;
                }
                rejected.push(advice.what);
            }
            verdict.note_trial(&|it| it.id == finding.id, change.as_ref(), &rejected);
        }
    }

    /// The changes that may remove a kind of finding, the smallest first.
    fn edits(&self, kind: FindingKind, service: &Service, before: &Swarm) -> Vec<SpecEdit> {
        use FindingKind as Kind;
        let (task, update) = (&service.spec.task, service.spec.update.unwrap_or_default());
        let restart = task.restart.unwrap_or_default();
        let replicas = match service.spec.mode {
            ServiceMode::Replicated { replicas } => replicas,
            _ => 0,
        };
        let starts_first = update.order == UpdateOrder::StartFirst;
        let early_check = late_check_ns(&service.spec).map(|_| SpecEdit::StartPeriod(MINUTE));
        let check = task
            .container
            .healthcheck
            .is_none()
            .then_some(SpecEdit::HealthCheck);
        let one_by_one =
            (replicas > 1 && update.parallelism != 1).then_some(SpecEdit::Parallelism(1));
        let edits = match kind {
            Kind::DataLeftBehind | Kind::LocalVolume | Kind::BindMount if replicas == 1 => {
                let node = [before, self.simulation.swarm()]
                    .into_iter()
                    .find_map(|it| node_of(it, service.name()));
                vec![node.map(|it| SpecEdit::Constraint(format!("node.hostname=={it}")))]
            }
            Kind::TwoWriters | Kind::UpdateStuck | Kind::RunsTwice => {
                vec![starts_first.then_some(SpecEdit::Order(UpdateOrder::StopFirst))]
            }
            Kind::RestartsUsedUp | Kind::NeverRestarts | Kind::NoRestartWindow => vec![
                restart_window(&restart),
                (restart.condition != RestartCondition::Any).then_some(SpecEdit::RestartAlways),
            ],
            Kind::Outage | Kind::Requests if self.is_of_deployment => {
                let may_run_twice = replicas > 1 || task.container.mounts.is_empty();
                let start_first = (may_run_twice && !starts_first)
                    .then_some(SpecEdit::Order(UpdateOrder::StartFirst));
                vec![one_by_one, start_first, check, early_check]
            }
            Kind::Outage | Kind::SameNode => {
                vec![(replicas > 1).then(|| SpecEdit::PerNode(replicas.div_ceil(2)))]
            }
            Kind::Short | Kind::LateHealthCheck => vec![early_check],
            Kind::UpdateStopsAll => vec![one_by_one],
            Kind::NoHealthCheck => vec![check],
            Kind::TwoInSlot => vec![Some(SpecEdit::StopGrace(MINUTE / 2))],
            _ => Vec::new(),
        };
        edits.into_iter().flatten().collect()
    }
}

/// The node of the first task of a service.
fn node_of<'s>(swarm: &'s Swarm, service: &str) -> Option<&'s str> {
    let store = &swarm.kernel.store;
    let mut tasks = store.tasks_of_service(store.service_by_name(service)?.id);
    Some(
        store
            .node(tasks.find(|it| it.is_wanted())?.node_id?)?
            .hostname(),
    )
}

/// Whether a finding is gone, and nothing has come in its place but what one node implies.
fn is_cured(finding: &RatedFinding, before: &Verdict, after: &Verdict) -> bool {
    let is_known = |new: &RatedFinding| {
        before
            .findings
            .iter()
            .any(|it| it.weakness() == new.weakness() && it.severity >= new.severity)
    };
    let mut news = after.findings.iter().filter(|it| !it.is_obvious());
    after.error_count() <= before.error_count()
        && news.all(|it| {
            it.weakness() != finding.weakness()
                && (it.severity == FindingSeverity::Low || is_known(it))
        })
}
