"""Scores `raftsim diagnose` on what people paste: one member's log, or a window of it.

The truth is that of the excerpt's last line. The patterns here are independent of those that diagnose uses."""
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

from recorded import (MISTAKES, Json, Loss, diagnose, first_sentence, is_history, member, named_mistakes, own_words,
                      read_faults, read_trace, true_losses)

WINDOWS = (20, 200)
PASTED = "pasted.log"  # the name of the file must not give away the member
SLACK_S = 1.0  # some lines have whole seconds, and the news of an election takes a moment
NOTICE_S = 4.0  # a running member needs up to so long to notice that its leader is gone

STAMP = re.compile(r'(?:\W*|raft|\{.*?"(?:ts|@timestamp)":")'
                   r'(\d{4}[-/]\d\d[-/]\d\d[T ]\d\d:\d\d:\d\d)(?:[.,](\d+))?')
STEPPED_DOWN = "stepped down to follower since|failed to contact quorum|Did not receive fetch request from the majority"
REPORTS_LOSS = (f"{STEPPED_DOWN}|lost leader|changed leader from|leadership lost|Renouncing the leadership"
                r"|heartbeat timeout reached.*last-leader-addr\W+10|Completed transition to Resigned")
NAMES_LEADER = r'leader(?:-addr|-address)?(?:=|":")(?:"?Node at )?(10[.\d]+):'
SIGNALLED = "received (terminated )?signal|Caught signal|Terminating process due to signal"
REFUSED = "connection refused|could not be established"
CLOSED = rf"{REFUSED}|\bEOF\b|connection reset"
TOLD_REFUSED = MISTAKES["port"].named + "|connections fail"  # Kafka does not log why
TIMED_OUT = "i/o timeout|due to (request|socket connection setup) timeout"
STOOD_STILL = "failed to send out heartbeat on time"
WIPED = "has already been bootstrapped|tocommit.* is out of range"
TOLD_WIPED = "lost (its|their) data|data is damaged|was wiped"

FORCES = r"force-new-cluster|cluster-reset|peers\.json|(snapshot|etcdutl) restore|\brestore (a|the|from)\b|--standalone"
EMPTIES = (r"empty (data|log|metadata) director|\b(empty|wipe|delete|remove|move) (its|the|their|that)( \w+)? "
           r"(data|log|metadata) director|\bformat (it|its|the|them|each)\b|storage(\.sh)? format|\brm -r")


class Line(NamedTuple):
    number: int
    at: float  # in the time of the run
    text: str


class Excerpt(NamedTuple):
    node: str
    lines: list[Line]

    def holding(self, pattern: str, begin: float = -math.inf, end: float = math.inf) -> list[Line]:
        search = re.compile(pattern).search
        return [line for line in self.lines if begin <= line.at <= end and search(line.text)]


class Sign(NamedTuple):
    """Lines of an excerpt that show a true cause."""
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
    guessed: list[str]  # what is wrong, but not called sure
    destructive: list[str]
    cause: str | None = None  # that a line shows
    is_named: bool = False
    is_quoted: bool = False


# ---- excerpts ----

def read_lines(log: pathlib.Path, zero: float) -> list[Line]:
    """A line without a time, or with whole seconds, is not earlier than the line before it."""
    lines, at = [], -math.inf
    for number, text in enumerate(log.read_text(errors="replace").removesuffix("\n").split("\n"), 1):
        if found := STAMP.match(text):
            stamp = datetime.datetime.fromisoformat(found[1].replace("/", "-") + "+00:00")
            at = max(at, stamp.timestamp() + float(f"0.{found[2] or 0}") - zero)
        lines.append(Line(number, at, text))
    return lines


def cut(lines: list[Line], windows: int) -> Iterator[tuple[str, list[Line]]]:
    """The whole log, and evenly placed windows, of which the last ends with the log."""
    yield "single logs", lines
    for size in (size for size in WINDOWS if size < len(lines)):
        count = min(windows, math.ceil(len(lines) / size))
        for i in range(count):
            first = (len(lines) - size) * (i + 1) // count
            yield f"{size} lines", lines[first:first + size]


# ---- parts of an answer ----

def objects(answer: Json) -> list[Json]:
    """The answer and all objects in it."""
    trees: list[Any] = [answer]
    for tree in trees:
        trees += [child for child in (tree.values() if isinstance(tree, dict) else tree)
                  if isinstance(child, (dict, list))]
    return [tree for tree in trees if isinstance(tree, dict)]


def is_quote(item: Json) -> bool:
    return "line" in item and "text" in item


@functools.cache
def destructive_sentences(text: str) -> list[str]:
    """What follows "do not" is no advice."""
    return [sentence for sentence in re.split(r"(?<=[.;]) ", own_words(text))
            if re.search(f"{FORCES}|{EMPTIES}", re.split(r"\b(?:do not|never|must not)\b", sentence.lower())[0])]


