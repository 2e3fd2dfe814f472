#!/usr/bin/env python3
"""Wraps libminimal.so, which must be next to this file, as a program that speaks raftsim's JSON protocol.

This exercises every call and key of the protocol with a Raft implementation that is known to be correct."""
import ctypes as c
import json
import pathlib
import random
import sys
from typing import Any

KINDS = ["append", "append_reply", "heartbeat", "heartbeat_reply", "vote", "vote_reply", "prevote", "prevote_reply",
         "snapshot", "snapshot_reply", "timeout_now", "other"]
CALLS = ["time", "receive", "stored", "propose", "campaign", "transfer", "read", "change", "joint_change"]
ROLES = ["follower", "precandidate", "candidate", "leader"]
CHANGES = ["add_voter", "add_learner", "remove"]
COMMAND, EMPTY, OWN, MEMBERS = range(4)
U32, U64, PTR = c.c_uint32, c.c_uint64, c.c_void_p


class Entry(c.Structure):
    _fields_ = [("term", U64), ("kind", U32), ("size", U32), ("data", PTR)]


class Change(c.Structure):
    _fields_ = [("kind", U32), ("node", U32)]


class Message(c.Structure):
    _fields_ = [("kind", U32), ("peer", U32), ("reject", U32), ("after_append", U32), ("term", U64), ("index", U64),
                ("entry_count", U32), ("size", U32), ("body", PTR)]


class Start(c.Structure):
    _fields_ = [("id", U32), ("vote", U32), ("term", U64), ("entries", c.POINTER(Entry)), ("entry_count", U64),
                ("voters", c.POINTER(U32)), ("voter_count", U32), ("pre_vote", U32), ("check_quorum", U32),
                ("now_ns", U64), ("election_min_ns", U64), ("election_max_ns", U64), ("heartbeat_ns", U64),
                ("tick_ns", U64), ("tick_phase_ns", U64), ("snapshot_index", U64), ("snapshot_term", U64),
                ("learners", c.POINTER(U32)), ("outgoing", c.POINTER(U32)), ("learner_count", U32),
                ("outgoing_count", U32), ("commit", U64), ("max_entries", U64), ("max_inflight", U64),
                ("snapshot_every", U64), ("snapshot_keep", U64), ("step_down_on_removal", U32),
                ("stored", c.c_char_p), ("stored_size", U64), ("machine", U64), ("joins_as_learner", U32)]


class Input(c.Structure):
    _fields_ = [("kind", U32), ("now_ns", U64), ("value", U64), ("message", c.POINTER(Message)),
                ("changes", c.POINTER(Change)), ("change_count", U32)]


class Progress(c.Structure):
    _fields_ = [("node", U32), ("next", U64), ("match", U64)]


class State(c.Structure):
    _fields_ = [("role", U32), ("vote", U32), ("leader", U32), ("refused", U32), ("term", U64), ("commit", U64),
                ("applied", U64), ("timeout_ns", U64), ("members_index", U64), ("transferee", U32),
                ("progress", c.POINTER(Progress)), ("progress_count", U32), ("voters", c.POINTER(U32)),
                ("voter_count", U32)]


SAVE = c.CFUNCTYPE(None, PTR, U64, U32)
APPEND = c.CFUNCTYPE(None, PTR, U64, c.POINTER(Entry), U32)
SEND = c.CFUNCTYPE(None, PTR, c.POINTER(Message))
WAKE = c.CFUNCTYPE(None, PTR, U64)
RANDOM = c.CFUNCTYPE(U64, PTR, U64, U64)
FAIL = c.CFUNCTYPE(None, PTR, c.c_char_p)
ANSWER_READ = c.CFUNCTYPE(None, PTR, U64, U64)
RESTORE = c.CFUNCTYPE(None, PTR)
STORE = c.CFUNCTYPE(None, PTR, PTR, U64)


class Host(c.Structure):
    _fields_ = [("save", SAVE), ("append", APPEND), ("send", SEND), ("wake", WAKE), ("random_between", RANDOM),
                ("fail", FAIL), ("answer_read", ANSWER_READ), ("compact", WAKE), ("restore", RESTORE),
                ("save_commit", WAKE), ("apply", PTR), ("log", PTR), ("store", STORE)]


class Library(c.Structure):
    _fields_ = [("version", U32), ("takes", U32), ("name", c.c_char_p),
                ("open", c.CFUNCTYPE(PTR, c.POINTER(Host), PTR, c.POINTER(Start))),
                ("step", c.CFUNCTYPE(None, PTR, c.POINTER(Input))),
                ("state", c.CFUNCTYPE(None, PTR, c.POINTER(State))), ("crash", c.CFUNCTYPE(None, PTR))]


# ---- the library's callbacks, which fill in the JSON answer ----

answer: dict[str, Any] = {}


