//! Mounts: `type=volume,source=data,target=/data` (`cli/opts/mount.go`).
//!
//! Left out: recursive binds, modes of tmpfs, subpaths of images. `consistency` is accepted and
//! has no effect.

use super::csv;
use super::number::{parse_bool, parse_unsigned};
use crate::state::model::{Labels, Mount, MountType};

/// A mount, or the engine's error for an unknown mount type. The client does not validate the type,
/// so this is no parse error.
pub(crate) type MountValue = Result<Mount, String>;

/// Parses a mount.
pub(super) fn parse(text: &str) -> Result<MountValue, String> {
    let mut mount = Mount::default();
    let mut kind = "volume".to_owned();
    let mut families: Vec<String> = Vec::new();
    for field in csv::fields(text)? {
        let (key, value) = split_field(&field)?;
        if key == "type" {
            kind = value.to_lowercase();
        } else {
            set_option(&mut mount, &key, value, &field)?;
        }
        if let Some((family, _)) = key.split_once('-') {
            families.push(family.to_owned());
        }
    }

    if mount.target.is_empty() {
        return Err("target is required".to_owned());
    }
    for family in ["volume", "bind", "image", "tmpfs"] {
        if kind != family && families.iter().any(|used| used == family) {
            return Err(format!(
                "cannot mix '{family}-*' options with mount type '{kind}'"
            ));
        }
    }
    Ok(with_type(mount, &kind))
}

/// Returns the key of a field in lower case, and its value. A switch needs no value.
fn split_field(field: &str) -> Result<(String, &str), String> {
    if let Some((key, value)) = field.split_once('=') {
        return Ok((key.to_lowercase(), value));
    }

    let key = field.to_lowercase();
    match key.as_str() {
        "readonly" | "ro" | "volume-nocopy" | "bind-nonrecursive" | "bind-create-src" => {
            Ok((key, "true"))
        }
        _ => Err(format!("invalid field '{field}' must be a key=value pair")),
    }
}

/// Validates an option, and stores it if the model has it. `field` is the option as it was typed.
fn set_option(mount: &mut Mount, key: &str, value: &str, field: &str) -> Result<(), String> {
    let invalid = || format!("invalid value for {key}: {value}");
    let options = &mut mount.options;

    match key {
        "source" | "src" => value.clone_into(&mut mount.source),
        "target" | "dst" | "destination" => value.clone_into(&mut mount.target),
        "readonly" | "ro" => mount.read_only = parse_bool(value).map_err(|_| invalid())?,
        "volume-driver" => value.clone_into(&mut mount.volume_driver),
        "volume-nocopy" => options.no_copy = parse_bool(value).map_err(|_| invalid())?,
        "volume-label" => insert_pair(&mut options.volume_labels, value),
        "volume-opt" => insert_pair(&mut options.volume_driver_opts, value),
        "volume-subpath" => value.clone_into(&mut options.subpath),
        "bind-propagation" => options.propagation = value.to_lowercase(),
        "tmpfs-size" => {
            options.tmpfs_size_bytes = super::bytes::parse(value).map_err(|_| invalid())?;
        }

        // The model lacks the remaining options, so their values are at most validated.
        "bind-nonrecursive" | "bind-create-src" => {
            parse_bool(value).map_err(|_| invalid())?;
        }
        "bind-recursive" => {
            if !matches!(value, "enabled" | "disabled" | "writable" | "readonly") {
                return Err(format!(
                    "{} (must be \"enabled\", \"disabled\", \"writable\", or \"readonly\")",
                    invalid()
                ));
            }
        }
        "tmpfs-mode" => {
            parse_unsigned(value, 8, u64::from(u32::MAX)).map_err(|_| invalid())?;
        }
        "consistency" | "image-subpath" => {}
        _ => return Err(format!("unexpected key '{key}' in '{field}'")),
    }
    Ok(())
}

fn insert_pair(map: &mut Labels, pair: &str) {
    let (name, value) = pair.split_once('=').unwrap_or((pair, ""));
    map.insert(name.to_owned(), value.to_owned());
}

/// Gives a mount its type, after the checks that only the engine makes.
fn with_type(mount: Mount, kind: &str) -> MountValue {
    let kind = MountType::parse(kind).ok_or_else(|| format!("invalid MountType: {kind:?}"))?;
    match mount.options.propagation.as_str() {
        "" | "private" | "rprivate" | "shared" | "rshared" | "slave" | "rslave" => {
            Ok(Mount { kind, ..mount })
        }
        propagation => Err(format!("invalid MountPropagation: {propagation:?}")),
    }
}
