//! Converts the credential spec and the capabilities of a service (docker/cli
//! `cli/compose/convert/service.go`).

use super::error::ConvertError;
use super::value::ComposeNode;
use crate::base::collections::{BTreeSet, CollectTree as _};

pub(super) fn credential_spec(spec: &ComposeNode) -> Result<String, ConvertError> {
    let given: Vec<(&str, &str)> = [
        ("Config", "config"),
        ("File", "file"),
        ("Registry", "registry"),
    ]
    .into_iter()
    .filter_map(|(word, key)| Some((word, spec.at(key).text()?)))
    .collect();
    match given.as_slice() {
        [] => Ok(String::new()),
        [("Config", _)] => Err(ConvertError::unsupported(
            spec.span,
            "a credential spec in a config is not simulated yet",
        )),
        [(word, value)] => Ok(format!("{}://{value}", word.to_lowercase())),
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
    const ALL: &str = "ALL";
    let normal = |names: &[String]| -> BTreeSet<String> {
        names
            .iter()
            .map(|name| match name.trim().to_uppercase() {
                upper if upper == ALL || upper.starts_with("CAP_") => upper,
                upper => format!("CAP_{upper}"),
            })
            .collect_tree()
    };
    let one_for_all = |names: BTreeSet<String>| -> Vec<String> {
        if names.contains(ALL) {
            vec![ALL.to_owned()]
        } else {
            names.into_iter().collect()
        }
    };
    let (add, mut drop) = (normal(add), normal(drop));
    drop.retain(|name| !add.contains(name));
    (one_for_all(add), one_for_all(drop))
}