def entry_to_json(entry: Any) -> list[Any]:
    if entry.kind == EMPTY:
        return [entry.term, None]
    data = c.string_at(entry.data, entry.size)
    if entry.kind == COMMAND:
        return [entry.term, int.from_bytes(data, sys.byteorder)]
    changes = (Change * (entry.size // 8)).from_buffer_copy(data) if data else []
    return [entry.term, "members", [[CHANGES[change.kind], change.node] for change in changes]]


def on_append(_: Any, start: int, entries: Any, count: int) -> None:
    """Records in the pending answer that the library writes `count` log entries from index `start` on."""
    answer["append"] = {"from": start, "entries": [entry_to_json(entries[i]) for i in range(count)]}


def on_send(_: Any, pointer: Any) -> None:
    """Adds the message that the library sends to the pending answer."""
    sent = pointer.contents
    answer.setdefault("send", []).append({
        "to": sent.peer, "kind": KINDS[sent.kind], "term": sent.term, "index": sent.index, "reject": bool(sent.reject),
        "after_append": bool(sent.after_append), "entries": sent.entry_count,
        "body": [sent.entry_count, c.string_at(sent.body, sent.size).hex()]})


host = Host(
    SAVE(lambda _, term, vote: answer.update(save=[term, vote])), APPEND(on_append), SEND(on_send),
    WAKE(lambda _, at: answer.update(wake=at)), RANDOM(lambda _, low, high: random.randint(low, high)),
    FAIL(lambda _, why: sys.exit(why)),
    ANSWER_READ(lambda _, read, index: answer.setdefault("reads", []).append([read, index])),
    WAKE(lambda _, index: answer.update(compact=index)), RESTORE(lambda _: answer.update(restore=True)),
    WAKE(lambda _, index: answer.update(save_commit=index)), None, None,
    STORE(lambda _, data, size: answer.update(store=answer.get("store", "") + c.string_at(data, size).hex())))
library = Library.in_dll(c.CDLL(str(pathlib.Path(__file__).parent / "libminimal.so")), "raftsim_library")


# ---- converting raftsim's JSON calls to library inputs ----

def changes_from_json(changes: list[Any]) -> Any:
    return (Change * len(changes))(*[Change(CHANGES.index(kind), node) for kind, node in changes])


def entry_from_json(entry: list[Any]) -> Entry:
    """Converts a JSON log entry to its C struct, and adds its data to `kept` so that the pointer stays valid."""
    if entry[1] is None:
        return Entry(entry[0], EMPTY, 0, None)
    data = changes_from_json(entry[2]) if entry[1] == "members" else U64(entry[1])
    kept.append(data)
    return Entry(entry[0], MEMBERS if entry[1] == "members" else COMMAND, c.sizeof(data), c.addressof(data))


def node_id_array(call: dict[str, Any], key: str) -> Any:
    return (U32 * len(call.get(key, [])))(*call.get(key, []))


def start_node(call: dict[str, Any]) -> int:
    """Opens a node in the C library with the state and settings in `call`, and returns its address."""
    log = (Entry * len(call["log"]))(*[entry_from_json(entry) for entry in call["log"]])
    voters, learners, outgoing = node_id_array(call, "voters"), node_id_array(call, "learners"), node_id_array(call, "outgoing")
    index, term = call.get("snapshot", [0, 0])
    stored = bytes.fromhex("".join(call.get("stored", [])))
    return int(library.open(c.byref(host), None, c.byref(Start(
        call["id"], call["vote"], call["term"], log, len(log), voters, len(voters), call["pre_vote"],
        call["check_quorum"], call["now"], call["election_min"], call["election_max"], call["heartbeat"], call["tick"],
        call["tick_phase"], index, term, learners, outgoing, len(learners), len(outgoing), call.get("commit", index),
        call["max_entries"], call["max_inflight"], call["snapshot_every"], call["snapshot_keep"], 0, stored, len(stored),
        call["node"]))))


def step_node(node: int, call: dict[str, Any]) -> None:
    given = Input(CALLS.index(call["call"]), call["now"], call.get("value", 0))
    if call["call"] == "receive":
        entry_count, body = call["body"][0], bytes.fromhex(call["body"][1])
        data = c.create_string_buffer(body, len(body))
        kept.append(data)
        given.message = c.pointer(Message(KINDS.index(call["kind"]), call["from"], call["reject"], 0, call["term"],
                                          call["index"], entry_count, len(body), c.addressof(data)))
    if "changes" in call:
        given.changes, given.change_count = changes_from_json(call["changes"]), len(call["changes"])
    library.step(node, c.byref(given))


nodes: dict[int, int] = {}
for line in sys.stdin:
    question = json.loads(line)
    answer.clear()
    kept: list[Any] = []  # This keeps buffers alive while the library has pointers to them.
    if question["call"] == "hello":
        answer.update(version=1, name="bridge",
                      takes=CALLS[4:] + ["pre_vote", "check_quorum", "snapshot", "append_limits"])
    else:
        random.seed(question["random"])
        number, state = question["node"], State()
        if question["call"] == "start":
            nodes[number] = start_node(question)
        else:
            step_node(nodes[number], question)
        library.state(nodes[number], c.byref(state))
        answer.update(role=ROLES[state.role], term=state.term, vote=state.vote, leader=state.leader,
                      refused=bool(state.refused), commit=state.commit, applied=state.applied,
                      members=state.members_index, transferee=state.transferee,
                      progress=[[one.node, one.next, one.match] for one in state.progress[:state.progress_count]])
    print(json.dumps(answer), flush=True)
