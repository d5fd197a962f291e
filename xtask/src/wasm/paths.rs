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
        let rest = &module[at..];
        if ROOTS.iter().any(|root| rest.starts_with(root)) {
            let window = &rest[..rest.len().min(LENGTH_MAX)];
            let end = window.windows(3).position(|part| part == b".rs");
            if let Some(end) = end {
                module[at..at + end].fill(b'?');
                at += end;
            }
        }
        at += 1;
    }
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
