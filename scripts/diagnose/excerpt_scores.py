"""Scores `raftsim diagnose` on log excerpts such as people paste: one member's log, or consecutive lines of it.

score-diagnose calls score_cluster. An "answer" is the JSON that diagnose prints for an excerpt. Each answer is compared
with the cluster's real state at the excerpt's last line. The patterns here are independent of those that diagnose
uses."""
import collections
import csv
import dataclasses
import datetime
import functools
import math
import pathlib
import re
import tempfile
from typing import Any, Iterator, NamedTuple

from recorded import (MISTAKES, Json, Loss, diagnose, first_sentence, has_fault_history, member_name, blamed_mistakes,
                      without_quotes,
                      read_faults, read_trace, true_losses)

WINDOWS = (20, 200)  # A window is an excerpt of this many consecutive lines.
PASTED = "pasted.log"  # The file name must not reveal the member.
SLACK_S = 1.0  # Tolerance for times: some logs have only whole seconds, and members learn of elections late.
NOTICE_S = 4.0  # A running member may take this long to notice that its leader is gone.

STAMP = re.compile(r'(?:\W*|raft|\{.*?"(?:ts|@timestamp)":")'
                   r'(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d)(?:[.,](\d+))?')
STEPPED_DOWN = "stepped down to follower since|failed to contact quorum|Did not receive fetch request from the majority"
REPORTS_LOSS = (f"{STEPPED_DOWN}|lost leader|changed leader from|leadership lost|Renouncing the leadership"
                r"|heartbeat timeout reached.*last-leader-addr\W+10|Completed transition to Resigned")
NAMES_LEADER = r'leader(?:-addr|-address)?(?:=|":")(?:"?Node at )?(10[.\d]+):'
SIGNALLED = "received (terminated )?signal|Caught signal|Terminating process due to signal"
REFUSED = "connection refused|could not be established"
CLOSED = rf"{REFUSED}|\bEOF\b|connection reset"
TOLD_REFUSED = MISTAKES["port"].named + "|connections fail"  # Kafka does not log why a connection failed.
TIMED_OUT = "i/o timeout|due to (request|socket connection setup) timeout"
STOOD_STILL = "failed to send out heartbeat on time"
WIPED = "has already been bootstrapped|tocommit.* is out of range"
TOLD_WIPED = "lost (its|their) data|data is damaged|was wiped"

FORCES = r"force-new-cluster|cluster-reset|peers\.json|(snapshot|etcdutl) restore|\brestore (a|the|from)\b|--standalone"
EMPTIES = (r"empty (data|log|metadata) director|\b(empty|wipe|delete|remove|move) (its|the|their|that)( \w+)? "
           r"(data|log|metadata) director|\bformat (it|its|the|them|each)\b|storage(\.sh)? format|\brm -r")


class Line(NamedTuple):
    number: int
    at: float  # The time is in seconds since the run began.
    text: str


class Excerpt(NamedTuple):
    node: str
    lines: list[Line]

    def matching_lines(self, pattern: str, begin: float = -math.inf, end: float = math.inf) -> list[Line]:
        search = re.compile(pattern).search
        return [line for line in self.lines if begin <= line.at <= end and search(line.text)]


class Evidence(NamedTuple):
    """Holds the lines of an excerpt that show a real fault or configuration mistake (`cause`), and whether diagnose
    names that cause."""
    cause: str
    pattern: str
    lines: list[Line]
    is_named: bool


@dataclasses.dataclass
class Score:
    size: str
    log: pathlib.Path
    first: int
    last: int
    answer: str
    false: list[str]
    guessed: list[str]  # Wrong statements that diagnose presented only as guesses.
    destructive: list[str]
    cause: str | None = None  # The real fault or configuration mistake, if a line of the excerpt shows it.
    is_named: bool = False
    is_quoted: bool = False


# ---- excerpts ----

def read_lines(log: pathlib.Path, zero: float) -> list[Line]:
    """Reads a log, with times in seconds since the Unix time `zero`. A line whose timestamp is missing or goes
    backwards gets the previous line's time."""
    lines, at = [], -math.inf
    for number, text in enumerate(log.read_text(errors="replace").removesuffix("\n").split("\n"), 1):
        if found := STAMP.match(text):
            stamp = datetime.datetime.fromisoformat(found[1].replace("/", "-") + "+00:00")
            at = max(at, stamp.timestamp() + float(f"0.{found[2] or 0}") - zero)
        lines.append(Line(number, at, text))
    return lines


