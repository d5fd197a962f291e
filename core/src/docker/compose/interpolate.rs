//! Replaces variables in all strings of a stack file, and converts the results to numbers or
//! booleans where docker does.
//!
//! Upstream: docker/cli `cli/compose/interpolation/interpolation.go`,
//! `cli/compose/loader/interpolate.go`.

use std::cell::Cell;

use super::error::ComposeError;
use super::template::substitute;
use super::value::{ComposeNode, ComposeValue};
use crate::base::budget::TEXT_BYTES_MAX;

/// The type to which a string is converted after its variables are replaced.
#[derive(Clone, Copy)]
enum Cast {
    Int,
    Float,
    Bool,
}

/// The paths of the values that are converted. `*` is any key without a dot, `[]` an item of a
/// list.
const CASTS: &[(&str, Cast)] = &[
    ("services.*.configs.[].mode", Cast::Int),
    ("services.*.secrets.[].mode", Cast::Int),
    ("services.*.healthcheck.retries", Cast::Int),
    ("services.*.healthcheck.disable", Cast::Bool),
    ("services.*.deploy.replicas", Cast::Int),
    ("services.*.deploy.update_config.parallelism", Cast::Int),
    (
        "services.*.deploy.update_config.max_failure_ratio",
        Cast::Float,
    ),
    ("services.*.deploy.rollback_config.parallelism", Cast::Int),
    (
        "services.*.deploy.rollback_config.max_failure_ratio",
        Cast::Float,
    ),
    ("services.*.deploy.restart_policy.max_attempts", Cast::Int),
    (
        "services.*.deploy.placement.max_replicas_per_node",
        Cast::Int,
    ),
    ("services.*.ports.[].target", Cast::Int),
    ("services.*.ports.[].published", Cast::Int),
    ("services.*.ulimits.*", Cast::Int),
    ("services.*.ulimits.*.hard", Cast::Int),
    ("services.*.ulimits.*.soft", Cast::Int),
    ("services.*.privileged", Cast::Bool),
    ("services.*.read_only", Cast::Bool),
    ("services.*.stdin_open", Cast::Bool),
    ("services.*.tty", Cast::Bool),
    ("services.*.volumes.[].read_only", Cast::Bool),
    ("services.*.volumes.[].volume.nocopy", Cast::Bool),
    ("services.*.oom_score_adj", Cast::Int),
    ("networks.*.external", Cast::Bool),
    ("networks.*.internal", Cast::Bool),
    ("networks.*.attachable", Cast::Bool),
    ("volumes.*.external", Cast::Bool),
    ("secrets.*.external", Cast::Bool),
    ("configs.*.external", Cast::Bool),
];

/// Replaces the variables in all strings below `root`.
pub(super) fn interpolate<'v>(
    root: &mut ComposeNode,
    variable: &impl Fn(&str) -> Option<&'v str>,
) -> Result<(), ComposeError> {
    // A long value in many places could fill any memory.
    let bytes = Cell::new(0_usize);
    let counted = |name: &str| {
        let value = variable(name)?;
        bytes.set(bytes.get().saturating_add(value.len()));
        (bytes.get() <= TEXT_BYTES_MAX).then_some(value)
    };

    let result = walk(root, &mut Vec::new(), &counted);
    if bytes.get() > TEXT_BYTES_MAX {
        return Err(ComposeError::too_large("variables"));
    }
    result
}

/// Replaces the variables in every string at or below `node`. `path` has the keys that lead to the
/// node, with `[]` for an item of a list.
fn walk<'v>(
    node: &mut ComposeNode,
    path: &mut Vec<String>,
    variable: &impl Fn(&str) -> Option<&'v str>,
) -> Result<(), ComposeError> {
    let span = node.span;
    match &mut node.data {
        ComposeValue::Text(text) => {
            let replaced = interpolate_text(text, path, variable)
                .map_err(|message| ComposeError::at(span, message))?;
            if let Some(data) = replaced {
                node.data = data;
            }
        }
        ComposeValue::List(items) => {
            path.push("[]".to_owned());
            for item in items {
                walk(item, path, variable)?;
            }
            path.pop();
        }
        ComposeValue::Map(entries) => {
            for entry in entries {
                path.push(entry.key.clone());
                walk(&mut entry.value, path, variable)?;
                path.pop();
            }
        }
        ComposeValue::Null
        | ComposeValue::Bool(_)
        | ComposeValue::Int(_)
        | ComposeValue::Float(_)
        | ComposeValue::Time(_) => {}
    }
    Ok(())
}

/// Returns the new value of the string at `path`, or `None` if it does not change.
fn interpolate_text<'v>(
    text: &str,
    path: &[String],
    variable: &impl Fn(&str) -> Option<&'v str>,
) -> Result<Option<ComposeValue>, String> {
    if !text.contains('$') {
        return Ok(None);
    }

    let substituted = substitute(text, variable).map_err(|invalid_part| {
        format!(
            "invalid interpolation format for {}: {invalid_part:?}; you may need to escape any \
             $ with another $",
            path.join(".")
        )
    })?;
    if substituted == text {
        return Ok(None);
    }

    cast(path, substituted).map(Some).map_err(|why| {
        format!(
            "error while interpolating {}: failed to cast to expected type: {why}",
            path.join(".")
        )
    })
}

/// Whether a path matches a pattern of [`CASTS`].
fn matches_pattern(path: &[String], pattern: &str) -> bool {
    let parts: Vec<&str> = pattern.split('.').collect();
    parts.len() == path.len()
        && parts
            .iter()
            .zip(path)
            .all(|(part, key)| (*part == "*" && !key.contains('.')) || part == key)
}

fn cast(path: &[String], text: String) -> Result<ComposeValue, String> {
    let Some((_, cast)) = CASTS
        .iter()
        .find(|(pattern, _)| matches_pattern(path, pattern))
    else {
        return Ok(ComposeValue::Text(text));
    };

    match cast {
        Cast::Int => {
            let digits = text.strip_prefix('+').unwrap_or(&text);
            digits
                .parse()
                .map(ComposeValue::Int)
                .map_err(|_| format!("strconv.Atoi: parsing {text:?}: invalid syntax"))
        }
        Cast::Float => match text.parse::<f64>() {
            Ok(number) if !text.is_empty() => Ok(ComposeValue::Float(number)),
            _ => Err(format!(
                "strconv.ParseFloat: parsing {text:?}: invalid syntax"
            )),
        },
        Cast::Bool => match text.to_lowercase().as_str() {
            "true" | "y" | "yes" | "on" => Ok(ComposeValue::Bool(true)),
            "false" | "n" | "no" | "off" => Ok(ComposeValue::Bool(false)),
            _ => Err(format!("invalid boolean: {text}")),
        },
    }
}
