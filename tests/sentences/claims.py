"""Defines what the trace must show for each kind of sentence about a Raft leader to be true. check.py applies it.

A checker is a function marked with @checks_sentence(PATTERN). It gets a Context and the pattern's parsed groups, and
returns a true value if the trace confirms the sentence. Some checkers also store what their sentence names in the
Context, because later sentences refer to it; those named select_... always do.

In patterns, {n} is a node, {ns} a list of nodes, {t} an instant, {d} a duration, {i} a number, {x} a number of times
and {w} any words. timeline_claims.py has more checkers."""
import re
from dataclasses import dataclass

from ballots import Ballots
from draw import MS
from facts import FROM_FOLLOWER, NEVER, Unknown

CHECKERS: list = []
TAKES_DOWN = ("crash", "restart", "wipe", "stop", "disk-full", "new-address", "destroy")
# The restart of a node that is down is a repair.
NOUNS = {
    "crash": "crash", "stop": "shutdown", "restart": ("restart", "repair"), "wipe": "disk wipe", "destroy": "machine failure",
    "new-address": "address change", "pause": "process pause", "slow": "slow processing",
    "apply-stall": "state machine stall", "disk-stall": "disk stall", "disk-slow": "disk slowdown",
    "disk-full": "full disk", "disk-lie": "unreliable fsync", "disk-lose": "damage to", "disk-tear": "damage to",
    "isolate": "network isolation", "partition": "network partition", "cut": "link failure", "flap": "intermittent link failure",
    "loss": "packet loss", "drop": "message loss", "delay": "added latency", "reorder": "message reordering",
    "hold": "stalled traffic", "duplicate": "message duplication", "block-dial": "failure of new connections",
    "reset-connection": "connection reset", "clock-jump": "clock skew", "clock-drift": "clock skew",
    "campaign": "forced campaign", "set-timeout": "timeout override", "propose": "proposal", "heal": "repair",
    "transfer": "leadership transfer", "add-node": "membership change", "remove-node": "removal",
    "replace-node": "replacement", "heartbeat-stop": "loss of broker heartbeats", "produce-stop": "pause in writes",
    "elect": "manual election", "reassign": "reassignment", "resume": "repair", "reconnect": "repair"}
# The trace shows that a leader stepped down by one of these events. A leader may campaign again at once, without an
# event for becoming a follower.
STEP_DOWN_EVENTS = ("became_follower", "became_precandidate", "became_candidate")


@dataclass
class Range:
    """Holds the range of nanoseconds that a rounded, printed time may stand for."""
    low: int
    high: int

    def __iter__(self):
        return iter((self.low, self.high))

    def contains(self, ns):
        return self.low <= ns <= self.high


def parse_instant(text):
    """Returns the range of nanoseconds that a time such as "1.234 s", truncated to milliseconds, can stand for."""
    low = round(float(text[:-2]) * 1000) * MS
    return Range(low, low + MS - 1)


def parse_duration(text):
    """Returns the range of nanoseconds that a rounded duration such as "1.5 s" can stand for."""
    number, unit = text.split()
    scale = MS if unit == "ms" else 1000 * MS
    decimals = max(0, 3 - len(number.partition(".")[0]))  # Assume three digits: trailing zeros are not printed.
    half = scale // 10 ** decimals // 2
    return Range(round(float(number) * scale) - half, round(float(number) * scale) + half)


GROUPS: dict = {
    "n": (r"(n\d)", str), "ns": (r"(n\d(?:(?:, | and )n\d)*)", lambda text: set(re.findall(r"n\d", text))),
    "t": (r"(\d+\.\d{3} s)", parse_instant), "d": (r"([\d.]+ m?s)", parse_duration), "i": (r"(\d+)", int),
    "x": (r"(once|twice|\d+ times)", lambda text: {"once": 1, "twice": 2}.get(text) or int(text.split()[0])),
    "w": (r"(.+?)", str)}


def checks_sentence(*patterns, table=CHECKERS):
    """Returns a decorator that registers a function as the check for sentences that match any of the patterns."""
    def register(holds):
        for pattern in patterns:
            readers = [GROUPS[name][1] for name in re.findall(r"{([a-z]+)}", pattern)]
            regex = re.compile(re.sub(r"{([a-z]+)}", lambda found: GROUPS[found[1]][0], pattern))
            table.append((pattern, regex, readers, holds))
        return holds
    return register