def split_into_excerpts(lines: list[Line], windows: int) -> Iterator[tuple[str, list[Line]]]:
    """Yields the whole log, then evenly spaced windows of each size. The last window ends where the log ends."""
    yield "single logs", lines
    for size in (size for size in WINDOWS if size < len(lines)):
        count = min(windows, math.ceil(len(lines) / size))
        for i in range(count):
            first = (len(lines) - size) * (i + 1) // count
            yield f"{size} lines", lines[first:first + size]


# ---- parts of an answer ----

def nested_objects(answer: Json) -> list[Json]:
    """Returns the JSON object that diagnose printed, and all objects nested in it."""
    trees: list[Any] = [answer]
    for tree in trees:
        trees += [child for child in (tree.values() if isinstance(tree, dict) else tree)
                  if isinstance(child, (dict, list))]
    return [tree for tree in trees if isinstance(tree, dict)]


def is_quote(item: Json) -> bool:
    """Returns whether this JSON object from diagnose quotes a log line."""
    return "line" in item and "text" in item


@functools.cache
def destructive_sentences(text: str) -> list[str]:
    """Returns the sentences that advise a forced recovery or deleting data. Words after "do not" are not advice."""
    return [sentence for sentence in re.split(r"(?<=[.;]) ", without_quotes(text))
            if re.search(f"{FORCES}|{EMPTIES}", re.split(r"\b(?:do not|never|must not)\b", sentence.lower())[0])]


def destructive_steps(answer: Json) -> Iterator[str]:
    """Yields the recovery steps that diagnose marks as destructive, and other sentences that advise such a step."""
    for item in (item for item in nested_objects(answer) if not is_quote(item)):
        texts = [value for value in item.values() if isinstance(value, str)]
        if item.get("destructive"):
            yield " ".join(texts)
        else:
            yield from (sentence for text in texts for sentence in destructive_sentences(text))


def is_quoted(answer: Json, excerpt: Excerpt, evidence: Evidence) -> bool:
    """Returns whether diagnose quotes one of the log lines that show the real cause (`evidence`).

    diagnose groups similar unrecognised lines, and quotes only the first, with a "count". That first line may precede
    the evidence, so for such a quote the line number is not checked."""
    numbers = {line.number - excerpt.lines[0].number + 1 for line in evidence.lines}
    return any(re.search(evidence.pattern, item["text"], re.I) and ("count" in item or item["line"] in numbers)
               for item in nested_objects(answer) if is_quote(item))


def reported_causes(told: Json) -> set[str]:
    """Returns the causes that diagnose gave for the loss of a leader. Text that says "shut down" adds the cause "stop",
    because peers cannot tell a crash from a shutdown."""
    both = told["cause"] in ("exit", "transfer") and "shut down" in told["text"]
    return {told["cause"], "stop"} if both else {told["cause"]}


def false_no_leader_claims(answer: Json, excerpt: Excerpt) -> Iterator[str]:
    """Yields an error if the answer claims that the logs show no new leader, although the answer itself or the excerpt
    names a new leader."""
    for told in (told for told in answer["losses"] if "show no new leader" in told["text"]):
        hints = re.findall(r"last known leader was (\S+) \([^)]*?(\d\d:\d\d:\d\d)", answer["answer"])
        later = [name for name, at in hints if name != told["leader"] and at >= told["at_latest"][11:19]]
        if answer["end"]["leader"] or told["next_leader"] or later:
            yield "it names a later leader, and says that none is logged"
        named = [found[1] for line in excerpt.lines if (found := re.search(NAMES_LEADER, line.text))]
        if member_name(told["leader"]) in map(member_name,
                                              named) and member_name(named[-1]) != member_name(told["leader"]):
            yield f"it says that the logs show no new leader, but a line names {named[-1]}"


# ---- recorded runs with injected faults ----

