//! Accounting of generic resources.
//!
//! Upstream: `api/genericresource/{validate,resource_management,helpers}.go`. A node offers amounts
//! (`ssd=4`) or named units (`gpu=UUID-1`); a task requests an amount of a kind.

use crate::state::model::{GenericRequest, GenericResource};

/// Whether a request can be met on its own, ignoring the other requests of the task.
pub fn has_enough(available: &[GenericResource], request: &GenericRequest) -> bool {
    match available
        .iter()
        .find(|resource| resource.kind() == request.kind)
    {
        None => false,
        Some(GenericResource::Discrete { value, .. }) => request.value <= *value,
        Some(GenericResource::Named { .. }) => request.value <= amount(available, &request.kind),
    }
}

/// The available amount of a kind: the value, or the number of named units.
pub fn amount(available: &[GenericResource], kind: &str) -> i64 {
    available
        .iter()
        .filter(|resource| resource.kind() == kind)
        .map(|resource| match resource {
            GenericResource::Discrete { value, .. } => *value,
            GenericResource::Named { .. } => 1,
        })
        .sum()
}

/// Takes the requested resources out of the available ones and returns them. If any kind is
/// missing, nothing is taken.
pub fn claim(
    available: &mut Vec<GenericResource>,
    requests: &[GenericRequest],
) -> Vec<GenericResource> {
    let mut taken = Vec::new();
    for request in requests {
        if !available.iter().any(|it| it.kind() == request.kind) {
            return Vec::new();
        }
        select(available, request, &mut taken);
    }

    consume(available, &taken);
    taken
}

/// Adds to `taken` what a request gets: its amount if there is that much, or the first named units.
fn select(
    available: &[GenericResource],
    request: &GenericRequest,
    taken: &mut Vec<GenericResource>,
) {
    let mut named_count = 0;
    for resource in available.iter().filter(|it| it.kind() == request.kind) {
        match resource {
            GenericResource::Discrete { kind, value } => {
                if *value >= request.value && request.value != 0 {
                    taken.push(GenericResource::Discrete {
                        kind: kind.clone(),
                        value: request.value,
                    });
                }
                return;
            }
            GenericResource::Named { .. } => {
                taken.push(resource.clone());
                named_count += 1;
                // A request for 0 never stops the loop, so it takes all named units, as upstream.
                if named_count == request.value {
                    return;
                }
            }
        }
    }
}

/// Removes the resources that a task holds from the available ones.
pub fn consume(available: &mut Vec<GenericResource>, taken: &[GenericResource]) {
    for held in taken {
        match held {
            GenericResource::Discrete { kind, value } => subtract(available, kind, *value),
            GenericResource::Named { .. } => available.retain(|resource| resource != held),
        }
    }
}

/// Lowers the available amount of a kind, and drops the kind if nothing is left.
fn subtract(available: &mut Vec<GenericResource>, held_kind: &str, held_amount: i64) {
    let amount = available.iter_mut().find_map(|resource| match resource {
        GenericResource::Discrete { kind, value } if kind == held_kind => Some(value),
        _ => None,
    });
    if let Some(amount) = amount {
        *amount -= held_amount;
    }

    available.retain(|resource| match resource {
        GenericResource::Discrete { kind, value } => kind != held_kind || *value > 0,
        GenericResource::Named { .. } => true,
    });
}

/// Returns resources to the available ones, then adjusts these to the node's description.
pub fn reclaim(
    available: &mut Vec<GenericResource>,
    described: &[GenericResource],
    taken: Vec<GenericResource>,
) {
    for held in taken {
        let GenericResource::Discrete {
            kind,
            value: amount,
        } = &held
        else {
            available.push(held);
            continue;
        };
        match available.iter_mut().find(|it| it.kind() == kind) {
            Some(GenericResource::Discrete { value, .. }) => *value += amount,
            Some(GenericResource::Named { .. }) => {}
            None => available.push(held),
        }
    }

    sanitize(available, described);
}

/// Upstream: `sanitize`. Drops kinds that the node no longer describes. If it describes less of a
/// kind or in another form, the description replaces what is available.
fn sanitize(available: &mut Vec<GenericResource>, described: &[GenericResource]) {
    use GenericResource::{Discrete, Named};

    let mut kept = Vec::new();
    let mut replacements: Vec<GenericResource> = Vec::new();
    for resource in available.drain(..) {
        let of_kind: Vec<&GenericResource> = described
            .iter()
            .filter(|offer| offer.kind() == resource.kind())
            .collect();
        let Some(first_of_kind) = of_kind.first() else {
            continue;
        };

        match (&resource, first_of_kind) {
            (Discrete { value, .. }, Discrete { value: total, .. }) if value <= total => {
                kept.push(resource);
            }
            (Named { .. }, Named { .. }) => {
                if of_kind.contains(&&resource) {
                    kept.push(resource);
                }
            }
            // The node describes less of this kind, or in the other form.
            _ => {
                let is_replaced = replacements.iter().any(|it| it.kind() == resource.kind());
                if !is_replaced {
                    replacements.extend(of_kind.into_iter().cloned());
                }
            }
        }
    }

    kept.append(&mut replacements);
    *available = kept;
}
