//! Runs the tokio tasks of a node on simulated time. The crate's README lists the limits.

mod effects;
mod sleeps;
mod watchdog;

use std::panic::{self, Location};
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::sync::{Arc, Mutex, OnceLock};
use std::time::Duration;

use tokio::runtime::{Builder, RngSeed, Runtime};
use tokio::sync::Notify;
use tokio::time::{self, Instant};

use crate::panics::{self, Failure};
use crate::Host;
pub use effects::Effects;
use sleeps::Sleeps;
use watchdog::Watchdog;

/// More polls than this in one call of [`Tasks::run`] count as an endless loop. Simulated time
/// stops while a task is runnable, so no timer could end such a loop.
const MAX_POLLS_PER_RUN: u32 = 100_000;

/// The tasks of one node, on a single-threaded runtime whose clock only raftsim advances. Dropping
/// it cancels the tasks, as a crash does.
///
/// In [`Node::open`](crate::Node::open), spawn the tasks inside [`enter`](Self::enter). In each
/// `step`, pass the input to a task through a channel and call [`run`](Self::run). Tasks cannot
/// borrow the [`Host`], so they queue their writes and messages in [`Effects`].
pub struct Tasks {
    runtime: Runtime,
    monitor: Arc<Monitor>,
    /// The time at which the node started, on the node's simulated clock.
    start_ns: u64,
    /// The same moment on tokio's clock.
    start: Instant,
    resolution_ns: u64,
}

/// Receives the runtime's callbacks, and decides when a call of [`Tasks::run`] returns.
struct Monitor {
    /// Notified when all tasks are waiting, or one has failed.
    finished: Notify,
    /// The number of task polls in the current call of [`Tasks::run`].
    polls: AtomicU32,
    sleeps: Mutex<Sleeps>,
    failure: OnceLock<String>,
    watchdog: Arc<Watchdog>,
}

impl Tasks {
    /// Creates a node's runtime. tokio does not reveal when its next timer expires, so the node
    /// wakes once per `resolution`, and a timer fires up to that much late. tokio's own resolution
    /// is 1 ms; a longer one runs faster.
    pub fn new(host: &Host, now_ns: u64, resolution: Duration) -> Self {
        Self::with_seed(host.random(0..=u32::MAX.into()), now_ns, resolution)
    }

    fn with_seed(seed: u64, now_ns: u64, resolution: Duration) -> Self {
        let monitor = Arc::new(Monitor {
            finished: Notify::new(),
            polls: AtomicU32::new(0),
            sleeps: Mutex::default(),
            failure: OnceLock::new(),
            watchdog: Watchdog::of_this_thread(),
        });
        let (idle, before, after) = (monitor.clone(), monitor.clone(), monitor.clone());
        let runtime = Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .rng_seed(RngSeed::from_bytes(&seed.to_le_bytes()))
            .on_thread_park(move || idle.finished.notify_waiters())
            .on_before_task_poll(move |task| before.begin_poll(task.spawned_at()))
            .on_after_task_poll(move |task| after.end_poll(task.spawned_at()))
            // tokio asks for a name just before it starts a thread.
            .thread_name_fn(|| {
                panic!("spawn_blocking and tokio::fs are not supported: they start a real thread")
            })
            .build()
            .expect("a runtime without I/O needs no resources");
        Self {
            start: runtime.block_on(async { Instant::now() }),
            runtime,
            monitor,
            start_ns: now_ns,
            resolution_ns: resolution.max(Duration::from_millis(1)).as_nanos() as u64,
        }
    }

    /// Calls code that spawns tasks or creates timers. The tasks start at the next `run`.
    pub fn enter<T>(&self, call: impl FnOnce() -> T) -> T {
        let _context = self.runtime.enter();
        call()
    }

    /// Advances the clock, runs the tasks until all are waiting, and sets the node's timer. A task
    /// that panics, blocks or spins fails the simulation.
    pub fn run(&mut self, host: &Host, now_ns: u64) {
        self.run_until_idle(now_ns);
        host.wake(now_ns + self.resolution_ns - self.elapsed_ns(now_ns) % self.resolution_ns);
    }

    fn elapsed_ns(&self, now_ns: u64) -> u64 {
        now_ns.saturating_sub(self.start_ns)
    }

    /// Advances tokio's clock to `now_ns`, and runs the tasks until all are waiting. Panics with a
    /// `Failure` if a task has failed.
    fn run_until_idle(&mut self, now_ns: u64) {
        let monitor = &self.monitor;
        let now = self.start + Duration::from_nanos(self.elapsed_ns(now_ns));
        monitor.polls.store(0, Relaxed);
        monitor.sleeps.lock().unwrap().begin_run();
        self.runtime.block_on(async {
            let now = now.max(Instant::now());
            time::advance(now - Instant::now()).await;
            // Wait until all tasks are idle: the `on_thread_park` callback then notifies
            // `finished`. That wake-up keeps tokio from skipping ahead to its next timer.
            if monitor.failure.get().is_none() {
                monitor.finished.notified().await;
            }
            if Instant::now() != now {
                monitor.fail("a task changed the clock with tokio::time::advance or resume".into());
            }
        });
        if let Some(why) = monitor.failure.get() {
            panic::resume_unwind(Box::new(Failure(why.clone())));
        }
    }
}

