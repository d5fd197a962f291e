//! Looks for stack files in a folder, and keeps a list of all that it could not look at.

use std::fs::{self, DirEntry, File};
use std::io::{self, Read as _};
use std::path::{Path, PathBuf};

pub(crate) use swarmlab_core::internal::project::FOLDER_DEPTH_MAX as DEPTH_MAX;
use swarmlab_core::internal::project::{FOREIGN_FOLDERS, is_stack_candidate};

use crate::{claims, files};

/// The most YAML files in all folders of a command.
const FILE_COUNT_MAX: usize = 1_000;
/// The size of the largest stack file that a search takes.
const FILE_BYTES_MAX: usize = 1 << 20;
/// Up to this size, a file is read to see that it is no stack file.
const INSPECTED_BYTES_MAX: usize = 64 << 20;

/// What a folder and those below it hold.
#[derive(Default)]
pub(crate) struct FolderSearch {
    /// For each folder, the files that may be stack files, with their texts.
    pub(crate) folders: Vec<Vec<(PathBuf, String)>>,
    /// The files that may be stack files and cannot be read, each with the reason.
    pub(crate) unreadable: Vec<(PathBuf, String)>,
    /// The folders that were not entered, and the links to files that were found anyway.
    pub(crate) unsearched: Vec<PathBuf>,
    /// The links with the name of a YAML file.
    links: Vec<PathBuf>,
    /// The YAML files that are not links.
    yaml_files: Vec<PathBuf>,
    /// The files and folders that the owner leaves out.
    excluded: Vec<PathBuf>,
}

impl FolderSearch {
    /// Searches a folder, and protects the files that it cannot read from being overwritten.
    /// `yaml_count` counts the YAML files of all folders of a command.
    pub(crate) fn run(
        folder: &Path,
        excluded: Vec<PathBuf>,
        yaml_count: &mut usize,
    ) -> io::Result<Self> {
        let mut search = Self {
            excluded,
            ..Self::default()
        };
        search.enter(folder, 0, yaml_count)?;
        search.classify_links();

        for (path, _) in &search.unreadable {
            claims::protect(path);
        }
        Ok(search)
    }

    /// Moves each link to `unsearched` or `unreadable`. No link is read, since it may lead out of
    /// the project, but one to a file that the search has found anyway loses nothing.
    fn classify_links(&mut self) {
        let yaml_files: Vec<PathBuf> = self.yaml_files.iter().flat_map(fs::canonicalize).collect();
        for link in std::mem::take(&mut self.links) {
            let is_target_found = link
                .canonicalize()
                .is_ok_and(|target| yaml_files.contains(&target));
            if is_target_found {
                self.unsearched.push(link);
            } else {
                let why = "links in a folder are not followed; name the stack files instead";
                self.unreadable.push((link, why.to_owned()));
            }
        }
    }

    /// Lists the entries of a folder that the search looks at, sorted by name.
    fn searched_entries(&self, folder: &Path) -> io::Result<Vec<DirEntry>> {
        let mut entries = fs::read_dir(folder)?.collect::<io::Result<Vec<_>>>()?;
        entries.retain(|entry| is_searched(entry) && !self.excluded.contains(&entry.path()));
        entries.sort_by_key(DirEntry::file_name);
        Ok(entries)
    }

    /// Searches a folder that is `depth` levels below the one that the user has named. Adds its
    /// possible stack files to `folders`, after those of its subfolders. No link is followed.
    fn enter(&mut self, folder: &Path, depth: usize, yaml_count: &mut usize) -> io::Result<()> {
        let entries = match self.searched_entries(folder) {
            Ok(entries) => entries,
            Err(error) if depth == 0 => return Err(files::explained(folder, &error)),
            // The data of a container often belongs to another user.
            Err(_) => {
                self.unsearched.push(folder.to_owned());
                return Ok(());
            }
        };

        let mut candidates = Vec::new();
        for entry in entries {
            let path = entry.path();
            let kind = entry.file_type()?;
            if kind.is_dir() {
                if depth < DEPTH_MAX {
                    self.enter(&path, depth + 1, yaml_count)?;
                } else if has_stack_name(&path, DEPTH_MAX) {
                    // A folder that is too deep is only mentioned if it seems to hold a stack.
                    self.unsearched.push(path);
                }
            } else if kind.is_symlink() && path.is_dir() {
                self.unsearched.push(path);
            } else if is_yaml(&path) {
                count_yaml_file(folder, yaml_count)?;
                if kind.is_symlink() {
                    self.links.push(path);
                } else if let Some(text) = self.read_yaml_file(&path) {
                    candidates.push((path, text));
                }
            }
        }

        self.folders.push(candidates);
        Ok(())
    }

