//! Removes the source paths of dependencies from a module.
//!
//! Every call that can panic stores the path of its source file. Paths of dependencies contain
//! directories of the build machine and make the module larger. Paths of the project stay.

/// The directories of dependencies in cargo's registry and of the standard library.
const ROOTS: [&[u8]; 2] = [b"/registry/src/", b"/rustc/"];
/// The longest path that is looked for.
const LENGTH_MAX: usize = 300;

/// Blanks the paths in place, so that offsets stay valid.
pub(super) fn blank(module: &mut [u8]) {
    let mut at = 0;
    while at < module.len() {
        if let Some(length) = dependency_path_length(&module[at..]) {
            module[at..at + length].fill(b'?');
            at += length;
        }
        at += 1;
    }
}

/// If `bytes` begin with the path of a dependency, returns its length without the extension.
fn dependency_path_length(bytes: &[u8]) -> Option<usize> {
    if !ROOTS.iter().any(|root| bytes.starts_with(root)) {
        return None;
    }
    let window = &bytes[..bytes.len().min(LENGTH_MAX)];
    window.windows(3).position(|part| part == b".rs")
}

#[cfg(test)]
mod tests {
    #[test]
    fn only_the_paths_of_libraries_are_blanked() {
        let mut text =
            *b"core/src/time.rs/builds/a/cargo/registry/src/x-1.0/src/lib.rs/rustc/59/str.rs too";
        super::blank(&mut text);
        let text = String::from_utf8_lossy(&text);
        assert_eq!(
            text,
            "core/src/time.rs/builds/a/cargo???????????????????????????.rs?????????????.rs too"
        );
    }
}
