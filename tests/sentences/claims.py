"""Defines what the trace must show for each kind of sentence about a Raft leader to be true. check.py applies it.

A claim is a pattern and a function that gets the Page and the pattern's groups. In patterns, {n} is
a node, {ns} a list of nodes, {t} an instant, {d} a duration, {i} a number and {x} a number of times."""
import re
from dataclasses import dataclass

from draw import MS
from facts import FROM_FOLLOWER, NEVER, Unknown

CLAIMS: list = []
TAKES_DOWN = ("crash", "restart", "wipe", "stop", "disk-full", "new-address", "destroy")
NOUNS = {
    "crash": "crash", "stop": "shutdown", "restart": "restart", "wipe": "disk wipe", "destroy": "machine failure",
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
    "elect": "manual election", "reassign": "reassignment"}
# Candidate states are included, because a leader may step down and campaign in one step.
LEAVES_OFFICE = ("became_follower", "became_precandidate", "became_candidate")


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
    low = round(float(text[:-2]) * 1000) * MS
    return Range(low, low + MS - 1)


def parse_duration(text):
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


def claim(*patterns, table=CLAIMS):
    """Returns a decorator that registers a function as the check for sentences that match any of the patterns."""
    def register(holds):
        for pattern in patterns:
            readers = [GROUPS[name][1] for name in re.findall(r"{([a-z]+)}", pattern)]
            regex = re.compile(re.sub(r"{([a-z]+)}", lambda found: GROUPS[found[1]][0], pattern))
            table.append((pattern, regex, readers, holds))
        return holds
    return register


class Page:
    """Holds the context of the sentences being checked: the outage, and the node and campaign named most recently."""

    def __init__(self, facts, episode):
        self.facts = facts
        self.begin = round(episode["at_ms"] * MS)
        self.end = facts.end if episode["end_ms"] is None else round(episode["end_ms"] * MS)
        self.noticed = min((one["at_ns"] for one in facts.find("serving", self.begin, node=None)
                            if one["at_ns"] - one["ago_ns"] == self.begin), default=0)
        served = [one for one in facts.find("serving", 0, self.noticed) if one["node"]]
        served = [one for one in served if one["at_ns"] <= self.begin]
        if len(served) > 1 and served[-1]["at_ns"] == self.end:
            served.pop()
        self.lost = served[-1]["node"] if served else None
        self.term = served[-1]["term"] if served else 0
        self.node = self.campaign = self.timeout = self.waited = None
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

def fault_on_line(page, line):
    """Returns the fault on this line of the scenario file, where timeline item 0 is on line 2."""
    return page.facts.faults[line - 2]


def describes_fault(fault, words):
    """Returns whether the words describe the fault: its action, only its own nodes, and the direction of its links."""
    item = fault.item
    named = [set(re.findall(r"n\d", part)) for part in words.split(" to ")]
    if "from" in item and len(named) == 2:
        fits = all(nodes in (set(), set(item[end])) for nodes, end in zip(named, ("from", "to")))
    elif "sides" in item:
        fits = not named[0] or named[0] in map(set, item["sides"])
    else:
        fits = set().union(*named) <= (fault.nodes or set(re.findall(r"n\d", str(item))))
    return fits and words.startswith("power loss" if item.get("power") else NOUNS[item["do"]])


@claim(r"(?:likely cause was|coincided with|the time of|affected by|because of) .*\(line")
def faults_are_named(page):
    """Checks that each fault that the sentence cites by line number is described correctly."""
    named = re.findall(r"(?:(?:was|with|time of|by|and|;) the|because of(?: an?| the)?) ([^(]+) \(line (\d+)"
                       r"(?:, (?:from|at) ([\d.]+ s))?", page.sentences[-1])
    return named and all(describes_fault(fault := fault_on_line(page, int(line)), words)
                         and (not at or parse_instant(at).contains(fault.begin))
                         for words, line, at in named)


# ---- how the leader was lost ----

@claim("^{n} had been the leader since {t}")
def had_led_since(page, node, since):
    served = page.facts.find("serving", node=node, term=page.term)
    return node == page.lost and since.contains(served[0]["at_ns"])


ENDINGS = {"crashed": "crash", "lost power": "crash", "was shut down": "stop", "was restarted": "restart",
           "was wiped": "wipe", "was destroyed": "destroy", "restarted with a new address": "new-address",
           "stopped when a disk write failed": "disk-full"}


def was_taken_down_by(page, node, how, begin, end):
    """Returns whether the action that `how` describes hit the node between `begin` and `end`."""
    return any(node in fault.nodes and fault.item.get("power", False) == (how == "lost power")
               for fault in page.facts.faults_between(begin, end, ENDINGS[how]))


@claim(rf"[Aa]t {{t}}:? {{n}} (?=(?:{'|'.join(ENDINGS)})(?:[;,.]| \()){{w}}(?:[;,.]| \()")
def went_down(page, at, node, how):
    return page.facts.find("crashed", *at, node=node) and was_taken_down_by(page, node, how, *at)


@claim("[Aa]t {t}:? {n} exited")
def exited(page, at, node):
    """Checks that the node exited by itself, in a panic or after its removal."""
    return any("panic" in one["why"] or "remov" in one["why"] for one in page.facts.find("crashed", *at, node=node))


@claim("[Aa]t {t}:? {n} was removed by an operator")
def was_removed(page, at, node):
    return any(node in fault.nodes for fault in page.facts.faults_between(0, at.high, "remove-node", "replace-node"))


@claim("^A quorum is {i} of the {i} voters")
def quorum_is_majority(_page, quorum, voters):
    return quorum == voters // 2 + 1