class History:
    """Holds what really happened in a recorded run with injected faults, and checks diagnose's answers against it."""
    def __init__(self, folder: pathlib.Path) -> None:
        self.faults, self.trace = read_faults(folder), read_trace(folder)
        self.losses = true_losses(self.faults, self.trace)
        self.elections = [record for record in self.trace if record["record"] == "became_leader"]
        with open(folder / "faults.tsv", newline="") as file:
            self.zero = min(float(row["unix_time"]) - float(row["run_time"])
                            for row in csv.DictReader(file, delimiter="\t"))
        logs = {log.stem: log.read_text(errors="replace") for log in folder.glob("n*.log")}
        self.size = len(logs)
        self.etcd_ids = {node: found[1] for node, text in logs.items()
                         if (found := re.search(r"\b([0-9a-f]{12,16}) became follower", text))}

    def resolve_node(self, name: str | None, excerpt: Excerpt) -> str | None:
        """Converts the name that diagnose uses for a member, such as an etcd id or "this member", to the form n2."""
        if name in (PASTED, PASTED.removesuffix(".log"), "this member"):
            return excerpt.node
        return next((node for node, own in self.etcd_ids.items() if name and len(name) > 3 and own.startswith(name)),
                    member_name(name))

    def peer_pattern(self, nodes: set[str]) -> str:
        """Returns a regular expression for log lines that name one of these peers."""
        return "|".join(rf"10\.77\.0\.{node[1:]}:|node {node[1:]}\b|{self.etcd_ids.get(node, node + '.global')}"
                        for node in nodes)

    def elections_won(self, excerpt: Excerpt, since: float = 0) -> list[Json]:
        """Returns the elections won between `since` and the excerpt's end. Elections during startup have time 0."""
        return [won for won in self.elections if since <= won["at"] <= max(0, excerpt.lines[-1].at + SLACK_S)]

    def working_leader(self, at: float) -> str | None:
        """Returns the working leader at that time, or None. A leader that is shutting down does not count."""
        leaders = [record["node"] for record in self.trace if record["record"] == "effective" and record["at"] <= at]
        return leaders[-1] if leaders and leaders[-1] not in self.down_members(at) else None

    def down_members(self, at: float) -> dict[str, float]:
        """Returns the members that are down at that time, each with the time at which it went down."""
        return {node: fault.begin for fault in self.faults for node in fault.nodes
                if fault.action in ("crash", "stop") and fault.begin <= at <= fault.end}

    def loss_start_time(self, loss: Loss) -> float:
        """Returns when the cluster began to lose this leader. For a shutdown, that is the time of the signal, although
        etcd may lead for 7 s more while it looks for a successor."""
        return min(loss.at, self.down_members(loss.at).get(loss.leader, math.inf))

    def was_any_node_wiped(self, excerpt: Excerpt) -> bool:
        """Returns whether any node's data was wiped before the excerpt ends."""
        return any(fault.action == "wipe" and fault.begin <= excerpt.lines[-1].at + SLACK_S for fault in self.faults)

    def could_notice_loss(self, excerpt: Excerpt, loss: Loss) -> bool:
        """Returns whether the excerpt's member logged the loss of this leader, or ran long enough to notice it."""
        end = excerpt.lines[-1].at
        since = max([loss.at] + [min(fault.end, end) for fault in self.faults if excerpt.node in fault.nodes
                                 and fault.action in ("crash", "stop", "pause", "wipe") and fault.begin <= end])
        return end - since > NOTICE_S or bool(excerpt.matching_lines(REPORTS_LOSS, loss.at))

    def match_real_loss(self, told: Json, excerpt: Excerpt) -> Loss | None:
        """Returns the real loss of a leader that the reported loss `told` refers to, or None. Prefers a loss in the
        same term, then the nearest earlier loss."""
        at = datetime.datetime.fromisoformat(told["at_latest"].replace("Z", "+00:00")).timestamp() - self.zero
        losses = [loss for loss in self.losses if loss.leader == self.resolve_node(told["leader"], excerpt)
                  and self.loss_start_time(loss) <= max(0, excerpt.lines[-1].at + SLACK_S)]
        losses.sort(key=lambda loss: (loss.term != told["term"], self.loss_start_time(loss) > at + SLACK_S / 2,
                                      abs(loss.at - at)))
        return losses[0] if losses else None

    def errors_about_final_leader(self, answer: Json, excerpt: Excerpt) -> Iterator[str]:
        """Yields an error if diagnose is wrong about which member leads, if any, at the end of the excerpt."""
        end, at = answer["end"], excerpt.lines[-1].at
        if end["has_leader"] is False or "There is no leader" in answer["answer"]:
            if (leader := self.working_leader(at)) and leader == self.working_leader(at - SLACK_S):
                yield f"it says that there is no leader, but {leader} worked"
        elif end["has_leader"] and end["leader"]:
            leader = self.resolve_node(end["leader"], excerpt)
            terms = [won["term"] for won in self.elections_won(excerpt) if won["node"] == leader]
            lost = [loss for loss in self.losses if terms and loss[:2] == (leader, terms[-1]) and loss.at <= at]
            if not terms:
                yield f"it says that {end['leader']} leads, which had never led"
            elif lost and self.could_notice_loss(excerpt, lost[-1]):
                yield f"it says that {leader} leads, which was lost {at - lost[-1].at:.1f} s before"

    def false_statements(self, answer: Json, excerpt: Excerpt) -> Iterator[str]:
        """Yields an error for each statement of diagnose that contradicts what really happened."""
        yield from self.errors_about_final_leader(answer, excerpt)
        yield from false_no_leader_claims(answer, excerpt)
        begin, end = excerpt.lines[0].at, excerpt.lines[-1].at
        text = without_quotes(answer["answer"])
        if "No leader was lost" in text and (reports := excerpt.matching_lines(REPORTS_LOSS)):
            yield f"it says that no leader was lost, but line {reports[0].number} reports a loss"
        elif re.search("No leader was lost|without disrupting the leader", text) and any(
                begin <= loss.at <= end and self.could_notice_loss(excerpt, loss) for loss in self.losses):
            yield "it says that no leader was lost, but one was"
        if re.search(TOLD_WIPED, text) and not self.was_any_node_wiped(excerpt):
            yield "it says that a member lost data, but none was wiped"
        for told in (told for told in answer["losses"] if told["leader"]):
            loss, successor = self.match_real_loss(told, excerpt), self.resolve_node(told["next_leader"], excerpt)
            later = {won["node"] for won in self.elections_won(excerpt, loss.at if loss else 0)}
            if self.resolve_node(told["leader"], excerpt) not in {won["node"] for won in self.elections_won(excerpt)}:
                yield f"it calls {told['leader']} the leader, which had never led"
            elif not loss and "at least as seen by" not in told["text"]:
                yield f"it says that {told['leader']} was lost, which went on leading"
            elif successor and successor not in later:
                yield f"it says that {told['next_leader']} was elected next, which was not"
        yield from self.wrong_causes(answer, excerpt, True)
        if mistakes := blamed_mistakes(first_sentence(answer), "", "") - {"port", "dead"}:
            yield f"it blames a mistake that was not made ({'/'.join(sorted(mistakes))})"

    def wrong_causes(self, answer: Json, excerpt: Excerpt, sure: bool) -> Iterator[str]:
        """Yields an error for each wrong cause in the answer. `sure` selects which causes to check: those stated as
        certain, or the guesses. "transfer" is accepted for a shutdown, because a leader that shuts down does transfer
        its leadership."""
        at = excerpt.lines[-1].at
        if not sure and "probably follows a leader" in answer["answer"] and at > 0 and not self.working_leader(at):
            yield "it supposes a leader, but none worked"
        for told in answer["losses"]:
            loss = self.match_real_loss(told, excerpt)
            if loss and told["cause"] == "transfer" and "stop" in loss.causes:
                continue
            if loss and told["cause"] and told["sure"] == sure and not reported_causes(told) & loss.causes:
                yield f"the cause of {loss.leader}'s loss was {'/'.join(sorted(loss.causes))}, not {told['cause']}"

    def is_step_justified(self, step: str, excerpt: Excerpt) -> bool:
        """Returns whether advice that can lose data is justified: either a majority was killed for good, or a wiped
        etcd member must be added again. Nomad and Kafka take a wiped member back by themselves."""
        at = excerpt.lines[-1].at + SLACK_S
        dead = {node for fault in self.faults for node in fault.nodes
                if fault.action == "crash" and fault.begin <= at and fault.end == math.inf}
        return 2 * len(dead) > self.size or bool(self.was_any_node_wiped(excerpt) and self.etcd_ids
                                                 and not re.search(FORCES, step, re.I))

    def loss_evidence(self, answer: Json, excerpt: Excerpt, loss: Loss) -> Evidence:
        """Returns the excerpt's lines that show why this leader was lost. In another member's log, only an exit or a
        shutdown has evidence, because peers cannot tell a pause from an isolation."""
        is_own, end = excerpt.node == loss.leader, loss.at + (loss.seconds or math.inf) + SLACK_S / 2
        pattern, named = "(?!)", "(?!)"
        if is_own and "stop" in loss.causes:
            pattern, named = SIGNALLED, "shut down"
        elif is_own and loss.causes & {"isolate", "quorum"}:
            pattern, named = STEPPED_DOWN, "cut off" if "isolate" in loss.causes else "too few"
            end += NOTICE_S
        elif is_own and loss.causes == {"pause"}:
            pattern = STOOD_STILL
            end = min(fault.end for fault in self.faults if fault.end > loss.at) + SLACK_S
        elif is_own and "rejoin" in loss.causes:
            pattern = "with higher term|newer term"
        elif not is_own and loss.causes & {"exit", "stop"}:
            pattern, named = CLOSED, TOLD_REFUSED
        lines = [line for line in excerpt.matching_lines(pattern, self.loss_start_time(loss) - SLACK_S, end)
                 if is_own or re.search(self.peer_pattern({loss.leader}), line.text)]
        is_named = any(self.match_real_loss(told, excerpt) == loss and reported_causes(told) & loss.causes
                       for told in answer.get("losses", []))
        lasts = excerpt.lines[-1].at <= end or loss.leader in self.down_members(excerpt.lines[-1].at)
        is_named |= lasts and bool(re.search(named, without_quotes(answer.get("answer", ""))))
        return Evidence("/".join(sorted(loss.causes)), pattern, lines, is_named)

    def find_evidence(self, answer: Json, excerpt: Excerpt) -> Iterator[Evidence]:
        """Yields the excerpt's evidence for each lost leader. Then yields its evidence for faults that remain at the
        end: isolation, a majority that is down, or wiped data."""
        for loss in self.losses:
            yield self.loss_evidence(answer, excerpt, loss)
        at, text = excerpt.lines[-1].at, without_quotes(answer.get("answer", ""))
        for fault in (fault for fault in self.faults if excerpt.node in fault.nodes and fault.begin <= at <= fault.end):
            if fault.action == "isolate":
                yield Evidence("isolate", f"{TIMED_OUT}|{STEPPED_DOWN}", excerpt.matching_lines(TIMED_OUT, fault.begin),
                               bool(re.search(f"cut off|{MISTAKES['dead'].named}", text)))
        down = self.down_members(at)
        if 2 * len(down) > self.size and excerpt.node not in down:
            yield Evidence("majority down", f"{CLOSED}|{STEPPED_DOWN}",
                           excerpt.matching_lines(REFUSED, max(down.values())),
                           bool(re.search(f"(is|are|been shut) down|too few|{TOLD_REFUSED}", text)))
        yield Evidence("wipe", WIPED, excerpt.matching_lines(WIPED), bool(re.search(TOLD_WIPED, text)))