class Context:
    """Holds what the sentences about one outage refer to: its period, the leader that was lost (`lost`) and its term,
    and the node and campaign named most recently."""

    def __init__(self, facts, outage):
        self.facts = facts
        self.begin = round(outage["at_ms"] * MS)
        self.end = facts.end if outage["end_ms"] is None else round(outage["end_ms"] * MS)
        self.noticed = min((one["at_ns"] for one in facts.find("serving", self.begin, node=None)
                            if one["at_ns"] - one["ago_ns"] == self.begin), default=0)
        served = [one for one in facts.find("serving", 0, self.noticed) if one["node"]]
        served = [one for one in served if one["at_ns"] <= self.begin]
        if len(served) > 1 and served[-1]["at_ns"] == self.end:
            served.pop()
        self.lost = served[-1]["node"] if served else None
        self.term = served[-1]["term"] if served else 0
        self.node = self.campaign = self.waited = None
        self.at = Range(self.begin, self.begin)  # This is the time of the timeline's current row.
        self.label, self.paragraph, self.sentences = "", "", []
        self.during = Range(self.begin, self.end - 1)

    def select_campaign(self, node, at, **fields):
        """Makes the node's matching campaign the subject of the next sentences, and returns all matches."""
        self.node = node
        found = self.facts.find("campaign", *at, node=node, **fields)
        self.campaign = found[0] if found else None
        return found

    def states_at_loss(self):
        """Returns the cluster's states at the instant at which the loss of the leader was noticed."""
        return [state for state, _ in self.facts.state_spans(self.noticed, self.noticed)]

    def states(self):
        """Returns the cluster's states during the period that the current sentence describes."""
        return [state for state, length in self.facts.state_spans(*self.during) if length > 0] or \
               [self.facts.state(self.during.low)]


# ---- faults ----

def faults_on_line(ctx, line):
    """Returns each firing of the fault on this line of the scenario file, where timeline entry 0 is on line 2."""
    return [fault for fault in ctx.facts.faults.values() if fault.item == line - 2]


def action_on_line(ctx, line):
    return ctx.facts.scenario["timeline"][line - 2]["do"]


def delayed_a_write(ctx, fault, node, begin, end):
    """Returns whether a write of the node was pending during the fault and between `begin` and `end`, and took longer
    than a write on a healthy disk."""
    return any(first <= min(fault.end, end) and last >= max(fault.begin, begin) and last - first > 4 * MS
               for first, last in ctx.facts.writes(node))


def took_effect(ctx, fault, node, begin, end):
    """Returns whether the trace shows what the fault did to the node, at some time from `begin` to `end`."""
    facts, action = ctx.facts, fault.entry["do"]
    states = [state for state, _ in facts.state_spans(max(begin, fault.begin), end)]
    if fault.begin > end:
        return False
    if fault.links:
        links = {link for link in fault.links if node in link}
        if action in ("cut", "isolate", "partition", "flap"):
            return fault.end >= begin and any(links & state.cut for state in states) or hindered_a_message(ctx, fault, links, begin)
        return hindered_a_message(ctx, fault, links, begin)
    if action in TAKES_DOWN:
        return node in fault.nodes and any(node not in state.up for state in states)
    if action in ("pause", "slow"):
        return node in fault.nodes and any(blocked == node and first <= min(fault.end, end) and last >= max(fault.begin, begin)
                                           for blocked, first, last in facts.blocked_periods())
    if action in ("disk-stall", "disk-slow"):
        return node in fault.nodes and delayed_a_write(ctx, fault, node, begin, end)
    raise Unknown


def hindered_a_message(ctx, fault, links, since):
    """Returns whether a message that was sent on one of the links during the fault was lost or late, and had not
    arrived by `since`."""
    arrivals = {one["message"]: one["at_ns"] for one in reversed(ctx.facts.find("delivered", fault.begin))}
    return any(arrivals.get(one["message"], NEVER) > max(one["at_ns"] + 5 * MS, since)
               for one in ctx.facts.find("sent", fault.begin - 5 * MS, fault.end) if (one["node"], one["to"]) in links)


def describes_fault(fault, words):
    """Returns whether the words describe the fault: its action, only its own nodes, and the direction of its links."""
    entry = fault.entry
    named = [set(re.findall(r"n\d", part)) for part in words.split(" to ")]
    if "from" in entry and len(named) == 2:
        fits = all(nodes in (set(), set(entry[end])) for nodes, end in zip(named, ("from", "to")))
    elif "sides" in entry:
        fits = not named[0] or named[0] in map(set, entry["sides"])
    else:
        fits = set().union(*named) <= (fault.nodes or set(re.findall(r"n\d", str(entry))))
    return fits and words.startswith("power loss" if entry.get("power") else NOUNS[entry["do"]])


@checks_sentence(r"(?:been affected by|because of) .*\(line")
def faults_are_named(ctx):
    """Checks that each fault that the sentence cites by line number is described correctly."""
    named = re.findall(r"(?:(?:was|by|and|;) the|because of(?: an?| the)?) ([^(]+) \(line (\d+)"
                       r"(?:, (?:from|at) ([\d.]+ s))?", ctx.sentences[-1])
    return named and all(any(describes_fault(fault, words) and (not at or parse_instant(at).contains(fault.begin))
                             for fault in faults_on_line(ctx, int(line)))
                         for words, line, at in named)


# ---- how the leader was lost ----

ENDINGS = {"crashed": "crash", "lost power": "crash", "was shut down": "stop", "was restarted": "restart",
           "was wiped": "wipe", "was destroyed": "destroy", "restarted with a new address": "new-address",
           "exited when a disk write failed": "disk-full"}


def was_taken_down_by(ctx, node, how, begin, end):
    """Returns whether the action that `how` describes hit the node between `begin` and `end`. A shutdown takes time,
    so its action may be as old as the process."""
    if how == "was shut down":
        begin = max((one["at_ns"] for one in ctx.facts.find("started", 0, begin - 1, node=node)), default=0)
    return any(node in fault.nodes and fault.entry.get("power", False) == (how == "lost power")
               for fault in ctx.facts.faults_between(begin, end, ENDINGS[how]))


