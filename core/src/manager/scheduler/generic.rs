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
    let of_kind = available.iter().filter(|resource| resource.kind() == kind);
    of_kind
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
        let mut is_present = false;
        let mut named = 0;
        for resource in available
            .iter()
            .filter(|resource| resource.kind() == request.kind)
        {
            is_present = true;
            match resource {
                GenericResource::Discrete { kind, value } => {
                    if *value >= request.value && request.value != 0 {
                        let (kind, value) = (kind.clone(), request.value);
                        taken.push(GenericResource::Discrete { kind, value });
                    }
                    break;
                }
                GenericResource::Named { .. } => {
                    taken.push(resource.clone());
                    named += 1;
                    // A request for 0 never stops the loop, so it takes all named units, as
                    // upstream.
                    if named == request.value {
                        break;
                    }
                }
            }
        }
        if !is_present {
            return Vec::new();
        }
    }
    consume(available, &taken);
    taken
}

/// Removes the resources that a task holds from the available ones.
pub fn consume(available: &mut Vec<GenericResource>, taken: &[GenericResource]) {
    for gone in taken {
        match gone {
            GenericResource::Discrete {
                kind: gone_kind,
                value: gone_value,
            } => {
                let found = available.iter_mut().find_map(|resource| match resource {
                    GenericResource::Discrete { kind, value } if kind == gone_kind => Some(value),
                    _ => None,
                });
                if let Some(value) = found {
                    *value -= gone_value;
                }
                available.retain(|resource| match resource {
                    GenericResource::Discrete { kind, value } => kind != gone_kind || *value > 0,
                    GenericResource::Named { .. } => true,
                });
            }
            GenericResource::Named { .. } => available.retain(|resource| resource != gone),
        }
    }
}

/// Returns resources to the available ones, then adjusts these to the node's description.
pub fn reclaim(
    available: &mut Vec<GenericResource>,
    described: &[GenericResource],
    taken: Vec<GenericResource>,
) {
    for back in taken {
        match &back {
            GenericResource::Discrete {
                kind: back_kind,
                value: back_value,
            } => {
                match available
                    .iter_mut()
                    .find(|resource| resource.kind() == back_kind)
                {
                    Some(GenericResource::Discrete { value, .. }) => *value += back_value,
                    Some(GenericResource::Named { .. }) => {}
                    None => available.push(back),
                }
            }
            GenericResource::Named { .. } => available.push(back),
        }
    }
    sanitize(available, described);
}

/// Upstream: `sanitize`. Drops kinds that the node no longer describes. If it describes less of a
/// kind or in another form, the description replaces what is available.
fn sanitize(available: &mut Vec<GenericResource>, described: &[GenericResource]) {
    let of_kind = |kind: &str| -> Vec<&GenericResource> {
        described
            .iter()
            .filter(|resource| resource.kind() == kind)
            .collect()
    };
    let mut kept = Vec::new();
    let mut appended: Vec<GenericResource> = Vec::new();
    for resource in available.drain(..) {
        let described = of_kind(resource.kind());
        match (&resource, described.first()) {
            (_, None) => {}
            (
                GenericResource::Discrete { value, .. },
                Some(GenericResource::Discrete { value: most, .. }),
            ) if value <= most => kept.push(resource),
            (GenericResource::Named { .. }, Some(GenericResource::Named { .. })) => {
                if described.contains(&&resource) {
                    kept.push(resource);
                }
            }
            _ => {
                if !appended.iter().any(|other| other.kind() == resource.kind()) {
                    appended.extend(described.into_iter().cloned());
                }
            }
        }
    }
    kept.append(&mut appended);
    *available = kept;
}
