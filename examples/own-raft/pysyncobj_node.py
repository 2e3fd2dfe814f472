#!/usr/bin/env python3
"""Runs PySyncObj in raftsim, with raftsim's clock, transport, disk and random numbers.

    apt-get install python3-pysyncobj && raftsim run leader-crash --backend ./pysyncobj_node.py

PySyncObj (0.3.11 to 0.3.14) stores neither term nor vote, so a node that restarts votes again in an old term.
The safety rules report this at the first vote. With PYSYNCOBJ_SAVES=1 this adapter stores term and vote
itself, so that runs get past that bug and can find others. README.md shows them all."""
import base64
import json
import logging
import os
import pickle
import random
import sys
import traceback
from typing import Any

from pysyncobj import SyncObj, SyncObjConf, syncobj  # type: ignore
from pysyncobj.journal import MemoryJournal  # type: ignore
from pysyncobj.node import Node as Peer  # type: ignore
from pysyncobj.transport import Transport  # type: ignore

SAVES = os.environ.get("PYSYNCOBJ_SAVES") == "1"
TICK_NS = 50_000_000  # the tick interval of the library's thread, which raftsim replaces
NO_OP = 1  # the command type that the library ignores; the client's value is appended to it
ROLES = {0: "follower", 1: "candidate", 2: "leader"}
KINDS = {"request_vote": "vote", "response_vote": "vote_reply", "append_entries": "append",
         "next_node_idx": "append_reply"}

Call = dict[str, Any]
logging.disable(logging.CRITICAL)


class Clock:
    """Replaces the library's clock with simulated time."""
    now_ns = 0

    def __call__(self) -> float:
        return self.now_ns / 1e9


class Idle:
    """Replaces the library's socket poller, and does nothing."""
    def poll(self, timeout: float) -> None: ...
    def subscribe(self, *_: Any) -> None: ...
    def unsubscribe(self, *_: Any) -> None: ...


class Log(MemoryJournal):  # type: ignore
    """A journal that tracks changes.

    PySyncObj begins every journal with the same entry, which raftsim does not store. PySyncObj's index i is
    therefore raftsim's index i - 1."""
    changed_from = 0  # the first changed index, in raftsim's numbering; 0 if nothing changed

    def mark_changed_from(self, index: int) -> None:
        self.changed_from = min(self.changed_from or index, index)

    def add(self, command: bytes, index: int, term: int) -> None:
        super().add(command, index, term)
        self.mark_changed_from(index - 1)

    def deleteEntriesFrom(self, position: int) -> None:
        super().deleteEntriesFrom(position)
        self.mark_changed_from(position)


class Wire(Transport):  # type: ignore
    """Replaces the library's transport, and collects the messages that it sends."""
    ready = True

    def __init__(self) -> None:
        super().__init__(None, None, [])
        self.sent: list[tuple[int, Call]] = []

    def tryGetReady(self) -> None: ...

    def send(self, node: Any, message: Call) -> bool:
        self.sent.append((node.id, message))
        return True


def encode_command(value: int | None) -> bytes:
    return bytes([NO_OP]) + (b"" if value is None else value.to_bytes(8, "little"))


def decode_command(command: bytes) -> int | None:
    return int.from_bytes(command[1:], "little") if len(command) > 1 else None


