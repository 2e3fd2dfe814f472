//! The calls from raftsim to a node. They trust raftsim's pointers as `raftsim_node.h` describes
//! them, and let no panic unwind into C.

use std::cell::Cell;
use std::ffi::c_void;
use std::ptr::null;
use std::time::Duration;

use crate::{panics, sys};
use crate::{Change, Entry, Host, Input, Message, MessageKind, Node, Payload, Start, State};

struct Process<N> {
    host: Host,
    /// `None` after a panic, which may have left the node inconsistent.
    node: Option<N>,
    refused: bool,
    /// Keeps the last state alive, because raftsim reads its arrays after `get_state` has returned.
    shown: Cell<State>,
}

impl sys::Library {
    /// Builds the C struct `raftsim_library` for the node type `N`: its name, features and calls.
    pub const fn of<N: Node>() -> Self {
        let (mut takes, mut i) = (0, 0);
        while i < N::TAKES.len() {
            takes |= 1 << N::TAKES[i] as u32;
            i += 1;
        }
        let [election_min, election_max, heartbeat] = match N::TIMEOUTS {
            Some(own) => [own.election_min, own.election_max, own.heartbeat],
            None => [Duration::ZERO; 3],
        };
        Self {
            version: sys::VERSION,
            takes,
            name: N::NAME.as_ptr(),
            open: open::<N>,
            step: step::<N>,
            state: get_state::<N>,
            crash: crash::<N>,
            needs: ((N::NEEDS_TCP as u32) << sys::TCP)
                | ((N::WAITS_FOR_DISK as u32) << sys::WAIT_FOR_DISK)
                | ((N::NO_LEARNERS as u32) << sys::NO_LEARNERS)
                | ((N::NO_SINGLE_NODE as u32) << sys::NO_SINGLE_NODE)
                | ((N::NEEDS_JOIN_ROLE as u32) << sys::JOIN_ROLE),
            election_min_ns: election_min.as_nanos() as u64,
            election_max_ns: election_max.as_nanos() as u64,
            heartbeat_ns: heartbeat.as_nanos() as u64,
            round_trip_max_ns: match N::ROUND_TRIP_MAX {
                Some(longest) => longest.as_nanos() as u64,
                None => 0,
            },
        }
    }
}

/// Calls the user's code in `call`. If that code panics, fails the simulation and returns `None`.
fn catch_node_panic<T>(host: &Host, call: impl FnOnce() -> T) -> Option<T> {
    panics::catch(call).map_err(|why| host.fail(&why)).ok()
}

unsafe extern "C" fn open<N: Node>(
    calls: *const sys::Host,
    sim: sys::Sim,
    start: *const sys::Start,
) -> *mut c_void {
    let host = Host::new(calls, sim);
    let node = catch_node_panic(&host, || N::open(&host, read_start(&*start)));
    let process = Process {
        host,
        node,
        refused: false,
        shown: Cell::default(),
    };
    Box::into_raw(Box::new(process)).cast()
}

/// Passes one input to the node, and records whether it was refused. A panic fails the simulation
/// and drops the node.
unsafe extern "C" fn step<N: Node>(process: *mut c_void, input: *const sys::Input) {
    let (process, input) = (&mut *process.cast::<Process<N>>(), &*input);
    let Some(node) = &mut process.node else {
        return;
    };
    let host = &process.host;
    let call = || read_input(input).map_or(Ok(()), |known| node.step(host, input.now_ns, known));
    match catch_node_panic(host, call) {
        Some(result) => process.refused = result.is_err(),
        None => drop(catch_node_panic(host, || process.node = None)),
    }
}

/// Writes the node's state into raftsim's C struct `raw`.
unsafe extern "C" fn get_state<N: Node>(process: *const c_void, raw: *mut sys::State) {
    let process = &*process.cast::<Process<N>>();
    let Some(node) = &process.node else {
        return;
    };
    let Some(state) = catch_node_panic(&process.host, || node.state()) else {
        return;
    };
    *raw = sys::State {
        role: state.role as u32,
        vote: state.vote,
        leader: state.leader,
        refused: process.refused.into(),
        term: state.term,
        commit: state.commit,
        applied: state.applied,
        timeout_ns: state.timeout_ns,
        members_index: state.members_index,
        transferee: state.transferee,
        progress: state.progress.as_ptr(),
        progress_count: state.progress.len() as u32,
        voters: state.voters.as_ref().map_or(null(), Vec::as_ptr),
        voter_count: state.voters.as_ref().map_or(0, Vec::len) as u32,
    };
    process.shown.set(state);
}

