//! Detects tasks that block the thread briefly, as with a short `std::thread::sleep`, by counting
//! the polls in which the thread slept.
//!
//! `watchdog.rs` finds long blocks by sampling the thread. Sampling does not suit short sleeps: it
//! would catch a different sleep each time, so two runs of one seed would fail at different points.

use std::fs;
use std::time::{Duration, Instant};

/// Polls shorter than this are not checked for sleeps, which saves a system call.
const SHORTEST_SLEEP: Duration = Duration::from_micros(500);
/// The sleeps are judged in groups of this size, so that a task which sleeps fails at the same
/// poll in every run of a seed, wherever its page faults occur.
const SLEEPS_PER_GROUP: u32 = 12;
/// A task is reported as blocking the thread if this many sleeps of a group had no page fault. On a
/// busy machine, the kernel may put the thread to sleep in a page fault. A single sleep proves
/// nothing either: the process may have been suspended, as by Ctrl-Z.
const SLEEPS_TO_BLOCK: u32 = 4;

#[derive(Default)]
pub struct Sleeps {
    /// The sleeps in the current group, and how many of them had no page fault.
    count: u32,
    without_fault: u32,
    poll_start: Option<Instant>,
    /// The thread's usage at the start of the current `Tasks::run`, or after the latest long poll.
    usage: Usage,
}

#[derive(Clone, Copy, Default)]
struct Usage {
    voluntary_switches: i64,
    minor_faults: i64,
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
        // A voluntary context switch means a sleep, unless paging or a debugger caused it.
        let has_slept = self.usage.voluntary_switches > before.voluntary_switches
            && self.usage.major_faults == before.major_faults
            && !is_traced();
        has_slept && self.count_sleep(self.usage.minor_faults > before.minor_faults)
    }

    /// Returns true if this sleep completes a group that page faults cannot explain.
    fn count_sleep(&mut self, had_page_fault: bool) -> bool {
        self.count += 1;
        self.without_fault += u32::from(!had_page_fault);
        if self.count < SLEEPS_PER_GROUP {
            return false;
        }
        self.count = 0;
        std::mem::take(&mut self.without_fault) >= SLEEPS_TO_BLOCK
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
        minor_faults: fields[8],
        major_faults: fields[9],
    }
}

#[cfg(not(all(target_os = "linux", target_pointer_width = "64")))]
fn thread_usage() -> Usage {
    Usage::default()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the number of the sleep at which a task is reported.
    fn reported_at(had_page_fault: impl Fn(u32) -> bool) -> Option<u32> {
        let mut sleeps = Sleeps::default();
        (1..1000).find(|&number| sleeps.count_sleep(had_page_fault(number)))
    }

    #[test]
    fn the_waits_of_a_busy_machine_are_not_blamed_on_a_task() {
        assert_eq!(reported_at(|number| number % 10 != 0), None);
    }

    #[test]
    fn page_faults_do_not_change_when_a_sleeping_task_is_reported() {
        assert_eq!(reported_at(|_| false), Some(SLEEPS_PER_GROUP));
        assert_eq!(reported_at(|number| number <= 6), Some(SLEEPS_PER_GROUP));
    }
}
