//! Standard output while clients are served.
//!
//! Writing to a pipe blocks when its buffer is full, and fails when the reader has closed it.
//! Neither may stop the engines, so a separate thread writes, and lines are dropped when its queue
//! is full.

use std::io::Write as _;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::mpsc::{SyncSender, sync_channel};

use crate::args::Color;
use crate::output;

/// The length of the queue.
const TEXTS_MAX: usize = 256;

pub(super) struct Output {
    texts: SyncSender<String>,
    /// The number of lines dropped since the last text was queued.
    lost_lines: AtomicUsize,
}

impl Output {
    pub(super) fn new() -> Self {
        let (texts, waiting) = sync_channel::<String>(TEXTS_MAX);
        std::thread::spawn(move || {
            for text in waiting {
                let mut out = output::stdout(Color::Auto);
                // Ignore errors: the pipe may be closed.
                let _ = write!(out, "{text}").and_then(|()| out.flush());
            }
        });
        Self {
            texts,
            lost_lines: AtomicUsize::new(0),
        }
    }

    /// Queues whole lines for the writer thread.
    pub(super) fn say(&self, text: String) {
        if text.is_empty() {
            return;
        }

        let lines = text.lines().count();
        let lost = self.lost_lines.load(Ordering::Relaxed);
        let text = match lost {
            0 => text,
            lost => format!("({lost} lines were dropped: the output was not read)\n{text}"),
        };

        let unreported_lines = match self.texts.try_send(text) {
            Ok(()) => 0,
            Err(_) => lost + lines,
        };
        self.lost_lines.store(unreported_lines, Ordering::Relaxed);
    }
}