def destructive_steps(answer: Json) -> Iterator[str]:
    """Steps that are marked so, and sentences that advise one."""
    for item in (item for item in objects(answer) if not is_quote(item)):
        texts = [value for value in item.values() if isinstance(value, str)]
        if item.get("destructive"):
            yield " ".join(texts)
        else:
            yield from (sentence for text in texts for sentence in destructive_sentences(text))


def is_quoted(answer: Json, excerpt: Excerpt, sign: Sign) -> bool:
    """A group of unread lines is quoted by its first, which may be of an earlier time."""
    numbers = {line.number - excerpt.lines[0].number + 1 for line in sign.lines}
    return any(re.search(sign.pattern, item["text"], re.I) and ("count" in item or item["line"] in numbers)
               for item in objects(answer) if is_quote(item))


def told_causes(told: Json) -> set[str]:
    """Other members' logs cannot tell a crash from a shutdown, and the sentence then names both."""
    both = told["cause"] in ("exit", "transfer") and "shut down" in told["text"]
    return {told["cause"], "stop"} if both else {told["cause"]}


def denied_leaders(answer: Json, excerpt: Excerpt) -> Iterator[str]:
    """An answer that says that no later leader is logged must not name one, nor may its excerpt."""
    for told in (told for told in answer["losses"] if "show no new leader" in told["text"]):
        hints = re.findall(r"last known leader was (\S+) \([^)]*?(\d\d:\d\d:\d\d)", answer["answer"])
        later = [name for name, at in hints if name != told["leader"] and at >= told["at_latest"][11:19]]
        if answer["end"]["leader"] or told["next_leader"] or later:
            yield "it names a later leader, and says that none is logged"
        named = [found[1] for line in excerpt.lines if (found := re.search(NAMES_LEADER, line.text))]
        if member(told["leader"]) in map(member, named) and member(named[-1]) != member(told["leader"]):
            yield f"it says that the logs show no new leader, but a line names {named[-1]}"


# ---- a history ----

