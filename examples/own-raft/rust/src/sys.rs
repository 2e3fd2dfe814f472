//! Rust copies of the structs and constants of `raftsim_node.h`, field by field.

use std::ffi::{c_char, c_void};

pub const VERSION: u32 = 8;

pub const COMMAND: u32 = 0;
pub const EMPTY: u32 = 1;
pub const OWN: u32 = 2;
pub const MEMBERS: u32 = 3;

pub const ADD_VOTER: u32 = 0;
pub const ADD_LEARNER: u32 = 1;
pub const REMOVE: u32 = 2;

pub const TIME: u32 = 0;
pub const RECEIVE: u32 = 1;
pub const STORED: u32 = 2;
pub const PROPOSE: u32 = 3;
pub const CAMPAIGN: u32 = 4;
pub const TRANSFER: u32 = 5;
pub const READ: u32 = 6;
pub const CHANGE: u32 = 7;
pub const JOINT_CHANGE: u32 = 8;

pub const TCP: u32 = 0;
pub const WAIT_FOR_DISK: u32 = 1;
pub const NO_LEARNERS: u32 = 2;
pub const NO_SINGLE_NODE: u32 = 3;
pub const JOIN_ROLE: u32 = 4;

pub type Sim = *mut c_void;

#[repr(C)]
pub struct Message {
    pub kind: u32,
    pub peer: u32,
    pub reject: u32,
    pub after_append: u32,
    pub term: u64,
    pub index: u64,
    pub entry_count: u32,
    pub size: u32,
    pub body: *const u8,
}

#[repr(C)]
pub struct Change {
    pub kind: u32,
    pub node: u32,
}

#[repr(C)]
pub struct Entry {
    pub term: u64,
    pub kind: u32,
    pub size: u32,
    pub data: *const u8,
}

#[repr(C)]
pub struct Host {
    pub save: unsafe extern "C" fn(Sim, u64, u32),
    pub append: unsafe extern "C" fn(Sim, u64, *const Entry, u32),
    pub send: unsafe extern "C" fn(Sim, *const Message),
    pub wake: unsafe extern "C" fn(Sim, u64),
    pub random_between: unsafe extern "C" fn(Sim, u64, u64) -> u64,
    pub fail: unsafe extern "C" fn(Sim, *const c_char),
    pub answer_read: unsafe extern "C" fn(Sim, u64, u64),
    pub compact: unsafe extern "C" fn(Sim, u64),
    pub restore: unsafe extern "C" fn(Sim),
    pub save_commit: unsafe extern "C" fn(Sim, u64),
    pub apply: unsafe extern "C" fn(Sim, u64, u64),
    pub log: unsafe extern "C" fn(Sim, *const c_char),
    pub store: unsafe extern "C" fn(Sim, *const u8, u64),
    pub sync_commit: unsafe extern "C" fn(Sim, u64),
}

#[repr(C)]
pub struct Start {
    pub id: u32,
    pub vote: u32,
    pub term: u64,
    pub entries: *const Entry,
    pub entry_count: u64,
    pub voters: *const u32,
    pub voter_count: u32,
    pub pre_vote: u32,
    pub check_quorum: u32,
    pub now_ns: u64,
    pub election_min_ns: u64,
    pub election_max_ns: u64,
    pub heartbeat_ns: u64,
    pub tick_ns: u64,
    pub tick_phase_ns: u64,
    pub snapshot_index: u64,
    pub snapshot_term: u64,
    pub learners: *const u32,
    pub outgoing: *const u32,
    pub learner_count: u32,
    pub outgoing_count: u32,
    pub commit: u64,
    pub max_entries: u64,
    pub max_inflight: u64,
    pub snapshot_every: u64,
    pub snapshot_keep: u64,
    pub step_down_on_removal: u32,
    pub stored: *const u8,
    pub stored_size: u64,
    pub machine: u64,
    pub joins_as_learner: u32,
}

#[repr(C)]
pub struct Input {
    pub kind: u32,
    pub now_ns: u64,
    pub value: u64,
    pub message: *const Message,
    pub changes: *const Change,
    pub change_count: u32,
}

#[repr(C)]
pub struct State {
    pub role: u32,
    pub vote: u32,
    pub leader: u32,
    pub refused: u32,
    pub term: u64,
    pub commit: u64,
    pub applied: u64,
    pub timeout_ns: u64,
    pub members_index: u64,
    pub transferee: u32,
    pub progress: *const crate::Progress,
    pub progress_count: u32,
    pub voters: *const u32,
    pub voter_count: u32,
}

