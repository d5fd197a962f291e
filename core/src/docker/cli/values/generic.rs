//! Requests for generic resources: `gpu=2` (`cli/command/service/generic_resource_opts.go`,
//! swarmkit `api/genericresource/parse.go`).

use super::number::parse_unsigned;
use crate::base::collections::StableSort as _;
use crate::state::model::GenericRequest;

const PARSE_ERROR: &str = "invalid generic resource specification: could not parse GenericResource";

/// Validates the form of a request.
pub(super) fn check(text: &str) -> Result<String, String> {
    if text.contains('=') {
        return Ok(text.to_owned());
    }
    Err(format!(
        "invalid generic-resource format `{text}` expected `name=value`"
    ))
}

/// Parses all requests and sorts them by kind. Each kind may occur only once.
pub(crate) fn generic_resources(requests: &[String]) -> Result<Vec<GenericRequest>, String> {
    let pairs: Vec<(&str, &str)> = requests
        .iter()
        .filter_map(|request| request.split_once('='))
        .collect();

    let mut parsed: Vec<GenericRequest> = Vec::new();
    for &(kind, value) in &pairs {
        let values: Vec<&str> = pairs
            .iter()
            .filter_map(|&(other, value)| (other == kind).then_some(value))
            .collect();
        if values.len() > 1 {
            return Err(format!(
                "{PARSE_ERROR}: mixed discrete and named resources in expression '{kind}=[{}]'",
                values.join(" ")
            ));
        }
        parsed.push(GenericRequest {
            kind: kind.to_owned(),
            value: parse_amount(kind, value)?,
        });
    }

    parsed.order_by(|a, b| a.kind.cmp(&b.kind));
    Ok(parsed)
}

fn parse_amount(kind: &str, value: &str) -> Result<i64, String> {
    let digits = value.strip_prefix('-').unwrap_or(value);
    match parse_unsigned(digits, 10, i64::MAX.unsigned_abs()) {
        Ok(_) if value.starts_with('-') => Err(format!(
            "{PARSE_ERROR}: cannot ask for negative resource {kind}"
        )),
        Ok(amount) => Ok(i64::try_from(amount).expect("within the limit")),
        Err(_) => Err(format!(
            "invalid generic-resource request `{kind}={value}`, Named Generic Resources \
             is not supported for service create or update"
        )),
    }
}
