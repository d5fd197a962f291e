//! The files of the page: those that are built into the program, or those of a directory.

use std::io::{self, Read as _};
use std::path::{Component, Path};

use axum::http::{HeaderMap, header};
use flate2::read::GzDecoder;

/// The files of the page, compressed with gzip, if the page was built before the program.
const BUILT_IN: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/page.rs"));

pub(super) enum PageFile {
    Plain(Vec<u8>),
    Gzip(&'static [u8]),
}

impl PageFile {
    /// Returns a file of the page in `from`, or of the built-in one.
    pub(super) fn find(from: Option<&Path>, name: &str) -> Option<Self> {
        let Some(from) = from else {
            let (_, content) = BUILT_IN.iter().find(|(file_name, _)| *file_name == name)?;
            return Some(Self::Gzip(content));
        };

        // A name with `..` or a root would lead out of the directory.
        let mut parts = Path::new(name).components();
        if !parts.all(|part| matches!(part, Component::Normal(_))) {
            return None;
        }
        std::fs::read(from.join(name)).ok().map(Self::Plain)
    }

    pub(super) fn into_plain(self) -> io::Result<Vec<u8>> {
        match self {
            Self::Plain(content) => Ok(content),
            Self::Gzip(compressed) => {
                let mut content = Vec::new();
                GzDecoder::new(compressed).read_to_end(&mut content)?;
                Ok(content)
            }
        }
    }
}

/// Writes the built-in page to a new or empty directory.
pub(super) fn export(directory: &Path) -> io::Result<()> {
    std::fs::create_dir_all(directory)?;
    if directory.read_dir()?.next().is_some() {
        return Err(io::Error::other("not empty; name a new directory"));
    }

    for (name, content) in BUILT_IN {
        let path = directory.join(name);
        std::fs::create_dir_all(path.parent().unwrap_or(directory))?;
        std::fs::write(path, PageFile::Gzip(content).into_plain()?)?;
    }
    Ok(())
}

/// Whether a request names gzip among its encodings, and does not refuse it with the weight 0.
pub(super) fn accepts_gzip(headers: &HeaderMap) -> bool {
    let lists = headers.get_all(header::ACCEPT_ENCODING).into_iter();
    let mut encodings = lists
        .filter_map(|list| list.to_str().ok())
        .flat_map(|list| list.split(','));

    encodings.any(|encoding| {
        let (name, parameter) = encoding.split_once(';').unwrap_or((encoding, "q=1"));
        let weight = parameter.split_once('=').map(|(_, it)| it.trim().parse());
        name.trim().eq_ignore_ascii_case("gzip") && weight != Some(Ok(0.0))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gzip_is_accepted_only_where_it_is_named_with_a_weight() {
        for (list, expected) in [
            ("gzip, deflate, br, zstd", true),
            ("br;q=1.0, GZIP;q=0.5", true),
            ("identity", false),
            ("gzip;q=0", false),
            ("br, gzip; q=0.000", false),
        ] {
            let headers = HeaderMap::from_iter([(header::ACCEPT_ENCODING, list.parse().unwrap())]);
            assert_eq!(accepts_gzip(&headers), expected, "{list}");
        }
        assert!(!accepts_gzip(&HeaderMap::new()));
    }
}
