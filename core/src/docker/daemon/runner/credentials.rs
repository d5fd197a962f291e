//! The credentials of a container, which must not reach a report through what its command says.

use crate::base::credentials::{MASK, TextKind, found_in, is_password, masked};
use crate::state::model::TaskSpec;

/// A shorter text is a part of too many others to be searched for.
const CREDENTIAL_BYTES_MIN: usize = 4;

/// What looks like a credential in the variables, the command and the health check of a spec.
pub(crate) fn credentials_of(spec: &TaskSpec) -> Vec<String> {
    let container = &spec.container;
    let mut credentials = found_in(&[&container.command[..], &container.args].concat());
    if let Some(healthcheck) = &container.healthcheck {
        credentials.extend(found_in(&healthcheck.test));
    }
    for (name, value) in container.env.iter().filter_map(|it| it.split_once('=')) {
        if is_password(name, value) {
            credentials.push(value.to_owned());
        }
        credentials.extend(found_in(&[value.to_owned()]));
    }

    credentials.retain(|text| text.len() >= CREDENTIAL_BYTES_MIN);
    credentials
}

/// A message without these credentials, and without whatever else looks like one.
pub(crate) fn without_credentials(message: &str, credentials: &[String]) -> String {
    let mut cleaned = message.to_owned();
    for credential in credentials.iter().filter(|it| message.contains(*it)) {
        cleaned = cleaned.replace(credential, MASK);
    }
    masked(&cleaned, TextKind::Prose)
}
