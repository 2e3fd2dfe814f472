//! Starts openraft, passes raftsim's inputs to it, and reports its state.

use std::ffi::CStr;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use openraft::{Config, Raft, SnapshotPolicy};
use tokio::sync::watch;

use super::application::Application;
use super::convert;
use super::log_store::LogStore;
use super::machine::ReportingMachine;
use super::network::Network;
use super::runtime::{SeededRuntime, SEED};
use crate::tokio::{Effects, Tasks};
use crate::{Ability, Host, Input, Node, Refused, Role, Start, State, Timeouts};

const NS_PER_MS: u64 = 1_000_000;

/// Adapts an [`Application`] to the [`Node`] trait.
pub struct Server<A: Application> {
    id: u32,
    /// Empty until `Raft::new` returns.
    raft: Arc<OnceLock<Raft<A::Types>>>,
    tasks: Tasks,
    effects: Effects,
    network: Network,
    store: LogStore<A>,
    applied: watch::Receiver<u64>,
    /// The election timeout that openraft drew when it started.
    timeout_ms: u64,
}

impl<A: Application> Server<A> {
    /// A follower waits for its leader's lease to expire before its election timeout begins.
    const LEASE_MS: u64 = A::ELECTION_TIMEOUT_MS.end;

    fn config(start: &Start) -> Config {
        let mut config = Config {
            election_timeout_min: A::ELECTION_TIMEOUT_MS.start,
            election_timeout_max: A::ELECTION_TIMEOUT_MS.end,
            heartbeat_interval: A::HEARTBEAT_INTERVAL_MS,
            snapshot_policy: SnapshotPolicy::Never,
            ..A::config()
        };
        if start.max_entries != 0 {
            config.max_payload_entries = start.max_entries;
        }
        config.validate().expect("openraft refused its settings")
    }

    fn run_tasks_and_flush(&mut self, host: &Host, now_ns: u64) {
        self.tasks.run(host, now_ns);
        self.effects.flush(host);
    }

    /// Passes an input on without waiting. Requests to a non-leader are refused here, because
    /// openraft's own refusal may come too late for this step to report it.
    fn dispatch(&self, input: Input) -> Result<(), Refused> {
        let raft = || self.raft.get().cloned().ok_or(Refused);
        let is_leader = || self.state().role == Role::Leader;
        match input {
            Input::Time => {}
            Input::Stored(_) => self.effects.stored(),
            Input::Receive(message) => self.network.receive(raft()?, message),
            Input::Campaign => {
                let raft = raft()?;
                tokio::spawn(
                    async move { raft.trigger().elect().await.expect("openraft stopped") },
                );
            }
            Input::Propose(value) if is_leader() => {
                let (raft, command) = (raft()?, A::command(value));
                tokio::spawn(async move {
                    raft.client_write_ff(command)
                        .await
                        .expect("openraft stopped");
                });
            }
            Input::Read(id) if is_leader() => {
                let (raft, effects) = (raft()?, self.effects.clone());
                tokio::spawn(async move {
                    if let Some(index) = A::read_index(&raft).await {
                        effects.push(move |host| host.answer_read(id, index));
                    }
                });
            }
            _ => return Err(Refused),
        }
        Ok(())
    }
}

impl<A: Application> Node for Server<A> {
    const NAME: &'static CStr = A::NAME;
    const NO_LEARNERS: bool = A::NO_LEARNERS;
    const NO_SINGLE_NODE: bool = A::NO_SINGLE_NODE;
    const TAKES: &'static [Ability] = &[
        Ability::Campaign,
        Ability::Read,
        Ability::AppendLimits,
        Ability::Apply,
        Ability::PackedTerms,
    ];
    const TIMEOUTS: Option<Timeouts> = Some(Timeouts {
        election_min: Duration::from_millis(Self::LEASE_MS + A::ELECTION_TIMEOUT_MS.start),
        election_max: Duration::from_millis(Self::LEASE_MS + A::ELECTION_TIMEOUT_MS.end),
        heartbeat: Duration::from_millis(A::HEARTBEAT_INTERVAL_MS),
    });
    /// openraft gives up on an append after one heartbeat interval.
    const ROUND_TRIP_MAX: Option<Duration> = Some(Duration::from_millis(A::HEARTBEAT_INTERVAL_MS));

    fn open(host: &Host, start: Start) -> Self {
        let (id, now_ns, config) = (start.id, start.now_ns, Self::config(&start));
        // The time makes the seed differ after a restart in the same term.
        let seed = host.random(0..=u64::MAX / 4) ^ now_ns;
        let resolution = Duration::from_millis(A::HEARTBEAT_INTERVAL_MS) / 10;
        let effects = Effects::default();
        let network = Network::new(effects.clone(), seed, start.term);
        let store = LogStore::open(start, effects.clone());
        let (raft, applied) = (Arc::new(OnceLock::new()), watch::Sender::new(0));
        let mut server = Self {
            id,
            raft: raft.clone(),
            tasks: Tasks::new(host, now_ns, resolution),
            effects: effects.clone(),
            network: network.clone(),
            store: store.clone(),
            applied: applied.subscribe(),
            timeout_ms: SEED
                .sync_scope(seed, || config.new_rand_election_timeout::<SeededRuntime>()),
        };
        let startup = SEED.scope(seed, async move {
            let machine = ReportingMachine::<A> {
                inner: A::machine(),
                effects,
                applied,
            };
            let started = Raft::new(id.into(), config.into(), network, store, machine).await;
            raft.get_or_init(|| started.expect("openraft did not start"));
        });
        server.tasks.enter(|| tokio::spawn(startup));
        server.run_tasks_and_flush(host, now_ns);
        server
    }

    fn step(&mut self, host: &Host, now_ns: u64, input: Input) -> Result<(), Refused> {
        let result = self.tasks.enter(|| self.dispatch(input));
        self.run_tasks_and_flush(host, now_ns);
        result
    }

    /// Derives the state from the stored vote, because openraft's metrics lag during a write.
    fn state(&self) -> State {
        let contents = self.store.contents();
        let (candidate, has_won) = (contents.vote.leader_id, contents.vote.committed);
        let (term, vote) = (convert::pack(candidate), candidate.node_id as u32);
        // openraft also stores a higher vote that it sees in a rejection, without granting it.
        let has_voted = vote == self.id || has_won || term == self.network.granted_term();
        let lease_ms = if has_won { Self::LEASE_MS } else { 0 };
        State {
            role: match (vote == self.id, has_won) {
                (false, _) => Role::Follower,
                (true, false) => Role::Candidate,
                (true, true) => Role::Leader,
            },
            term,
            vote: if has_voted { vote } else { 0 },
            leader: if has_won { vote } else { 0 },
            commit: contents.commit,
            applied: *self.applied.borrow(),
            timeout_ns: (lease_ms + self.timeout_ms) * NS_PER_MS,
            ..State::default()
        }
    }
}
