"""Defines the checkers for the verdict on a Raft run and for the rows of its timeline.

claims.py describes checkers and their patterns."""
import re
from bisect import bisect_left, bisect_right

from ballots import Ballots
from claims import Context, Range, action_on_line, checks_sentence, describes_fault, faults_on_line
from facts import Unknown


def lengths(ctx):
    """Returns the length of each outage after the startup election."""
    return [outage.end - outage.begin for outage in ctx.facts.outages[1:]]


# ---- the verdict ----

@checks_sentence("^the longest (?:failover|outage) took (?:at least )?{d}$")
def longest_failover_matches(ctx, took):
    return took.contains(max(lengths(ctx)))


@checks_sentence("^safe(?:,|$)")
def is_safe(ctx):
    """Checks election safety, and that no node overwrote an entry that it had committed since its last start."""
    facts = ctx.facts
    for node in facts.names:
        committed = 0
        records = (one for kind in ("started", "committed", "log") for one in facts.find(kind, node=node))
        for one in sorted(records, key=lambda one: one["position"]):
            if one["record"] != "log":
                committed = one.get("index", 0)
            elif one["last"] < committed:
                return False
    return not facts.reuses_a_term()


@checks_sentence("^(?:safe, live|safety and liveness held)")
def ends_with_leader(ctx):
    return ctx.facts.outages[-1].leader


@checks_sentence("^there was no working leader for (?:at least )?{d}(?: of {d})?")
def time_without_leader_matches(ctx, length, run):
    """Checks the longest outage. With the length of the run, checks the total, which leaves out the startup election."""
    outages = [ctx.facts.outages[0].end, *lengths(ctx)]
    return length.contains(sum(outages[1:])) and run.contains(ctx.facts.end) if run else length.contains(max(outages))


@checks_sentence("^there was no working leader for the entire {d}")
def never_had_leader(ctx, run):
    return run.contains(ctx.facts.outages[0].end + sum(lengths(ctx))) and run.contains(ctx.facts.end)


@checks_sentence("^there was no working leader for (?:.*, including )?the last {d}")
def last_outage_matches(ctx, length):
    last = ctx.facts.outages[-1]
    return not last.leader and length.contains(last.end - last.begin)


@checks_sentence("did not survive the [^:]+: it had no working quorum for {d}")
def lacked_quorum_that_long(ctx, length):
    """Checks that an outage lasted at least `length`, and lacked a connected quorum for no longer. A connected quorum
    does not work while its disks hang, so `length` may be more."""
    return any(ctx.facts.time_without_quorum(one.begin, one.end, hindsight=False) <= length.high
               and length.low <= one.end - one.begin for one in ctx.facts.outages)


@checks_sentence("the cluster was stalled for {d}[^:]*: {n} stayed leader although it was stuck")
def stayed_leader_while_stuck(ctx, length, node):
    """Checks that an outage began with the loss of this leader, and that no node was elected in its first `length`."""
    outages = ctx.facts.outages
    return any(before.leader == node and length.low <= one.end - one.begin
               and not ctx.facts.find("became_leader", one.begin + 1, one.begin + length.low - 1)
               for before, one in zip(outages, outages[1:]))


@checks_sentence("(?:did not survive|was stalled(?: for [^,]+)? by) the {w} at {t}")
def names_fault_of_that_time(ctx: Context, words: str, at: Range) -> bool:
    """Checks that a fault of that kind began then. Entries that begin together are named as one."""
    faults = [fault for fault in ctx.facts.faults.values() if at.contains(fault.begin)]
    others = set().union(*(fault.nodes for fault in faults))
    return any(describes_fault(fault, words) or describes_fault(
        fault, re.sub(r"n\d", lambda name: "" if name[0] in others else name[0], words)) for fault in faults)


@checks_sentence("the cluster was stalled for {d}")
def stall_is_an_outage(ctx: Context, length: Range) -> bool:
    return any(length.contains(one.end - one.begin) for one in ctx.facts.outages)