@checks_sentence(rf"[Aa]t {{t}}:? {{n}} (?=(?:{'|'.join(ENDINGS)})(?:[;,.]| \()){{w}}(?:[;,.]| \()")
def went_down(ctx, at, node, how):
    return ctx.facts.find("crashed", *at, node=node) and was_taken_down_by(ctx, node, how, *at)


@checks_sentence("At {t} {n} exited(?! when a disk)")
def exited(ctx, at, node):
    """Checks that the node exited by itself, in a panic or after its removal."""
    return any("panic" in one["why"] or "remov" in one["why"] for one in ctx.facts.find("crashed", *at, node=node))


@checks_sentence("At {t} {n} was removed by an operator")
def was_removed(ctx, at, node):
    """Checks that the membership changed by the time `at`, after an action had begun to remove or replace the node."""
    return any(node in fault.nodes and ctx.facts.find("members", fault.begin, at.high)
               for fault in ctx.facts.faults_between(0, at.high, "remove-node", "replace-node"))


@checks_sentence("^A quorum is {i} of the {i} voters")
def quorum_is_majority(_ctx, quorum, voters):
    return quorum == voters // 2 + 1


@checks_sentence("At {t} {n} got SIGTERM and (?!began to leave)")
def got_sigterm(ctx, at, node):
    """Checks that a shutdown had begun in the node's process by then."""
    return was_taken_down_by(ctx, node, "was shut down", *at)


@checks_sentence("^{n} stopped being a voter(?: at {t})?, when an operator (?:removed it|made it a learner) .line {i}")
def stopped_being_voter(ctx, node, since, line):
    """Checks that this line's action changes the node's membership, and that a change was logged or committed at
    `since`."""
    since = since or ctx.at
    return (ctx.facts.find("members", *since) or ctx.facts.find("committed", *since)) and any(
        node in fault.nodes and fault.begin <= since.high and fault.entry["do"].endswith("-node")
        for fault in faults_on_line(ctx, line))


@checks_sentence("At {t} {n} was paused")
def was_paused(ctx, at, node):
    return any(at.contains(fault.begin) and took_effect(ctx, fault, node, *at) for fault in ctx.facts.faults_between(*at, "pause"))


@checks_sentence("At {t} {n} was blocked by slow processing")
def was_blocked_by_slow_fault(ctx, at, node):
    """Checks that a "slow" fault was in effect on the node at `at`, and that it then sent nothing until the outage was
    noticed."""
    return (any(node in fault.nodes for fault in ctx.facts.faults_between(*at, "slow"))
            and not ctx.facts.find("sent", at.high + 1, ctx.noticed - 1, node=node))


@checks_sentence("At {t} {n} was cut off")
def was_cut_off(ctx, at, node):
    """Checks that at the time `at` some link was cut, and the node could not reach a quorum."""
    return any(state.cut and len(state.reachable_from(node)) < ctx.facts.quorum
               for state, _ in ctx.facts.state_spans(*at))


@checks_sentence("[Aa] disk write on {n} took {d}")
def write_duration_matches(ctx, node, took):
    """Checks that `took` exceeds a quarter of the shortest election timeout. It must also equal the time from one of
    the node's disk events before the outage was noticed to a write that completed after the outage began."""
    ends = [one["at_ns"] for one in ctx.facts.find("durable", ctx.begin, node=node)]
    begins = [one["at_ns"] for kind in ("write", "durable") for one in ctx.facts.find(kind, 0, ctx.noticed, node=node)]
    return took.high > ctx.facts.setting.shortest // 4 and any(took.contains(end - begin) for end in ends
                                                               for begin in begins)


@checks_sentence("[Aa] disk write on {n} hung for at least {d}")
def write_hung_until_end(ctx, node, hung):
    """Checks that the node completed no disk write during the last `hung` of the run."""
    return not ctx.facts.find("durable", ctx.facts.end - hung.low + 1, node=node)


@checks_sentence("^Disk writes on {ns} hung")
def writes_hung(ctx, nodes):
    return any(nodes <= state.hung for state in ctx.states_at_loss())


def responding_nodes(ctx, node, begin, end):
    """Returns the node itself and the followers whose messages it received between `begin` and `end`."""
    return {one["from"] for one in ctx.facts.received_messages(node, begin, end, FROM_FOLLOWER)} | {node}


def early_outage_period(ctx):
    """Returns a period early in the outage, after the replies that were in flight at its start have arrived."""
    end = min(ctx.noticed - 1, ctx.begin + ctx.facts.setting.shortest)
    return (ctx.begin + 3 * end) // 4, end


def lacks_replies_from_quorum(ctx, node):
    """Checks that fewer than a quorum, counting the node itself, answered it early in the outage. Is false if the
    outage was noticed at once."""
    return ctx.noticed > ctx.begin and len(responding_nodes(ctx, node,
                                                            *early_outage_period(ctx))) < ctx.facts.quorum


@checks_sentence("At {t} {n} stepped down")
def stepped_down(ctx, at, node):
    return ctx.facts.find("stepped_down", *at, node=node)


