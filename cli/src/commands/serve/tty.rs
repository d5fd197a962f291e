//! The line discipline of a container's terminal, and the keys that detach from it.
//!
//! Upstream: `termios(3)` in canonical mode, moby `term/{ascii,proxy}.go`.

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
    /// How many of them were just typed.
    matched: usize,
    /// What the terminal has to show for the keys so far.
    pub(super) echo: Vec<u8>,
}

impl Tty {
    /// A terminal with detach keys such as `ctrl-a,x`; empty for the default.
    pub(super) fn new(keys: &str) -> Result<Self, String> {
        let key = |name: &str| match (
            name.as_bytes(),
            name.strip_prefix("ctrl-").map(str::as_bytes),
        ) {
            (&[key], _) => Ok(key),
            (_, Some(&[key @ (b'a'..=b'z' | b'@' | b'['..=b'_')])) => Ok(key & 0x1f),
            _ => Err(format!("Invalid detach keys ({keys}) provided")),
        };
        let names = if keys.is_empty() {
            "ctrl-p,ctrl-q"
        } else {
            keys
        };
        let detach_keys = names.split(',').map(key).collect::<Result<_, _>>()?;
        Ok(Self {
            line: Vec::new(),
            detach_keys,
            matched: 0,
            echo: Vec::new(),
        })
    }

    pub(super) fn press(&mut self, key: u8) -> Option<Typed> {
        self.matched = if self.detach_keys.get(self.matched) == Some(&key) {
            self.matched + 1
        } else {
            0
        };
        match key {
            _ if self.matched == self.detach_keys.len() => return Some(Typed::Detach),
            b'\r' | b'\n' => {
                self.echo.extend(b"\r\n");
                let line = std::mem::take(&mut self.line);
                return Some(Typed::Line(format!("{}\n", String::from_utf8_lossy(&line))));
            }
            3 => {
                self.line.clear();
                self.echo.extend(b"^C\r\n");
                return Some(Typed::Interrupt);
            }
            4 if self.line.is_empty() => {
                self.echo.extend(b"\r\n");
                return Some(Typed::End);
            }
            8 | 127 if self.line.pop().is_some() => self.echo.extend(b"\x08 \x08"),
            ..b' ' | 127 => {}
            _ => {
                self.line.push(key);
                self.echo.push(key);
            }
        }
        None
    }
}