impl Monitor {
    fn begin_poll(&self, spawned_at: &'static Location<'static>) {
        self.watchdog.begin_poll(spawned_at);
        self.sleeps.lock().unwrap().begin_poll();
    }

    /// Records a failure if the task that was just polled has panicked or blocked the thread, or if
    /// this run has had too many polls.
    fn end_poll(&self, spawned_at: &Location) {
        let slept_often = self.sleeps.lock().unwrap().end_poll();
        let slept_long = self.watchdog.end_poll();
        if let Some(panic) = panics::take_latest() {
            self.fail(panic);
        } else if slept_often || slept_long {
            self.fail(format_task_failure(spawned_at, watchdog::BLOCKS));
        } else if self.polls.fetch_add(1, Relaxed) >= MAX_POLLS_PER_RUN {
            let problem = "spins (it yields in a loop, and never waits for a timer or input)";
            self.fail(format_task_failure(spawned_at, problem));
        }
    }

    /// Records a failure and ends the current call of [`Tasks::run`]. Only the first failure is
    /// kept, because it may cause others.
    fn fail(&self, why: String) {
        self.failure.get_or_init(|| why);
        self.finished.notify_waiters();
    }
}

fn format_task_failure(spawned_at: &Location, problem: &str) -> String {
    format!(
        "the task spawned at {} {problem}",
        panics::format_location(spawned_at)
    )
}

#[cfg(test)]
mod tests {
    use std::future::{ready, Future};

    use tokio::sync::mpsc::unbounded_channel;

    use super::*;

    const MS: u64 = 1_000_000;

    /// Creates a runtime whose node starts at 7 ms, and spawns `task` on it.
    fn start(seed: u64, task: impl Future<Output = ()> + Send + 'static) -> Tasks {
        let tasks = Tasks::with_seed(seed, 7 * MS, Duration::ZERO);
        tasks.enter(|| tokio::spawn(task));
        tasks
    }

    fn assert_fails(task: impl Future<Output = ()> + Send + 'static, words: &str) {
        let why = panics::catch(|| start(1, task).run_until_idle(7 * MS)).unwrap_err();
        assert!(why.contains(words), "{why}");
    }

    #[test]
    fn a_timer_fires_when_simulated_time_reaches_it() {
        let (sender, mut fired) = unbounded_channel();
        let mut tasks = start(1, async move {
            time::sleep(Duration::from_secs(3600)).await;
            sender.send(()).unwrap();
        });
        tasks.run_until_idle(7 * MS);
        tasks.run_until_idle(3_600_006 * MS);
        assert!(fired.try_recv().is_err());
        tasks.run_until_idle(3_600_007 * MS);
        assert!(fired.try_recv().is_ok());
    }

    #[test]
    fn select_follows_the_seed() {
        let branches = |seed| {
            let (sender, mut taken) = unbounded_channel();
            let task = async move {
                for _ in 0..64 {
                    let branch = tokio::select! { a = ready('a') => a, b = ready('b') => b };
                    sender.send(branch).unwrap();
                    tokio::task::yield_now().await;
                }
            };
            start(seed, task).run_until_idle(7 * MS);
            std::iter::from_fn(|| taken.try_recv().ok()).collect::<String>()
        };
        assert_eq!(branches(1).len(), 64);
        assert_eq!(branches(1), branches(1));
        assert_ne!(branches(1), branches(2));
    }

    #[test]
    fn a_panic_in_a_task_is_reported_with_its_line() {
        let (task, line) = (async { panic!("term 7") }, line!());
        assert_fails(task, &format!("mod.rs:{line}: term 7"));
    }

    #[test]
    fn an_endless_yield_loop_fails() {
        let task = async {
            loop {
                tokio::task::yield_now().await;
            }
        };
        assert_fails(task, "spins (it yields in a loop");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn short_sleeps_on_the_thread_fail() {
        let task = async {
            for _ in 0..50 {
                std::thread::sleep(Duration::from_millis(1));
                tokio::task::yield_now().await;
            }
        };
        assert_fails(task, "blocks its thread");
    }

    #[test]
    #[cfg(target_os = "linux")]
    fn one_long_sleep_on_the_thread_fails() {
        let task = async { std::thread::sleep(Duration::from_millis(500)) };
        assert_fails(task, "blocks its thread");
    }

    #[test]
    fn spawn_blocking_fails() {
        let task = async { tokio::task::spawn_blocking(|| ()).await.unwrap() };
        assert_fails(task, "spawn_blocking and tokio::fs are not supported");
    }

    #[test]
    fn advancing_the_clock_fails() {
        assert_fails(time::advance(Duration::from_secs(1)), "changed the clock");
    }
}