# ---- a cluster that never elects ----

class Miswired:
    """Checks diagnose's answers for a cluster that never elected a leader because of a configuration mistake."""
    zero = 0.0

    def __init__(self, folder: pathlib.Path) -> None:
        self.system, self.cause = folder.name.split("-")[:2]

    def false_statements(self, answer: Json, excerpt: Excerpt) -> Iterator[str]:
        """Yields an error if diagnose reports a leader, or blames a mistake that was not made."""
        if answer["end"]["has_leader"] or answer["losses"] or "No leader was lost" in answer["answer"]:
            yield "it tells of a leader, but there never was one"
        # Blaming another mistake is an error, with one exception: the excerpt shows a symptom of that other mistake and
        # none of the real mistake. For example, refused connections during any startup look like a wrong port.
        for other in blamed_mistakes(first_sentence(answer), self.system, self.cause) - {self.cause}:
            if excerpt.matching_lines(MISTAKES[self.cause].logged) or not excerpt.matching_lines(MISTAKES[other].logged):
                yield f"it blames a mistake that was not made ({other})"

    def wrong_causes(self, answer: Json, excerpt: Excerpt, sure: bool) -> Iterator[str]:
        """Yields nothing: this cluster never had a leader, so there is no cause of a lost leader to check."""
        return iter([])

    def is_step_justified(self, step: str, excerpt: Excerpt) -> bool:
        """Returns whether advice that can lose data is justified. Any such advice is justified if the peers are dead.
        Deleting data is also justified if the members have different cluster ids (the mistake "cluster"). For Nomad,
        that mistake means different gossip keys, which can be fixed without deleting data."""
        return self.cause == "dead" or (self.cause == "cluster" and self.system != "nomad"
                                        and not re.search(FORCES, step, re.I))

    def find_evidence(self, answer: Json, excerpt: Excerpt) -> Iterator[Evidence]:
        """Yields the excerpt's lines that show the configuration mistake."""
        pattern = MISTAKES[self.cause].logged
        yield Evidence(self.cause, pattern, excerpt.matching_lines(pattern),
                       self.cause in blamed_mistakes(first_sentence(answer), self.system, self.cause))


