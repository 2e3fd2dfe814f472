"""Checks the default text of `raftsim explain` against the traces of random scenarios with topics.

usage: topics.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Fails if a sentence is false or matches no check: of topics_claims.py, of advice_claims.py, or, for the controllers'
elections, of raft_story.py. The scenarios of such sentences stay in FOLDER."""
import json
import re
import subprocess
import sys
from pathlib import Path

import advice_claims
from default_text import block_paragraphs, head_paragraphs, without_advice
from draw import MS, Setting
from facts import Facts
from raft_story import check_story, in_raft_terms, outage_starts
from topics_claims import Context, judge
from topics_draw import CONTROLLERS, random_scenario, scenario_text
from topics_trace import Trace, instant

FLAGS = ["--runs", "1", "--jobs", "1"]
# The checks of the controllers' timeline cannot judge these, because they do not see the brokers' records.
ABOUT_BROKERS = re.compile(r"b\d restarted$|There was .*\bb\d\b")


def sentences(paragraph):
    return re.split(r"\.(?: |$)", " ".join(paragraph.split()))[:-1]


def judge_text(trace, text):
    """Yields (sentence, result of `judge`) for the verdict, the findings and the timeline."""
    head, *paragraphs = text.strip().split("\n\n")
    for clause in head_paragraphs(head.splitlines()):
        if clause["what"] != "note":
            yield clause["text"], judge(Context(trace), clause["text"])
    for paragraph in paragraphs:
        if paragraph.startswith("TIMELINE\n"):
            yield from ((one, judge(Context(trace, at=instant(row["what"])), one) if ABOUT_BROKERS.match(one) else None)
                        for row in block_paragraphs(paragraph.splitlines()) if row["what"] != ".."
                        for one in sentences(row["text"]))
            continue
        heading = re.match(r"TIMELINE OF (\S+)\n", paragraph)
        if not heading:
            for sentence in sentences(paragraph + ("" if paragraph.endswith(".") else ".")):
                yield sentence, judge(Context(trace), sentence)
            continue
        rows = re.findall(r"^  (\d+\.\d+ s|\.\.) +(.*(?:\n   .*)*)", paragraph, re.M)
        times = [instant(label) for label, _ in rows if label != ".."]
        yield "The timeline has rows, in order", bool(times) and times == sorted(times)
        for label, row in rows:
            for sentence in sentences(row):
                at = None if label == ".." else instant(label)
                yield f"{label}: {sentence}", judge(Context(trace, heading[1], at), sentence)


def with_raft_names(text):
    """Renames the controllers to n1, n2 and n3, and the brokers to n4 and up."""
    return re.sub(r"\b([bc])(\d)\b", lambda name: f"n{int(name[2]) + 3 * (name[1] == 'b')}", text)


def judge_controller_elections(scenario, lines, result, text, judged):
    """Yields `judged`, after checking its unchecked sentences as those of a Raft cluster of the controllers."""
    renamed = json.loads(with_raft_names(json.dumps(scenario)))
    renamed["cluster"]["nodes"] = len(CONTROLLERS)
    kept = [line for line in lines if '"node":"b' not in line or '"record":"action_' in line]
    facts = Facts(renamed, Setting(scenario["cluster"]["raft"], 2000 * MS, 2000 * MS),
                  with_raft_names("\n".join(kept)).splitlines(), outage_starts(result))
    story = with_raft_names(re.sub(r", (?:elector \S+|corrected Chronik elector),", ",", text))
    known = {re.sub(r"^At \S+ s ", "The controller ", sentence).removesuffix("."): all(claims.values())
             for sentence, claims in check_story(facts, story) if claims}
    for sentence, holds in judged:
        yield sentence, known.get(in_raft_terms(with_raft_names(sentence)).removesuffix(".")) if holds is None else holds


def check_scenario(program, path, scenario):
    """Returns the false sentences, the unchecked sentences, and the number of claims checked."""
    path.write_text(scenario_text(scenario))
    trace_path = path.with_name("trace.jsonl")
    result = subprocess.run([program, "run", path, "--format", "json", "--trace", trace_path], stdout=subprocess.PIPE, check=False)
    lines = trace_path.read_text().splitlines()
    trace = Trace(scenario, lines, json.loads(result.stdout))
    text = subprocess.run([program, "explain", path, *FLAGS], stdout=subprocess.PIPE, text=True, check=False).stdout
    results = list(judge_text(trace, without_advice(text)))
    if any(holds is None for _, holds in results):
        results = list(judge_controller_elections(scenario, lines, trace.result, text, results))
    results += advice_claims.check(program, path, text, FLAGS)
    false = [sentence for sentence, holds in results if holds is False]
    unchecked = [sentence for sentence, holds in results if holds is None]
    return false, unchecked, len(results) - len(unchecked)


def main(program, folder, first, last):
    checked = failures = 0
    for seed in range(int(first), int(last) + 1):
        path = Path(folder, f"{seed}.json")
        false, unchecked, claims = check_scenario(program, path, random_scenario(seed))
        for label, found in (("false", false), ("unchecked", unchecked)):
            for sentence in found:
                print(f"{path}: {label}: {sentence}", flush=True)
        checked += claims
        failures += len(false) + len(unchecked)
        if not false and not unchecked:
            path.unlink()
    print(f"{checked} claims checked; {failures} sentences false or unchecked")
    return 1 if failures or not checked else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