#[repr(C)]
pub struct Library {
    pub(crate) version: u32,
    pub(crate) takes: u32,
    pub(crate) name: *const c_char,
    pub(crate) open: unsafe extern "C" fn(*const Host, Sim, *const Start) -> *mut c_void,
    pub(crate) step: unsafe extern "C" fn(*mut c_void, *const Input),
    pub(crate) state: unsafe extern "C" fn(*const c_void, *mut State),
    pub(crate) crash: unsafe extern "C" fn(*mut c_void),
    pub(crate) needs: u32,
    pub(crate) election_min_ns: u64,
    pub(crate) election_max_ns: u64,
    pub(crate) heartbeat_ns: u64,
    pub(crate) round_trip_max_ns: u64,
}

// SAFETY: `name` points to a static string, and no field is ever written.
unsafe impl Sync for Library {}

#[cfg(test)]
mod tests {
    use std::io::Write;
    use std::mem::offset_of;
    use std::process::{Command, Stdio};

    use super::*;
    use crate::{Ability, MessageKind, Progress, Role};

    /// The size of a struct and the offset of its last field, as C expressions with their values.
    macro_rules! layout {
        ($rust:ty, $c:literal, $last:ident) => {
            [
                (concat!("sizeof(struct ", $c, ")"), size_of::<$rust>()),
                (
                    concat!("offsetof(struct ", $c, ", ", stringify!($last), ")"),
                    offset_of!($rust, $last),
                ),
            ]
        };
    }

    #[test]
    fn structs_and_numbers_are_those_of_the_header() {
        let layouts = [
            layout!(Message, "raftsim_message", body),
            layout!(Change, "raftsim_change", node),
            layout!(Entry, "raftsim_entry", data),
            layout!(Host, "raftsim_host", sync_commit),
            layout!(Start, "raftsim_start", joins_as_learner),
            layout!(Input, "raftsim_input", change_count),
            layout!(Progress, "raftsim_progress", next),
            layout!(State, "raftsim_state", voter_count),
            layout!(Library, "raftsim_library", round_trip_max_ns),
        ];
        let numbers = [
            ("RAFTSIM_NODE_VERSION", VERSION as usize),
            ("RAFTSIM_MEMBERS", MEMBERS as usize),
            ("RAFTSIM_REMOVE", REMOVE as usize),
            ("RAFTSIM_TCP", TCP as usize),
            ("RAFTSIM_WAIT_FOR_DISK", WAIT_FOR_DISK as usize),
            ("RAFTSIM_NO_LEARNERS", NO_LEARNERS as usize),
            ("RAFTSIM_NO_SINGLE_NODE", NO_SINGLE_NODE as usize),
            ("RAFTSIM_JOIN_ROLE", JOIN_ROLE as usize),
            ("RAFTSIM_JOINT_CHANGE", JOINT_CHANGE as usize),
            ("RAFTSIM_JOINT_CHANGE", Ability::JointChange as usize),
            ("RAFTSIM_APPEND_LIMITS", Ability::AppendLimits as usize),
            (
                "RAFTSIM_STEP_DOWN_ON_REMOVAL",
                Ability::StepDownOnRemoval as usize,
            ),
            ("RAFTSIM_APPLY", Ability::Apply as usize),
            ("RAFTSIM_PACKED_TERMS", Ability::PackedTerms as usize),
            ("RAFTSIM_TERM_SCALE", crate::TERM_SCALE as usize),
            ("RAFTSIM_OTHER_MESSAGE", MessageKind::Other as usize),
            ("RAFTSIM_LEADER", Role::Leader as usize),
        ];
        let mut cc = Command::new("cc")
            .args(["-fsyntax-only", "-include", "stddef.h"])
            .args(["-include", "../raftsim_node.h", "-xc", "-"])
            .stdin(Stdio::piped())
            .spawn()
            .expect("this test needs cc");
        let mut source = cc.stdin.take().unwrap();
        for (c, rust) in layouts.into_iter().flatten().chain(numbers) {
            writeln!(source, "_Static_assert({c} == {rust}, \"{c}\");").unwrap();
        }
        drop(source);
        assert!(cc.wait().unwrap().success());
    }
}
