//! Turns the bytes of a user's file into text, alike in the program, in Python and in the page.
//!
//! A file is UTF-8 unless its byte order mark says UTF-16, which `>` in Windows PowerShell writes.
//! Nothing is guessed. The files that simulated commands read do not come here: they stay bytes,
//! and the imitation of the docker client decodes them by docker's rules.

use std::fmt;

use encoding_rs::{Encoding, UTF_16BE, UTF_16LE};

/// An encoding in which people and programs save text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TextEncoding {
    /// UTF-8, with or without a byte order mark.
    Utf8,
    /// UTF-16 with the low byte first.
    Utf16Little,
    /// UTF-16 with the high byte first.
    Utf16Big,
}

/// Why some bytes are no text, and where.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotText {
    /// The first line with a problem, counted from 1.
    pub line: usize,
    /// What is wrong in that line.
    pub cause: NotTextCause,
}

/// What keeps a line from being text.
#[derive(Clone, Copy, Debug, PartialEq, Eq, serde::Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum NotTextCause {
    /// It has bytes that UTF-8 does not allow, as in a code page of Windows.
    NotUtf8,
    /// It has half of a character, although the byte order mark says UTF-16.
    BrokenUtf16,
    /// It has a NUL. UTF-16 without a mark and UTF-32 would otherwise pass for a text.
    Nul,
}

impl TextEncoding {
    /// Returns the encoding that the byte order mark at the start of some bytes states, and the
    /// bytes after that mark.
    pub fn split_mark(bytes: &[u8]) -> (Self, &[u8]) {
        match Encoding::for_bom(bytes) {
            Some((stated, length)) if stated == UTF_16LE => (Self::Utf16Little, &bytes[length..]),
            Some((stated, length)) if stated == UTF_16BE => (Self::Utf16Big, &bytes[length..]),
            Some((_, length)) => (Self::Utf8, &bytes[length..]),
            None => (Self::Utf8, bytes),
        }
    }

    /// Returns the bytes of a text, for a file that has this encoding already.
    pub fn encode(self, text: &str) -> Vec<u8> {
        match self {
            Self::Utf8 => text.as_bytes().to_vec(),
            Self::Utf16Little => text.encode_utf16().flat_map(u16::to_le_bytes).collect(),
            Self::Utf16Big => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
        }
    }
}

/// Returns the text of a file, without its byte order mark.
pub fn decode_text(bytes: &[u8]) -> Result<String, NotText> {
    // The decoders of `encoding_rs` choose among all its encodings when they run. Calling one would
    // link the tables of Chinese, Japanese and Korean code pages into the module for browsers.
    match TextEncoding::split_mark(bytes) {
        (TextEncoding::Utf8, content) => from_utf8(content),
        (TextEncoding::Utf16Little, content) => from_utf16(content, u16::from_le_bytes),
        (TextEncoding::Utf16Big, content) => from_utf16(content, u16::from_be_bytes),
    }
}

fn from_utf8(bytes: &[u8]) -> Result<String, NotText> {
    // A NUL comes first, because UTF-16 without a mark can have both problems.
    refuse_nul(bytes)?;

    match str::from_utf8(bytes) {
        Ok(text) => Ok(text.to_owned()),
        Err(error) => Err(NotText::after(
            &bytes[..error.valid_up_to()],
            NotTextCause::NotUtf8,
        )),
    }
}

fn from_utf16(bytes: &[u8], to_unit: fn([u8; 2]) -> u16) -> Result<String, NotText> {
    let (pairs, odd_byte) = bytes.as_chunks();
    let broken = |before: &str| NotText::after(before.as_bytes(), NotTextCause::BrokenUtf16);

    let mut text = String::with_capacity(pairs.len());
    for character in char::decode_utf16(pairs.iter().copied().map(to_unit)) {
        let character = character.map_err(|_| broken(&text))?;
        text.push(character);
    }
    if !odd_byte.is_empty() {
        return Err(broken(&text));
    }

    refuse_nul(text.as_bytes())?;
    Ok(text)
}

fn refuse_nul(bytes: &[u8]) -> Result<(), NotText> {
    match bytes.iter().position(|&byte| byte == 0) {
        Some(offset) => Err(NotText::after(&bytes[..offset], NotTextCause::Nul)),
        None => Ok(()),
    }
}

impl NotText {
    /// Returns the error for a problem that follows these bytes.
    fn after(before: &[u8], cause: NotTextCause) -> Self {
        let line = before.split(|&byte| byte == b'\n').count();
        Self { line, cause }
    }
}

impl fmt::Display for NotText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let problem = match self.cause {
            NotTextCause::NotUtf8 => "is not text in UTF-8",
            NotTextCause::BrokenUtf16 => "is not text in UTF-16, which the byte order mark states",
            NotTextCause::Nul => {
                "has a NUL, as in a binary file, in UTF-32 or in UTF-16 without a byte order mark"
            }
        };
        write!(f, "line {} {problem}: save the file as UTF-8", self.line)
    }
}

impl std::error::Error for NotText {}