class Node:
    def __init__(self, start: Call) -> None:
        self.log, self.wire = Log(), Wire()
        if start["log"]:
            self.log.add(encode_command(None), 1, 0)
        for index, (term, value) in enumerate(start["log"], 2):
            self.log.add(encode_command(value), index, term)
        self.peers = {voter: Peer(voter) for voter in start["voters"]}
        syncobj.createJournal = lambda _: self.log
        least, most = start["election_min"] / 1e9, start["election_max"] / 1e9
        # PySyncObj refuses to start unless a timeout lasts more than three heartbeats, and connections outlast it.
        conf = SyncObjConf(autoTick=False, raftMinTimeout=least, raftMaxTimeout=most, connectionTimeout=max(3.5, most),
                           appendEntriesPeriod=min(start["heartbeat"] / 1e9, 0.33 * least),
                           logCompactionMinEntries=10**9, logCompactionMinTime=10**9)
        others = [peer for voter, peer in self.peers.items() if voter != start["id"]]
        self.raft = SyncObj(self.peers[start["id"]], others, conf, transport=self.wire)
        self.log.changed_from = 0
        self.saved = start["term"], start["vote"]
        self.stored = len(start["log"])
        if SAVES:
            self.raft._SyncObj__raftCurrentTerm = start["term"]
            self.raft._SyncObj__votedForNodeId = start["vote"] or None
        for peer in others:
            self.wire._onNodeConnected(peer)
        self.wake = start["now"] + 1 + start["tick_phase"] % TICK_NS

    def get_private(self, name: str) -> Any:
        """Returns a private attribute of the SyncObj."""
        return getattr(self.raft, "_SyncObj__" + name)

    def handle_call(self, call: Call) -> Call:
        """Passes one call from raftsim to the library, and returns the node's writes, messages and new state."""
        if call["call"] == "receive":
            self.wire._onMessageReceived(self.peers[call["from"]], pickle.loads(base64.b64decode(call["body"])))
        elif call["call"] == "propose":
            self.raft._applyCommand(encode_command(call["value"]), None)
        elif call["call"] == "stored":
            self.stored = call["value"]
        self.raft.doTick()
        if self.log.changed_from:
            self.stored = min(self.stored, self.log.changed_from - 1)
        # The real journal blocks until an entry is written, so report only stored entries as committed.
        commit = min(self.get_private("raftCommitIndex") - 1, self.stored)
        while self.wake <= call["now"]:
            self.wake += TICK_NS
        leader = self.get_private("raftLeader")
        state = self.get_private("raftCurrentTerm"), self.get_private("votedForNodeId") or 0
        out: Call = {"role": ROLES[self.get_private("raftState")], "term": state[0], "vote": state[1],
                     "leader": leader.id if leader else 0, "commit": commit, "wake": self.wake}
        if SAVES and state != self.saved:
            self.saved = state
            out["save"] = state
        if self.log.changed_from:
            entries = [[term, decode_command(command)] for command, _, term in self.log[self.log.changed_from:]]
            out["append"] = {"from": self.log.changed_from, "entries": entries}
            self.log.changed_from = 0
        out["send"] = [self.to_raftsim_message(to, message) for to, message in self.wire.sent]
        self.wire.sent.clear()
        return out

    def to_raftsim_message(self, to: int, message: Call) -> Call:
        kind = KINDS.get(message["type"], "other")
        index = {"vote": message.get("last_log_index", 1) - 1, "append": message.get("prevLogIdx", 1) - 1,
                 "append_reply": message.get("next_node_idx", 2) - 2}.get(kind, 0)
        # The real journal blocks until an entry is written, so no entry or acknowledgement leaves before that.
        return {"to": to, "kind": kind, "term": message.get("term", self.get_private("raftCurrentTerm")), "index": max(index, 0),
                "reject": not message.get("success", True), "after_append": kind in ("append", "append_reply"),
                "entries": len(message.get("entries", [])), "body": base64.b64encode(pickle.dumps(message)).decode()}


def answer_failure(error: BaseException) -> None:
    """Tells raftsim why the program ends. The place tells two assertions without a message apart."""
    what = "".join(traceback.format_exception_only(type(error), error)).strip()
    place = traceback.extract_tb(error.__traceback__)[-1]
    file = place.filename.split("/")[-1]
    print(json.dumps({"fail": f"{what:.240} ({file}, line {place.lineno}, in {place.name})"}), flush=True)


clock = Clock()
syncobj.monotonicTime = clock
syncobj.createPoller = lambda _: Idle()
nodes: dict[int, Node] = {}
for line in sys.stdin:
    question = json.loads(line)
    if question["call"] == "hello":
        print('{"version": 1, "name": "PySyncObj", "needs": ["tcp"]}', flush=True)
        continue
    clock.now_ns = question["now"]
    random.seed(question["random"])
    try:
        if question["call"] == "start":
            nodes[question["node"]] = Node(question)
        reply = nodes[question["node"]].handle_call(question)
    except BaseException as failure:  # includes sys.exit
        answer_failure(failure)
        raise
    print(json.dumps(reply), flush=True)
