//! Runs a raft-rs server that consists of tokio tasks.

use std::ffi::CStr;
use std::future::Future;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use raft::prelude::{ConfChangeV2, Config, Entry, HardState, Message, MessageType};
use raft::{Raft, StateRole, Storage};

use super::synchronous::{check_recovered, SERVER_ABILITIES};
use super::{convert, Commands, Disk, ElectionTimeout, Timing};
use crate::tokio::{Effects, Tasks};
use crate::{Ability, Host, Input, Node, Refused, Start, State, Ticker, Timeouts};

/// The handle of a server of tokio tasks, without snapshots, reads or joint changes. Export it as
/// `Asynchronous<YourHandle>`.
///
/// The methods pass an input to a task without waiting, and return false if the server refuses it.
pub trait Service {
    /// The server's name in reports and results files.
    const NAME: &'static CStr;
    /// Set this if the server has its own command format, or proposes commands itself.
    const COMMANDS: Commands = Commands::UNDECLARED;
    /// Set this if the server does not take its timers from the `config` of `start`.
    const TIMING: Option<Timing> = None;
    /// List fewer abilities if the server lacks an operation, or ignores a setting in `config`.
    const TAKES: &'static [Ability] = SERVER_ABILITIES;
    /// See [`Node::NO_LEARNERS`].
    const NO_LEARNERS: bool = false;
    /// See [`Node::NO_SINGLE_NODE`].
    const NO_SINGLE_NODE: bool = false;
    /// How late a timer may fire; see [`Tasks::new`]. `None` means one tick of raft-rs.
    const TIMER_RESOLUTION: Option<Duration> = None;

    /// Spawns the tasks, whenever the disk has no bytes from [`AsyncIo::store`].
    /// `config` counts time in units of `tick`.
    fn start(config: Config, tick: Duration, disk: Disk, io: AsyncIo) -> Self;
    /// Like `start`, but from the durable bytes that the server passed to [`AsyncIo::store`].
    /// Call [`AsyncIo::report`] before the first input, to have the end of the recovered log checked.
    fn recover(_config: Config, _tick: Duration, _stored: &[u8], _io: AsyncIo) -> Self
    where
        Self: Sized,
    {
        panic!("a server that calls `store` must implement `recover`")
    }
    fn receive(&self, message: Message) -> bool;
    /// Proposes a command, which must become the data of an entry unchanged.
    fn propose(&self, command: Vec<u8>) -> bool;
    fn change_members(&self, change: ConfChangeV2) -> bool;
    fn transfer_leader(&self, to: u64) -> bool;
}

/// The server's disk, network and log. Each task may have its own clone.
#[derive(Clone, Default)]
pub struct AsyncIo {
    effects: Effects,
    commands: Commands,
    shared: Arc<Mutex<Shared>>,
}

#[derive(Default)]
struct Shared {
    term_and_vote: (u64, u64),
    election_ticks: usize,
    role: StateRole,
    state: State,
    /// The term of each entry that was passed to `write`. raftsim knows only this part of the log.
    written_terms: Vec<u64>,
    /// The index and term of each entry that raft-rs still had to write at the last `report`.
    unstable: Vec<(u64, u64)>,
    /// Appends that refer to entries whose write has not started.
    held: Vec<Message>,
    /// After `recover` and until the first `report`, the number of durable entries.
    to_recover: Option<usize>,
}

impl Shared {
    fn is_ahead_of_writes(&self, message: &Message) -> bool {
        message.get_msg_type() == MessageType::MsgAppend
            && message.index as usize + message.entries.len() > self.written_terms.len()
    }

    /// Returns the commit index, but stops before the first entry whose write has not started.
    fn written_commit(&self) -> u64 {
        let unwritten = (self.unstable.iter())
            .find(|(index, term)| self.written_terms.get(*index as usize - 1) != Some(term));
        (self.state.commit).min(unwritten.map_or(u64::MAX, |(index, _)| index - 1))
    }
}

