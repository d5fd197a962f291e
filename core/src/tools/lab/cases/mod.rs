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

/// The most workers, services or operations of a case. Each possible one costs a row, even if it is
/// absent.
const COUNT_MAX: usize = 100;
/// The number of seeds for ties and races that a case chooses from, including none.
const SEED_COUNT: usize = 256;

/// The strategy for [`PlacementCase`]s. Its methods say which cases it draws.
#[derive(Clone, Debug)]
#[must_use]
pub struct PlacementCases {
    /// The lab that the caller passed to [`placements_on`].
    user_lab: Option<Arc<Lab>>,
    /// The machines of `user_lab`, each in a slot of its own.
    user_machines: Vec<Option<NodeSetup>>,
    /// The services that the steps of `user_lab` create. They take the slots before the drawn ones.
    user_services: Vec<Option<ServiceBuilder>>,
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
        user_lab: None,
        user_machines: Vec::new(),
        user_services: Vec::new(),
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
    let user_services = services
        .filter(|it| matches!(it.spec.mode, DeployMode::Replicated | DeployMode::Global))
        .map(|it| Some(it.spec));

    PlacementCases {
        user_lab: Some(Arc::new(lab.clone())),
        user_machines: machines.into_iter().map(Some).collect(),
        user_services: user_services.collect(),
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
    /// limit is 100. The test fails if no case can have any of them.
    pub fn operations(mut self, most: usize, kinds: &[DrawnOperation]) -> Self {
        self.operation_count_max = most;
        self.operation_kinds = kinds.into();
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
        let lab_fixes_chance = self
            .user_lab
            .as_ref()
            .is_some_and(|lab| lab.fixes_seed_or_ties());

        // Begin with the cluster alone, because the services and operations need the names that the
        // case gives its machines.
        let mut case = PlacementCase {
            cluster: cluster::cluster(&slots.machines),
            services: Vec::new(),
            operations: Vec::new(),
            // The simplest number, 0, stands for no seed.
            seed: (slots.seed > 0 && !lab_fixes_chance).then_some(slots.seed as u64),
            user_lab: self.user_lab.clone(),
        };

        // Services and operations refer to slots, so the empty slots stay in both lists.
        let machines = if self.user_lab.is_some() {
            self.user_machines.clone()
        } else {
            named_machines(&slots.machines, &case)
        };
        let services = fitted_services(&slots.services, &machines);
        case.services = services.iter().flatten().cloned().collect();

        let mut targets = OperationTargets {
            machines,
            services: [self.user_services.clone(), services].concat(),
            zone_key: self.label_keys.first().map(String::as_str),
        };
        // Give each operation the name of its target, and drop those that find none.
        let operations = slots.operations.iter().flatten();
        case.operations = operations.filter_map(|it| targets.resolve(it)).collect();
        Ok(case)
    }

    /// Fails if operations are asked for, and no case can have one.
    fn check_operations(&self) -> Result<(), String> {
        let kinds = self.operation_kinds.iter();
        let obstacles: Option<Vec<&str>> = kinds.map(|&kind| self.obstacle_to(kind)).collect();
        let Some(mut obstacles) = obstacles else {
            return Ok(());
        };

        // The services of a lab that cannot be played are unknown, and each case reports its error.
        let is_unplayable = |lab: &Arc<Lab>| lab.play(&[]).is_err();
        if self.operation_count_max == 0 || self.user_lab.as_ref().is_some_and(is_unplayable) {
            return Ok(());
        }
        if obstacles.is_empty() {
            obstacles.push("the list of kinds is empty");
        }
        Err(format!(
            "cannot draw any operation: {}",
            obstacles.join("; ")
        ))
    }

    /// Returns why no case can begin with an operation of this kind.
    fn obstacle_to(&self, kind: DrawnOperation) -> Option<&'static str> {
        let draws_services = *self.services.end() > 0;
        let draws_replicas =
            draws_services && !self.features.required.contains(&ServiceFeature::Global);
        let user_services = self.user_services.iter().flatten();
        let most_replicas = user_services.filter_map(|it| it.replicas).max();

        match kind {
            DrawnOperation::ScaleUp if !draws_replicas && most_replicas.is_none() => {
                Some("no service is replicated, so none can be scaled up")
            }
            DrawnOperation::ScaleDown if !draws_replicas && most_replicas < Some(2) => {
                Some("no service has two replicas, so none can be scaled down")
            }
            DrawnOperation::Update if !draws_services && self.user_services.is_empty() => {
                Some("there is no service to update")
            }
            DrawnOperation::Relabel if self.label_keys.is_empty() => {
                Some("no node has a label to change")
            }
            _ => None,
        }
    }

