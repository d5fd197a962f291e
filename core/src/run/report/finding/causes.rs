//! Attaches the chains of causes of a run to its verdict and its findings.

use std::sync::Arc;

use super::{FindingKind, RatedFinding, SwarmObserver};
use crate::base::collections::FlatMap;
use crate::base::time::SimTime;
use crate::run::availability::uptime::{self, ServiceUptime};
use crate::run::cause::{CauseChain, CauseFinder, EffectKind, ServiceSymptom};
use crate::run::report::verdict::{Verdict, dependencies};
use crate::run::simulation::Simulation;
use crate::swarm::Swarm;

impl EffectKind {
    /// Returns the kinds of cause chains that can explain this kind of finding.
    pub(crate) const fn of(finding: FindingKind) -> &'static [Self] {
        match finding {
            FindingKind::Outage => &[Self::Outage, Self::LateStart],
            FindingKind::Short | FindingKind::RestartsUsedUp | FindingKind::Loop => {
                &[Self::Outage, Self::LateStart, Self::Shortfall]
            }
            FindingKind::UpdateStuck | FindingKind::UpdatePaused | FindingKind::RolledBack => {
                &[Self::Update]
            }
            FindingKind::Quorum => &[Self::Quorum],
            FindingKind::DataLeftBehind => &[Self::Data],
            _ => &[],
        }
    }
}

/// Returns the chains of causes for the problems of a run so far, in order of time. A run without a
/// trace has none.
pub fn of(simulation: &Simulation) -> Vec<CauseChain> {
    since(simulation, SimTime::ZERO)
}

/// Returns the chains of causes for the problems that began at or after `moment`.
pub(crate) fn since(simulation: &Simulation, moment: SimTime) -> Vec<CauseChain> {
    let findings: Vec<_> = SwarmObserver::of(simulation)
        .findings()
        .into_iter()
        .map(RatedFinding::from)
        .collect();
    CauseFinder::new(simulation.swarm(), moment)
        .chains(&uptime::of(simulation), &symptoms(&findings))
}

/// Returns what the findings say about each service, as far as a [`CauseFinder`] cannot see it by
/// itself.
fn symptoms(findings: &[RatedFinding]) -> Vec<(&str, ServiceSymptom)> {
    let symptoms = findings.iter().filter_map(|finding| {
        let symptom = match finding.kind {
            FindingKind::UpdateStuck => ServiceSymptom::UpdateStuck,
            FindingKind::UpdatePaused => ServiceSymptom::UpdatePaused,
            FindingKind::RolledBack => ServiceSymptom::RolledBack,
            kind if kind.is_shortage() || kind == FindingKind::Outage => ServiceSymptom::LacksTasks,
            _ => return None,
        };
        Some((finding.subject.name.as_str(), symptom))
    });
    symptoms.collect()
}

/// The explanations of a run's outages and other problems, indexed by the service or command that
/// each is about.
pub(crate) struct ChainIndex<'v> {
    by_subject: FlatMap<&'v str, Vec<&'v Arc<CauseChain>>>,
}

impl<'v> ChainIndex<'v> {
    pub(crate) fn new(chains: &'v [Arc<CauseChain>]) -> Self {
        let mut by_subject = FlatMap::<_, Vec<_>>::new();
        for chain in chains.iter().filter(|it| !it.is_loss_with_task) {
            by_subject
                .entry(chain.subject.as_str())
                .or_default()
                .push(chain);
        }
        Self { by_subject }
    }

    /// Returns the chain that explains a finding of the same run.
    pub(crate) fn of_finding(&self, finding: &RatedFinding) -> Option<Arc<CauseChain>> {
        // Times cannot be matched exactly for lost data. A moved task's finding is dated just
        // before its chain of causes, and a wiped disk's finding after it.
        let is_later_data_loss =
            |chain: &CauseChain| chain.effect == EffectKind::Data && chain.from_ns >= finding.from;
        let has_moved = self
            .longest(&finding.subject.name, &is_later_data_loss)
            .is_some();

        let has_matching_time = |chain: &CauseChain| match finding.kind {
            FindingKind::Outage if chain.effect == EffectKind::LateStart => !chain.is_over,
            FindingKind::Outage | FindingKind::Quorum => chain.from_ns == finding.from,
            FindingKind::Short | FindingKind::RestartsUsedUp => !chain.is_over,
            FindingKind::DataLeftBehind if has_moved => is_later_data_loss(chain),
            _ => true,
        };
        let effects = EffectKind::of(finding.kind);
        self.longest(&finding.subject.name, &|chain| {
            effects.contains(&chain.effect) && has_matching_time(chain)
        })
    }

    /// Returns the longest-lasting of the selected chains of causes about `subject`. Of equal ones,
    /// the first wins.
    pub(crate) fn longest(
        &self,
        subject: &str,
        is_selected: &dyn Fn(&CauseChain) -> bool,
    ) -> Option<Arc<CauseChain>> {
        self.by_subject
            .get(subject)?
            .iter()
            .rev()
            .filter(|chain| is_selected(chain))
            .max_by_key(|chain| chain.lasting_ns)
            .map(|chain| Arc::clone(chain))
    }
}

/// Attaches to each finding its chain of causes, if it has one. The run must have kept its trace.
pub(crate) fn explain_findings(run: &Simulation, findings: &mut [RatedFinding]) {
    let mut services = uptime::of(run);
    services.retain(|uptime| findings.iter().any(|it| it.subject.name == uptime.service));
    let chains =
        CauseFinder::new(run.swarm(), SimTime::ZERO).chains(&services, &symptoms(findings));
    let chains: Vec<_> = chains.into_iter().map(Arc::new).collect();

    let index = ChainIndex::new(&chains);
    for finding in findings {
        finding.cause = index.of_finding(finding);
    }
}

impl Verdict {
    /// Adds the availability of services since a moment, what that takes for granted, and the causes
    /// of what has gone wrong since then.
    pub(crate) fn note_causes(
        &mut self,
        swarm: &Swarm,
        since: SimTime,
        uptime: Vec<ServiceUptime>,
    ) {
        let chains = CauseFinder::new(swarm, since).chains(&uptime, &symptoms(&self.findings));
        self.causes = chains.into_iter().map(Arc::new).collect();
        self.assumed
            .extend(dependencies::assumption(swarm, &uptime));
        self.uptime = uptime;

        let index = ChainIndex::new(&self.causes);
        for finding in &mut self.findings {
            finding.cause = index.of_finding(finding);
        }

        if swarm.causes.is_full() {
            self.cut_short.push(
                "the causes of late events were not recorded, because the run is too long"
                    .to_owned(),
            );
        }
    }
}
