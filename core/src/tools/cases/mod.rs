//! Test cases of placement, made of small numbers so that proptest and Hypothesis draw and shrink
//! the same ones.
//!
//! A case is a table with a row of numbers for each node, service and operation that it could have.
//! Every table is a valid case, and a smaller number gives a simpler one, so a library only has to
//! lower numbers to shrink it.
//!
//! Modules, each using only those before it: `dice`, `cluster`, `feature`, `service`, `operation`,
//! `case`.

mod case;
mod cluster;
mod dice;
mod feature;
mod operation;
mod service;

use std::ops::RangeInclusive;
use std::sync::Arc;

pub use case::PlacementCase;
pub use feature::ServiceFeature;
pub use operation::DrawnOperation;

use self::cluster::GeneratedMachine;
use self::dice::CaseDice;
use self::feature::FeatureSelection;
use self::operation::{OperationTargets, SlotOperation};
use self::service::GeneratedService;
use crate::base::collections::StableSort as _;
use crate::run::scenario::{NodeSetup, is_zone_name};
use crate::tools::lab::{DeployMode, Lab, ServiceBuilder};

/// The most workers, services or operations of a case. Each that it could have costs a row, even if
/// it is absent.
const COUNT_MAX: usize = 100;
/// The number of seeds for ties and races that a case chooses from, including none.
const SEED_COUNT: usize = 256;

/// The strategy for [`PlacementCase`]s. Its methods say which cases it draws.
#[derive(Clone, Debug)]
#[must_use]
pub struct PlacementCases {
    own_lab: Option<Arc<Lab>>,
    /// The machines of `own_lab`, each in a slot of its own.
    own_machines: Vec<Option<NodeSetup>>,
    /// The services that the steps of `own_lab` create. They take the slots before the drawn ones.
    own_services: Vec<Option<ServiceBuilder>>,
    /// The keys of the node labels, with those that name zones first.
    label_keys: Vec<String>,
    workers: RangeInclusive<usize>,
    services: RangeInclusive<usize>,
    features: FeatureSelection,
    operation_count_max: usize,
    operation_kinds: Vec<DrawnOperation>,
}

/// What the rows of a case stand for, before its parts have names.
struct CaseSlots<'k> {
    seed: usize,
    machines: Vec<Option<GeneratedMachine>>,
    services: Vec<Option<GeneratedService<'k>>>,
    operations: Vec<Option<SlotOperation>>,
}

/// Generates clusters of any shape with services that fit them. By default a case has one to six
/// workers, one to three services with any [`ServiceFeature`], and no operations.
///
/// The cluster, the services and the operations of a failing case shrink together.
pub fn placements() -> PlacementCases {
    PlacementCases {
        own_lab: None,
        own_machines: Vec::new(),
        own_services: Vec::new(),
        label_keys: cluster::LABEL_KEYS.map(str::to_owned).into(),
        workers: 1..=6,
        services: 1..=3,
        features: FeatureSelection {
            allowed: ServiceFeature::ALL.into(),
            required: Vec::new(),
        },
        operation_count_max: 0,
        operation_kinds: Vec::new(),
    }
}

/// Like [`placements`], for a lab with its own cluster. The drawn services fit the machines that
/// are in the swarm from the start, and are created after the lab's steps. The operations also
/// scale and update the lab's own services, except jobs. A lab that sets `seed` or `ties` keeps
/// them.
pub fn placements_on(lab: &Lab) -> PlacementCases {
    let machines = lab.joined_machines();
    let keys = machines.iter().flat_map(|it| it.labels.keys());
    let mut label_keys: Vec<String> = keys.cloned().collect();
    label_keys.order_by(|a, b| (!is_zone_name(a), a).cmp(&(!is_zone_name(b), b)));
    label_keys.dedup();
    // The error of a lab that cannot be played comes again when a case is played.
    let services = lab.play(&[]).into_iter().flat_map(|it| it.placement());
    let own_services = services
        .filter(|it| matches!(it.spec.mode, DeployMode::Replicated | DeployMode::Global))
        .map(|it| Some(it.spec));
    PlacementCases {
        own_lab: Some(Arc::new(lab.clone())),
        own_machines: machines.into_iter().map(Some).collect(),
        own_services: own_services.collect(),
        label_keys,
        ..placements()
    }
}

impl PlacementCases {
    /// Sets how many workers a drawn cluster has, up to 100. It also has one or three managers.
    pub const fn workers(mut self, counts: RangeInclusive<usize>) -> Self {
        self.workers = counts;
        self
    }

    /// Sets how many services a case has, up to 100.
    pub const fn services(mut self, counts: RangeInclusive<usize>) -> Self {
        self.services = counts;
        self
    }

    /// Allows the services only these features. With none, they differ only in their number of
    /// replicas.
    pub fn features(mut self, features: &[ServiceFeature]) -> Self {
        self.features.allowed = features.into();
        self
    }