    /// Rolls the rows of a case: the seed, the machines, the services and the operations.
    fn roll(&self, dice: &mut CaseDice<'_>) -> Result<CaseSlots<'_>, String> {
        let operation_counts = 0..=self.operation_count_max;
        check_counts("workers", &self.workers)?;
        check_counts("services", &self.services)?;
        check_counts("operations", &operation_counts)?;
        self.features
            .check(self.label_keys.len(), *self.services.end())?;
        self.check_operations()?;

        let fewest_services = self
            .features
            .service_count_min()
            .max(*self.services.start());
        let service_counts = fewest_services..=*self.services.end();

        dice.begin_row();
        let seed = dice.below(SEED_COUNT);

        // A lab brings its own machines, so none are rolled.
        let (machines, filled_machines) = if self.user_lab.is_some() {
            (Vec::new(), filled_slots(&self.user_machines).collect())
        } else {
            let machines = cluster::roll(dice, &self.workers);
            let filled: Vec<bool> = filled_slots(&machines).collect();
            (machines, filled)
        };

        let service_count = dice.count(&service_counts);
        let services = dice.slots(&service_counts, service_count, |dice| {
            service::roll(dice, &self.features, &self.label_keys, &filled_machines)
        });
        let filled_services: Vec<bool> = filled_slots(&self.user_services)
            .chain(filled_slots(&services))
            .collect();

        // Long sequences are likelier, because most of what they can break needs an earlier
        // operation.
        let operation_count =
            usize::max(dice.count(&operation_counts), dice.count(&operation_counts));
        let operations = dice.slots(&operation_counts, operation_count, |dice| {
            operation::roll(
                dice,
                &self.operation_kinds,
                &filled_machines,
                &filled_services,
            )
        });

        Ok(CaseSlots {
            seed,
            machines,
            services,
            operations,
        })
    }
}

/// Puts the machines of a case, which have names, back into the slots that they were drawn in.
fn named_machines(
    slots: &[Option<GeneratedMachine>],
    case: &PlacementCase,
) -> Vec<Option<NodeSetup>> {
    let mut named = case.machines().into_iter();
    slots
        .iter()
        .map(|slot| if slot.is_some() { named.next() } else { None })
        .collect()
}

/// Names the drawn services `svc1`, `svc2` and so on, and fits them to the machines.
fn fitted_services(
    slots: &[Option<GeneratedService<'_>>],
    machines: &[Option<NodeSetup>],
) -> Vec<Option<ServiceBuilder>> {
    let mut names = (1..=COUNT_MAX).map(|number| format!("svc{number}"));
    slots
        .iter()
        .map(|slot| {
            let service = slot.as_ref()?;
            Some(service.fitted(names.next()?, machines))
        })
        .collect()
}

/// Returns for each slot whether it is filled.
fn filled_slots<T>(slots: &[Option<T>]) -> impl Iterator<Item = bool> {
    slots.iter().map(Option::is_some)
}

fn check_counts(what: &str, counts: &RangeInclusive<usize>) -> Result<(), String> {
    let fewest = *counts.start();
    let most = *counts.end();
    if fewest > most || most > COUNT_MAX {
        return Err(format!(
            "cannot draw {fewest} to {most} {what}: expected the smaller number first, and at most \
             {COUNT_MAX}"
        ));
    }
    Ok(())
}
