//! Runs a Ready loop that waits for each write.

use std::ffi::CStr;

use raft::prelude::{ConfChangeV2, ConfState, Config, Entry, HardState, Message, RawNode};
use raft::Storage;

use super::{convert, Commands, ElectionTimeout, Timing};
use crate::{Ability, Host, Input, Node, Refused, Start, State, Ticker, Timeouts};

/// Everything that the adapters for servers support. `JointChange` is not listed: a server can enter
/// and leave a joint configuration within one `step`, so raftsim would not see the commit in between.
pub(super) const SERVER_ABILITIES: &[Ability] = &[
    Ability::Transfer,
    Ability::Change,
    Ability::PreVote,
    Ability::CheckQuorum,
    Ability::AppendLimits,
    Ability::Apply,
];

/// A server around a `RawNode`, without snapshots, reads or joint changes. Export it as `Synchronous<YourServer>`.
pub trait Loop {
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
    type Storage: Storage;

    /// Starts the server with the scenario's settings, whenever its disk has no bytes from [`Io::store`].
    fn start(config: Config, disk: Disk) -> Self;
    /// Restarts the server from the durable bytes that it passed to [`Io::store`].
    fn recover(_config: Config, _stored: &[u8]) -> Self
    where
        Self: Sized,
    {
        panic!("a server that calls `store` must implement `recover`")
    }
    /// Returns the `RawNode`, so that raftsim can read its state and replace its random election
    /// timeout.
    fn raw(&mut self) -> &mut RawNode<Self::Storage>;
    fn tick(&mut self);
    fn receive(&mut self, message: Message);
    /// Proposes a command, which must become the data of an entry unchanged.
    fn propose(&mut self, command: Vec<u8>) -> raft::Result<()>;
    fn change_members(&mut self, change: ConfChangeV2) -> raft::Result<()>;
    fn transfer_leader(&mut self, to: u64) {
        self.raw().transfer_leader(to);
    }
    /// Processes every pending `Ready`. It is called after each of the other methods.
    fn drive(&mut self, io: &mut Io);
}

/// The durable state that a server starts from.
pub struct Disk {
    pub hard_state: HardState,
    /// The members before the first entry.
    pub members: ConfState,
    /// Clients' commands and membership changes have lost their `context`, and each membership change
    /// is a `ConfChangeV2`. If the server needs more, edit these entries in `start`.
    pub entries: Vec<Entry>,
}

impl Disk {
    /// Converts what the node's disk holds at its start to the types of raft-rs.
    pub(super) fn of(start: &Start, commands: Commands) -> Self {
        Self {
            hard_state: convert::hard_state(start),
            members: convert::members(start),
            entries: commands.load_log(start),
        }
    }
}

/// Panics unless a server has recovered as many entries as were durable. A stale tail breaks a safety
/// rule only in rare runs.
pub(super) fn check_recovered(last_index: u64, durable: usize) {
    assert!(
        last_index == durable as u64,
        "recovered a log that ends at {last_index}, but its durable log ends at {durable}"
    );
}

/// The server's disk, network and log. A write returns at once, but raftsim holds back all later
/// messages until the write is durable. To other nodes, the server appears to block on the write.
pub struct Io<'a> {
    host: &'a Host,
    done: &'a mut Done,
    commands: Commands,
}

/// What the server has done through its [`Io`].
struct Done {
    term_and_vote: (u64, u64),
    applied: u64,
    /// A write of this step is not durable yet.
    writing: bool,
}

impl Io<'_> {
    /// Sends a message, which leaves once the earlier writes are durable.
    pub fn send(&mut self, message: &Message) {
        convert::send(self.host, message, true);
    }

    /// Appends bytes for [`Loop::recover`]. They become durable with the write that `append` or `save`
    /// starts in this `drive`, or else with the next.
    pub fn store(&mut self, bytes: &[u8]) {
        self.host.store(bytes);
    }

    /// Replaces the log from the first of these entries on.
    pub fn append(&mut self, entries: &[Entry]) {
        if let Some(first) = entries.first() {
            let converted: Vec<_> = entries
                .iter()
                .map(|entry| self.commands.store(entry))
                .collect();
            self.host.append(first.index, &converted);
            self.done.writing = true;
        }
    }

    /// Writes the hard state. A change of only the commit index is not synced: it becomes durable
    /// with the next write.
    pub fn save(&mut self, state: &HardState) {
        if self.done.term_and_vote != (state.term, state.vote) {
            self.done.term_and_vote = (state.term, state.vote);
            self.host.save(state.term, state.vote as u32);
            self.done.writing = true;
        }
        self.host.save_commit(state.commit);
    }

    /// Reports to raftsim that the state machine has applied this entry. Call it for every entry,
    /// including empty entries and membership changes.
    pub fn applied(&mut self, entry: &Entry) {
        self.host.apply(entry.index, self.commands.command(entry));
        self.done.applied = entry.index;
    }

    /// Logs a line, which raftsim shows in failure reports and in its HTML view of the run.
    pub fn log(&mut self, line: &str) {
        self.host.log(line);
    }
}

