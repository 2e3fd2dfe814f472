//! The `Storage` from which raft-rs reads the log. It holds all written entries, durable or not.
//!
//! The library's `MemStorage` does not fit: after `compact` it forgets the term of the last
//! compacted entry. Also, its snapshots have the commit index but the members as of the applied
//! index.

use raft::prelude::{Entry, HardState, RaftState, Snapshot, SnapshotMetadata, Storage};
use raft::{GetEntriesContext, Result, StorageError, NO_LIMIT};

pub struct Store {
    pub hard_state: HardState,
    /// The state machine: the last applied entry and the members as of that entry. This state is
    /// sent as the snapshot. An older snapshot might not list a new follower as a member, and that
    /// follower would refuse it.
    pub applied: SnapshotMetadata,
    /// Index and term of the entry before `entries`.
    compacted: (u64, u64),
    entries: Vec<Entry>,
}

impl Store {
    pub fn new(hard_state: HardState, snapshot: SnapshotMetadata, entries: Vec<Entry>) -> Self {
        Self {
            hard_state,
            compacted: (snapshot.index, snapshot.term),
            applied: snapshot,
            entries,
        }
    }

    fn first_entry_index(&self) -> u64 {
        self.compacted.0 + 1
    }

    pub fn last_entry_index(&self) -> u64 {
        self.compacted.0 + self.entries.len() as u64
    }

    /// Replaces the log from index `from` on with `entries`.
    pub fn append(&mut self, from: u64, entries: Vec<Entry>) {
        self.entries
            .truncate((from - self.first_entry_index()) as usize);
        self.entries.extend(entries);
    }

    /// Discards the entries up to `index`.
    pub fn compact(&mut self, index: u64) {
        let count = index.saturating_sub(self.compacted.0) as usize;
        if let Some(last) = self.entries.drain(..count).next_back() {
            self.compacted = (last.index, last.term);
        }
    }

    pub fn restore(&mut self, snapshot: SnapshotMetadata) {
        *self = Self::new(self.hard_state.clone(), snapshot, Vec::new());
    }

    /// Returns the position of log index `index` in `entries`, or an error if it is compacted.
    fn offset(&self, index: u64) -> Result<usize> {
        let offset = index.checked_sub(self.first_entry_index());
        Ok(offset.ok_or(StorageError::Compacted)? as usize)
    }
}

impl Storage for Store {
    fn initial_state(&self) -> Result<RaftState> {
        let members = self.applied.get_conf_state().clone();
        Ok(RaftState::new(self.hard_state.clone(), members))
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        // Copy at most `max_size` + 1 entries: each takes at least one byte, so no more can be
        // returned. Copying the whole range would make a follower's catch-up take quadratic time.
        let max_size = max_size.into();
        let high = high.min((low + 1).saturating_add(max_size.unwrap_or(NO_LIMIT)));
        let mut entries = self.entries[self.offset(low)?..self.offset(high)?].to_vec();
        raft::util::limit_size(&mut entries, max_size);
        Ok(entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index == self.compacted.0 {
            return Ok(self.compacted.1);
        }
        let entry = self.entries.get(self.offset(index)?);
        Ok(entry.ok_or(StorageError::Unavailable)?.term)
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.first_entry_index())
    }

    fn last_index(&self) -> Result<u64> {
        Ok(self.last_entry_index())
    }

    fn snapshot(&self, _request_index: u64, _to: u64) -> Result<Snapshot> {
        let mut snapshot = Snapshot::default();
        snapshot.set_metadata(self.applied.clone());
        Ok(snapshot)
    }
}
