//! The server's write-ahead log. A record is one byte for its kind, and a protobuf message with its
//! length.

use protobuf::{CodedInputStream, Message};
use raft::prelude::{ConfState, Entry, HardState};

/// The members before the first entry.
pub const MEMBERS: u8 = 0;
pub const HARD_STATE: u8 = 1;
/// Replaces the log from the entry's index on.
pub const ENTRY: u8 = 2;

pub fn add(records: &mut Vec<u8>, kind: u8, message: &impl Message) {
    records.push(kind);
    let written = message.write_length_delimited_to_vec(records);
    written.expect("a vector has room");
}

pub fn replay(records: &[u8]) -> raft::Result<(ConfState, HardState, Vec<Entry>)> {
    let (mut members, mut state, mut entries) = (ConfState::new(), HardState::new(), Vec::new());
    let mut input = CodedInputStream::from_bytes(records);
    while !input.eof()? {
        match input.read_raw_byte()? {
            MEMBERS => members = input.read_message()?,
            HARD_STATE => state = input.read_message()?,
            ENTRY => {
                let entry: Entry = input.read_message()?;
                let kept = entry.index as usize - 1;
                entries.truncate(kept);
                entries.push(entry);
            }
            kind => panic!("unknown record kind {kind}"),
        }
    }
    Ok((members, state, entries))
}
