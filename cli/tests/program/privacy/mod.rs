//! Secrets, and other people's files.

mod quotes;
#[cfg(unix)]
mod safety;
mod secrets;
mod sharing;