@checks_sentence(r"there was term churn \({i} terms in {d}(?:, {i} with no winner)?")
def term_counts_match(ctx, count, run, failed):
    """Checks the number of terms and of those without a winner. The last campaign of each node may still be open."""
    terms = {one["term"] for one in ctx.facts.find("campaign", prevote=False)}
    unwon = len(terms - {one["term"] for one in ctx.facts.find("became_leader")})
    return count == len(terms) and run.contains(ctx.facts.end) and 0 <= unwon - (failed or 0) <= len(ctx.facts.names)


@checks_sentence("^[Ll]iveness was not checked at the end, because no healthy quorum is connected")
def ends_without_healthy_quorum(ctx):
    state = ctx.facts.state(ctx.facts.end)
    slow = {node for fault in ctx.facts.faults_between(ctx.facts.end, ctx.facts.end, "disk-slow") for node in fault.nodes}
    return all(len(state.reachable_from(node) - state.hung - slow) < ctx.facts.quorum for node in ctx.facts.names)


# ---- outages ----

def ends_now(ctx):
    """Returns the outages that end at the time of the row."""
    return [one for one in ctx.facts.outages if ctx.at.contains(one.end)]


@checks_sentence(r"^The cluster started\.")
def started_at_zero(ctx):
    return ctx.at.low == 0


@checks_sentence("^{n} took over after {d} without a working")
def outage_ended(ctx, node, length):
    return any(one.leader == node and length.contains(one.end - one.begin) for one in ends_now(ctx))


@checks_sentence("^The run ended after {d} without a working")
def run_ended_in_outage(ctx, length):
    return ctx.at.contains(ctx.facts.end) and last_outage_matches(ctx, length)


@checks_sentence("^{n} resumed {d} later, without an election")
def leader_resumed(ctx, node, length):
    """Checks that the node ended the outage by working again in a term in which it had worked before."""
    return any(ctx.at.contains(one.begin) and one.leader == node and length.contains(one.end - one.begin)
               and ctx.facts.find("serving", 0, one.begin, node=node, term=one.term) for one in ctx.facts.outages)


@checks_sentence(r"^{n} was the (?:leader|controller)\.", "^The (?:leader|controller) {n} ", r"^At \S+ s {n} ")
def was_the_leader(ctx, node):
    """Checks that the node was the last to begin working, or to win an election, before the row."""
    earlier = [one for one in ctx.facts.outages if one.end <= ctx.at.high]
    return node in {one.leader for one in earlier[-2:]} | {one["node"] for one in ctx.facts.find("became_leader", 0, ctx.at.high)[-1:]}


@checks_sentence(r"^The quorum was lost\.")
def quorum_was_lost(ctx):
    return ctx.facts.time_without_quorum(ctx.at.low, ctx.at.high + 1, hindsight=True) > 0


@checks_sentence("^A quorum was connected, after (?:at least )?{d} without one")
def quorum_came_back(ctx, length):
    begin = max(0, ctx.at.low - length.high)
    return (any(ctx.facts.has_connected_quorum(state) for state, _ in ctx.facts.state_spans(*ctx.at))
            and ctx.facts.time_without_quorum(begin, ctx.at.high, hindsight=True) >= length.low)


@checks_sentence("^In all, {w} {x} up to {t}(?:, for {d})?[.]")
def repeats_add_up(ctx, what, count, last, total):
    """Counts the outages, campaigns or faults from the row to the last repeat. Others may share those milliseconds."""
    facts, period, node = ctx.facts, Range(ctx.at.low, last.high), what.split()[0]
    resumed = [one for before, one in zip(facts.outages, facts.outages[1:]) if one.leader and one.term <= before.term]
    if what.endswith("without success"):
        found = [one for one in facts.find("campaign", *period, node=node, prevote="pre-votes" in what) if not Ballots(facts, one).won]
        return len(found) == count and last.contains(found[-1]["at_ns"])
    if line := re.search(r"\(line (\d+)\) happened", what):
        return count == len({fault.begin for fault in faults_on_line(ctx, int(line[1])) if period.contains(fault.begin)})
    if what.endswith(" stalled"):
        outages = [one for one in resumed if period.contains(one.begin) and one.leader == node]
    elif what.startswith("the cluster waited"):
        outages = [one for one in facts.outages[1:] if period.contains(one.end) and one.leader and one not in resumed]
    elif what == "the vote was split":
        return count <= len({one["term"] for one in facts.find("campaign", *period, prevote=False)})
    else:
        raise Unknown
    return len(outages) == count and total.contains(sum(one.end - one.begin for one in outages))