@checks_sentence("At {t} {n} lost its quorum")
def lost_quorum(ctx, _at, node):
    """Checks that the node got too few replies, or could not reach a quorum of nodes whose disks did not hang."""
    return lacks_replies_from_quorum(ctx, node) or any(len(state.reachable_from(node) - state.hung) < ctx.facts.quorum
                                            for state in ctx.states_at_loss())


@checks_sentence("At {t} {n} stopped getting answers from a quorum")
def stopped_getting_answers(ctx, _at, node):
    """Checks that fewer than a quorum answered the node early in the outage. Does not check the stated time."""
    return lacks_replies_from_quorum(ctx, node)


@checks_sentence("At {t} {n} stopped committing", "At {t} {n} (?:began to wait for|stopped working)")
def stopped_committing(ctx, at, node):
    return not ctx.facts.find("committed", at.high + 1, ctx.noticed - 1, node=node)


@checks_sentence("At {t} {n} stopped applying entries")
def stopped_applying(ctx, at, node):
    return not ctx.facts.find("applied", at.high + 1, ctx.noticed - 1, node=node)


@checks_sentence(r"lost its quorum when {n} {w}(?:[;,.]| \()")
def follower_became_unavailable(ctx, node, how):
    if how == "exited":
        return exited(ctx, Range(0, ctx.noticed), node)
    if how in ENDINGS:
        return was_taken_down_by(ctx, node, how, ctx.begin, ctx.noticed) and any(
            node not in state.up for state in ctx.states_at_loss())
    tests = {"was cut off": lambda state: (node, ctx.lost) in state.cut,
             "stopped responding": lambda state: node in state.blocked,
             "could not write to its disk": lambda state: node in state.hung or node not in state.up}
    return any(tests[how](state) for state in ctx.states_at_loss())


@checks_sentence(r"stopped (?:committing|getting answers from a quorum) when {n} {w}(?:[;,.]| \()")
def follower_stalled_leader(ctx, node, how):
    """Checks that what `how` says happened to the follower between the start of the outage and its detection."""
    actions = {"was cut off": ("isolate",), "stopped responding": ("pause", "slow"), **{words: (ENDINGS[words],) for words in ENDINGS},
               **dict.fromkeys(["waited for its disk", "could not write to its disk"], ("disk-stall", "disk-slow", "disk-full"))}
    if how == "exited":
        return exited(ctx, Range(0, ctx.noticed), node)
    return any(took_effect(ctx, fault, node, ctx.begin, ctx.noticed)
               for fault in ctx.facts.faults_between(0, ctx.noticed, *actions[how]))


@checks_sentence("At {t} {n} was deposed")
def was_deposed(ctx, _at, node):
    """Checks that the node is the lost leader, and that some node had a higher term when the outage was noticed."""
    return node == ctx.lost and any(ctx.facts.term(peer, ctx.noticed) > ctx.term for peer in ctx.facts.names)


@checks_sentence("^{n} had raised the term to {i}")
def challenger_raised_term(ctx: Context, node: str, term: int) -> bool:
    """Checks that the node campaigned in that term before the outage ended, and that the lost leader's term was lower."""
    return term > ctx.term and bool(ctx.facts.find("campaign", 0, ctx.end, node=node, term=term, prevote=False))


@checks_sentence("{n} was deposed although it was healthy")
def could_reach_quorum(ctx, node):
    """Checks that the deposed leader could still reach a quorum of nodes whose disks did not hang."""
    return any(len(state.reachable_from(node) - state.hung) >= ctx.facts.quorum for state in ctx.states_at_loss())


@checks_sentence("At {t} {n} (?:got SIGTERM and )?(?:transferred|began to transfer) leadership to {n}",
                 "At {t} {n} (?:got SIGTERM and )?resigned, naming {n} as")
def transferred_leadership(ctx, at, node, heir):
    return ctx.facts.find("transferring", 0, at.high, node=node, to=heir, term=ctx.term)


@checks_sentence("until it aborted the transfer")
def transfer_aborted(ctx):
    return ctx.facts.find("transfer_aborted", ctx.begin, ctx.end, node=ctx.lost)


