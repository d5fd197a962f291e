//! The credentials of a container, which must not reach a report through what its command says.

use crate::base::credentials::{MASK, TextKind, found_in, is_password, masked};
use crate::state::model::TaskSpec;

/// A shorter text is a part of too many others to be searched for.
const CREDENTIAL_BYTES_MIN: usize = 4;

/// What looks like a credential in the variables, the command and the health check of a spec.
pub(crate) fn credentials_of(spec: &TaskSpec) -> Vec<String> {
    let container = &spec.container;
    let mut found = found_in(&[&container.command[..], &container.args].concat());
    found.extend(
        container
            .healthcheck
            .iter()
            .flat_map(|it| found_in(&it.test)),
    );
    for (name, value) in container.env.iter().filter_map(|it| it.split_once('=')) {
        found.extend(is_password(name, value).then(|| value.to_owned()));
        found.extend(found_in(&[value.to_owned()]));
    }
    found.retain(|text| text.len() >= CREDENTIAL_BYTES_MIN);
    found
}

/// A message without these credentials, and without whatever else looks like one.
pub(crate) fn without_credentials(message: &str, known: &[String]) -> String {
    let known = known.iter().filter(|text| message.contains(*text));
    let message = known.fold(message.to_owned(), |rest, text| rest.replace(text, MASK));
    masked(&message, TextKind::Prose)
}
