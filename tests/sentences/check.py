"""Checks the sentences of `raftsim explain` against the traces of random scenarios.

usage: check.py PROGRAM FOLDER FIRST_SEED LAST_SEED [LEAST_PERCENT [MOST_UNCHECKED]]
Each seed gives two scenarios: an ordinary one, and one with any of the actions. The default text of both is checked.
So is the JSON of the second, which holds the wording of -v, and its state at one instant (--at). Of a scenario
with topics, only the controller's outages and that instant are checked here.
claims.py and timeline_claims.py define checkers: functions that verify the sentences that match a pattern. The output
calls each such check a claim. advice_claims.py checks the cause and the advice by running the scenario again.

Fails if a sentence is false, and prints how often each kind was false, with the sentences. The scenarios with false
sentences stay in FOLDER. Also fails if less than LEAST_PERCENT of the default text's sentences could be checked, or if
more than MOST_UNCHECKED sentences of the JSON could not."""
import json
import re
import subprocess
import sys
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from pathlib import Path

sys.path.append(str(Path(__file__).parent.parent / "drawn"))

import advice_claims
from claims import Instant
from draw import MS, ordinary_scenario, random_scenario
from facts import Facts
from generator import Generator
from raft_story import check_rows, check_sentences, check_story, in_raft_terms, outage_starts

FLAGS = ["--runs", "1", "--jobs", "1"]


def explain(program, path, *flags):
    return json.loads(subprocess.check_output([program, "explain", path, "--format", "json", *flags]))


def run_and_read_trace(program, path, scenario, setting=None):
    """Writes the scenario to `path`, runs it, and returns the Facts of its trace."""
    path.write_text(re.sub(r'(?={"at": "\d)', "\n", json.dumps(scenario)))
    trace = path.with_name("trace.jsonl")
    ran = subprocess.run([program, "run", path, "--trace", trace, "--format", "json"], stdout=subprocess.PIPE, check=False)
    assert ran.returncode != 2 and ran.returncode >= 0, f"{path} did not run"
    return Facts(scenario, setting, trace.read_text().splitlines(), outage_starts(json.loads(ran.stdout)))


def check_default_text(program, path, facts):
    """Yields the results of check_sentences() for the text that `explain` prints by default."""
    text = subprocess.check_output([program, "explain", path, *FLAGS], text=True)
    yield from check_story(facts, text)
    for sentence, holds in advice_claims.check(program, path, text, FLAGS):
        yield sentence, {} if holds is None else {"the cause or the advice": holds}


def check_json(program, path, facts):
    """Yields the results of check_sentences() for each timeline in the JSON, and for one instant (--at)."""
    explained = explain(program, path, *FLAGS)
    rows = [row for outage in explained["episodes"] for row in outage["words"]] + explained["recovery"]
    if "topics" not in facts.scenario:
        rows += [row for row in explained["timeline"]["words"] if row not in rows]
    yield from check_rows(facts, in_raft_terms(rows))
    at = round(explained["episodes"][-1]["at_ms"] + facts.scenario["seed"] * 97 % 3000) * MS + MS // 2
    if at < facts.end:
        yield from check_sentences(Instant(facts, at), in_raft_terms(explain(program, path, "--at", f"{at}ns"))["state"])


@dataclass
class Tally:
    """Counts the sentences and claims of one kind of output."""
    sentences: int = 0
    claims: Counter = field(default_factory=Counter)
    unchecked: Counter = field(default_factory=Counter)
    false: defaultdict = field(default_factory=lambda: defaultdict(list))

    def add(self, path, results):
        """Counts the results of check_sentences(), and returns whether all sentences were true."""
        wrong = False
        for sentence, claims in results:
            self.sentences += 1
            self.claims.update(claims.keys())
            if not claims:
                self.unchecked[re.sub(r"\d[\d.,]*", "#", sentence)] += 1
            for pattern in (pattern for pattern, holds in claims.items() if not holds):
                self.false[pattern].append(f"{path}: {sentence}")
                wrong = True
        return not wrong

    def percent_checked(self):
        return 100 * (self.sentences - self.unchecked.total()) / max(self.sentences, 1)

    def report(self, name, checks_too_few):
        """Prints the counts and the false sentences, and returns whether the output passes."""
        for pattern, examples in self.false.items():
            print(f"{len(examples)} of {self.claims[pattern]} false: {pattern}", *examples, sep="\n    ")
        print(f"{name}: {self.percent_checked():.1f} % of {self.sentences} sentences checked ({self.unchecked.total()} unchecked), "
              f"by {self.claims.total()} claims of {len(self.claims)} kinds; {sum(map(len, self.false.values()))} false")
        if checks_too_few:
            print("Too many sentences are unchecked. A new or reworded one needs a pattern in claims.py. They are:")
            print(*(f"{count:5} {sentence}" for sentence, count in self.unchecked.most_common()), sep="\n")
        return not self.false and not checks_too_few


def main(program, folder, first, last, least_percent=0, most_unchecked=sys.maxsize):
    generator, text, details = Generator(program), Tally(), Tally()
    for seed in range(int(first), int(last) + 1):
        for name, (scenario, setting) in (("ordinary", ordinary_scenario(seed)), ("any", random_scenario(generator, seed))):
            path = Path(folder, f"{name}-{seed}.json")
            facts = run_and_read_trace(program, path, scenario, setting)
            true = True
            if not facts.reuses_a_term():  # The checkers identify a leader by its term.
                if "topics" not in scenario:
                    true &= text.add(path, check_default_text(program, path, facts))
                if name == "any":
                    true &= details.add(path, check_json(program, path, facts))
            if true:
                path.unlink()
    passed = [text.report("default text", text.percent_checked() < float(least_percent)),
              details.report("JSON", not details.claims or details.unchecked.total() > int(most_unchecked))]
    return 0 if all(passed) else 1


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