@checks_sentence("^n. had not heard from a quorum for (?:{d})?", "^n. had not received fetches from a majority for {d}")
def stepped_down_without_quorum(ctx, waited):
    """Checks that the lost leader stepped down when the outage was noticed. Unless the sentence cites the leader's own
    clock, fewer than a quorum must also have answered it in the last 95 % of the time `waited`. That time defaults to
    about an election timeout."""
    waited = waited.low if waited else ctx.facts.setting.shortest - ctx.facts.setting.tick
    answered = responding_nodes(ctx, ctx.lost, ctx.noticed - waited * 19 // 20, ctx.noticed - 1)
    return ctx.facts.find("stepped_down", ctx.noticed, ctx.noticed, node=ctx.lost) and (
        len(answered) < ctx.facts.quorum or "by its own clock" in ctx.sentences[-1])


@checks_sentence(", while disk writes on {ns} hung")
def disk_writes_hung(ctx, nodes):
    return any(nodes <= state.hung for state in ctx.states_at_loss())


@checks_sentence("still sends .*, so no follower campaigns")
def followers_still_heard_leader(ctx):
    """Checks that some node received a leader's message within the last election timeout."""
    return any(ctx.facts.received_messages(node, ctx.end - ctx.facts.setting.longest, ctx.end) for node in ctx.facts.names)


# ---- which nodes were up and connected ----

@checks_sentence(r"^A quorum needs {i} of the voters \({ns}\)")
def quorum_and_voters_match(ctx, needed, voters):
    return voters == ctx.facts.voters and needed == ctx.facts.quorum


@checks_sentence("^A quorum needs {i} of {i} voters")
def quorum_and_count_match(ctx, needed, count):
    return count == len(ctx.facts.voters) and needed == ctx.facts.quorum


@checks_sentence("[Oo]nly {ns} could respond")
def only_these_running(ctx, ran):
    """Checks that exactly the nodes `ran` were running throughout the period, and that they are fewer than a quorum."""
    return len(ran) < ctx.facts.quorum and all(state.running() == ran for state in ctx.states())


@checks_sentence("[Nn]o voter could respond")
def no_voter_running(ctx):
    return all(not state.running() & ctx.facts.voters for state in ctx.states())


@checks_sentence("[Nn]o (?:two|group of {i}) (?:working )?voters could reach each other")
def no_quorum_connected(ctx, needed):
    """Checks that the quorum size is `needed` (2 if not stated), and that no quorum was connected during the period."""
    return (needed or 2) == ctx.facts.quorum and not any(ctx.facts.has_connected_quorum(state)
                                                         for state in ctx.states())


@checks_sentence("^{ns} (?:was|were) down(?! and missed)")
def were_down(ctx, nodes):
    return nodes <= ctx.facts.voters and all(not nodes & state.up for state in ctx.states())


@checks_sentence("^{ns} (?:was|were) paused(?! until)")
def were_paused(ctx, nodes):
    paused = {node for fault in ctx.facts.faults_between(*ctx.during, "pause") for node in fault.nodes}
    return nodes <= paused & ctx.facts.voters and all(nodes <= state.blocked for state in ctx.states())


@checks_sentence("^{ns} (?:was|were) blocked by disk writes")
def were_blocked_by_disk(ctx, nodes):
    return all(nodes <= state.blocked & state.hung for state in ctx.states())


@checks_sentence("^{ns} (?:was|were) blocked by slow processing")
def were_blocked(ctx, nodes):
    """Checks that the nodes were blocked throughout the period. Does not check that slow processing was the reason."""
    return all(nodes <= state.blocked for state in ctx.states())


@checks_sentence("^{ns} (?:was|were) cut off from (?:{n}|each other)(?: because|[.])")
def were_cut_off(ctx, nodes, other):
    """Checks that throughout the period the nodes ran but could not reach `other`, or each other if it is not given."""
    others = {other} if other else nodes
    return all(node in state.running() and not state.reachable_from(node) & others - {node}
               for state in ctx.states() for node in nodes)


@checks_sentence("^{ns} (?:was|were) (?:down|paused(?! until)|blocked by|cut off).*line {i}")
def cited_fault_explains_absence(ctx, nodes, line):
    """Checks that the action on this scenario line can cause the state that the sentence names, such as "paused", and
    that the trace shows its effect on each node. Nodes that cannot dial each other send nothing that could show it."""
    action = action_on_line(ctx, line)
    kinds = {"down": TAKES_DOWN, "paused": ("pause",), "disk writes": ("disk-stall", "disk-slow"),
             "slow processing": ("slow",), "cut off": ("cut", "isolate", "partition", "hold", "flap", "block-dial", "new-address")}
    how = next(how for how in kinds if how in ctx.sentences[-1].partition(" because")[0])
    if action in ("block-dial", "new-address") and how == "cut off":
        return all(any(node in link for link in ctx.facts.links_without_connection(ctx.during.low)) for node in nodes)
    return action in kinds[how] and all(any(took_effect(ctx, fault, node, *ctx.during) for fault in faults_on_line(ctx, line))
                                        for node in nodes)


@checks_sentence("^{ns} (?:was|were) down after a panic, because committed entries were missing")
def panicked(ctx, nodes):
    return all(any("panic" in one["why"] for one in ctx.facts.find("crashed", node=node)) for node in nodes)


@checks_sentence(r"^(?:Start|Reconnect|Bring back) (?:at least \w+ of )?{ns}(?: or {n})?")
def recovery_advice_fits(ctx, nodes, other):
    """Checks advice to start, reconnect or bring back nodes. At the end of the run, no quorum may be connected, nodes
    to start must be down, and nodes to reconnect must be running. If the run ends with a working leader, its final
    state no longer shows the outage, so any advice is accepted."""
    state, verb = ctx.facts.state(ctx.facts.end), ctx.sentences[-1].split()[0]
    nodes |= {other} if other else set()
    if ctx.facts.records["serving"] and ctx.facts.records["serving"][-1]["node"]:
        return True
    return not ctx.facts.has_connected_quorum(state) and {"Start": not nodes & state.up,
                                                          "Reconnect": nodes <= state.running(),
                                                          "Bring": True}[verb]


# ---- timeouts ----

def leader_messages_since(ctx, since):
    """Returns the leader messages that the node accepted between `since` and its campaign. Older terms are skipped,
    because a resumed node may raise its term and then ignore queued messages."""
    return [one for one in ctx.facts.received_messages(ctx.node, since.high + 1, ctx.campaign["at_ns"] - 1)
            if one["term"] >= ctx.facts.term(ctx.node, one["at_ns"])]


@checks_sentence("^It last heard from {n} at {t}")
def last_heard_leader_at(ctx, leader, at):
    """Checks that the node last heard from a leader, namely `leader`, at the time `at`."""
    return any(one["from"] == leader for one in ctx.facts.received_messages(ctx.node, *at)) and not leader_messages_since(ctx, at)


@checks_sentence("^{n} had been blocked from {t} to {t}")
def was_blocked(ctx, named, begin, end):
    """Checks that `named` is the campaigning node, and was blocked from `begin` until `end`. A blocked period counts as
    ending at the campaign at the latest."""
    return any(node == named == ctx.node and begin.contains(first) and end.contains(min(last, ctx.campaign["at_ns"]))
               for node, first, last in ctx.facts.blocked_periods())


@checks_sentence("had shortened that timeout by {i} ticks")
def skipped_ticks_match(ctx, ticks):
    """Checks that the preset is an etcd one, and that `ticks` is two less than the election timeout in ticks."""
    setting = ctx.facts.setting
    return setting.raft["preset"].startswith("etcd") and ticks == setting.shortest // setting.tick - 2


@checks_sentence("^It began its campaign at {t}, and so far has votes from")
def campaign_began_then(ctx, at):
    """Checks that the paragraph's node began a campaign at the time `at`."""
    return ctx.facts.find("campaign", *at, node=ctx.label)


# ---- campaigns ----

def campaign_messages(ctx, record, kind, **fields):
    """Returns the trace events for the current campaign's messages. They are matched by term, except that a rejection
    may carry any term and a pre-vote message may carry the previous term."""
    found = ctx.facts.find(record, ctx.campaign["at_ns"], kind="pre" * ctx.campaign["prevote"] + kind, **fields)
    return [one for one in found if 0 <= ctx.campaign["term"] - one["term"] <= ctx.campaign["prevote"] or one["reject"]]


@checks_sentence(r"\d of \d+ \({ns}\)")
def got_votes(ctx, voters):
    voters -= {ctx.node}
    return voters <= {one["from"] for one in campaign_messages(ctx, "delivered", "vote_reply", node=ctx.node,
                                                               reject=False)}


def campaign_ended_ns(ctx):
    return Ballots(ctx.facts, ctx.campaign).last["at_ns"]


def vote_refusals(ctx, voter, *reasons):
    """Returns the trace events in which the voter refused the candidate for one of the reasons, during the campaign."""
    return [one for one in ctx.facts.find("refused", ctx.campaign["at_ns"], campaign_ended_ns(ctx), node=voter,
                                          candidate=ctx.node, prevote=ctx.campaign["prevote"]) if one["why"] in reasons]


@checks_sentence("^{ns} had a newer log")
def voters_had_newer_log(ctx, voters):
    return all(vote_refusals(ctx, voter, "log older") for voter in voters)


@checks_sentence(r"\(index {i}, term {i}\) than n. \(index {i}, term {i}\)")
def voter_log_is_newer(_ctx, index, term, own_index, own_term):
    return (term, index) > (own_term, own_index)


@checks_sentence(r"^{ns} had already voted for {w}\.")
def had_voted(ctx, voters, whom):
    return all(ctx.facts.find("voted", 0, campaign_ended_ns(ctx), node=voter, term=ctx.campaign["term"],
                              **{"for": voter if whom == "itself" else whom}) for voter in voters)


@checks_sentence("^{ns} (?:was|were) still following the leader(?: {n})?(?: .last heard at {t})?")
def refused_within_lease(ctx, voters, leader, at):
    """Checks that each voter refused because of a leader lease. If `at` is given, at least one of them must have heard
    from `leader` at that time."""
    heard = [one["from"] for voter in voters for one in ctx.facts.received_messages(voter, *at)] if at else [leader]
    return leader in heard and all(vote_refusals(ctx, voter, "leader lease") for voter in voters)


@checks_sentence("^{n} was still the leader")
def voter_was_leader(ctx, voter):
    """Checks that the voter refused the candidate because there was a leader, and had itself won the term that it was
    in."""
    return any(ctx.facts.find("became_leader", node=voter, term=ctx.facts.term(voter, one["at_ns"] - 1))
               for one in vote_refusals(ctx, voter, "leader lease", "knows a leader"))


@checks_sentence("^{ns} had already entered a higher term")
def voters_were_in_higher_term(ctx, voters):
    asked = ctx.campaign["term"] - ctx.campaign["prevote"]
    return all(any(ctx.facts.term(voter, one["at_ns"]) > asked
                   for one in campaign_messages(ctx, "delivered", "vote", node=voter, **{"from": ctx.node}))
               for voter in voters)


@checks_sentence("^{ns} (?:was|were) down[.]$")
def voters_were_down(ctx, voters):
    if not ctx.campaign:  # The sentence is about a lost quorum.
        return all(not voters & state.up for state in ctx.states())
    return all(voter not in ctx.facts.state(ctx.campaign["at_ns"]).up
               or campaign_messages(ctx, "lost", "vote", node=ctx.node, to=voter, reason="receiver down")
               for voter in voters)


@checks_sentence("^{ns} could not be reached because the link was down")
def link_to_voters_was_down(ctx, voters):
    return all(campaign_messages(ctx, "lost", "vote", node=ctx.node, to=voter, reason="link down") for voter in voters)


@checks_sentence("^{ns} never got the request")
def never_got_request(ctx, voters):
    sent = {one["to"]: one["message"] for one in reversed(campaign_messages(ctx, "sent", "vote", node=ctx.node))}
    return not any(ctx.facts.find("delivered", node=voter, message=sent.get(voter)) for voter in voters)


@checks_sentence("^{ns} granted the vote")
def granted_vote(ctx, voters):
    return all(campaign_messages(ctx, "sent", "vote_reply", node=voter, to=ctx.node, reject=False) for voter in voters)


@checks_sentence("^{ns} got the request too late")
def got_request_too_late(ctx, voters):
    return all(any(one["at_ns"] > campaign_ended_ns(ctx)
                   for one in campaign_messages(ctx, "delivered", "vote", node=voter, **{"from": ctx.node}))
               for voter in voters)


@checks_sentence("^{ns} rejected the request")
def rejected_request(ctx, voters):
    return all(campaign_messages(ctx, "sent", "vote_reply", node=voter, to=ctx.node, reject=True) for voter in voters)


@checks_sentence("^{ns} (?:was|were) unresponsive")
def were_unresponsive(ctx, voters):
    """Checks that all the voters were blocked at once, at some time after the campaign began."""
    return any(voters <= state.blocked for state, _ in ctx.facts.state_spans(ctx.campaign["at_ns"], NEVER))


@checks_sentence("^{ns} had not yet written the vote")
def voted_for_candidate(ctx, voters):
    """Checks only that each voter voted for the candidate in this term, not that its disk write was still pending."""
    return all(ctx.facts.find("voted", node=voter, term=ctx.campaign["term"], **{"for": ctx.node})
               for voter in voters)


@checks_sentence("^{ns} got the request but did not reply")
def did_not_reply(ctx, voters):
    """Checks that each voter received the vote request, but sent no vote reply in the campaign's term."""
    return all(campaign_messages(ctx, "delivered", "vote", node=voter, **{"from": ctx.node})
               and not ctx.facts.find("sent", kind="vote_reply", node=voter, to=ctx.node, term=ctx.campaign["term"])
               for voter in voters)


# ---- messages ----

@checks_sentence("^(?:After its pause, )?{n} (?:kept sending|sent) (?:heartbeats|fetch replies) until {t}")
def message_arrived_from_node(ctx, node, at):
    return ctx.facts.find("delivered", *at, **{"from": node})


@checks_sentence("^The .* that {n} sent to {n} at {t} was held up", "^Messages from {n} to {n} had been held up since {t}")
def delayed_message_was_sent(ctx, sender, receiver, at):
    """Checks that the sender sent a message to the receiver at the stated time, and stores the matching messages for
    the next sentence."""
    ctx.waited = ctx.facts.find("sent", *at, node=sender, to=receiver)
    return ctx.waited


@checks_sentence("^The .* never arrived")
def delayed_message_never_arrived(ctx):
    return any(not ctx.facts.find("delivered", one["at_ns"], node=one["to"], message=one["message"]) for one in ctx.waited)


STALL_REASONS = {"a TCP packet was lost": "packet lost", "acknowledgements were lost": "acknowledgement lost",
                 "got no answer": "dial lost", "of limited bandwidth": "no bandwidth",
                 "still unanswered": "earlier call unanswered", "not yet due": "back-off"}


@checks_sentence("^The .* that {n} sent to {n} at {t} was held up for {d}")
def delay_matches_stall(ctx, sender, receiver, at, waited):
    """Checks the length and reason of the delay, and the number of lost packets, against the `stalled` event."""
    reason = next(STALL_REASONS[words] for words in STALL_REASONS if words in ctx.sentences[-1])
    losses = re.search(r"packet was lost (\d+) times", ctx.sentences[-1])
    return any(at.contains(one["at_ns"] - one["waited_ns"]) and waited.contains(one["waited_ns"])
               and (not losses or int(losses[1]) == one["losses"])
               for one in ctx.facts.find("stalled", at.low, node=sender, to=receiver, why=reason))


@checks_sentence("^The .* that n. sent to n. at {t} was held up for at least {d}")
def message_was_still_undelivered(ctx, at, waited):
    return any(not ctx.facts.find("delivered", at.low, at.low + waited.low - 1, message=one["message"]) for one in ctx.waited)


@checks_sentence(r"^The .* at {t} was held up .*\({n} was down when it was sent\)")
def receiver_was_down(ctx, at, node):
    return any(node not in state.up for state, _ in ctx.facts.state_spans(*at))


@checks_sentence("^The .* that {n} sent to {n} was lost at {t}")
def message_was_lost(ctx, sender, receiver, at):
    return ctx.facts.find("lost", *at, node=sender, to=receiver)


@checks_sentence(r"^{n} (?:could not dial|lost (?:a connection|connections) to) {ns} \({w}\)")
def connections_failed(ctx, node, peers, why):
    return all(ctx.facts.find("disconnected", node=node, peer=peer, why=why) for peer in peers)


# ---- the state at one instant (`explain --at`) ----

class Instant(Context):
    """Holds the context for the output of `explain --at`, which has one paragraph per node."""

    def __init__(self, facts, at):
        super().__init__(facts, {"at_ms": at / MS, "end_ms": at / MS})
        self.during = Range(at, at)


@checks_sentence("^(?:It was|n. is) (?:a|the) (?=follower|precandidate|candidate|leader){w} in term {i}(?: and follows {n})?")
def role_and_term_match(ctx, role, term, leader):
    """Checks the node's stated role, term and leader, and makes the node the subject of the next sentences."""
    ctx.node, ctx.campaign = ctx.label, {"at_ns": ctx.end}
    roles = [(one["at_ns"], kind.partition("_")[2] or "follower")
             for kind in ("started", "became_follower", "became_precandidate", "became_candidate", "became_leader")
             for one in ctx.facts.find(kind, 0, ctx.end, node=ctx.node)]
    last = max(roles)[0]
    return ((last, role) in roles and term == ctx.facts.term(ctx.node, ctx.end)
            and (not leader or ctx.facts.find("became_leader", 0, ctx.end, node=leader, term=term)))


@checks_sentence(r"^Its log ends at index {i} \(term {i}\)", "^Its log is empty[.]")
def log_ends_at(ctx, index=0, term=0):
    starts = ctx.facts.find("started", 0, ctx.end, node=ctx.label)
    changes = ctx.facts.find("log", starts[-1]["at_ns"], ctx.end, node=ctx.label)
    if not changes and len(starts) > 1:  # The trace does not show a restarted node's log.
        raise Unknown
    return (index, term) == ((changes[-1]["last"], changes[-1]["term"]) if changes else (0, 0))


@checks_sentence("^n. has been down since {t}")
def down_since(ctx, since):
    return ctx.facts.find("crashed", *since, node=ctx.label) and ctx.label not in ctx.facts.state(ctx.end).up


@checks_sentence("^n. has been blocked since {t}")
def blocked_since(ctx, since):
    return any(node == ctx.label and since.contains(first) and last > ctx.end
               for node, first, last in ctx.facts.blocked_periods())


@checks_sentence("^n. has been (?:down|blocked) since .*line {i}")
def cited_fault_stopped_node(ctx, line):
    actions = TAKES_DOWN if "been down" in ctx.sentences[-1] else ("pause", "slow", "disk-stall", "disk-slow")
    return action_on_line(ctx, line) in actions and any(took_effect(ctx, fault, ctx.label, ctx.end, ctx.end)
                                                        for fault in faults_on_line(ctx, line))


@checks_sentence("^{n} is a working leader[.]")
def is_working_leader(ctx, node):
    return node in ctx.facts.state(ctx.end).running() and ctx.facts.find("serving", 0, ctx.end)[-1]["node"] == node


@checks_sentence("^Its election timer expires in {d}, at {t}")
def timer_expiry_matches(ctx, left, at):
    """Checks that the stated remaining time `left` agrees with the stated expiry time `at`. Does not check the real
    timer."""
    return left.low <= at.high - ctx.end and at.low - ctx.end <= left.high


@checks_sentence("^It cannot reach a quorum")
def cannot_reach_quorum(ctx):
    return len(ctx.facts.state(ctx.end).reachable_from(ctx.label)) < ctx.facts.quorum


@checks_sentence("^There is no leader")
def has_no_leader(ctx):
    def leads(node):
        won = ctx.facts.find("became_leader", 0, ctx.end, node=node)
        return won and not any(ctx.facts.find(kind, won[-1]["at_ns"], ctx.end, node=node)
                               for kind in (*STEP_DOWN_EVENTS, "crashed"))
    return not any(leads(node) for node in ctx.facts.state(ctx.end).running())


@checks_sentence("^{n} will ask for {w} at {t}, (?:in|for) term {i}")
def next_campaign_matches(ctx, node, what, at, term):
    """Checks that the next campaign after the instant is the node's, at the time `at`, in this term. `what` says
    whether it asks for "pre-votes"."""
    return ctx.facts.find("campaign", *at, node=node, term=term, prevote=what == "pre-votes") and \
        not ctx.facts.find("campaign", ctx.end, at.low - 1)


@checks_sentence(r"^It voted for {w}\.")
def voted_in_this_term(ctx, whom):
    """Checks that the node that the paragraph describes had voted for `whom`, a node or "itself", in its current
    term."""
    return ctx.facts.find("voted", 0, ctx.end, node=ctx.label, term=ctx.facts.term(ctx.label, ctx.end),
                          **{"for": ctx.label if whom == "itself" else whom})


@checks_sentence("{n} will become a working leader at {t}")
def becomes_working_leader(ctx, node, at):
    return ctx.facts.find("serving", *at, node=node)
