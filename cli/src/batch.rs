//! Runs a sweep or a check on all processors, and passes the results on in order as they come.

use std::io;
use std::ops::Range;
use std::path::Path;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{self, Receiver, SyncSender};
use std::time::{Duration, Instant};

use swarmlab_core::explore::batch::{Batch, BatchInput, Cursor, Invalid, Shard};
use swarmlab_core::project::is_stack_file;
use swarmlab_core::scenario::{ParsedScenario, Setting};
use swarmlab_core::shell::quoted;

use crate::args::{Color, Engine, Overrides, Parts};
use crate::output::{self, complain};
use crate::progress::Counter;
use crate::records::{Journal, set_aside_superseded};
use crate::{input, mask};

/// A thread takes about this much work at a time.
const CHUNK_TIME: Duration = Duration::from_millis(10);
/// How far a thread may get ahead of the output.
const CHUNKS_PER_THREAD: usize = 256;
/// The exit code that shells report for a process that Ctrl-C ended.
const KILLED_BY_CTRL_C: i32 = 130;

/// Parses a scenario with its overrides, and reads the files that it names. `None` if it is
/// invalid; the errors have been printed.
pub(crate) fn parse(
    text: String,
    path: &Path,
    overrides: &Overrides,
    color: Color,
) -> io::Result<Option<(BatchInput, ParsedScenario)>> {
    parse_varied(text, path, overrides, &[], color)
}

/// Parses a text whose overrides may name nodes or images that only its variants have. In that
/// case, the scenario has the `varied` settings too.
pub(crate) fn parse_varied(
    text: String,
    path: &Path,
    overrides: &Overrides,
    varied: &[Setting],
    color: Color,
) -> io::Result<Option<(BatchInput, ParsedScenario)>> {
    let settings = input::settings(overrides);
    let mut parsed = input::parse_beside(&text, &settings, path)?;
    if parsed.is_err() && !settings.is_empty() && !varied.is_empty() {
        let complete = [&settings, varied].concat();
        parsed = input::parse_beside(&text, &complete, path)?.or(parsed);
    }

    if parsed.is_err() && is_stack_file(&text) == Some(true) {
        let name = quoted(&path.to_string_lossy());
        complain!(
            "swarmlab: {name} is a stack file, not a scenario: run it by its path, with at most one scenario for its cluster"
        );
        return Ok(None);
    }
    let (Ok((_, diagnostics)) | Err(diagnostics)) = &parsed;
    input::report_with(
        &overrides.set,
        diagnostics,
        &text,
        &path.to_string_lossy(),
        color,
    );
    Ok(parsed.ok().map(|(scenario, _)| {
        let input = BatchInput {
            text,
            settings,
            files: scenario.files.clone(),
            options: input::options(overrides),
        };
        (input, scenario)
    }))
}

/// Refuses to split up a batch about a real engine.
pub(crate) fn check_snapshot(parts: &Parts, engine: &Engine) -> io::Result<()> {
    if engine.from_docker && (parts.shard.is_some() || parts.resume.is_some()) {
        return Err(io::Error::other(
            "--shard and --resume need the same snapshot each time: save one with `swarmlab import --from-docker -o FILE`",
        ));
    }
    Ok(())
}

/// Takes whole lines of records.
pub(crate) type Sink<'s> = &'s mut dyn FnMut(&str) -> io::Result<()>;

/// What a command makes of a run.
#[derive(Default)]
pub(crate) struct RunFeedback {
    /// For standard error.
    pub(crate) lines: Vec<String>,
    /// Whether no further run can change its result.
    pub(crate) is_enough: bool,
}

impl RunFeedback {
    /// Writes its lines, and returns whether it is enough.
    fn show(self, counter: &Counter) -> bool {
        self.lines.iter().for_each(|it| counter.say(it));
        self.is_enough
    }
}

/// How a batch ended.
pub(crate) enum End {
    Complete,
    /// By Ctrl-C. A note has been printed.
    Interrupted,
    Invalid(Invalid),
}

/// Runs what `parts` selects. `see` gets every summary and `sink` every record, starting with those
/// in the file to resume.
pub(crate) fn run<B: Batch>(
    batch: &B,
    parts: &Parts,
    sink: Option<Sink<'_>>,
    mut see: impl FnMut(B::Summary),
) -> io::Result<End> {
    run_with_feedback(batch, parts, sink, |summary| {
        see(summary);
        RunFeedback::default()
    })
}

