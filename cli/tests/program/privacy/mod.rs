//! Secrets, and other people's files.

mod placeholder_laws;
mod placeholders;
mod quotes;
#[cfg(unix)]
mod safety;
mod secrets;
mod sharing;