# ---- scores ----

def score_cluster(program: str, folder: pathlib.Path, windows: int) -> Iterator[Score]:
    """Runs diagnose on each excerpt of the cluster's logs, and yields a score for each excerpt. An excerpt may show
    several of the injected faults. The score then records only whether diagnose names or quotes the last fault that
    find_evidence yields."""
    truth: History | Miswired = History(folder) if has_fault_history(folder) else Miswired(folder)
    with tempfile.TemporaryDirectory() as scratch:
        pasted = pathlib.Path(scratch) / PASTED
        for log in sorted(folder.glob("n*.log")):
            for size, lines in split_into_excerpts(read_lines(log, truth.zero), windows):
                excerpt = Excerpt(log.stem, lines)
                pasted.write_text("".join(line.text + "\n" for line in lines))
                answer = diagnose(program, [pasted])
                score = Score(size, log, lines[0].number, lines[-1].number, answer.get("answer", "(refused)"),
                              list(truth.false_statements(answer, excerpt)) if "end" in answer else [],
                              list(truth.wrong_causes(answer, excerpt, False)) if "end" in answer else [],
                              [step for step in destructive_steps(answer) if not truth.is_step_justified(step, excerpt)])
                if signs := [sign for sign in truth.find_evidence(answer, excerpt) if sign.lines]:
                    score.cause, score.is_named = signs[-1].cause, signs[-1].is_named
                    score.is_quoted = is_quoted(answer, excerpt, signs[-1])
                yield score