impl AsyncIo {
    fn shared(&self) -> MutexGuard<'_, Shared> {
        self.shared.lock().expect("a panic ends the run")
    }

    /// Sends even if entries are still being written. An append waits only until the write of its last
    /// entry has started, as if the network had delayed it.
    pub fn send(&self, message: Message) {
        self.send_or_hold(&mut self.shared(), message);
    }

    fn send_or_hold(&self, shared: &mut Shared, message: Message) {
        if !shared.is_ahead_of_writes(&message) {
            self.effects
                .push(move |host| convert::send(host, &message, false));
        } else {
            shared.held.push(message);
        }
    }

    /// Appends bytes for [`Service::recover`]. Call it just before the `write` that makes them durable,
    /// with no `await` in between.
    pub fn store(&self, bytes: Vec<u8>) {
        self.effects.push(move |host| host.store(&bytes));
    }

    /// Starts a write, which continues even if the future is dropped. The future completes when the
    /// write is durable. The entries replace the log from the first of them on. A change of only the
    /// commit index is not synced: it is durable with the next write.
    pub fn write(
        &self,
        entries: &[Entry],
        state: Option<&HardState>,
    ) -> impl Future<Output = ()> + Send + 'static {
        let mut shared = self.shared();
        let (mut appended, mut saved) = (None, None);
        if let Some(&Entry { index, .. }) = entries.first() {
            shared.written_terms.truncate(index as usize - 1);
            shared
                .written_terms
                .extend(entries.iter().map(|entry| entry.term));
            let entries: Vec<_> = entries
                .iter()
                .map(|entry| self.commands.store(entry))
                .collect();
            appended = Some(self.effects.write(move |host| host.append(index, &entries)));
            for message in std::mem::take(&mut shared.held) {
                self.send_or_hold(&mut shared, message);
            }
        }
        if let Some(state) = state {
            let (term, vote, commit) = (state.term, state.vote, state.commit);
            if shared.term_and_vote != (term, vote) {
                shared.term_and_vote = (term, vote);
                saved = Some(self.effects.write(move |host| host.save(term, vote as u32)));
            }
            self.effects.push(move |host| host.save_commit(commit));
        }
        async {
            if let Some(appended) = appended {
                appended.await;
            }
            if let Some(saved) = saved {
                saved.await;
            }
        }
    }

    /// Reports to raftsim that the state machine has applied this entry. Call it for every entry,
    /// including empty entries and membership changes.
    pub fn applied(&self, entry: &Entry) {
        let (index, command) = (entry.index, self.commands.command(entry));
        self.effects.push(move |host| host.apply(index, command));
    }

    /// Reports the node's state to the safety rules. Call this before each write, and after
    /// `advance_append` and `advance_apply_to`.
    pub fn report<S: Storage>(&self, raft: &Raft<S>) {
        let voters = raft.prs().conf().to_conf_state().voters;
        let to_recover = self.shared().to_recover.take();
        // The first message may already have cut the log, which also lowers `persisted`.
        if let (Some(durable), []) = (to_recover, raft.raft_log.unstable_entries()) {
            check_recovered(raft.raft_log.persisted, durable);
        }
        let mut shared = self.shared();
        shared.role = raft.state;
        let unstable = raft.raft_log.unstable_entries().iter();
        shared.unstable = unstable.map(|entry| (entry.index, entry.term)).collect();
        // A later leader may replace the entries of a held append before they are written.
        shared.held.retain(|message| message.term == raft.term);
        shared.state = State {
            applied: raft.raft_log.applied,
            members_index: raft.raft_log.applied,
            voters: Some(voters.into_iter().map(|id| id as u32).collect()),
            // Omit the followers' next and match indexes. raftsim would check that next is above
            // match (rule `next-above-match`), and raft-rs 0.7.0 itself breaks that rule.
            progress: Vec::new(),
            ..convert::state(raft)
        };
    }

    /// Returns the election timeout to pass to `set_randomized_election_timeout` before each tick.
    /// raft-rs's own timeout does not depend on the seed.
    pub fn election_ticks(&self) -> usize {
        self.shared().election_ticks
    }

    /// Logs a line, which raftsim shows in failure reports and in its HTML view of the run.
    pub fn log(&self, line: &str) {
        let line = line.to_owned();
        self.effects.push(move |host| host.log(&line));
    }
}