/// Frees a crashed node. A panic in a destructor is ignored, because a real killed process would
/// not run destructors.
unsafe extern "C" fn crash<N: Node>(process: *mut c_void) {
    let _ = panics::catch(|| drop(Box::from_raw(process.cast::<Process<N>>())));
}

/// Converts a C array to a slice. C may pass NULL for an empty array, which `from_raw_parts`
/// forbids.
unsafe fn slice<'a, T>(first: *const T, count: impl Into<u64>) -> &'a [T] {
    match count.into() {
        0 => &[],
        count => std::slice::from_raw_parts(first, count as usize),
    }
}

unsafe fn read_start(raw: &sys::Start) -> Start {
    let entries = slice(raw.entries, raw.entry_count);
    Start {
        id: raw.id,
        machine: raw.machine,
        stored: slice(raw.stored, raw.stored_size).into(),
        term: raw.term,
        vote: raw.vote,
        commit: raw.commit,
        snapshot_index: raw.snapshot_index,
        snapshot_term: raw.snapshot_term,
        entries: entries.iter().map(|entry| read_entry(entry)).collect(),
        voters: slice(raw.voters, raw.voter_count).into(),
        learners: slice(raw.learners, raw.learner_count).into(),
        outgoing: slice(raw.outgoing, raw.outgoing_count).into(),
        joins_as_learner: raw.joins_as_learner != 0,
        pre_vote: raw.pre_vote != 0,
        check_quorum: raw.check_quorum != 0,
        step_down_on_removal: raw.step_down_on_removal != 0,
        max_entries: raw.max_entries,
        max_inflight: raw.max_inflight,
        snapshot_every: raw.snapshot_every,
        snapshot_keep: raw.snapshot_keep,
        now_ns: raw.now_ns,
        election_min_ns: raw.election_min_ns,
        election_max_ns: raw.election_max_ns,
        heartbeat_ns: raw.heartbeat_ns,
        tick_ns: raw.tick_ns,
        tick_phase_ns: raw.tick_phase_ns,
    }
}

unsafe fn read_entry(raw: &sys::Entry) -> Entry {
    let data = slice(raw.data, raw.size);
    let payload = match raw.kind {
        sys::COMMAND => Payload::Command(raw.data.cast::<u64>().read_unaligned()),
        sys::EMPTY => Payload::Empty,
        sys::MEMBERS => Payload::Members(
            data.chunks_exact(size_of::<sys::Change>())
                .map(|bytes| read_change(&bytes.as_ptr().cast::<sys::Change>().read_unaligned()))
                .collect(),
        ),
        _ => Payload::Own(data.into()),
    };
    Entry {
        term: raw.term,
        payload,
    }
}

fn read_change(raw: &sys::Change) -> Change {
    match raw.kind {
        sys::ADD_VOTER => Change::AddVoter(raw.node),
        sys::ADD_LEARNER => Change::AddLearner(raw.node),
        sys::REMOVE => Change::Remove(raw.node),
        kind => panic!("unknown kind {kind} of a change of members"),
    }
}

/// Converts an input. Returns `None` for a kind that only a later version of raftsim has.
unsafe fn read_input(raw: &sys::Input) -> Option<Input<'_>> {
    Some(match raw.kind {
        sys::TIME => Input::Time,
        sys::RECEIVE => Input::Receive(read_message(&*raw.message)),
        sys::STORED => Input::Stored(raw.value),
        sys::PROPOSE => Input::Propose(raw.value),
        sys::CAMPAIGN => Input::Campaign,
        sys::TRANSFER => Input::Transfer(raw.value as u32),
        sys::READ => Input::Read(raw.value),
        sys::CHANGE | sys::JOINT_CHANGE => {
            let changes = slice(raw.changes, raw.change_count);
            Input::Change(changes.iter().map(read_change).collect())
        }
        _ => return None,
    })
}

unsafe fn read_message(raw: &sys::Message) -> Message<'_> {
    use MessageKind::*;
    const KINDS: [MessageKind; Other as usize] = [
        Append,
        AppendReply,
        Heartbeat,
        HeartbeatReply,
        Vote,
        VoteReply,
        PreVote,
        PreVoteReply,
        Snapshot,
        SnapshotReply,
        TimeoutNow,
    ];
    Message {
        kind: KINDS.get(raw.kind as usize).copied().unwrap_or(Other),
        peer: raw.peer,
        reject: raw.reject != 0,
        after_append: raw.after_append != 0,
        term: raw.term,
        index: raw.index,
        entry_count: raw.entry_count,
        body: slice(raw.body, raw.size),
    }
}
