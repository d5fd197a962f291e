//! Embeds the scenarios, the lessons, the samples and the built playground in the program.
//!
//! The crate links to their directories, so that `cargo package` copies them.

use std::fmt::Write as _;
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;

/// How the program holds a file.
#[derive(Clone, Copy)]
enum Form {
    Text,
    Bytes,
    Gzip,
}

fn main() -> io::Result<()> {
    for name in ["scenarios", "lessons"] {
        embed(name, name, Form::Text, |file| {
            file.strip_suffix(".yaml")
                .filter(|stem| !stem.contains('/'))
        })?;
    }
    embed("earlier", "lessons", Form::Text, |file| {
        file.strip_prefix("earlier/")?.strip_suffix(".yaml")
    })?;
    for name in ["sample", "pages"] {
        embed(name, name, Form::Bytes, |file| Some(file))?;
    }
    embed("page", "page", Form::Gzip, |file| Some(file))
}

/// Writes `NAME.rs`: a sorted list of the files in a folder for which `key_of` returns a key.
fn embed(name: &str, folder: &str, form: Form, key_of: fn(&str) -> Option<&str>) -> io::Result<()> {
    let mut directory = cargo_path("CARGO_MANIFEST_DIR").join(folder);
    // On Windows, git checks out a link as a file that contains its target.
    if directory.is_file() {
        let target = std::fs::read_to_string(&directory)?;
        directory.set_file_name(target);
    }
    println!("cargo::rerun-if-changed={}", directory.display());

    let files = files_below(&directory)?;
    let mut entries: Vec<(&str, PathBuf)> = files
        .iter()
        .filter_map(|file| Some((key_of(file)?, directory.join(file))))
        .collect();
    entries.sort();

    let mut list = "&[\n".to_owned();
    for (key, path) in entries {
        let (include_macro, path) = match form {
            Form::Text => ("include_str", path),
            Form::Bytes => ("include_bytes", path),
            Form::Gzip => (
                "include_bytes",
                compress(&path, &format!("{name}/{key}.gz"))?,
            ),
        };
        let path = path.to_string_lossy();
        let _ = writeln!(list, "({key:?}, {include_macro}!({path:?})),");
    }
    list.push(']');
    std::fs::write(cargo_path("OUT_DIR").join(name).with_extension("rs"), list)
}

/// Writes a compressed copy of a file into the build's folder, and returns its path.
fn compress(source: &Path, name: &str) -> io::Result<PathBuf> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::default());
    gzip.write_all(&std::fs::read(source)?)?;

    let target = cargo_path("OUT_DIR").join(name);
    std::fs::create_dir_all(target.parent().expect("the build has a folder"))?;
    std::fs::write(&target, gzip.finish()?)?;
    Ok(target)
}

fn cargo_path(variable: &str) -> PathBuf {
    PathBuf::from(std::env::var_os(variable).expect("cargo sets it"))
}

/// The relative paths of all files below a directory, with `/` as the separator.
fn files_below(directory: &Path) -> io::Result<Vec<String>> {
    let mut files = Vec::new();
    if !directory.exists() {
        return Ok(files);
    }

    for entry in std::fs::read_dir(directory)? {
        let entry = entry?;
        let name = entry.file_name().to_string_lossy().into_owned();
        if entry.path().is_dir() {
            let below = files_below(&entry.path())?;
            files.extend(below.iter().map(|file| format!("{name}/{file}")));
        } else {
            files.push(name);
        }
    }
    Ok(files)
}