/// Adapts a [`Service`] to the [`Node`] trait.
pub struct Asynchronous<S> {
    server: S,
    tasks: Tasks,
    io: AsyncIo,
    tick_ns: u64,
    timeout: ElectionTimeout,
}

impl<S> Asynchronous<S> {
    /// Runs the tasks until all are waiting, then passes their queued writes, messages and other
    /// effects to raftsim.
    fn run_tasks_and_flush(&mut self, host: &Host, now_ns: u64) {
        self.timeout
            .explain_rejection(|| self.tasks.run(host, now_ns));
        self.io.effects.flush(host);
        let mut shared = self.io.shared();
        self.timeout
            .update_for(host, shared.state.term, shared.role);
        shared.election_ticks = self.timeout.ticks();
    }
}

impl<S: Service> Node for Asynchronous<S> {
    const NAME: &'static CStr = S::NAME;
    const TAKES: &'static [Ability] = S::TAKES;
    const NO_LEARNERS: bool = S::NO_LEARNERS;
    const NO_SINGLE_NODE: bool = S::NO_SINGLE_NODE;
    const TIMEOUTS: Option<Timeouts> = Timing::timeouts(S::TIMING);

    fn open(host: &Host, mut start: Start) -> Self {
        if let Some(timing) = S::TIMING {
            timing.set_tick(host, &mut start);
        }
        let ticker = Ticker::start(host, &start);
        let (config, tick_ns) = (convert::config(&start, &ticker), ticker.duration_ns(1));
        let tick = Duration::from_nanos(tick_ns);
        let mut timeout = ElectionTimeout::new(&config);
        timeout.update_for(host, start.term, StateRole::Follower);
        let io = AsyncIo {
            commands: S::COMMANDS,
            ..AsyncIo::default()
        };
        *io.shared() = Shared {
            term_and_vote: (start.term, start.vote.into()),
            election_ticks: timeout.ticks(),
            to_recover: (!start.stored.is_empty()).then_some(start.entries.len()),
            written_terms: start.entries.iter().map(|entry| entry.term).collect(),
            state: State {
                term: start.term,
                vote: start.vote,
                ..State::default()
            },
            ..Shared::default()
        };
        let tasks = Tasks::new(host, start.now_ns, S::TIMER_RESOLUTION.unwrap_or(tick));
        let mut node = Self {
            server: tasks.enter(|| {
                if start.stored.is_empty() {
                    S::start(config, tick, Disk::of(&start, S::COMMANDS), io.clone())
                } else {
                    S::recover(config, tick, &start.stored, io.clone())
                }
            }),
            tasks,
            io,
            tick_ns,
            timeout,
        };
        node.run_tasks_and_flush(host, start.now_ns);
        node
    }

    fn step(&mut self, host: &Host, now_ns: u64, input: Input) -> Result<(), Refused> {
        // Refuse proposals here if there is no leader. raft-rs would drop them too, but a task
        // would notice that too late for this step to report it.
        let has_leader = self.io.shared().state.leader != 0;
        let server = &self.server;
        let is_accepted = self.tasks.enter(|| match input {
            Input::Time => true,
            Input::Receive(message) => {
                // Ignore the result: if the server refuses the message, for example because its
                // inbox is full, the message is lost as if the network had dropped it.
                server.receive(convert::received(message));
                true
            }
            Input::Stored(_) => {
                self.io.effects.stored();
                true
            }
            Input::Propose(value) => has_leader && server.propose(S::COMMANDS.proposal(value)),
            Input::Change(changes) => {
                has_leader && server.change_members(convert::conf_change(&changes))
            }
            Input::Transfer(to) => server.transfer_leader(to.into()),
            Input::Campaign | Input::Read(_) => false,
        });
        self.run_tasks_and_flush(host, now_ns);
        is_accepted.then_some(()).ok_or(Refused)
    }

    fn state(&self) -> State {
        let shared = self.io.shared();
        State {
            commit: shared.written_commit(),
            timeout_ns: self.timeout.ticks() as u64 * self.tick_ns,
            ..shared.state.clone()
        }
    }
}
