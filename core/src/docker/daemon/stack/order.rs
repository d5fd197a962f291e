//! The order in which `docker stack deploy` creates and updates services.
//!
//! Upstream: docker/cli `cli/compose/loader/{loader,merge}.go`,
//! `cli/command/stack/swarm/deploy_composefile.go`.

use crate::base::collections::StableSort as _;
use crate::base::go_map::GoMap;
use crate::docker::compose::{ConvertedService, StackConfig};
use crate::state::chance::{ChoiceKind, ChoiceSubject};
use crate::state::context::Context;

/// The client iterates over a map of the services to convert their keys, to interpolate, to load
/// and to deploy them.
const MAP_COUNT: usize = 4;

/// Reorders the services of a stack as the client's iteration over Go maps may. `services` must be
/// in the order of `config`, which is by name. `is_merged` says that the stack has several files.
pub(super) fn arrange(
    context: &mut Context,
    config: &StackConfig,
    is_merged: bool,
    services: &mut [ConvertedService],
) {
    let is_realistic = context.chance.realistic.is_some();
    let (mut chooser, streams) = context.chooser();

    // The random permutation of the indices, for a chooser that does not prescribe one.
    let mut draw = |order: &mut [usize]| {
        // Without realistic ties the order stays by name, which saved scenarios rely on.
        if !is_realistic {
            return;
        }

        // Merging files sorts the services by name, so only the last map counts then.
        let map_count = if is_merged {
            1
        } else {
            // The first map is filled in the order of the file.
            order.order_by_key(|&index| config.services[index].span.start);
            MAP_COUNT
        };
        for _ in 0..map_count {
            let map = GoMap::new(order.iter().copied(), &mut streams.ties);
            order.copy_from_slice(&map.range(&mut streams.ties));
        }
    };

    chooser.order(
        ChoiceKind::StackOrder,
        ChoiceSubject::Swarm,
        services,
        &mut draw,
        &|_, service| service.spec.annotations.name.clone(),
    );
}
