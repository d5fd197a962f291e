//! Mounts of a service in the short form, `[source:]target[:options]`, and the paths of their
//! sources.
//!
//! Upstream: docker/cli `cli/compose/loader/volume.go`.

use super::normal::mapping;
use super::tables::MOUNT;
use super::value::{ComposeNode, ComposeValue};
use crate::shell::{HostShells, absolute};

const PROPAGATIONS: [&str; 6] = [
    "rprivate", "private", "rshared", "shared", "rslave", "slave",
];

/// The options after the last colon of a mount.
#[derive(Default)]
struct ShortMountOptions {
    read_only: bool,
    no_copy: bool,
    propagation: String,
}

impl ShortMountOptions {
    fn parse(text: &str) -> Self {
        let mut options = Self::default();
        for option in text.split(',') {
            match option {
                "ro" => options.read_only = true,
                "rw" => options.read_only = false,
                "nocopy" => options.no_copy = true,
                _ if PROPAGATIONS.contains(&option) => option.clone_into(&mut options.propagation),
                // Docker ignores other options.
                _ => {}
            }
        }
        options
    }
}

/// Parses the short form of a mount, and returns the long form.
pub(super) fn parse_short(spec: &str) -> Result<ComposeValue, String> {
    let sections = match spec.len() {
        0 => return Err("invalid empty volume spec".to_owned()),
        // Too short for both a source and a target.
        1 | 2 => vec![spec.to_owned()],
        _ => sections(spec),
    };

    // Docker reads no further than the third section.
    if sections.iter().take(3).any(String::is_empty) {
        return Err(format!(
            "invalid spec: {spec}: empty section between colons"
        ));
    }
    match sections.as_slice() {
        [target] => Ok(long_form("", target, "")),
        [source, target] => Ok(long_form(source, target, "")),
        [source, target, options] => Ok(long_form(source, target, options)),
        _ => Err(format!("invalid spec: {spec}: too many colons")),
    }
}

fn long_form(source: &str, target: &str, options: &str) -> ComposeValue {
    let kind = if is_path(source) { "bind" } else { "volume" };
    let options = ShortMountOptions::parse(options);
    let bind = mapping([("propagation", ComposeValue::Text(options.propagation))]);
    let volume = mapping([("nocopy", ComposeValue::Bool(options.no_copy))]);

    mapping([
        ("type", ComposeValue::Text(kind.to_owned())),
        ("source", ComposeValue::Text(source.to_owned())),
        ("target", ComposeValue::Text(target.to_owned())),
        ("read_only", ComposeValue::Bool(options.read_only)),
        ("bind", bind),
        ("volume", volume),
    ])
}

/// Splits a mount at its colons. A colon after a single letter belongs to a Windows drive, so a
/// volume with a one-letter name becomes part of the target.
fn sections(spec: &str) -> Vec<String> {
    let mut sections = Vec::new();
    let mut section = String::new();
    for c in spec.chars() {
        if c == ':' && !is_drive_letter(&section) {
            sections.push(std::mem::take(&mut section));
        } else {
            section.push(c);
        }
    }
    sections.push(section);
    sections
}

fn is_drive_letter(text: &str) -> bool {
    text.strip_prefix(char::is_alphabetic) == Some("")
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

    if let Some(below_home) = source.strip_prefix('~')
        && let Some(home) = client.variable("HOME")
    {
        source = format!("{home}{below_home}");
    }

    let after_drive = source.get(1..3);
    let is_windows =
        after_drive == Some(":\\") || after_drive == Some(":/") || source.starts_with("\\\\");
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
            let got = parse_short(spec).map_or_else(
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