@claim("[Tt]he election at startup took {d}")
def startup_time_matches(page, length):
    first = next(one for one in page.facts.find("serving") if one["node"])
    return length.contains(first["at_ns"] - first["ago_ns"])


@claim("^The cluster started without a leader")
def started_without_leader(page):
    return page.begin == 0


@claim("[Aa]t {t}:? {n} was shut down and ")
def got_sigterm(page, at, node):
    return was_taken_down_by(page, node, "was shut down", *at)


@claim("^The disks of {ns} were wiped")
def were_wiped(page, nodes):
    return all(was_taken_down_by(page, node, "was wiped", page.begin, page.end) for node in nodes)


@claim("^{n} stopped being a voter at {t}, when an operator (?:removed it|made it a learner) .line {i}")
def stopped_being_voter(page, node, since, line):
    fault = fault_on_line(page, line)
    return node in fault.nodes and fault.begin <= since.high and fault.item["do"].endswith("-node")


@claim("^Client 1 completed no commands between {t} and {t}")
def client_waited(page, begin, end):
    """Checks that no command succeeded between `begin` and `end`. Success means a commit, or a reply in scenarios
    whose state machines stall."""
    if page.facts.find("called"):
        answers = page.facts.find("answered", begin.high + 1, end.low - 1)
        return page.facts.find("called", *begin) and not any(one["outcome"] == "ok" for one in answers)
    committed = max((one["index"] for one in page.facts.find("committed", 0, begin.high)), default=0)
    later = max((one["index"] for one in page.facts.find("committed", 0, end.low - 1)), default=0)
    elections = len(page.facts.find("became_leader", 0, end.low))
    changes = sum(fault.item["do"] in ("propose", "add-node", "remove-node", "replace-node")
                  for fault in page.facts.faults.values())
    if changes or "topics" in page.facts.scenario or page.facts.setting.raft["preset"].startswith("kraft"):
        raise Unknown
    return page.facts.find("proposed", *begin) and later - committed <= elections


@claim("^Partition leaders are elected .* no controller after {t}")
def had_no_controller_since(page, since):
    return not any(one["node"] for one in page.facts.find("serving", since.high + 1))


@claim("[Aa]t {t}:? {n} was paused")
def was_paused(page, at, node):
    return any(node in fault.nodes and at.contains(fault.begin) for fault in page.facts.faults_between(*at, "pause"))


@claim("[Aa]t {t}:? {n} was blocked by slow processing")
def was_slow(page, at, node):
    return (any(node in fault.nodes for fault in page.facts.faults_between(at.low - 5000 * MS, at.high, "slow"))
            and (node in page.states_at_loss()[-1].blocked or is_silent(page, node)))


def is_silent(page, node):
    """Returns whether the node sent nothing for half an election timeout before the outage was noticed."""
    return not page.facts.find("sent", page.noticed - page.facts.setting.shortest // 2, page.noticed - 1, node=node)


@claim("[Aa]t {t}:? {n} was cut off")
def was_cut_off(page, at, node):
    return any(state.cut and len(state.reachable_from(node)) < page.facts.quorum
               for state, _ in page.facts.state_spans(*at))


@claim("a disk write on {n} took {d}")
def write_duration_matches(page, node, took):
    ends = [one["at_ns"] for one in page.facts.find("durable", page.begin, node=node)]
    begins = [one["at_ns"] for kind in ("write", "durable") for one in page.facts.find(kind, 0, page.noticed, node=node)]
    return took.high > page.facts.setting.shortest // 4 and any(took.contains(end - begin) for end in ends
                                                                for begin in begins)


@claim("a disk write on {n} hung for at least {d}")
def write_hung_until_end(page, node, hung):
    return not page.facts.find("durable", page.facts.end - hung.low + 1, node=node)


@claim("[Aa]t {t}:? disk writes on {ns} hung")
def writes_hung(page, _at, nodes):
    return any(nodes <= state.hung for state in page.states_at_loss())


def responding_nodes(page, node, begin, end):
    return {one["from"] for one in page.facts.received_messages(node, begin, end, FROM_FOLLOWER)} | {node}


def early_outage_period(page):
    """Returns a period early in the outage, after the replies that were in flight at its start have arrived."""
    end = min(page.noticed - 1, page.begin + page.facts.setting.shortest)
    return (page.begin + 3 * end) // 4, end


def lacks_replies_from_quorum(page, node):
    return page.noticed > page.begin and len(responding_nodes(page, node,
                                                              *early_outage_period(page))) < page.facts.quorum


@claim("[Aa]t {t}:? {n} stepped down")
def stepped_down(page, at, node):
    left = "partition_left" if "orders/0" in page.paragraph else "stepped_down"
    return page.facts.find("stepped_down", *at, node=node) or page.facts.find(left, *at, node=node)


@claim("[Aa]t {t}:? {n} lost its quorum")
def lost_quorum(page, _at, node):
    return lacks_replies_from_quorum(page, node) or any(len(state.reachable_from(node) - state.hung) < page.facts.quorum
                                            for state in page.states_at_loss())


@claim("[Aa]t {t}:? {n} stopped getting answers from a quorum")
def stopped_getting_answers(page, _at, node):
    return lacks_replies_from_quorum(page, node)


@claim("[Aa]t {t}:? {n} stopped committing", "[Aa]t {t}:? {n} (?:began to wait for|stopped working)")
def stopped_committing(page, at, node):
    return not page.facts.find("committed", at.high + 1, page.noticed - 1, node=node)


