//! Detects a task that blocks or spins within one poll. Such a task holds the simulation's only
//! thread, so a second thread periodically samples that thread's state.

use std::cell::RefCell;
use std::io::Write;
use std::panic::Location;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, MutexGuard, TryLockError, Weak};
use std::time::Duration;
use std::{fs, io, process, thread};

// raftsim appends "when it received ..." to each of these.
pub const BLOCKS: &str = "blocks its thread (std::thread::sleep, a blocking lock or I/O)";
const SPINS: &str = "spins (1 CPU second without waiting at an await)";
const BLOCKS_OR_SPINS: &str = "blocks or spins (5 s without waiting at an await)";

/// How often the watchdog samples the simulation's thread. The limits below are in samples or CPU
/// time, not in elapsed time, so a busy machine or a debugger does not trigger them.
const SAMPLE_INTERVAL: Duration = Duration::from_millis(10);
/// A poll that was asleep in this many samples fails when it returns.
const SAMPLES_TO_BLOCK: u32 = 7;
/// A poll that was asleep in this many samples is not expected to return.
const SAMPLES_TO_DEADLOCK: u32 = 100;
/// A poll that uses this much CPU time, in Linux's ticks of 10 ms, counts as spinning.
const CPU_TICKS_TO_SPIN: u64 = 100;
/// Without `/proc`, a poll is aborted after this many samples, whether it blocks or spins.
const SAMPLES_WITHOUT_PROC: u32 = 500;

#[derive(Default)]
pub struct Watchdog(Mutex<Option<Poll>>);

/// The poll in progress.
struct Poll {
    spawned_at: &'static Location<'static>,
    samples: u32,
    samples_asleep: u32,
    /// The thread's CPU time at the first sample.
    first_cpu_ticks: Option<u64>,
}

struct Sample {
    is_asleep: bool,
    cpu_ticks: u64,
}

impl Watchdog {
    /// Returns this thread's watchdog, which all its nodes share. It ends with the thread.
    pub fn of_this_thread() -> Arc<Self> {
        thread_local! {
            /// Stored with the process ID: raftsim forks its workers, and threads are not inherited.
            static CURRENT: RefCell<Option<(u32, Arc<Watchdog>)>> = const { RefCell::new(None) };
        }
        CURRENT.with_borrow_mut(|current| {
            current.take_if(|(owner, _)| *owner != process::id());
            let (_, watchdog) = current.get_or_insert_with(|| (process::id(), Self::start()));
            watchdog.clone()
        })
    }

    fn start() -> Arc<Self> {
        let watchdog = Arc::default();
        let weak = Arc::downgrade(&watchdog);
        let stat = fs::canonicalize("/proc/thread-self/stat").ok();
        thread::spawn(move || watch(weak, stat));
        watchdog
    }

    /// `sleeps.rs` would blame a task if the simulation's thread slept on this lock.
    fn lock_without_sleeping(&self) -> MutexGuard<'_, Option<Poll>> {
        loop {
            match self.0.try_lock() {
                Err(TryLockError::WouldBlock) => thread::yield_now(),
                result => return result.unwrap(),
            }
        }
    }

    pub fn begin_poll(&self, spawned_at: &'static Location<'static>) {
        *self.lock_without_sleeping() = Some(Poll {
            spawned_at,
            samples: 0,
            samples_asleep: 0,
            first_cpu_ticks: None,
        });
    }

    /// Returns whether the task blocked for a long time during the poll.
    pub fn end_poll(&self) -> bool {
        let poll = self.lock_without_sleeping().take();
        poll.is_some_and(|poll| poll.samples_asleep >= SAMPLES_TO_BLOCK)
    }
}

/// Samples the simulation's thread through its `stat` file until the watchdog is dropped. Aborts
/// the process if a poll is not expected to return.
fn watch(watchdog: Weak<Watchdog>, stat: Option<PathBuf>) {
    while let Some(watchdog) = watchdog.upgrade() {
        thread::sleep(SAMPLE_INTERVAL);
        match watchdog.0.lock().unwrap().as_mut() {
            Some(poll) => poll.samples += 1,
            None => continue,
        }
        // Do not hold the lock while sampling, which would hold up the simulation's thread. The
        // sample is discarded if another poll has begun meanwhile.
        let sample = stat.as_deref().and_then(read_sample);
        let mut current = watchdog.0.lock().unwrap();
        let Some(poll) = current.as_mut().filter(|poll| poll.samples > 0) else {
            continue;
        };
        if let Some(problem) = poll.check(sample) {
            // A thread cannot be unwound from outside. raftsim survives the abort, and quotes the
            // last line of standard error.
            let line = super::format_task_failure(poll.spawned_at, problem) + "\n";
            let _ = io::stderr().write_all(line.as_bytes());
            process::abort();
        }
    }
}

impl Poll {
    /// Counts the sample, and returns the problem if the poll is not expected to return.
    fn check(&mut self, sample: Option<Sample>) -> Option<&'static str> {
        let Some(sample) = sample else {
            return (self.samples >= SAMPLES_WITHOUT_PROC).then_some(BLOCKS_OR_SPINS);
        };
        self.samples_asleep += u32::from(sample.is_asleep);
        let cpu_ticks = sample.cpu_ticks - *self.first_cpu_ticks.get_or_insert(sample.cpu_ticks);
        if self.samples_asleep >= SAMPLES_TO_DEADLOCK {
            return Some(BLOCKS);
        }
        (cpu_ticks >= CPU_TICKS_TO_SPIN).then_some(SPINS)
    }
}

/// Reads the fields `state`, `utime` and `stime` of proc_pid_stat(5).
fn read_sample(stat: &Path) -> Option<Sample> {
    let text = fs::read_to_string(stat).ok()?;
    let fields: Vec<_> = text.rsplit_once(')')?.1.split_whitespace().collect();
    let number = |index: usize| fields.get(index)?.parse::<u64>().ok();
    Some(Sample {
        is_asleep: *fields.first()? == "S",
        cpu_ticks: number(11)? + number(12)?,
    })
}