/// Runs a whole batch that has no records, with a bar that counts `unit`. Ctrl-C ends it early.
pub(crate) fn run_plain<B: Batch>(
    batch: &B,
    parts: &Parts,
    unit: String,
    mut see: impl FnMut(B::Summary) -> RunFeedback,
) -> io::Result<()> {
    let (total, stops) = (batch.run_count(), AtomicBool::new(false));
    let work = Work {
        batch,
        shard: Shard::ALL,
        has_records: false,
        left: Mutex::new(0..total),
        stops,
    };
    let counter = Counter::of(unit, total);
    work.on_threads(job_count(parts).min(total), |chunks| {
        for chunk in chunks {
            counter.add(chunk.summaries.len());
            if chunk.summaries.into_iter().any(|it| see(it).show(&counter)) || !chunk.is_complete {
                break;
            }
        }
        Ok(())
    })
}

fn job_count(parts: &Parts) -> usize {
    parts
        .jobs
        .map_or_else(rayon::current_num_threads, usize::from)
}

/// Plays a batch as [`run`] does, and lets `see` return lines to print or stop the batch.
pub(crate) fn run_with_feedback<B: Batch>(
    batch: &B,
    parts: &Parts,
    mut sink: Option<Sink<'_>>,
    mut see: impl FnMut(B::Summary) -> RunFeedback,
) -> io::Result<End> {
    let shard = parts.shard.unwrap_or(Shard::ALL);
    let total = shard.run_count(batch.run_count());
    let prints = sink.is_some() && output::is_stdout_terminal();
    let has_records = sink.is_some() || parts.resume.is_some();
    let mut write = |records: &str| sink.as_mut().map_or(Ok(()), |sink| sink(records));
    let mut cursor = Cursor::new(shard);
    let mut written = Ok(());
    if let Some(path) = &parts.resume
        && let Some(notice) = set_aside_superseded(path, batch)?
    {
        complain!("warning: {notice}");
    }
    let journal = parts.resume.as_ref().map(|path| {
        Journal::open(path, |record| {
            let (summary, record) = cursor.resume_masked(batch, record, &mask::current())?;
            see(summary);
            if written.is_ok() {
                written = write(&record);
            }
            Ok(())
        })
    });
    let mut journal = journal.transpose()?;
    written?;
    if let Some(warning) = cursor.warning() {
        complain!("warning: {warning}");
    }
    let mut done = cursor.position();
    catch_ctrl_c()?;
    let work = Work {
        batch,
        shard,
        has_records,
        left: Mutex::new(done..total),
        stops: AtomicBool::new(false),
    };
    let counter = Counter::new(done, total);
    let invalid = work.on_threads(job_count(parts).min(total - done), |chunks| {
        for chunk in chunks {
            if let Some(journal) = &mut journal {
                journal.append(&chunk.records)?;
            }
            write(&chunk.records)?;
            done += chunk.summaries.len();
            if !prints {
                counter.add(chunk.summaries.len());
            }
            // Records are wanted for their own sake.
            if chunk
                .summaries
                .into_iter()
                .any(|it| see(it).show(&counter) && !has_records)
            {
                done = total;
                break;
            }
            if !chunk.is_complete {
                return Ok(chunk.invalid);
            }
        }
        Ok(None)
    })?;
    drop(counter);
    if let Some(invalid) = invalid {
        return Ok(End::Invalid(invalid));
    }
    if done < total {
        let advice = match parts.resume {
            Some(_) => "run the same command again to continue",
            None => "--resume FILE keeps runs, and continues the output of --format jsonl",
        };
        complain!(
            "swarmlab: interrupted: {} of {total} runs are missing; {advice}",
            total - done
        );
        return Ok(End::Interrupted);
    }
    if let (Some(shard), Some(path)) = (parts.shard, &parts.resume) {
        let all = batch.run_count();
        complain!(
            "shard {shard}: {total} of {all} runs are in {}",
            path.display()
        );
    }
    Ok(End::Complete)
}

static IS_INTERRUPTED: AtomicBool = AtomicBool::new(false);

