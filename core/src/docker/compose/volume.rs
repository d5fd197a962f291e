//! Mounts of a service in the short form, `[source:]target[:options]`, and the paths of their
//! sources.
//!
//! Upstream: docker/cli `cli/compose/loader/volume.go`.

use super::normal::mapping;
use super::tables::MOUNT;
use super::value::{ComposeNode, ComposeValue};
use crate::shell::{HostShells, absolute};

/// Parses the short form of a mount.
pub(super) fn short(spec: &str) -> Result<ComposeValue, String> {
    const PROPAGATIONS: [&str; 6] = [
        "rprivate", "private", "rshared", "shared", "rslave", "slave",
    ];
    let (mut source, mut target) = (String::new(), String::new());
    let (mut read_only, mut no_copy, mut propagation) = (false, false, None);
    if spec.is_empty() {
        return Err("invalid empty volume spec".to_owned());
    }
    let sections = match spec.len() {
        ..=2 => vec![spec.to_owned()],
        _ => sections(spec),
    };
    let last = sections.len() - 1;
    for (index, section) in sections.into_iter().enumerate() {
        let why = if section.is_empty() {
            "empty section between colons"
        } else if source.is_empty() && index < last {
            source = section;
            continue;
        } else if target.is_empty() {
            target = section;
            continue;
        } else if index < last {
            "too many colons"
        } else {
            for option in section.split(',') {
                match option {
                    "ro" => read_only = true,
                    "rw" => read_only = false,
                    "nocopy" => no_copy = true,
                    option if PROPAGATIONS.contains(&option) => {
                        propagation = Some(option.to_owned());
                    }
                    // Docker ignores other options.
                    _ => {}
                }
            }
            continue;
        };
        return Err(format!("invalid spec: {spec}: {why}"));
    }
    let kind = if is_path(&source) { "bind" } else { "volume" };
    let propagation = propagation.map_or(ComposeValue::Null, |propagation| {
        mapping([("propagation", ComposeValue::Text(propagation))])
    });
    Ok(mapping([
        ("type", ComposeValue::Text(kind.to_owned())),
        ("source", ComposeValue::Text(source)),
        ("target", ComposeValue::Text(target)),
        ("read_only", ComposeValue::Bool(read_only)),
        ("bind", propagation),
        ("volume", mapping([("nocopy", ComposeValue::Bool(no_copy))])),
    ]))
}

/// Splits a mount at its colons. A colon after a single letter belongs to a Windows drive, so a
/// volume with a one-letter name becomes part of the target.
fn sections(spec: &str) -> Vec<String> {
    let mut sections = vec![String::new()];
    for c in spec.chars() {
        if let Some(section) = sections.last_mut() {
            let mut chars = section.chars();
            let is_drive =
                matches!((chars.next(), chars.next()), (Some(c), None) if c.is_alphabetic());
            if c != ':' || is_drive {
                section.push(c);
                continue;
            }
        }
        sections.push(String::new());
    }
    sections
}

fn is_path(source: &str) -> bool {
    if source.starts_with(['.', '/', '~']) || source.starts_with("\\\\") {
        return true;
    }
    let mut chars = source.chars();
    matches!((chars.next(), chars.next()), (Some(drive), Some(':')) if drive.is_alphabetic())
}

/// Makes the source of a bind mount an absolute path.
pub(super) fn resolve(
    mount: &mut ComposeNode,
    client: &HostShells,
    directory: &str,
) -> Result<(), String> {
    if mount.text_of("type") != "bind" {
        return Ok(());
    }
    let mut source = mount.text_of("source");
    if source.is_empty() {
        let why = "invalid mount config for type \"bind\": field Source must not be empty";
        return Err(why.to_owned());
    }
    if let Some(rest) = source.strip_prefix('~')
        && let Some(home) = client.variable("HOME")
    {
        source = format!("{home}{rest}");
    }
    let drive = source.get(1..3);
    let is_windows = drive == Some(":\\") || drive == Some(":/") || source.starts_with("\\\\");
    if !source.starts_with('/') && !is_windows {
        source = absolute(directory, &source);
    }
    mount.set("source", ComposeValue::Text(source), &MOUNT);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn short_forms_are_read_as_docker_reads_them() {
        for (spec, want) in [
            ("/data", "volume  /data"),
            ("data:/data", "volume data /data"),
            ("./conf:/conf:ro", "bind ./conf /conf ro"),
            ("~/x:/y:rw,rslave", "bind ~/x /y rslave"),
            ("data:/data:nocopy,strange", "volume data /data nocopy"),
            // Docker takes a volume with a one-letter name for a drive.
            ("v:/x", "volume  v:/x"),
            ("c:\\a:/b", "bind c:\\a /b"),
            ("a", "volume  a"),
            (
                "data::/x",
                "invalid spec: data::/x: empty section between colons",
            ),
            (
                "data:/x:ro:z",
                "invalid spec: data:/x:ro:z: too many colons",
            ),
        ] {
            let got = short(spec).map_or_else(
                |why| why,
                |mount| {
                    let mount = ComposeNode::new(mount);
                    let texts = ["type", "source", "target"].map(|key| mount.text_of(key));
                    let mut text = texts.join(" ");
                    if mount.bool_of("read_only") == Some(true) {
                        text.push_str(" ro");
                    }
                    if let Some(propagation) = mount.at("bind").at("propagation").text() {
                        text = format!("{text} {propagation}");
                    }
                    if mount.at("volume").bool_of("nocopy") == Some(true) {
                        text.push_str(" nocopy");
                    }
                    text
                },
            );
            assert_eq!(got, want, "{spec}");
        }
    }
}
