"""Checks the sentences of `raftsim explain` against the traces of random scenarios.

usage: check.py [--partitions] PROGRAM FOLDER FIRST_SEED LAST_SEED [MOST_UNCHECKED]
claims.py and partitions.py define checkers: functions that verify the sentences that match a pattern. The output calls
each such check a claim.

Fails if a sentence is false, and prints how often each kind was false, with examples. The scenarios with false
sentences stay in FOLDER. Also fails if more than MOST_UNCHECKED sentences could not be checked."""
import json
import re
import subprocess
import sys
from collections import Counter, defaultdict
from functools import partial
from pathlib import Path

sys.path.append(str(Path(__file__).parent.parent / "drawn"))

import partitions
from claims import CHECKERS, Context, Instant
from draw import MS, random_scenario
from facts import Facts, Unknown
from generator import Generator


def paragraphs_by_outage(explained):
    """Yields (period, paragraphs about it) for each period without a leader: the startup and each outage. The summary
    paragraph goes with the outage that it names, or else with the startup."""
    periods = explained["episodes"]
    longest = re.search(r"(?:once:|outage began) at (\d+\.\d+) s", explained["gist"])
    about = [one for one in periods[1:] if longest and 0 <= one["at_ms"] + 1e-6 - float(longest[1]) * 1000 < 1]
    yield about[-1] if about else periods[0], [{"what": "gist", "text": explained["gist"]}]
    for period in periods:
        yield period, period["words"]
    yield periods[-1], explained["while_a_leader_served"] + explained["recovery"]


def check_sentences(ctx, paragraphs, checkers=CHECKERS):
    """Yields (sentence, pattern, whether it is true). The pattern is None if no checker can verify the sentence."""
    for paragraph in paragraphs:
        ctx.label, ctx.paragraph = paragraph["what"], paragraph["text"]
        for sentence in re.split(r"(?<=\.) ", ctx.paragraph):
            ctx.sentences.append(sentence)
            matches = [(found, checker) for checker in checkers if (found := checker[1].search(sentence))]
            for found, (pattern, _, readers, holds) in sorted(matches, key=lambda match: match[0].start()):
                groups = [text and read(text) for read, text in zip(readers, found.groups())]
                try:
                    yield sentence, pattern, bool(holds(ctx, *groups))
                except Unknown:
                    yield sentence, None, True
                if ctx.node and not ctx.campaign:  # The rest describes a campaign that never happened.
                    return
            if not matches:
                yield sentence, None, True


def explain(program, path, *flags):
    return json.loads(subprocess.check_output([program, "explain", path, "--format", "json", *flags]))


def in_raft_terms(explained):
    """Replaces KRaft's "epoch" with "term" in an explanation, because the patterns that match its sentences say only
    "term"."""
    return json.loads(re.sub(r"\bepoch(s?)\b", r"term\1", json.dumps(explained).replace("an epoch", "a term")))


def run_and_read_trace(program, path, scenario, setting=None):
    """Writes the scenario to `path`, runs it, and returns the Facts of its trace."""
    path.write_text(re.sub(r'(?={"at": "\d)', "\n", json.dumps(scenario)))
    trace = path.with_name("trace.jsonl")
    ran = subprocess.run([program, "run", path, "--trace", trace], stdout=subprocess.DEVNULL, check=False)
    assert ran.returncode != 2 and ran.returncode >= 0, f"{path} did not run"
    return Facts(scenario, setting, trace.read_text().splitlines())


def check_partition_sentences(program, path, seed):
    """Explains the seed's random Kafka scenario, and yields the results of check_sentences() for its partition
    outages."""
    facts = run_and_read_trace(program, path, partitions.random_scenario(seed))
    explained = explain(program, path, "--seeds", "1", "--jobs", "1")
    for outage in explained["partition_outages"]:
        yield from check_sentences(partitions.Outage(facts, outage["title"]), outage["words"], partitions.CHECKERS)


def check_raft_sentences(generator, program, path, seed):
    """Explains the seed's random Raft scenario, and yields the results of check_sentences() for its outages and for one
    instant (--at). Skips a run in which two leaders have the same term."""
    facts = run_and_read_trace(program, path, *random_scenario(generator, seed))
    if facts.reuses_a_term():
        yield "(a run in which two leaders have one term)", None, True
        return
    explained = explain(program, path, "--seeds", "1", "--jobs", "1")
    for period, paragraphs in paragraphs_by_outage(in_raft_terms(explained)):
        yield from check_sentences(Context(facts, period), paragraphs)
    at = round(explained["episodes"][-1]["at_ms"] + seed * 97 % 3000) * MS + MS // 2
    if at < facts.end:
        yield from check_sentences(Instant(facts, at), in_raft_terms(explain(program, path, "--at", f"{at}ns"))["state"])


def main(program, folder, first, last, most_unchecked=None, *, of_partitions=False):
    check = partial(check_partition_sentences) if of_partitions else partial(check_raft_sentences, Generator(program))
    checkers = partitions.CHECKERS if of_partitions else CHECKERS
    unchecked: Counter = Counter()
    checked: Counter = Counter()
    false = defaultdict(list)
    for seed in range(int(first), int(last) + 1):
        path = Path(folder, f"{seed}.json")
        wrong = False
        for sentence, pattern, holds in check(program, path, seed):
            checked[pattern] += 1
            if not pattern:
                unchecked[re.sub(r"\d[\d.,]*", "#", sentence)] += 1
            if not holds:
                false[pattern].append(f"{path}: {sentence}")
                wrong = True
        if not wrong:
            path.unlink()
    for pattern, examples in false.items():
        print(f"{len(examples)} of {checked[pattern]} false: {pattern}", *examples[:2], sep="\n    ")
    unknown = checked.pop(None, 0)
    too_many = most_unchecked is not None and unknown > int(most_unchecked)
    if too_many:
        print(f"{unknown} sentences match no claim, and at most {most_unchecked} may. A new or reworded one needs a "
              "pattern in claims.py or partitions.py. They are:")
        print(*(f"{count:5} {sentence}" for sentence, count in unchecked.most_common()), sep="\n")
    print(f"{checked.total()} claims of {len(checked)} kinds, {sum(map(len, false.values()))} false; "
          f"{unknown} sentences without a claim")
    return 1 if false or too_many or len(checked) < len(checkers) // 2 else 0


if __name__ == "__main__":
    sys.exit(main(*(word for word in sys.argv[1:] if word != "--partitions"), of_partitions="--partitions" in sys.argv))