/// Whether Ctrl-C was pressed since [`catch_ctrl_c`].
pub(crate) fn is_interrupted() -> bool {
    IS_INTERRUPTED.load(Ordering::Relaxed)
}

/// Lets Ctrl-C stop a batch. A second Ctrl-C ends the process at once.
#[expect(clippy::exit, reason = "a single run cannot be stopped in another way")]
pub(crate) fn catch_ctrl_c() -> io::Result<()> {
    let mut first_at = None;
    let press = move || {
        IS_INTERRUPTED.store(true, Ordering::Relaxed);
        // Wrappers such as `timeout` deliver one Ctrl-C twice.
        if first_at.get_or_insert_with(Instant::now).elapsed() > crate::progress::SHOW_DELAY {
            std::process::exit(KILLED_BY_CTRL_C);
        }
    };
    match ctrlc::set_handler(press) {
        Ok(()) | Err(ctrlc::Error::MultipleHandlers) => Ok(()),
        Err(error) => Err(io::Error::other(error)),
    }
}

/// What the threads share.
struct Work<'b, B> {
    batch: &'b B,
    shard: Shard,
    has_records: bool,
    /// The positions in the shard that no thread has taken.
    left: Mutex<Range<usize>>,
    stops: AtomicBool,
}

/// The results of consecutive runs.
struct Chunk<B: Batch> {
    summaries: Vec<B::Summary>,
    records: String,
    is_complete: bool,
    invalid: Option<Invalid>,
}

impl<B: Batch> Work<'_, B> {
    /// Hands the chunks to `read` in order, and stops the threads when it returns.
    fn on_threads<R>(
        &self,
        count: usize,
        read: impl FnOnce(&mut dyn Iterator<Item = Chunk<B>>) -> io::Result<R>,
    ) -> io::Result<R> {
        std::thread::scope(|scope| {
            let (queue, promised) = mpsc::sync_channel(count * CHUNKS_PER_THREAD);
            for queue in std::iter::repeat_n(queue, count) {
                std::thread::Builder::new().spawn_scoped(scope, move || self.serve(&queue))?;
            }
            let result = read(&mut promised.iter().map_while(|chunk| chunk.recv().ok()));
            self.stops.store(true, Ordering::Relaxed);
            result
        })
    }

    fn goes_on(&self) -> bool {
        !self.stops.load(Ordering::Relaxed) && !is_interrupted()
    }

    /// Takes chunks until none is left or wanted.
    fn serve(&self, queue: &SyncSender<Receiver<Chunk<B>>>) -> Option<()> {
        let mut player = B::Player::default();
        let mut size = 1;
        while self.goes_on() {
            let (result, promise) = mpsc::sync_channel(1);
            let mut left = self.left.lock().ok().filter(|left| left.start < left.end)?;
            let positions = left.start..left.end.min(left.start + size);
            left.start = positions.end;
            // The lock keeps the queue in the order of the runs.
            queue.send(promise).ok()?;
            drop(left);
            let started_at = Instant::now();
            result.send(self.play(&mut player, positions)).ok()?;
            size = if started_at.elapsed() < CHUNK_TIME {
                size * 2
            } else {
                size.div_ceil(2)
            };
        }
        None
    }

    fn play(&self, player: &mut B::Player, positions: Range<usize>) -> Chunk<B> {
        let count = positions.len();
        let (mut summaries, mut records) = (Vec::with_capacity(count), String::new());
        let mut positions = positions.take_while(|_| self.goes_on());
        let played = positions.try_for_each(|position| {
            let records = self.has_records.then_some(&mut records);
            summaries.push(
                self.batch
                    .play(player, self.shard.number(position), records)?,
            );
            Ok(())
        });
        Chunk {
            is_complete: summaries.len() == count,
            summaries,
            records,
            invalid: played.err(),
        }
    }
}

/// Refuses a shard whose records go nowhere, or that is to be reported as if it were the whole
/// batch.
pub(crate) fn check_shard(parts: &Parts, streams: bool, reports: bool) -> io::Result<()> {
    if parts.shard.is_some() && (reports || !streams && parts.resume.is_none()) {
        return Err(io::Error::other(
            "a shard writes only its runs: use --resume FILE or --format jsonl. For a report, merge \
             all shards and pass the result to --resume",
        ));
    }
    Ok(())
}