@claim("[Aa]t {t}:? {n} stopped applying entries")
def stopped_applying(page, at, node):
    return not page.facts.find("applied", at.high + 1, page.noticed - 1, node=node)


@claim(r"lost its quorum when {n} {w}(?:[;,.]| \()")
def follower_became_unavailable(page, node, how):
    if how == "exited":
        return exited(page, Range(0, page.noticed), node)
    if how in ENDINGS:
        return was_taken_down_by(page, node, how, page.begin, page.noticed) and any(
            node not in state.up for state in page.states_at_loss())
    tests = {"was cut off": lambda state: (node, page.lost) in state.cut,
             "stopped responding": lambda state: node in state.blocked,
             "could not write to its disk": lambda state: node in state.hung or node not in state.up}
    return any(tests[how](state) for state in page.states_at_loss())


@claim("stopped (?:committing|getting answers from a quorum) when {n} ")
def follower_was_hit(page, node):
    return any(node in fault.nodes and fault.begin <= page.noticed for fault in page.facts.faults.values())


@claim("[Aa]t {t}:? {n} was deposed")
def was_deposed(page, _at, node):
    return node == page.lost and any(page.facts.term(peer, page.noticed) > page.term for peer in page.facts.names)


@claim("{n} was deposed although it was healthy")
def was_healthy(page, node):
    return any(len(state.reachable_from(node) - state.hung) >= page.facts.quorum for state in page.states_at_loss())


@claim("[Aa]t {t}:? {n} (?:was shut down and )?(?:transferred|began to transfer) leadership to {n}",
       "[Aa]t {t}:? {n} (?:was shut down and )?resigned, naming {n} as")
def transferred_leadership(page, at, node, heir):
    return page.facts.find("transferring", 0, at.high, node=node, to=heir, term=page.term)


@claim("until it aborted the transfer")
def transfer_aborted(page):
    return page.facts.find("transfer_aborted", page.begin, page.end, node=page.lost)


@claim("^{n} could not take over")
def successor_failed(page, heir):
    return not page.facts.find("became_leader", page.begin, page.end, node=heir)


@claim("^{i} commands? (?:was|were) dropped")
def dropped_count_matches(page, count):
    return count == len(page.facts.find("proposal_dropped", page.begin, page.end))