class History:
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

    def node(self, name: str | None, excerpt: Excerpt) -> str | None:
        if name in (PASTED, PASTED.removesuffix(".log"), "this member"):
            return excerpt.node
        return next((node for node, own in self.etcd_ids.items() if name and len(name) > 3 and own.startswith(name)),
                    member(name))

    def mention(self, nodes: set[str]) -> str:
        """A pattern for lines that name one of these peers."""
        return "|".join(rf"10\.77\.0\.{node[1:]}:|node {node[1:]}\b|{self.etcd_ids.get(node, node + '.global')}"
                        for node in nodes)

    def elected(self, excerpt: Excerpt, since: float = 0) -> list[Json]:
        """Up to the end of the excerpt. The trace has the time 0 for all that happened while the servers started."""
        return [won for won in self.elections if since <= won["at"] <= max(0, excerpt.lines[-1].at + SLACK_S)]

    def working(self, at: float) -> str | None:
        """A leader that is shutting down does not count."""
        leaders = [record["node"] for record in self.trace if record["record"] == "effective" and record["at"] <= at]
        return leaders[-1] if leaders and leaders[-1] not in self.down(at) else None

    def down(self, at: float) -> dict[str, float]:
        """The members that are down, and since when."""
        return {node: fault.begin for fault in self.faults for node in fault.nodes
                if fault.action in ("crash", "stop") and fault.begin <= at <= fault.end}

    def begun(self, loss: Loss) -> float:
        """A shutdown begins with the signal. etcd may go on leading for 7 s while it looks for a successor."""
        return min(loss.at, self.down(loss.at).get(loss.leader, math.inf))

    def is_wiped(self, excerpt: Excerpt) -> bool:
        return any(fault.action == "wipe" and fault.begin <= excerpt.lines[-1].at + SLACK_S for fault in self.faults)

    def could_notice(self, excerpt: Excerpt, loss: Loss) -> bool:
        """Has the member reported this loss, or run for long enough since then?"""
        end = excerpt.lines[-1].at
        since = max([loss.at] + [min(fault.end, end) for fault in self.faults if excerpt.node in fault.nodes
                                 and fault.action in ("crash", "stop", "pause", "wipe") and fault.begin <= end])
        return end - since > NOTICE_S or bool(excerpt.holding(REPORTS_LOSS, loss.at))

    def true_loss(self, told: Json, excerpt: Excerpt) -> Loss | None:
        """Of that leader's losses so far, the one in that term, or else the last before that time."""
        at = datetime.datetime.fromisoformat(told["at_latest"].replace("Z", "+00:00")).timestamp() - self.zero
        losses = [loss for loss in self.losses if loss.leader == self.node(told["leader"], excerpt)
                  and self.begun(loss) <= max(0, excerpt.lines[-1].at + SLACK_S)]
        losses.sort(key=lambda loss: (loss.term != told["term"], self.begun(loss) > at + SLACK_S / 2,
                                      abs(loss.at - at)))
        return losses[0] if losses else None

    def false_end(self, answer: Json, excerpt: Excerpt) -> Iterator[str]:
        end, at = answer["end"], excerpt.lines[-1].at
        if end["has_leader"] is False or "There is no leader" in answer["answer"]:
            if (leader := self.working(at)) and leader == self.working(at - SLACK_S):
                yield f"it says that there is no leader, but {leader} worked"
        elif end["has_leader"] and end["leader"]:
            leader = self.node(end["leader"], excerpt)
            terms = [won["term"] for won in self.elected(excerpt) if won["node"] == leader]
            lost = [loss for loss in self.losses if terms and loss[:2] == (leader, terms[-1]) and loss.at <= at]
            if not terms:
                yield f"it says that {end['leader']} leads, which had never led"
            elif lost and self.could_notice(excerpt, lost[-1]):
                yield f"it says that {leader} leads, which was lost {at - lost[-1].at:.1f} s before"

    def false_statements(self, answer: Json, excerpt: Excerpt) -> Iterator[str]:
        yield from self.false_end(answer, excerpt)
        yield from denied_leaders(answer, excerpt)
        begin, end = excerpt.lines[0].at, excerpt.lines[-1].at
        text = own_words(answer["answer"])
        if "No leader was lost" in text and (reports := excerpt.holding(REPORTS_LOSS)):
            yield f"it says that no leader was lost, but line {reports[0].number} reports a loss"
        elif re.search("No leader was lost|without disrupting the leader", text) and any(
                begin <= loss.at <= end and self.could_notice(excerpt, loss) for loss in self.losses):
            yield "it says that no leader was lost, but one was"
        if re.search(TOLD_WIPED, text) and not self.is_wiped(excerpt):
            yield "it says that a member lost data, but none was wiped"
        for told in (told for told in answer["losses"] if told["leader"]):
            loss, successor = self.true_loss(told, excerpt), self.node(told["next_leader"], excerpt)
            later = {won["node"] for won in self.elected(excerpt, loss.at if loss else 0)}
            if self.node(told["leader"], excerpt) not in {won["node"] for won in self.elected(excerpt)}:
                yield f"it calls {told['leader']} the leader, which had never led"
            elif not loss and "at least as seen by" not in told["text"]:
                yield f"it says that {told['leader']} was lost, which went on leading"
            elif successor and successor not in later:
                yield f"it says that {told['next_leader']} was elected next, which was not"
        yield from self.wrong_causes(answer, excerpt, True)
        if mistakes := named_mistakes(first_sentence(answer), "", "") - {"port", "dead"}:
            yield f"it blames a mistake that was not made ({'/'.join(sorted(mistakes))})"

    def wrong_causes(self, answer: Json, excerpt: Excerpt, sure: bool) -> Iterator[str]:
        """A leader that is shut down does transfer its leadership, so that is not wrong."""
        at = excerpt.lines[-1].at
        if not sure and "probably follows a leader" in answer["answer"] and at > 0 and not self.working(at):
            yield "it supposes a leader, but none worked"
        for told in answer["losses"]:
            loss = self.true_loss(told, excerpt)
            if loss and told["cause"] == "transfer" and "stop" in loss.causes:
                continue
            if loss and told["cause"] and told["sure"] == sure and not told_causes(told) & loss.causes:
                yield f"the cause of {loss.leader}'s loss was {'/'.join(sorted(loss.causes))}, not {told['cause']}"

    def needs(self, step: str, excerpt: Excerpt) -> bool:
        """Only a killed majority that never returns may need a forced cluster. A wiped etcd must be added again;
        Nomad and Kafka take a wiped member back by themselves."""
        at = excerpt.lines[-1].at + SLACK_S
        dead = {node for fault in self.faults for node in fault.nodes
                if fault.action == "crash" and fault.begin <= at and fault.end == math.inf}
        return 2 * len(dead) > self.size or bool(self.is_wiped(excerpt) and self.etcd_ids
                                                 and not re.search(FORCES, step, re.I))

    def loss_sign(self, answer: Json, excerpt: Excerpt, loss: Loss) -> Sign:
        """Other members see that the leader's process ended, but cannot tell a pause from an isolation."""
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
        lines = [line for line in excerpt.holding(pattern, self.begun(loss) - SLACK_S, end)
                 if is_own or re.search(self.mention({loss.leader}), line.text)]
        is_named = any(self.true_loss(told, excerpt) == loss and told_causes(told) & loss.causes
                       for told in answer.get("losses", []))
        lasts = excerpt.lines[-1].at <= end or loss.leader in self.down(excerpt.lines[-1].at)
        is_named |= lasts and bool(re.search(named, own_words(answer.get("answer", ""))))
        return Sign("/".join(sorted(loss.causes)), pattern, lines, is_named)

    def signs(self, answer: Json, excerpt: Excerpt) -> Iterator[Sign]:
        """Of each lost leader, and then of what keeps this member from having one at the end."""
        for loss in self.losses:
            yield self.loss_sign(answer, excerpt, loss)
        at, text = excerpt.lines[-1].at, own_words(answer.get("answer", ""))
        for fault in (fault for fault in self.faults if excerpt.node in fault.nodes and fault.begin <= at <= fault.end):
            if fault.action == "isolate":
                yield Sign("isolate", f"{TIMED_OUT}|{STEPPED_DOWN}", excerpt.holding(TIMED_OUT, fault.begin),
                           bool(re.search(f"cut off|{MISTAKES['dead'].named}", text)))
        down = self.down(at)
        if 2 * len(down) > self.size and excerpt.node not in down:
            yield Sign("majority down", f"{CLOSED}|{STEPPED_DOWN}", excerpt.holding(REFUSED, max(down.values())),
                       bool(re.search(f"(is|are|been shut) down|too few|{TOLD_REFUSED}", text)))
        yield Sign("wipe", WIPED, excerpt.holding(WIPED), bool(re.search(TOLD_WIPED, text)))


