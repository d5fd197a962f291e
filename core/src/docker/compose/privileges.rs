//! Converts the credential spec and the capabilities of a service (docker/cli
//! `cli/compose/convert/service.go`).

use super::error::ConvertError;
use super::value::ComposeNode;
use crate::base::collections::{BTreeSet, CollectTree as _};

/// The name that stands for every capability.
const ALL: &str = "ALL";

/// Returns the credential spec as `file://NAME` or `registry://NAME`; empty if there is none.
pub(super) fn credential_spec(spec: &ComposeNode) -> Result<String, ConvertError> {
    let given: Vec<(&str, &str)> = [
        ("Config", "config"),
        ("File", "file"),
        ("Registry", "registry"),
    ]
    .into_iter()
    .filter_map(|(field, key)| Some((field, spec.at(key).text()?)))
    .collect();

    match given.as_slice() {
        [] => Ok(String::new()),
        [("Config", _)] => Err(ConvertError::unsupported(
            spec.span,
            "a credential spec in a config is not simulated yet",
        )),
        [(field, value)] => Ok(format!("{}://{value}", field.to_lowercase())),
        [(one, _), (other, _)] => Err(format!(
            "invalid credential spec: cannot specify both {one:?} and {other:?}"
        )
        .into()),
        _ => Err(
            "invalid credential spec: cannot specify both \"Config\", \"File\", and \"Registry\""
                .to_owned()
                .into(),
        ),
    }
}

/// Normalises capabilities: sorted, with `CAP_`, `ALL` alone, and without dropping what is added.
pub(super) fn capabilities(add: &[String], drop: &[String]) -> (Vec<String>, Vec<String>) {
    let add = normalized(add);
    let mut drop = normalized(drop);
    drop.retain(|name| !add.contains(name));
    (collapse_all(add), collapse_all(drop))
}

fn normalized(names: &[String]) -> BTreeSet<String> {
    names
        .iter()
        .map(|name| match name.trim().to_uppercase() {
            upper if upper == ALL || upper.starts_with("CAP_") => upper,
            upper => format!("CAP_{upper}"),
        })
        .collect_tree()
}

/// Returns the names, or only `ALL` if it is among them.
fn collapse_all(names: BTreeSet<String>) -> Vec<String> {
    if names.contains(ALL) {
        vec![ALL.to_owned()]
    } else {
        names.into_iter().collect()
    }
}
