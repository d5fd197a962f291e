//! External CAs: `protocol=cfssl,url=https://...` (docker/cli `cli/command/swarm/opts.go`).
//!
//! Left out: `cacert=`, which names a file. A command with that option is refused.

use super::csv;
use crate::state::model::{ExternalCa, Labels};

/// Parses the URL and the options of an external CA.
pub(super) fn parse(text: &str) -> Result<ExternalCa, String> {
    let mut protocol = None;
    let mut url = None;
    let mut options = Labels::new();

    for field in csv::fields(text)? {
        let Some((key, value)) = field.split_once('=') else {
            return Err(format!("invalid field '{field}' must be a key=value pair"));
        };
        match key {
            "protocol" if value.to_lowercase() == "cfssl" => protocol = Some("cfssl".to_owned()),
            "protocol" => return Err(format!("unrecognized external CA protocol {value}")),
            "url" => url = Some(value.to_owned()),
            _ => {
                options.insert(key.to_owned(), value.to_owned());
            }
        }
    }

    Ok(ExternalCa {
        protocol: protocol.ok_or("the external-ca option needs a protocol= parameter")?,
        url: url.ok_or("the external-ca option needs a url= parameter")?,
        options,
    })
}