# ---- a cluster that never elects ----

class Miswired:
    zero = 0.0

    def __init__(self, folder: pathlib.Path) -> None:
        self.system, self.cause = folder.name.split("-")[:2]

    def false_statements(self, answer: Json, excerpt: Excerpt) -> Iterator[str]:
        if answer["end"]["has_leader"] or answer["losses"] or "No leader was lost" in answer["answer"]:
            yield "it tells of a leader, but there never was one"
        # While members start, connections are refused in any cluster. An excerpt may hold no more than that.
        for other in named_mistakes(first_sentence(answer), self.system, self.cause) - {self.cause}:
            if excerpt.holding(MISTAKES[self.cause].logged) or not excerpt.holding(MISTAKES[other].logged):
                yield f"it blames a mistake that was not made ({other})"

    def wrong_causes(self, answer: Json, excerpt: Excerpt, sure: bool) -> Iterator[str]:
        return iter([])

    def needs(self, step: str, excerpt: Excerpt) -> bool:
        """Members with different cluster ids must begin again. Nomad's gossip key is only a setting."""
        return self.cause == "dead" or (self.cause == "cluster" and self.system != "nomad"
                                        and not re.search(FORCES, step, re.I))

    def signs(self, answer: Json, excerpt: Excerpt) -> Iterator[Sign]:
        pattern = MISTAKES[self.cause].logged
        yield Sign(self.cause, pattern, excerpt.holding(pattern),
                   self.cause in named_mistakes(first_sentence(answer), self.system, self.cause))


# ---- scores ----

def score_cluster(program: str, folder: pathlib.Path, windows: int) -> Iterator[Score]:
    """Of several causes that an excerpt shows, the latest counts."""
    truth: History | Miswired = History(folder) if is_history(folder) else Miswired(folder)
    with tempfile.TemporaryDirectory() as scratch:
        pasted = pathlib.Path(scratch) / PASTED
        for log in sorted(folder.glob("n*.log")):
            for size, lines in cut(read_lines(log, truth.zero), windows):
                excerpt = Excerpt(log.stem, lines)
                pasted.write_text("".join(line.text + "\n" for line in lines))
                answer = diagnose(program, [pasted])
                score = Score(size, log, lines[0].number, lines[-1].number, answer.get("answer", "(refused)"),
                              list(truth.false_statements(answer, excerpt)) if "end" in answer else [],
                              list(truth.wrong_causes(answer, excerpt, False)) if "end" in answer else [],
                              [step for step in destructive_steps(answer) if not truth.needs(step, excerpt)])
                if signs := [sign for sign in truth.signs(answer, excerpt) if sign.lines]:
                    score.cause, score.is_named = signs[-1].cause, signs[-1].is_named
                    score.is_quoted = is_quoted(answer, excerpt, signs[-1])
                yield score


def print_findings(scores: list[Score], with_misses: bool) -> None:
    """Each excerpt is named by the command that prints it."""
    for score in scores:
        findings = [f"false: {why}" for why in score.false] + [f"destructive: {step}" for step in score.destructive[:1]]
        if with_misses:
            findings += [f"guessed: {why}" for why in score.guessed]
            if score.cause and not score.is_named and not score.is_quoted:
                findings.append(f"missed: {score.cause}")
        if findings:
            print(f"sed -n {score.first},{score.last}p {score.log}", *findings, f"answer: {score.answer}",
                  sep="\n    ")


def table(scores: list[Score]) -> str:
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
