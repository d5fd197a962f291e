//! The line discipline of a container's terminal, and the keys that detach from it.
//!
//! Upstream: `termios(3)` in canonical mode, moby `term/{ascii,proxy}.go`.

use std::collections::VecDeque;

const CTRL_C: u8 = 0x03;
const CTRL_D: u8 = 0x04;
const BACKSPACE: u8 = 0x08;
const DELETE: u8 = 0x7f;
/// The bits of a key that remain when it is pressed with Ctrl.
const CTRL_MASK: u8 = 0x1f;
/// Goes back, overwrites a character with a space, and goes back again.
const ERASE_CHARACTER: &[u8] = b"\x08 \x08";

/// What a key completes.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Typed {
    /// A line, with its line feed.
    Line(String),
    /// Ctrl-C
    Interrupt,
    /// Ctrl-D on an empty line.
    End,
    /// The detach keys.
    Detach,
}

/// Collects keys into lines.
pub(super) struct Tty {
    line: Vec<u8>,
    detach_keys: Vec<u8>,
    /// How many of the detach keys were just typed.
    matched: usize,
    /// What the terminal has to show for the keys so far.
    pub(super) echo: Vec<u8>,
}

impl Tty {
    /// A terminal with detach keys such as `ctrl-a,x`; empty for the default.
    pub(super) fn new(keys: &str) -> Result<Self, String> {
        let names = if keys.is_empty() {
            "ctrl-p,ctrl-q"
        } else {
            keys
        };
        let detach_keys = names
            .split(',')
            .map(parse_key)
            .collect::<Option<_>>()
            .ok_or_else(|| format!("Invalid detach keys ({keys}) provided"))?;

        Ok(Self {
            line: Vec::new(),
            detach_keys,
            matched: 0,
            echo: Vec::new(),
        })
    }

    pub(super) fn take_echo(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.echo)
    }

    /// Presses queued keys until one completes something. The others stay in the queue.
    pub(super) fn press_until_complete(&mut self, keys: &mut VecDeque<u8>) -> Option<Typed> {
        while let Some(key) = keys.pop_front() {
            if let Some(typed) = self.press(key) {
                return Some(typed);
            }
        }
        None
    }

    /// Echoes a key, and returns what it completes, if anything.
    pub(super) fn press(&mut self, key: u8) -> Option<Typed> {
        if self.advance_detach_keys(key) {
            return Some(Typed::Detach);
        }
        self.edit_line(key)
    }

    /// Counts a key towards the detach keys, or starts over. Returns whether they are complete.
    fn advance_detach_keys(&mut self, key: u8) -> bool {
        self.matched = if self.detach_keys.get(self.matched) == Some(&key) {
            self.matched + 1
        } else {
            0
        };
        self.matched == self.detach_keys.len()
    }

    /// Applies a key to the line and the echo, and returns what it completes, if anything.
    fn edit_line(&mut self, key: u8) -> Option<Typed> {
        match key {
            b'\r' | b'\n' => {
                self.echo.extend(b"\r\n");
                let line = std::mem::take(&mut self.line);
                return Some(Typed::Line(format!("{}\n", String::from_utf8_lossy(&line))));
            }
            CTRL_C => {
                self.line.clear();
                self.echo.extend(b"^C\r\n");
                return Some(Typed::Interrupt);
            }
            CTRL_D if self.line.is_empty() => {
                self.echo.extend(b"\r\n");
                return Some(Typed::End);
            }
            BACKSPACE | DELETE if !self.line.is_empty() => {
                self.line.pop();
                self.echo.extend(ERASE_CHARACTER);
            }
            _ if key.is_ascii_control() => {}
            _ => {
                self.line.push(key);
                self.echo.push(key);
            }
        }
        None
    }
}

/// Parses the name of a detach key, such as `x` or `ctrl-a`.
fn parse_key(name: &str) -> Option<u8> {
    if let [key] = *name.as_bytes() {
        return Some(key);
    }
    match *name.strip_prefix("ctrl-")?.as_bytes() {
        [key @ (b'a'..=b'z' | b'@' | b'['..=b'_')] => Some(key & CTRL_MASK),
        _ => None,
    }
}
