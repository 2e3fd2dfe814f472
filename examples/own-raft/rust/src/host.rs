//! The calls from a node to raftsim.

use std::ffi::CString;
use std::ops::RangeInclusive;

use crate::{sys, Change, Entry, Message, Payload};

/// A node's disk, network, timer and randomness. A node only borrows its host for one call, so it
/// cannot use it between calls or after a crash.
pub struct Host {
    calls: &'static sys::Host,
    sim: sys::Sim,
}

// SAFETY of all calls: `new` requires a valid `sim`, and raftsim keeps no pointer that it is given.
impl Host {
    /// # Safety
    /// `calls` and `sim` must be the pointers that raftsim passed to `raftsim_library.open`. The
    /// caller must drop the `Host` when raftsim calls `raftsim_library.crash` for this node.
    pub(crate) unsafe fn new(calls: *const sys::Host, sim: sys::Sim) -> Self {
        Self {
            calls: &*calls,
            sim,
        }
    }

    /// Writes term and vote. Messages that are sent later wait until both are durable.
    pub fn save(&self, term: u64, vote: u32) {
        unsafe { (self.calls.save)(self.sim, term, vote) }
    }

    /// Appends bytes in the library's own format to [`Start::stored`](crate::Start::stored). They become
    /// durable with a `save`, `append` or `restore` of this step or a later one.
    pub fn store(&self, bytes: &[u8]) {
        unsafe { (self.calls.store)(self.sim, bytes.as_ptr(), bytes.len() as u64) }
    }

    /// Stores the commit index. It becomes durable with the next `save` or `append`.
    pub fn save_commit(&self, index: u64) {
        unsafe { (self.calls.save_commit)(self.sim, index) }
    }

    /// Like [`save_commit`](Self::save_commit), but starts a write, for which no message waits. Use
    /// it, and not `save`, if the library syncs when only its commit index has changed.
    pub fn sync_commit(&self, index: u64) {
        unsafe { (self.calls.sync_commit)(self.sim, index) }
    }

    /// Replaces the log from index `from` on. The node receives
    /// [`Input::Stored`](crate::Input::Stored) when the entries are durable.
    pub fn append(&self, from: u64, entries: &[Entry]) {
        let encoded: Vec<_> = entries.iter().map(|entry| encode(&entry.payload)).collect();
        let raw: Vec<_> = std::iter::zip(entries, &encoded)
            .map(|(entry, (kind, data))| sys::Entry {
                term: entry.term,
                kind: *kind,
                size: len_as_u32(data),
                data: data.as_ptr(),
            })
            .collect();
        unsafe { (self.calls.append)(self.sim, from, raw.as_ptr(), len_as_u32(&raw)) }
    }

    pub fn send(&self, message: Message) {
        let raw = sys::Message {
            kind: message.kind as u32,
            peer: message.peer,
            reject: message.reject.into(),
            after_append: message.after_append.into(),
            term: message.term,
            index: message.index,
            entry_count: message.entry_count,
            size: len_as_u32(message.body),
            body: message.body.as_ptr(),
        };
        unsafe { (self.calls.send)(self.sim, &raw) }
    }

    /// Asks for [`Input::Time`](crate::Input::Time) at this time of the node's clock, instead of
    /// any earlier request. `u64::MAX` means never.
    pub fn wake(&self, at_ns: u64) {
        unsafe { (self.calls.wake)(self.sim, at_ns) }
    }

    /// Returns a random number that depends only on the seed, the node, its saved term, and how
    /// many numbers it has drawn in that term.
    pub fn random(&self, range: RangeInclusive<u64>) -> u64 {
        unsafe { (self.calls.random_between)(self.sim, *range.start(), *range.end()) }
    }

    /// Reports that the node may answer this read once it has applied the log up to `index`.
    pub fn answer_read(&self, read: u64, index: u64) {
        unsafe { (self.calls.answer_read)(self.sim, read, index) }
    }

    /// Reports that the node has a snapshot up to `index`, which must be applied and durable.
    pub fn compact(&self, index: u64) {
        unsafe { (self.calls.compact)(self.sim, index) }
    }

    /// Replaces the whole log by the snapshot that this step received.
    pub fn restore(&self) {
        unsafe { (self.calls.restore)(self.sim) }
    }

    /// Reports that the state machine has applied this entry, with its command if it has one.
    /// Report either every entry or only the commands. Needs
    /// [`Ability::Apply`](crate::Ability::Apply).
    pub fn apply(&self, index: u64, command: Option<u64>) {
        unsafe { (self.calls.apply)(self.sim, index, command.unwrap_or(0)) }
    }

    /// Logs a line, which raftsim shows in failure reports and in its HTML view of the run.
    pub fn log(&self, line: &str) {
        let line = CString::new(line.replace('\0', " ")).unwrap_or_default();
        unsafe { (self.calls.log)(self.sim, line.as_ptr()) }
    }

    /// Reports to raftsim that the library has failed, which ends the run.
    pub(crate) fn fail(&self, why: &str) {
        let why = CString::new(why.replace(char::is_control, " ")).unwrap_or_default();
        unsafe { (self.calls.fail)(self.sim, why.as_ptr()) }
    }
}

fn len_as_u32<T>(items: &[T]) -> u32 {
    u32::try_from(items.len()).expect("raftsim counts bytes and entries in 32 bits")
}

/// Returns the kind and the data of the `raftsim_entry` for this payload.
fn encode(payload: &Payload) -> (u32, Vec<u8>) {
    let words = |change: &Change| match *change {
        Change::AddVoter(node) => [sys::ADD_VOTER, node],
        Change::AddLearner(node) => [sys::ADD_LEARNER, node],
        Change::Remove(node) => [sys::REMOVE, node],
    };
    match payload {
        Payload::Command(value) => (sys::COMMAND, value.to_ne_bytes().into()),
        Payload::Empty => (sys::EMPTY, Vec::new()),
        Payload::Own(bytes) => (sys::OWN, bytes.clone()),
        Payload::Members(changes) => {
            let bytes = changes.iter().flat_map(words).flat_map(u32::to_ne_bytes);
            (sys::MEMBERS, bytes.collect())
        }
    }
}
