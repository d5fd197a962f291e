//! The recorded help without the descriptions of flags and commands, cut while the program is compiled.
//!
//! Every command needs the outline, and only `--help` the rest. So the playground can load that later.

/// The output of `docker COMMAND --help` for every command.
pub(super) const HELP: &str = include_str!("help.txt");

/// The same with only the first column of each table.
pub(super) static OUTLINE: &str = {
    const LENGTH: usize = cut(&mut []);
    static BYTES: [u8; LENGTH] = {
        let mut bytes = [0; LENGTH];
        cut(&mut bytes);
        bytes
    };
    match str::from_utf8(&BYTES) {
        Ok(text) => text,
        Err(_) => panic!("lines are only cut at blanks"),
    }
};

/// The first column starts after at most this many blanks.
const INDENT_MAX: usize = 6;

/// Writes as much of the outline as fits, and returns its length.
const fn cut(out: &mut [u8]) -> usize {
    let (mut rest, mut length) = (HELP.as_bytes(), 0);
    // The blanks at the start of the line, and whether anything else has followed.
    let (mut indent, mut has_text) = (0, false);
    while let [byte, after @ ..] = rest {
        rest = after;
        match *byte {
            b'\n' => (indent, has_text) = (0, false),
            b' ' if !has_text => indent += 1,
            _ => has_text = true,
        }
        if length < out.len() {
            out[length] = *byte;
        }
        length += 1;
        let is_gap = has_text && indent > 0 && *byte == b' ' && matches!(rest, [b' ', ..]);
        if is_gap || indent > INDENT_MAX {
            while let [next, after @ ..] = rest
                && *next != b'\n'
            {
                rest = after;
            }
        }
    }
    length
}