@claim("^n. had not heard from a quorum for (?:{d})?", "^n. had not received fetches from a majority for {d}")
def stepped_down_without_quorum(page, waited):
    waited = waited.low if waited else page.facts.setting.shortest - page.facts.setting.tick
    answered = responding_nodes(page, page.lost, page.noticed - waited * 19 // 20, page.noticed - 1)
    return page.facts.find("stepped_down", page.noticed, page.noticed, node=page.lost) and (
        len(answered) < page.facts.quorum or "by its own clock" in page.sentences[-1])


@claim("^The likely cause was .*line {i}", r"^At .* \(line {i}\)\.$")
def cited_fault_fits(page, line):
    """Checks that the cited fault fits the named node and began in time. A disk fault may begin up to 10 ms into the
    outage, before a normal write would have finished."""
    fault, sentence = fault_on_line(page, line), page.sentences[-1]
    return (sentence.startswith("The") or any(node in sentence for node in fault.nodes or [fault.item["to"]])) and (
        not page.paragraph.count("had been the leader since") or
        fault.begin <= (page.begin + 10 * MS if "a disk write on" in page.paragraph else page.noticed))


@claim("^n. saw the higher term {i}")
def received_higher_term(page, term):
    return term > page.term and page.facts.find("delivered", page.begin, page.noticed, node=page.lost, term=term)


@claim("no longer accepted the leader of term {i}")
def is_lost_leaders_term(page, term):
    return term == page.term


@claim("^{n} had asked {n} for a vote in term {i} at {t}")
def had_requested_vote(page, node, voter, term, at):
    return at.low <= page.noticed and page.facts.find("sent", at.low, node=node, to=voter, kind="vote", term=term)


@claim("{n} had started term {i} at {t}", "^{n} started term {i} at {t}")
def began_term(page, node, term, at):
    found = page.select_campaign(node, at, term=term, prevote=False)
    if found and found[0]["why"] == "prevote won":
        page.campaign = page.facts.find("campaign", 0, at.high, node=node, prevote=True)[-1]
    return found and at.low <= page.noticed


@claim("^n. still acted as leader, but could not")
def leader_lacked_quorum(page):
    return any(len(state.reachable_from(page.lost)) < page.facts.quorum for state in page.states_at_loss())


@claim("kept sending .*, so no follower campaigned", "still sends .*, so no follower campaigns")
def followers_still_heard_leader(page):
    if page.begin == page.end:  # This page describes a single instant (--at).
        return any(page.facts.received_messages(node, page.end - page.facts.setting.longest, page.end)
                   for node in page.facts.names)
    middle = (page.begin + page.end) // 2
    return not page.facts.find("campaign", page.begin + 1, page.end - 1) and any(
        page.facts.received_messages(node, middle, page.end - 1) for node in page.facts.names)


# ---- which nodes were up and connected ----

@claim("^From {t} to {t}, {n} applied no entries while it was the leader or had a client waiting")
def applied_nothing(page, begin, end, node):
    facts = page.facts
    leaders = [one["node"] for one in facts.find("serving", 0, begin.high)]
    needed = node in leaders[-1:] or facts.find("proposed", *begin, node=node)
    return needed and not facts.find("applied", begin.high + 1, end.low - 1, node=node)


@claim(r"^From {t} to {t}(?!, n\d applied no entries)")
def period_within_outage(page, begin, end):
    page.during = Range(begin.high, end.low)
    return page.begin <= begin.high and end.low <= page.end


@claim("^There was no quorum from {t} (?:on|to {t})")
def had_no_quorum_throughout(page, begin, end):
    end = max(end.low if end else page.facts.end, begin.high)
    return page.facts.time_without_quorum(begin.high, end, hindsight=False) == end - begin.high


@claim("^The quorum was lost more than once")
def quorum_lost_repeatedly(page):
    connected = [page.facts.has_connected_quorum(state) for state, _ in page.facts.state_spans(page.begin, page.end)]
    return sum(before and not after for before, after in zip([True] + connected, connected)) > 1


@claim("^From {t} on")
def period_lasts_to_end(page, begin):
    page.during = Range(begin.high, page.facts.end)
    return page.begin <= begin.high and page.end == page.facts.end


@claim(r"^A quorum needs {i} of the voters \({ns}\)")
def quorum_and_voters_match(page, needed, voters):
    return voters == page.facts.voters and needed == page.facts.quorum


@claim("[Oo]nly {ns} could respond")
def only_these_running(page, ran):
    return len(ran) < page.facts.quorum and all(state.running() == ran for state in page.states())


@claim("[Nn]o voter could respond")
def no_voter_running(page):
    return all(not state.running() & page.facts.voters for state in page.states())


@claim("[Nn]o (?:two|group of {i}) voters could reach each other")
def no_quorum_connected(page, needed):
    return (needed or 2) == page.facts.quorum and not any(page.facts.has_connected_quorum(state)
                                                          for state in page.states())


@claim("^{ns} (?:was|were) down(?! and missed)")
def were_down(page, nodes):
    return nodes <= page.facts.voters and all(not nodes & state.up for state in page.states())


@claim("^{ns} (?:was|were) paused")
def were_paused(page, nodes):
    paused = {node for fault in page.facts.faults_between(*page.during, "pause") for node in fault.nodes}
    return nodes <= paused & page.facts.voters and all(nodes <= state.blocked for state in page.states())


@claim("^{ns} (?:was|were) blocked by disk writes")
def were_blocked_by_disk(page, nodes):
    return all(nodes <= state.blocked & state.hung for state in page.states())


@claim("^{ns} (?:was|were) blocked by slow processing")
def were_slow(page, nodes):
    return all(nodes <= state.blocked for state in page.states())


@claim("^{ns} (?:was|were) cut off from (?:{n}|each other)(?: because|[.])")
def were_cut_off(page, nodes, other):
    others = {other} if other else nodes
    return all(node in state.running() and not state.reachable_from(node) & others - {node}
               for state in page.states() for node in nodes)


@claim("^{ns} (?:was|were) (?:down|paused|blocked by|cut off).*line {i}")
def cited_fault_explains_absence(page, nodes, line):
    action = fault_on_line(page, line).item["do"]
    kinds = {"down": TAKES_DOWN, "paused": ("pause",), "disk writes": ("disk-stall", "disk-slow"),
             "slow processing": ("slow",), "cut off": ("cut", "isolate", "partition", "hold", "flap")}
    how = next(how for how in kinds if how in page.sentences[-1].partition(" because")[0])
    return action in kinds[how] and all(
        any(node in fault.nodes or any(node in link for link in fault.links)
            for fault in page.facts.faults_between(0, page.during.high, action)) for node in nodes)


@claim("^{ns} (?:was|were) down after a panic, because committed entries were missing")
def panicked(page, nodes):
    return all(any("panic" in one["why"] for one in page.facts.find("crashed", node=node)) for node in nodes)


@claim("^(?:Start|Reconnect|Bring back) (?:at least . of )?{ns}(?: or {n})?")
def recovery_advice_fits(page, nodes, other):
    """Checks advice to bring nodes back against the state at the run's end. It passes if the run ends with a leader."""
    state, verb = page.facts.state(page.facts.end), page.sentences[-1].split()[0]
    nodes |= {other} if other else set()
    if page.facts.records["serving"] and page.facts.records["serving"][-1]["node"]:
        return True
    return not page.facts.has_connected_quorum(state) and {"Start": not nodes & state.up,
                                                           "Reconnect": nodes <= state.running(),
                                                           "Bring": True}[verb]


# ---- timeouts ----

@claim("^{n} reached its (?:election|fetch) timeout at {t}")
def timed_out(page, node, at):
    page.timeout = None
    return page.select_campaign(node, at, why="timeout")


@claim("^The scenario forced {n} to campaign at {t}")
def was_forced_to_campaign(page, node, at):
    return page.select_campaign(node, at, why="forced")


@claim("^{n} campaigned at {t} because the leader (?:had announced|was transferring)")
def campaigned_after_transfer(page, node, at):
    return page.select_campaign(node, at, why="transfer")


@claim(r"^That timeout was {d} \(randomized between {d} and {d}\)")
def randomized_timeout_matches(page, timeout, low, high):
    setting = page.facts.setting
    page.timeout = Range(timeout.low - setting.tick, timeout.high + setting.tick)
    return (low.low <= timeout.high and timeout.low <= high.high and high.contains(setting.longest)
            and (not setting.tick or low.contains(setting.shortest)))


def timeout_was_set(page):
    return any(page.node in fault.nodes for fault in page.facts.faults_between(0, page.campaign["at_ns"], "set-timeout"))


@claim("^That timeout was {d}[.]", "after a fetch timeout of {d}")
def fixed_timeout_matches(page, timeout):
    if "fetch timeout" not in page.paragraph:
        raise Unknown
    page.timeout = timeout
    return timeout.contains(page.facts.setting.shortest) or timeout_was_set(page)


@claim("after a timeout of {d}")
def timeout_in_range(page, timeout):
    """Checks that the timeout is within range. KRaft's election timeout can be as short as half its fetch timeout."""
    setting = page.facts.setting
    least = setting.shortest // (2 if setting.raft["preset"].startswith("kraft") else 1)
    return (least <= timeout.high and timeout.low <= setting.longest) or timeout_was_set(page)


def campaign_matches_timeout(page, since):
    """Returns whether the campaign began one stated timeout after `since`, or the paragraph explains why not."""
    if not page.timeout or any(words in page.paragraph for words in
                               ("had been blocked", "shortened that timeout", "clock was wrong", "fires periodically")):
        return True
    slack = page.timeout.high // 20 + MS
    return page.timeout.low - slack <= page.campaign["at_ns"] - since.low <= page.timeout.high + slack


def leader_messages_since(page, since):
    """Returns the leader messages that the node accepted between `since` and its campaign. Older terms are skipped,
    because a resumed node may raise its term and then ignore queued messages."""
    return [one for one in page.facts.received_messages(page.node, since.high + 1, page.campaign["at_ns"] - 1)
            if one["term"] >= page.facts.term(page.node, one["at_ns"])]


@claim("^(?:It|n. had) last heard from {n} at {t}")
def last_heard_leader_at(page, leader, at):
    return (any(one["from"] == leader for one in page.facts.received_messages(page.node, *at))
            and not leader_messages_since(page, at) and campaign_matches_timeout(page, at))


@claim("^n. had fetched nothing from {n} since {t}")
def fetched_nothing(page, _leader, at):
    return not leader_messages_since(page, at) and campaign_matches_timeout(page, at)


@claim("^n. had not heard from a leader since it started at {t}")
def timer_began_at_start(page, at):
    return page.facts.find("started", *at, node=page.node) and not leader_messages_since(page, at) and campaign_matches_timeout(page, at)


@claim("^n. had voted for {n} at {t}")
def timer_began_at_vote(page, candidate, at):
    return (page.facts.find("voted", *at, node=page.node, **{"for": candidate})
            and not leader_messages_since(page, at) and campaign_matches_timeout(page, at))


@claim("^n. had entered a new term at {t}")
def timer_began_at_new_term(page, at):
    return page.facts.find("term", *at, node=page.node) and not leader_messages_since(page, at) and campaign_matches_timeout(page, at)


@claim("^n. had stepped down as leader at {t}")
def timer_began_at_step_down(page, at):
    return any(page.facts.find(kind, *at, node=page.node, was="leader") for kind in LEAVES_OFFICE) \
        and campaign_matches_timeout(page, at)


@claim("^n. had started its previous campaign at {t}")
def timer_began_at_last_campaign(page, at):
    return page.facts.find("campaign", *at, node=page.node) and campaign_matches_timeout(page, at)


@claim("^{n} had been blocked from {t} to {t}")
def was_blocked(page, named, begin, end):
    return any(node == named == page.node and begin.contains(first) and end.contains(min(last, page.campaign["at_ns"]))
               for node, first, last in page.facts.blocked_periods())


@claim("had shortened that timeout by {i} ticks")
def skipped_ticks_match(page, ticks):
    setting = page.facts.setting
    return setting.raft["preset"].startswith("etcd") and ticks == setting.shortest // setting.tick - 2


@claim("^n.'s clock was wrong")
def clock_changed(page):
    return any(page.node in fault.nodes
               for fault in page.facts.faults_between(0, page.campaign["at_ns"], "clock-jump", "clock-drift"))


@claim("^Traffic between {n} and {n} was affected by .*line {i}")
def fault_affected_link(page, node, leader, line):
    fault = fault_on_line(page, line)
    return node == page.node and fault.begin <= page.campaign["at_ns"] and {(node, leader), (leader, node)} & fault.links


@claim("^The campaign began {d} after the leader was lost")
def campaign_delay_matches(page, after):
    return after.contains(page.campaign["at_ns"] - page.begin)


@claim("^n. (?:won the pre-vote and )?started a new term")
def campaign_deposed_leader(page):
    """Checks that the campaign started a new term, and that this term deposed a leader that still had a quorum."""
    begun = page.facts.find("campaign", page.campaign["at_ns"], page.noticed, node=page.node, prevote=False)
    state = page.facts.state(page.noticed)
    return (begun and begun[0]["term"] == page.campaign["term"] and begun[-1]["term"] > page.term
            and len(state.reachable_from(page.lost)) >= page.facts.quorum)


@claim("^That campaign was under way when")
def campaign_was_under_way(page):
    return page.campaign["at_ns"] <= page.begin and not page.facts.find(
        "became_follower", page.campaign["at_ns"] + 1, page.begin - 1, node=page.node)


@claim("^{n} started term .*, after campaigning since {t}")
def campaigned_since(page, node, since):
    return page.select_campaign(node, since)


@claim(r"^No node campaigned\.")
def none_campaigned(page):
    return not page.facts.find("campaign", page.begin + 1, page.end - 1)


# ---- campaigns ----

def campaign_messages(page, record, kind, **fields):
    """Returns the trace events for the current campaign's messages. They are matched by term, except that a rejection
    may carry any term and a pre-vote message may carry the previous term."""
    found = page.facts.find(record, page.campaign["at_ns"], kind="pre" * page.campaign["prevote"] + kind, **fields)
    return [one for one in found if 0 <= page.campaign["term"] - one["term"] <= page.campaign["prevote"] or one["reject"]]


@claim("^At {t}(?:, [^,]*,)? {n} asked for {w}[ .]")
def requested_votes(page, at, node, what):
    return page.select_campaign(node, at, prevote=what == "pre-votes", term=int(page.label.split()[1]))


@claim(r" and got only {i} of {i} \((?:{ns}|its own)\)")
def got_too_few_votes(page, got, size, voters):
    return len(voters or {page.node}) == got < size // 2 + 1 == page.facts.quorum and " became " not in page.paragraph


@claim(r" and won with {i} of {i} \({ns}\)")
def got_enough_votes(page, got, size, voters):
    return len(voters) == got >= page.facts.quorum == size // 2 + 1 and " became " in page.paragraph


@claim(r"^Of the \d+ vote requests, ", r"^Another (?:\d+ )?requests? ")
def answers_add_up(page):
    count, answers = re.findall(r"Of the (\d+) vote requests, ([^.]+(?:\. Another [^.]+)*)", page.paragraph)[0]
    return int(count) == sum(map(int, re.findall(r"\d+", answers))) + answers.count("Another request")


@claim(r"(?:\d of \d+|votes?) \({ns}\)")
def got_votes(page, voters):
    voters -= {page.node}
    return voters <= {one["from"] for one in campaign_messages(page, "delivered", "vote_reply", node=page.node,
                                                               reject=False)}


@claim("^{n} became leader at {t}")
def becomes_leader(page, node, at):
    return node == page.node and page.facts.find("became_leader", *at, node=page.node, term=page.campaign["term"])


@claim("^As a result, {n} and {n} timed out")
def timed_out_together(page, one, other):
    return all(page.facts.find("campaign", 0, page.end, node=node) for node in (one, other))


@claim("^n. became a candidate")
def becomes_candidate(page):
    return page.facts.find("campaign", page.campaign["at_ns"], node=page.node, why="prevote won",
                           term=page.campaign["term"])


def vote_refusals(page, voter, *reasons):
    return [one for one in page.facts.find("refused", page.campaign["at_ns"], node=voter, candidate=page.node,
                                           prevote=page.campaign["prevote"]) if one["why"] in reasons]


@claim("^{ns} had a newer log")
def voters_had_newer_log(page, voters):
    return all(vote_refusals(page, voter, "log older") for voter in voters)


@claim(r"\(index {i}, term {i}\) than n. \(index {i}, term {i}\)")
def voter_log_is_newer(_page, index, term, own_index, own_term):
    return (term, index) > (own_term, own_index)


@claim(r"^{ns} had already voted for {w}\.")
def had_voted(page, voters, whom):
    return all(page.facts.find("voted", node=voter, term=page.campaign["term"],
                               **{"for": voter if whom == "itself" else whom}) for voter in voters)


@claim("^{ns} had recently heard from the leader(?: {n})?(?: .at {t})?")
def refused_within_lease(page, voters, leader, at):
    heard = [one["from"] for voter in voters for one in page.facts.received_messages(voter, *at)] if at else [leader]
    return leader in heard and all(vote_refusals(page, voter, "leader lease") for voter in voters)


@claim("^{n} was still the leader")
def voter_was_leader(page, voter):
    return any(page.facts.find("became_leader", node=voter, term=page.facts.term(voter, one["at_ns"] - 1))
               for one in vote_refusals(page, voter, "leader lease", "follows a leader"))


@claim("^{ns} had already entered a higher term")
def voters_were_in_higher_term(page, voters):
    asked = page.campaign["term"] - page.campaign["prevote"]
    return all(any(page.facts.term(voter, one["at_ns"]) > asked
                   for one in campaign_messages(page, "delivered", "vote", node=voter, **{"from": page.node}))
               for voter in voters)


@claim("^{ns} (?:was|were) down and missed the request")
def voters_were_down(page, voters):
    return all(campaign_messages(page, "lost", "vote", node=page.node, to=voter, reason="receiver down")
               for voter in voters)


@claim("^{ns} could not be reached because the link was down")
def link_to_voters_was_down(page, voters):
    return all(campaign_messages(page, "lost", "vote", node=page.node, to=voter, reason="link down") for voter in voters)


@claim("^{ns} never got the request")
def never_got_request(page, voters):
    sent = {one["to"]: one["message"] for one in reversed(campaign_messages(page, "sent", "vote", node=page.node))}
    return not any(page.facts.find("delivered", node=voter, message=sent.get(voter)) for voter in voters)


@claim("^{ns} granted the vote")
def granted_vote(page, voters):
    return all(campaign_messages(page, "sent", "vote_reply", node=voter, to=page.node, reject=False) for voter in voters)


@claim("^{ns} got the request too late")
def got_request_too_late(page, voters):
    return all(vote_refusals(page, voter, "term older") for voter in voters)


@claim("^{ns} rejected the request")
def rejected_request(page, voters):
    return all(campaign_messages(page, "sent", "vote_reply", node=voter, to=page.node, reject=True) for voter in voters)


@claim("^{ns} (?:was|were) unresponsive")
def were_unresponsive(page, voters):
    return any(voters <= state.blocked for state, _ in page.facts.state_spans(page.campaign["at_ns"], NEVER))


@claim("^{ns} had not yet written the vote")
def vote_not_yet_written(page, voters):
    return all(page.facts.find("voted", node=voter, term=page.campaign["term"], **{"for": page.node})
               for voter in voters)


@claim("^{ns} got the request but did not reply")
def did_not_reply(page, voters):
    return all(campaign_messages(page, "delivered", "vote", node=voter, **{"from": page.node})
               and not page.facts.find("sent", kind="vote_reply", node=voter, to=page.node, term=page.campaign["term"])
               for voter in voters)


@claim("^The campaign failed at {t}")
def campaign_failed(page, at):
    return not page.facts.find("became_leader", page.campaign["at_ns"], at.low - 1, node=page.node)


@claim("campaign failed at .* because another node had won that term")
def another_node_won(page):
    return any(one["node"] != page.node for one in page.facts.find("became_leader", term=page.campaign["term"]))


@claim("campaign failed at .* because the vote was split")
def vote_was_split(page):
    candidates = page.facts.find("campaign", term=page.campaign["term"], prevote=False)
    return len(candidates) > 1 and not page.facts.find("became_leader", term=page.campaign["term"])


@claim("campaign failed at {t} because the candidate (?=went|was){w}[.]")
def candidate_stopped(page, at, how):
    stopped = {"went down": lambda state: page.node not in state.up,
               "was paused": lambda state: page.node in state.blocked,
               "was blocked": lambda state: page.node in state.blocked,
               "was blocked by its disk": lambda state: page.node in state.blocked & state.hung}[how]
    return any(stopped(state) for state, _ in page.facts.state_spans(page.campaign["at_ns"], at.high))


@claim("campaign failed at {t} because a newer term had already begun")
def newer_term_had_begun(page, at):
    asked = page.campaign["term"] - page.campaign["prevote"]
    return any(page.facts.term(node, at.high) > asked for node in page.facts.names)


@claim("up to term {i}", r"without success, .* in terms? (?:\d+ to )?{i}\.")
def term_was_reached(page, term):
    return page.facts.find("campaign", term=term, prevote=False)


@claim("{n} had campaigned {x} without success, (?:starting )?at {t}")
def campaigned_before(page, node, count, since):
    return page.select_campaign(node, since) and count <= len(page.facts.find("campaign", since.low, page.begin,
                                                                              node=node))


@claim("each time in a higher term")
def campaigns_raised_term(page):
    return not page.campaign["prevote"]


@claim("^{n} (?:campaigned|asked for pre-votes) {x} without success, (?:at|from) {t}")
def campaigned_without_success(page, node, count, since):
    return page.facts.find("campaign", *since, node=node) and count <= len(page.facts.find("campaign", since.low, node=node))


@claim("^{n} campaigned {x} without success and never got more than {i} of {i} votes")
def never_got_majority(page, node, count, most, size):
    return most <= size // 2 and count <= len(page.facts.find("campaign", node=node))


# ---- the end, and where the time went ----

@claim("^{n} was elected in term {i} at {t}")
def was_elected(page, node, term, at):
    return page.facts.find("became_leader", *at, node=node, term=term)


def election_and_first_commit_times(page):
    won = [one for one in page.facts.find("became_leader", 0, page.end)
           if page.facts.find("serving", page.end, page.end, node=one["node"], term=one["term"])][-1]
    return won["at_ns"], next(one["at_ns"] for one in page.facts.find("committed", won["at_ns"], node=won["node"])
                              if one["index"] >= won["index"])


@claim("committed its first entry at {t}")
def first_commit_time_matches(page, at):
    return at.contains(election_and_first_commit_times(page)[1])


@claim("^The new leader needed {d} to commit", r"\+ {d} until the first commit")
def commit_duration_matches(page, took):
    elected, committed = election_and_first_commit_times(page)
    return took.contains(committed - max(elected, page.begin))


@claim("{n} resumed as leader")
def resumed_as_leader(page, node):
    return page.facts.find("serving", page.end, page.end, node=node, term=page.term) and node == page.lost


@claim("^{n} (?:took over|became leader again) {d} later")
def took_over(page, node, later):
    return later.contains(page.end - page.begin) and page.facts.find("serving", page.end, page.end, node=node)


@claim("^{n} became leader {d} after the start and stayed leader (?:to the end|until the run was cut off)")
def stayed_leader(page, node, _after):
    return {one["node"] for one in page.facts.find("became_leader", page.end + 1)} <= set() and \
        page.facts.find("serving", node=node)


@claim("never had a working (?:leader|controller) again", "^The run ended at", "^The cluster never had a working leader")
def no_leader_since(page):
    return not [one for one in page.facts.find("serving", page.noticed + 1) if one["node"]] or \
        not page.facts.records["serving"][-1]["node"]


@claim(r"^Total {d} = {w}\.$")
def parts_add_up(page, whole, parts):
    terms = [parse_duration(" ".join(part.split()[:2])) for part in parts.split(" + ")]
    return whole.contains(page.end - page.begin) and \
        sum(term.low for term in terms) <= whole.high and whole.low <= sum(term.high for term in terms)


@claim(r"{d} for voting \(including {d}")
def part_within_whole(_page, whole, part):
    return part.low <= whole.high


@claim("^Failure detection took {d}", "^The election ended {d} after", "had no quorum for {d}", "leader needed {d}")
def fits_within_outage(page, part):
    return part.low <= page.end - page.begin


@claim(r"^The cluster had no quorum for {d}", r"= {d} without a quorum")
def time_without_quorum(page, part):
    """Checks the stated time without a quorum, whether or not slow disk writes count from their start."""
    elected = election_and_first_commit_times(page)[0]
    return (page.facts.time_without_quorum(page.begin, elected, hindsight=False) <= part.high
            and part.low <= page.facts.time_without_quorum(page.begin, elected, hindsight=True))


@claim("^Failure detection took {d} because of the (?:election|fetch) timeout[.]")
def detection_fits_timeout(page, took):
    return took.low <= page.facts.setting.longest + page.facts.setting.tick


@claim("^Failure detection took .* because {n}'s .* timeout did not start until {t}")
def timeout_began_late(page, node, at):
    return page.facts.find("campaign", at.low, at.high + page.facts.setting.longest * 21 // 20, node=node)


@claim(r"^Total [\d.]+ m?s = {d} until the first campaign \+")
def time_to_first_campaign_matches(page, took):
    begun = [one["at_ns"] - page.begin for one in page.facts.find("campaign", page.begin + 1, page.end)]
    return took.low <= 0 or (begun and took.contains(begun[0]))


@claim("^Failure detection took .* because (?:heartbeats|fetch replies) from {n} kept arriving until {t}")
def message_arrived_from_node(page, node, at):
    return page.facts.find("delivered", *at, **{"from": node})


@claim("^One election failed", "^{i} elections failed")
def enough_terms_failed(page, count=1):
    begun = {one["term"] for one in page.facts.find("campaign", 0, page.end, prevote=False) if one["term"] > page.term}
    return count <= len(begun - {one["term"] for one in page.facts.records["became_leader"]})


@claim("^The .* that {n} sent to {n} at {t} was held up", "^Messages from {n} to {n} had been held up since {t}")
def delayed_message_was_sent(page, sender, receiver, at):
    """Checks that the delayed message was sent. Only a message sent during a campaign can explain that campaign, unless
    the sentence says that the stall began earlier."""
    if page.label.startswith(("term ", "pre ")) and page.sentences[-1].startswith("The") and at.high < page.campaign["at_ns"]:
        return False
    page.waited = page.facts.find("sent", *at, node=sender, to=receiver)
    return page.waited


@claim("^The .* never arrived")
def never_arrived(page):
    return any(not page.facts.find("delivered", one["at_ns"], node=one["to"], message=one["message"]) for one in page.waited)


# ---- the state at one instant (`explain --at`) ----

class Instant(Page):
    """Holds the context for the output of `explain --at`, which has one paragraph per node."""

    def __init__(self, facts, at):
        super().__init__(facts, {"at_ms": at / MS, "end_ms": at / MS})
        self.during = Range(at, at)


@claim("^(?:It was|n. is) (?:a|the) (?=follower|precandidate|candidate|leader){w} in term {i}(?: and follows {n})?")
def role_and_term_match(page, role, term, leader):
    page.node, page.campaign = page.label, {"at_ns": page.end}
    roles = [(one["at_ns"], kind.partition("_")[2] or "follower")
             for kind in ("started", "became_follower", "became_precandidate", "became_candidate", "became_leader")
             for one in page.facts.find(kind, 0, page.end, node=page.node)]
    last = max(roles)[0]
    return ((last, role) in roles and term == page.facts.term(page.node, page.end)
            and (not leader or page.facts.find("became_leader", 0, page.end, node=leader, term=term)))


@claim(r"^Its log ends at index {i} \(term {i}\)", "^Its log is empty[.]")
def log_ends_at(page, index=0, term=0):
    starts = page.facts.find("started", 0, page.end, node=page.label)
    changes = page.facts.find("log", starts[-1]["at_ns"], page.end, node=page.label)
    if not changes and len(starts) > 1:  # The trace does not show a restarted node's log.
        raise Unknown
    return (index, term) == ((changes[-1]["last"], changes[-1]["term"]) if changes else (0, 0))


@claim("^n. has been down since {t}")
def down_since(page, since):
    return page.facts.find("crashed", *since, node=page.label) and page.label not in page.facts.state(page.end).up


@claim("^n. has been blocked since {t}")
def blocked_since(page, since):
    return any(node == page.label and since.contains(first) and last > page.end
               for node, first, last in page.facts.blocked_periods())


@claim("^n. has been (?:down|blocked) since .*line {i}")
def cited_fault_can_stop_node(page, line):
    action = fault_on_line(page, line).item["do"]
    return action in (TAKES_DOWN if "been down" in page.sentences[-1] else
                      ("pause", "slow", "disk-stall", "disk-slow"))


@claim("^{n} is a working leader[.]")
def is_working_leader(page, node):
    return node in page.facts.state(page.end).running() and page.facts.find("serving", 0, page.end)[-1]["node"] == node


@claim("^Its election timer expires in {d}, at {t}")
def timer_expiry_matches(page, left, at):
    return left.low <= at.high - page.end and at.low - page.end <= left.high


@claim("^It cannot reach a quorum")
def cannot_reach_quorum(page):
    return len(page.facts.state(page.end).reachable_from(page.label)) < page.facts.quorum


@claim("^There is no leader")
def has_no_leader(page):
    def leads(node):
        won = page.facts.find("became_leader", 0, page.end, node=node)
        return won and not any(page.facts.find(kind, won[-1]["at_ns"], page.end, node=node)
                               for kind in (*LEAVES_OFFICE, "crashed"))
    return not any(leads(node) for node in page.facts.state(page.end).running())


@claim("^{n} will ask for {w} at {t}, (?:in|for) term {i}")
def next_campaign_matches(page, node, what, at, term):
    return page.facts.find("campaign", *at, node=node, term=term, prevote=what == "pre-votes") and \
        not page.facts.find("campaign", page.end, at.low - 1)


@claim(r"^It voted for {w}\.")
def voted_in_this_term(page, whom):
    return page.facts.find("voted", 0, page.end, node=page.label, term=page.facts.term(page.label, page.end),
                           **{"for": page.label if whom == "itself" else whom})


@claim("{n} will become a working leader at {t}")
def becomes_working_leader(page, node, at):
    return page.facts.find("serving", *at, node=node)