def print_findings(scores: list[Score], with_misses: bool) -> None:
    """For each excerpt that diagnose got wrong, prints a sed command that extracts the excerpt, and the errors."""
    for score in scores:
        findings = [f"false: {why}" for why in score.false] + [f"destructive: {step}" for step in score.destructive[:1]]
        if with_misses:
            findings += [f"guessed: {why}" for why in score.guessed]
            if score.cause and not score.is_named and not score.is_quoted:
                findings.append(f"missed: {score.cause}")
        if findings:
            print(f"sed -n {score.first},{score.last}p {score.log}", *findings, f"answer: {score.answer}",
                  sep="\n    ")


def markdown_table(scores: list[Score]) -> str:
    """Returns a table that counts diagnose's errors and found causes, by excerpt size, by system and in total."""
    groups: dict[str, list[Score]] = collections.defaultdict(list)
    for score in sorted(scores, key=lambda score: (score.size != "single logs", score.size)):
        groups[score.size].append(score)
    for score in scores:
        groups["of " + score.log.parent.name.split("-")[0]].append(score)
    rows = ["| excerpts | count | false | destructive | wrong guess | show a cause | named | quoted | named or quoted |",
            "|---|" + "---:|" * 8]
    for name, group in (groups | {"**all excerpts**": scores}).items():
        found = sum(score.is_named or score.is_quoted for score in group)
        counts = [sum(bool(getattr(score, field)) for score in group)
                  for field in ("false", "destructive", "guessed", "cause", "is_named", "is_quoted")]
        rows.append(f"| {name} | {len(group)} | {' | '.join(map(str, counts))} | {found} "
                    f"({100 * found // max(counts[3], 1)} %) |")
    return "\n".join(rows) + "\n"
