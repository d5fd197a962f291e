//! `docker images` (docker/cli `cli/command/formatter/image.go`, and from Docker 29
//! `cli/command/image/tree.go`).

use std::fmt::Write as _;

use super::fields::significant;
use super::format::{Format, Row, RowFields, list};
use super::short_id;
use crate::base::collections::StableSort as _;
use crate::base::go_template::Template;
use crate::base::time::{SimTime, human_age};
use crate::docker::cli::CommandOutput;
use crate::state::api::ImageSummary;
use crate::state::engine::ImageBackend;

const NONE: &str = "<none>";
const SIZE_DIGITS: usize = 3;
const WITH_DIGESTS: &str =
    "{{.Repository}}\t{{.Tag}}\t{{.Digest}}\t{{.ID}}\t{{.CreatedSince}}\t{{.Size}}";

/// How images are listed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ImageListOptions {
    /// The format.
    pub format: Format,
    /// Only ids.
    pub quiet: bool,
    /// Whole ids.
    pub no_trunc: bool,
    /// With digests.
    pub digests: bool,
}

impl ImageListOptions {
    /// Whether no flag asks for a format.
    pub(crate) fn are_default(&self) -> bool {
        self.format == Format::Table && !(self.quiet || self.no_trunc || self.digests)
    }
}

struct ImageRow(RowFields);

impl Row for ImageRow {
    const TYPE_NAME: &'static str = "*formatter.imageContext";
    const HEADINGS: &'static [(&'static str, &'static str)] = &[
        ("ID", "IMAGE ID"),
        ("Repository", "REPOSITORY"),
        ("Tag", "TAG"),
        ("Digest", "DIGEST"),
        ("CreatedSince", "CREATED"),
        ("CreatedAt", "CREATED AT"),
        ("Size", "SIZE"),
        ("Containers", "CONTAINERS"),
        ("VirtualSize", "SIZE"),
        ("SharedSize", "SHARED SIZE"),
        ("UniqueSize", "UNIQUE SIZE"),
    ];
    const COLUMNS: &'static [&'static str] = &["Repository", "Tag", "ID", "CreatedSince", "Size"];

    fn fields(&self) -> RowFields {
        self.0.clone()
    }
}

/// A size in powers of 1000 with this many significant digits (go-units `HumanSizeWithPrecision`).
pub(crate) fn decimal_size(bytes: u64, digits: usize) -> String {
    let power = bytes.checked_ilog(1000).unwrap_or(0);
    let unit = ["B", "kB", "MB", "GB", "TB", "PB", "EB"][power as usize];
    significant(bytes.into(), 1000_u128.pow(power), digits) + unit
}

/// Prints a row for each tag, and for each repository in which an image has only a digest.
pub(crate) fn image_ls(
    images: &[ImageSummary],
    options: &ImageListOptions,
    now: SimTime,
) -> Result<String, CommandOutput> {
    let mut rows = Vec::new();
    for image in images {
        for (repository, tag) in repositories_and_tags(image) {
            rows.push(image_row(image, repository, tag, options, now));
        }
    }

    if options.format == Format::Table && options.digests && !options.quiet {
        let columns = Template::parse_format(WITH_DIGESTS)?;
        return list(&rows, &Format::TableOf(columns), false);
    }
    list(&rows, &options.format, options.quiet)
}

/// Prints the default table of the client 29, as it does into a file: a row for each name in the
/// order of the alphabet, and then the untagged images.
pub(crate) fn image_overview(images: &[ImageSummary], store: ImageBackend) -> String {
    const UNTAGGED: &str = "<untagged>";
    const HEADINGS: [&str; 5] = ["IMAGE", "ID", "DISK USAGE", "CONTENT SIZE", "EXTRA"];

    let mut rows: Vec<(&str, &ImageSummary)> = Vec::new();
    for image in images {
        rows.extend(image.repo_tags.iter().map(|name| (name.as_str(), image)));
    }
    rows.order_by(|a, b| a.0.cmp(b.0));
    let untagged = images.iter().filter(|image| image.repo_tags.is_empty());
    rows.extend(untagged.map(|image| (UNTAGGED, image)));

    let name_lengths = rows.iter().map(|(name, _)| name.len());
    let width = name_lengths.fold(HEADINGS[0].len(), usize::max);
    let mut text = String::new();
    let mut write_row = |[name, id, usage, content, extra]: [&str; 5]| {
        let padding = " ".repeat(width - name.len());
        let _ = writeln!(
            text,
            "{name}{padding}   {id:12}   {usage:>10}   {content:>12}   {extra:5}"
        );
    };

    write_row(HEADINGS);
    for (name, image) in rows {
        // The classic store keeps no packed content.
        let content_bytes = match store {
            ImageBackend::Overlay2 => 0,
            ImageBackend::Containerd => image.size,
        };
        write_row([
            name,
            short_id(image.id.trim_start_matches("sha256:")),
            &decimal_size(image.size, SIZE_DIGITS),
            &decimal_size(content_bytes, SIZE_DIGITS),
            if image.containers > 0 { "U" } else { "" },
        ]);
    }
    text
}

/// Returns the repositories in which an image has a digest, each with that digest.
fn digests(image: &ImageSummary) -> impl Iterator<Item = (&str, &str)> {
    image
        .repo_digests
        .iter()
        .filter_map(|reference| reference.split_once('@'))
}

/// Returns the names under which an image is listed, with `<none>` for what it lacks.
fn repositories_and_tags(image: &ImageSummary) -> Vec<(&str, &str)> {
    let mut names: Vec<_> = image
        .repo_tags
        .iter()
        // The store of containerd also lists references with a digest.
        .filter_map(|reference| reference.split('@').next()?.rsplit_once(':'))
        .collect();
    for (repository, _) in digests(image) {
        if names.iter().all(|(other, _)| *other != repository) {
            names.push((repository, NONE));
        }
    }

    if names.is_empty() {
        names.push((NONE, NONE));
    }
    names
}

/// Returns the row for one name of an image.
fn image_row(
    image: &ImageSummary,
    repository: &str,
    tag: &str,
    options: &ImageListOptions,
    now: SimTime,
) -> ImageRow {
    // Docker prints the same size with two precisions.
    const VIRTUAL_SIZE_DIGITS: usize = 4;

    let id = if options.no_trunc {
        &image.id
    } else {
        short_id(image.id.trim_start_matches("sha256:"))
    };
    let digest = match digests(image).find(|(name, _)| *name == repository) {
        Some((_, digest)) if options.digests => digest,
        _ => NONE,
    };

    // Go prints a time as `2026-01-02 15:04:05 +0000 UTC`.
    let created_at = image
        .created
        .to_rfc3339_seconds()
        .replace('T', " ")
        .replace('Z', " +0000 UTC");
    let created_since = format!("{} ago", human_age(now.since(image.created)));

    ImageRow(RowFields::from([
        ("Containers", "N/A".into()),
        ("CreatedAt", created_at.into()),
        ("CreatedSince", created_since.into()),
        ("Digest", digest.into()),
        ("ID", id.into()),
        ("Repository", repository.into()),
        ("SharedSize", "N/A".into()),
        ("Size", decimal_size(image.size, SIZE_DIGITS).into()),
        ("Tag", tag.into()),
        ("UniqueSize", "N/A".into()),
        (
            "VirtualSize",
            decimal_size(image.size, VIRTUAL_SIZE_DIGITS).into(),
        ),
    ]))
}