@checks_sentence("^Disk writes took up to {d}")
def some_write_took(ctx, took):
    """Checks that `took` is the time from a disk event to the end of a write. Writes queue behind each other."""
    for node in ctx.facts.names:
        begins = sorted(one["at_ns"] for kind in ("write", "durable") for one in ctx.facts.find(kind, node=node))
        if any(bisect_left(begins, end - took.high) < bisect_right(begins, end - took.low)
               for end in {min(last, ctx.facts.end) for _, last in ctx.facts.writes(node)}):
            return True
    return False


# ---- faults and processes ----

@checks_sentence(r"^(?:There was|The) (?:an? )?{w}(?: until {t})? \(line {i}\)(?: was requested)?\.$")
def fault_row_matches(ctx, words, end, line):
    if re.match("leader |controller |disks of ", words):
        raise Unknown
    return any(describes_fault(fault, words) and ctx.at.contains(fault.begin) and (not end or end.contains(fault.end))
               for fault in faults_on_line(ctx, line))


CONDITIONS = {"paused": "pause", "isolated": "isolate", "slowly": "slow", "slow": "disk-slow", "stalled": "disk-stall",
              "full": "disk-full"}


@checks_sentence(r"^(?:The leader |The controller |The disks of )?{ns}(?:'s disk)? (?:was|were|ran) "
                 rf"(?=(?:{'|'.join(CONDITIONS)}) ){{w}}(?: until {{t}})? \(line {{i}}\)\.$")
def condition_row_matches(ctx, nodes, condition, end, line):
    if condition == "paused" and not end:  # The row of a lost quorum has the same words.
        raise Unknown
    faults = [fault for fault in faults_on_line(ctx, line) if ctx.at.contains(fault.begin)]
    return nodes == {node for fault in faults for node in fault.nodes} and all(
        fault.entry["do"] == CONDITIONS[condition] and (not end or end.contains(fault.end)) for fault in faults)


@checks_sentence(r"^(?:The leader |The controller )?{ns} (?=crashed|lost power|got SIGTERM){w} \(line {i}\)\.$")
def ended_process_row_matches(ctx, nodes, verb, line):
    at = ctx.at
    faults = [fault for fault in faults_on_line(ctx, line) if at.contains(fault.begin)]
    return nodes == {node for fault in faults for node in fault.nodes} and all(
        verb == ("got SIGTERM" if fault.entry["do"] == "stop" else "lost power" if fault.entry.get("power") else "crashed")
        for fault in faults)


@checks_sentence("^{n} restarted(?! with a new)")
def started_again(ctx, node):
    return ctx.facts.find("started", max(1, ctx.at.low), ctx.at.high, node=node)


@checks_sentence("^{n} exited")
def process_exited(ctx, node):
    return ctx.facts.find("crashed", *ctx.at, node=node)


# ---- clients ----

@checks_sentence("^Client 1 completed a command, after a wait of {d}", "^Client 1 had waited {d} for a command")
def client_waited(ctx, length):
    """Checks that no command that was sent in the wait succeeded in it. If the trace has no calls, the commit index may
    have grown by at most one entry per elected leader."""
    facts, begin, end = ctx.facts, ctx.at.high - length.low, ctx.at.low - 1
    if facts.find("called"):
        sent = {one["call"] for one in facts.find("called", begin + 1, end)}
        return not any(one["outcome"] == "ok" and one["call"] in sent for one in facts.find("answered", begin + 1, end))
    if "that began at" in ctx.paragraph:
        raise Unknown
    if "topics" in facts.scenario or facts.setting.raft["preset"].startswith("kraft") or any(
            fault.entry["do"] in ("propose", "add-node", "remove-node", "replace-node") for fault in facts.faults.values()):
        raise Unknown
    before, after = (max((one["index"] for one in facts.find("committed", 0, at)), default=0) for at in (begin, end))
    return after - before <= len(facts.find("became_leader", 0, end))