    /// Gives every drawn service all of these features, also while a case shrinks. They need not
    /// be among the allowed [`features`](Self::features). The test fails if no case can have them.
    pub fn require(mut self, features: &[ServiceFeature]) -> Self {
        self.features.required.extend(features);
        self
    }

    /// Gives each case up to `most` operations of these kinds, such as [`DrawnOperation::ALL`]. The
    /// limit is 100.
    pub fn operations(mut self, most: usize, kinds: &[DrawnOperation]) -> Self {
        (self.operation_count_max, self.operation_kinds) = (most, kinds.into());
        self
    }

    /// Returns the limit that each number of a case is below, or what is wrong with the counts.
    #[doc(hidden)]
    pub fn limits(&self) -> Result<Vec<Vec<usize>>, String> {
        let mut dice = CaseDice::replaying(&[]);
        self.roll(&mut dice)?;
        Ok(dice.limits)
    }

    /// Returns the numbers of a random case, or what is wrong with the counts.
    #[doc(hidden)]
    pub fn numbers(&self, seed: u64) -> Result<Vec<Vec<usize>>, String> {
        let mut dice = CaseDice::random(seed);
        self.roll(&mut dice)?;
        Ok(dice.rows)
    }

    /// Returns the case that these numbers stand for, or what is wrong with the counts.
    #[doc(hidden)]
    pub fn case(&self, numbers: &[Vec<usize>]) -> Result<PlacementCase, String> {
        let slots = self.roll(&mut CaseDice::replaying(numbers))?;
        let has_own_chance = self
            .own_lab
            .as_ref()
            .is_some_and(|it| it.fixes_seed_or_ties());
        let mut case = PlacementCase {
            cluster: cluster::cluster(&slots.machines),
            services: Vec::new(),
            operations: Vec::new(),
            seed: (slots.seed > 0 && !has_own_chance).then_some(slots.seed as u64),
            own_lab: self.own_lab.clone(),
        };
        let machines = if self.own_lab.is_some() {
            self.own_machines.clone()
        } else {
            let mut named = case.machines().into_iter();
            let drawn = slots.machines.iter();
            drawn
                .map(|it| it.as_ref().and_then(|_| named.next()))
                .collect()
        };
        let mut names = (1..=COUNT_MAX).map(|number| format!("svc{number}"));
        let services: Vec<_> = (slots.services.iter())
            .map(|it| Some(it.as_ref()?.fitted(names.next()?, &machines)))
            .collect();
        case.services = services.iter().flatten().cloned().collect();
        let mut targets = OperationTargets {
            machines,
            services: [self.own_services.clone(), services].concat(),
            zone_key: self.label_keys.first().map(String::as_str),
        };
        let operations = slots.operations.iter().flatten();
        case.operations = operations.filter_map(|it| targets.resolve(it)).collect();
        Ok(case)
    }

    fn roll(&self, dice: &mut CaseDice<'_>) -> Result<CaseSlots<'_>, String> {
        let operation_counts = 0..=self.operation_count_max;
        check_counts("workers", &self.workers)?;
        check_counts("services", &self.services)?;
        check_counts("operations", &operation_counts)?;
        self.features
            .check(self.label_keys.len(), *self.services.end())?;
        let fewest_services = self
            .features
            .service_count_min()
            .max(*self.services.start());
        let service_counts = fewest_services..=*self.services.end();

        dice.begin_row();
        let seed = dice.below(SEED_COUNT);
        let (machines, filled): (_, Vec<Option<()>>) = if self.own_lab.is_some() {
            (Vec::new(), vec![Some(()); self.own_machines.len()])
        } else {
            let machines = cluster::roll(dice, &self.workers);
            let filled = machines.iter().map(|it| it.as_ref().map(drop)).collect();
            (machines, filled)
        };
        let count = dice.count(&service_counts);
        let services = dice.slots(&service_counts, count, |dice| {
            service::roll(dice, &self.features, &self.label_keys, &filled)
        });
        let own = self.own_services.iter().map(|_| Some(()));
        let drawn = services.iter().map(|it| it.as_ref().map(drop));
        let targets: Vec<_> = own.chain(drawn).collect();
        // Long sequences are likelier, because most of what they can break needs an earlier
        // operation.
        let count = (dice.count(&operation_counts)).max(dice.count(&operation_counts));
        let operations = dice.slots(&operation_counts, count, |dice| {
            operation::roll(dice, &self.operation_kinds, &filled, &targets)
        });
        Ok(CaseSlots {
            seed,
            machines,
            services,
            operations,
        })
    }
}

fn check_counts(what: &str, counts: &RangeInclusive<usize>) -> Result<(), String> {
    let (fewest, most) = (*counts.start(), *counts.end());
    if fewest > most || most > COUNT_MAX {
        return Err(format!(
            "cannot draw {fewest} to {most} {what}: expected the smaller number first, and at most {COUNT_MAX}"
        ));
    }
    Ok(())
}