/// Adapts a [`Loop`] to the [`Node`] trait.
pub struct Synchronous<L> {
    server: L,
    ticker: Ticker,
    timeout: ElectionTimeout,
    done: Done,
    state: State,
}

impl<L: Loop> Synchronous<L> {
    /// Lets the server process every pending `Ready`, then updates the state that raftsim reads.
    fn drive_and_update_state(&mut self, host: &Host) {
        let done = &mut self.done;
        self.server.drive(&mut Io {
            host,
            done,
            commands: L::COMMANDS,
        });
        let raft = &self.server.raw().raft;
        self.timeout.update(host, raft);
        let before = std::mem::replace(&mut self.state, convert::state(raft));
        let state = &mut self.state;
        state.timeout_ns = self.ticker.duration_ns(self.timeout.ticks());
        if done.writing {
            // A real server would still be blocked, so keep reporting the previous indexes.
            (state.commit, state.applied) = (before.commit, before.applied);
            (state.members_index, state.voters) = (before.members_index, before.voters);
        } else {
            let voters = raft.prs().conf().to_conf_state().voters;
            state.applied = done.applied.max(raft.raft_log.applied);
            state.members_index = done.applied;
            state.voters = Some(voters.into_iter().map(|id| id as u32).collect());
        }
        // Omit the followers' next and match indexes. raftsim would check that next is above
        // match (rule `next-above-match`), and raft-rs 0.7.0 itself breaks that rule.
        state.progress.clear();
    }
}

impl<L: Loop> Node for Synchronous<L> {
    const NAME: &'static CStr = L::NAME;
    const TAKES: &'static [Ability] = L::TAKES;
    const NO_LEARNERS: bool = L::NO_LEARNERS;
    const NO_SINGLE_NODE: bool = L::NO_SINGLE_NODE;
    const TIMEOUTS: Option<Timeouts> = Timing::timeouts(L::TIMING);
    const WAITS_FOR_DISK: bool = true;

    fn open(host: &Host, mut start: Start) -> Self {
        if let Some(timing) = L::TIMING {
            timing.set_tick(host, &mut start);
        }
        let ticker = Ticker::start(host, &start);
        let config = convert::config(&start, &ticker);
        let mut node = Self {
            timeout: ElectionTimeout::new(&config),
            server: if start.stored.is_empty() {
                L::start(config, Disk::of(&start, L::COMMANDS))
            } else {
                let mut server = L::recover(config, &start.stored);
                check_recovered(server.raw().raft.raft_log.persisted, start.entries.len());
                server
            },
            ticker,
            done: Done {
                term_and_vote: (start.term, start.vote.into()),
                applied: 0,
                writing: false,
            },
            state: State::default(),
        };
        node.drive_and_update_state(host);
        node
    }

    fn step(&mut self, host: &Host, now_ns: u64, input: Input) -> Result<(), Refused> {
        let mut result = Ok(());
        match input {
            Input::Time => {
                // Tick only once: like most timers, this drops the ticks missed while blocked.
                self.ticker.advance(host, now_ns);
                let raft = &mut self.server.raw().raft;
                let timeout = &self.timeout;
                timeout.explain_rejection(|| raft.set_randomized_election_timeout(timeout.ticks()));
                self.server.tick();
            }
            Input::Receive(message) => self.server.receive(convert::received(message)),
            Input::Stored(_) => self.done.writing = false,
            Input::Propose(value) => result = self.server.propose(L::COMMANDS.proposal(value)),
            Input::Change(changes) => {
                result = self.server.change_members(convert::conf_change(&changes));
            }
            Input::Transfer(to) => self.server.transfer_leader(to.into()),
            Input::Campaign | Input::Read(_) => return Err(Refused),
        }
        self.drive_and_update_state(host);
        result.map_err(|_| Refused)
    }

    fn state(&self) -> State {
        self.state.clone()
    }
}
