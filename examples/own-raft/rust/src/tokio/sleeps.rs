//! Detects tasks that block the thread briefly, as with a short `std::thread::sleep`, by counting
//! the polls in which the thread slept.
//!
//! `watchdog.rs` finds long blocks by sampling the thread. Sampling does not suit short sleeps: it
//! would catch a different sleep each time, so two runs of one seed would fail at different points.

use std::fs;
use std::time::{Duration, Instant};

/// Polls shorter than this are not checked for sleeps, which saves a system call.
const SHORTEST_SLEEP: Duration = Duration::from_micros(500);
/// After this many polls with a sleep, a task is reported as blocking the thread. A single sleep
/// may not be the task's fault: the process may have been suspended, as by Ctrl-Z.
const SLEEPS_TO_BLOCK: u32 = 3;

#[derive(Default)]
pub struct Sleeps {
    count: u32,
    poll_start: Option<Instant>,
    /// The thread's usage at the start of the current `Tasks::run`, or after the latest long poll.
    usage: Usage,
}

#[derive(Clone, Copy, Default)]
struct Usage {
    voluntary_switches: i64,
    major_faults: i64,
}

impl Sleeps {
    /// Notes the thread's context switches and page faults so far, to compare after a long poll.
    pub fn begin_run(&mut self) {
        self.usage = thread_usage();
    }

    pub fn begin_poll(&mut self) {
        self.poll_start = Some(Instant::now());
    }

    /// Returns whether the node's tasks have slept too often.
    pub fn end_poll(&mut self) -> bool {
        let duration = self.poll_start.map(|start| start.elapsed());
        if duration < Some(SHORTEST_SLEEP) {
            return false;
        }
        let before = std::mem::replace(&mut self.usage, thread_usage());
        // A voluntary context switch means a sleep, unless a page fault or a debugger caused it.
        let has_slept = self.usage.voluntary_switches > before.voluntary_switches
            && self.usage.major_faults == before.major_faults
            && !is_traced();
        self.count += u32::from(has_slept);
        self.count >= SLEEPS_TO_BLOCK
    }
}

/// Returns true if a debugger or another tracer is attached to this process.
fn is_traced() -> bool {
    fs::read_to_string("/proc/self/status").is_ok_and(|text| !text.contains("TracerPid:\t0\n"))
}

#[cfg(all(target_os = "linux", target_pointer_width = "64"))]
fn thread_usage() -> Usage {
    const RUSAGE_THREAD: i32 = 1;
    extern "C" {
        fn getrusage(who: i32, usage: *mut i64) -> i32;
    }
    let mut fields = [0; 36];
    // SAFETY: `struct rusage` has 18 fields of 64 bits, and musl reserves 16 more.
    unsafe { getrusage(RUSAGE_THREAD, fields.as_mut_ptr()) };
    Usage {
        voluntary_switches: fields[16],
        major_faults: fields[9],
    }
}

#[cfg(not(all(target_os = "linux", target_pointer_width = "64")))]
fn thread_usage() -> Usage {
    Usage::default()
}