    /// Returns the text of a file that may be a stack file. Lists the file in `yaml_files`, and in
    /// `unreadable` if it cannot be read.
    fn read_yaml_file(&mut self, path: &Path) -> Option<String> {
        self.yaml_files.push(path.to_owned());
        candidate_text(path).unwrap_or_else(|why| {
            self.unreadable.push((path.to_owned(), why.to_string()));
            None
        })
    }
}

/// Counts a YAML file of a folder, and fails if that is one too many.
fn count_yaml_file(folder: &Path, yaml_count: &mut usize) -> io::Result<()> {
    *yaml_count += 1;
    if *yaml_count > FILE_COUNT_MAX {
        return Err(io::Error::other(format!(
            "{}: the folders have more than {FILE_COUNT_MAX} YAML files: name the stack files",
            folder.display()
        )));
    }
    Ok(())
}

/// Whether an entry is neither hidden nor a folder with other people's files.
fn is_searched(entry: &DirEntry) -> bool {
    let name = entry.file_name();
    !name.as_encoded_bytes().starts_with(b".") && !FOREIGN_FOLDERS.iter().any(|it| name == *it)
}

fn is_yaml(path: &Path) -> bool {
    path.extension()
        .is_some_and(|it| it.eq_ignore_ascii_case("yml") || it.eq_ignore_ascii_case("yaml"))
}

/// Whether a file in a folder, or so many folders down, has a usual name of a stack file.
fn has_stack_name(folder: &Path, depth: usize) -> bool {
    let entries = fs::read_dir(folder).into_iter().flatten().flatten();
    entries.filter(is_searched).any(|entry| {
        let path = entry.path();
        if entry.file_type().is_ok_and(|it| it.is_dir()) {
            depth > 0 && has_stack_name(&path, depth - 1)
        } else {
            is_yaml(&path) && is_stack_candidate(&path.to_string_lossy(), "")
        }
    })
}

/// Reads a file that may be a stack file. Returns `None` if it shows that it is something else.
fn candidate_text(path: &Path) -> io::Result<Option<String>> {
    if !path.metadata()?.is_file() {
        return Err(io::Error::other("it is not a regular file"));
    }

    let mut bytes = Vec::new();
    let size = File::open(path)?
        .take(INSPECTED_BYTES_MAX as u64)
        .read_to_end(&mut bytes)?;
    let decoded = files::text_of(&bytes);

    // A file that is plainly no stack file is not blamed for its size or its encoding.
    let is_read_whole = size < INSPECTED_BYTES_MAX;
    if is_read_whole && rules_out_stack(path, &bytes, decoded.as_deref().ok()) {
        return Ok(None);
    }

    if size > FILE_BYTES_MAX {
        return Err(io::Error::other(
            "it is over 1 MiB; name the stack files instead",
        ));
    }
    decoded.map(Some)
}

/// Whether the content of a file shows that it is no stack file. Without a `decoded` text, what
/// can be read of its `bytes` decides.
fn rules_out_stack(path: &Path, bytes: &[u8], decoded: Option<&str>) -> bool {
    let path = path.to_string_lossy();
    match decoded {
        Some(text) => !is_stack_candidate(&path, text),
        None => !is_stack_candidate(&path, &ascii_letters(bytes)),
    }
}

/// Returns the bytes of a file that are ASCII, except NULs. The keys of a stack file are ASCII, so
/// they show in this way in a code page of Windows, in UTF-16 and in UTF-32.
fn ascii_letters(bytes: &[u8]) -> String {
    let letters = bytes.iter().filter(|&&byte| byte != 0 && byte.is_ascii());
    letters.copied().map(char::from).collect()
}