@checks_sentence(r"^(?:A request|{i} requests) of client 1 (?:to [^.]*)?(?:timed out after [^,]*|failed)(?:, the last at {t})?\.$")
def requests_failed(ctx, count, last):
    failed = [one for one in ctx.facts.find("answered", ctx.at.low, (last or ctx.at).high) if one["outcome"] != "ok"]
    return (count or 1) <= len(failed) and ctx.at.contains(failed[0]["at_ns"]) and (last or ctx.at).contains(failed[-1]["at_ns"])


# ---- campaigns ----

@checks_sentence(r"^{n} reached its (?:election timeout|fetch timeout|back-off)(?: of {d}(?: \(randomized between {d} and {d}\))?)?")
def select_campaign_after_timeout(ctx, node, timeout, low, high):
    setting = ctx.facts.setting
    return ctx.select_campaign(node, ctx.at, why="timeout") and (
        not low or low.low <= timeout.high and timeout.low <= high.high <= setting.longest * 1.01)


@checks_sentence(r"{n} asked for (?:pre-votes|votes in term {i}), and (?=won|got){w}(?: after {d})?\.$")
def select_campaign(ctx, node, term, result, took):
    """Checks the campaign's votes and result. KRaft does not count a reply to an earlier pre-vote."""
    tally = re.search(r"(\d+) of (\d+)", result)
    may_omit = not term and ctx.facts.setting.raft["preset"].startswith("kraft")

    def matches(ballots):
        if bool(took) != ballots.won or took and not took.contains(ballots.last["at_ns"] - ballots.campaign["at_ns"]):
            return False
        return not tally or int(tally[2]) == len(ctx.facts.voters) and (
            int(tally[1]) == len(ballots.granted) or may_omit and int(tally[1]) < len(ballots.granted))

    found = ctx.select_campaign(node, ctx.at, prevote=not term, **{"term": term} if term else {})
    return any(matches(Ballots(ctx.facts, one)) for one in found)


@checks_sentence("^After {d} without hearing from {n}, {n} asked")
def had_not_heard(ctx, silence, leader, node):
    heard = ctx.facts.received_messages(node, ctx.at.low - silence.high, ctx.at.high - silence.low)
    return any(one["from"] == leader for one in heard) and not [
        one for one in ctx.facts.received_messages(node, ctx.at.high - silence.low + 1, ctx.at.low - 1)
        if one["from"] == leader and one["term"] >= ctx.facts.term(node, one["at_ns"])]


@checks_sentence(r"^Forced by the scenario \(line {i}\), {n} asked")
def was_forced(ctx, line, node):
    return action_on_line(ctx, line) == "campaign" and ctx.facts.find("campaign", 0, ctx.at.high, node=node, why="forced")


@checks_sentence("^As the leader's successor, {n} asked")
def was_successor(ctx, node):
    return ctx.facts.find("campaign", 0, ctx.at.high, node=node, why="transfer")


@checks_sentence("^The vote of term {i} was split between {ns}")
def vote_was_split(ctx, term, nodes):
    return (nodes == {one["node"] for one in ctx.facts.find("campaign", term=term, prevote=False)} and len(nodes) > 1
            and not ctx.facts.find("became_leader", term=term))


@checks_sentence("^The candidate (?=went down|was blocked){w}[.]")
def candidate_stopped(ctx, how):
    ballots = Ballots(ctx.facts, ctx.campaign)
    return ballots.last["record"] == "crashed" if how == "went down" else ballots.during("paused", node=ctx.node)


@checks_sentence("^{ns} had not answered yet")
def had_not_answered(ctx, voters):
    return not voters & Ballots(ctx.facts, ctx.campaign).granted or ctx.campaign["prevote"]


