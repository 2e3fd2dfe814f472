"""Recalculates convergence, term churn and failover from traces, and compares them with raftsim's output.

Usage: results.py PROGRAM SCENARIO SEEDS
Follows docs/measures.md, for scenarios whose faults are crashes, cuts and transfers. It reads what
nodes did, and no record that raftsim derives from that, such as `serving` or `effective`. Checks
the JSON and the first 24 lines of text, both for `run` with seed 1 and for a sweep of all seeds."""
import collections
import json
import os
import subprocess
import sys

READ = {"started", "crashed", "term", "campaign", "became_leader", "follows", "committed",
        "transferring", "action_begin", "action_end", "applied", "partition_changed",
        "partition_led", "partition_left", "end"}
Election = collections.namedtuple("Election", "cause failover converged changed first_term")


def run_raftsim(*words):
    return subprocess.run([program, *words], capture_output=True, text=True, check=True,
                          env={**os.environ, "COLUMNS": "80"}).stdout


def read_trace(seed):
    """Runs the scenario with this seed, and returns the trace events whose kinds are listed in READ."""
    lines = run_raftsim("run", file, "--seed", str(seed), "--format", "trace").splitlines()
    return [json.loads(line) for line in lines if line.split('"', 6)[5] in READ]


def links_cut_by(entry):
    """Returns the (from, to) pairs of nodes that a "cut" entry of the timeline disconnects."""
    ends = [entry[key] if isinstance(entry[key], list) else [entry[key]] for key in ("from", "to")]
    links = {(a, b) for a in ends[0] for b in ends[1]}
    return links | {(b, a) for a, b in links} if entry.get("both") else links


def raft_elections(records):
    """Replays the trace and returns each Raft election with its cause, failover time and convergence time."""
    voters = scenario["cluster"].get("controllers") or {r["node"] for r in records if r["record"] == "started"}
    running = set()
    cut: set = set()
    terms: dict = collections.Counter()
    follows: dict = {}
    leader, term = None, 0  # These describe the last working leader.
    lost: tuple | None = (0, "start")  # This is (time, cause), or None while the leader works.
    won, done = {}, []
    open_elections: dict = {}
    for r in records:
        kind, node, now = r["record"], r["node"], r["at_ns"]
        if kind == "started":
            running.add(node)
            follows[node] = None
        elif kind == "crashed":
            running.discard(node)
        elif kind in ("action_begin", "action_end") and scenario["timeline"][r["item"]]["do"] == "cut":
            cut ^= links_cut_by(scenario["timeline"][r["item"]])
        elif kind == "term":
            terms[node] = r["term"]
        elif kind == "follows":
            follows[node] = r["leader"]
        elif kind == "became_leader":
            won[node] = r
            open_elections[node, r["term"]] = {}
        elif kind == "committed" and node in won and won[node]["term"] == r["term"] and r["index"] >= won[node]["index"]:
            if r["term"] > term:
                open_elections[node, r["term"]].update(
                    lost=lost, works=now, changed=leader not in (None, node), first_term=r["term"] == term + 1)
                leader, term, lost = node, r["term"], None
        if not lost:
            quorum = [v for v in voters if v in running and terms[v] <= term and not {(leader, v), (v, leader)} & cut]
            if leader not in running:
                lost = (now, "crash")
            elif kind == "transferring" and node == leader and r["to"]:
                lost = (now, "transfer")
            elif terms[leader] > term or 2 * len(quorum) <= len(voters):
                lost = (now, "unplanned")
        for (winner, its_term), e in list(open_elections.items()):
            if all(terms[v] == its_term and follows[v] == winner for v in voters if v in running and (winner, v) not in cut):
                e.setdefault("followed", now)
            if "followed" in e and "works" in e:
                since, cause = e["lost"]
                done.append(Election(cause, e["works"] - since, now - since, e["changed"], e["first_term"]))
                del open_elections[winner, its_term]
    assert not lost and not any("works" in e for e in open_elections.values()), "an election has not converged"
    return done


def partition_elections(records):
    """Replays the trace and returns each partition failover with its failover time and convergence time."""
    running, applied, lost, done = set(), {}, {}, []
    open_elections: dict = {}
    for r in records:
        kind, node, now, partition = r["record"], r["node"], r["at_ns"], r.get("partition")
        if kind == "started":
            running.add(node)
        elif kind == "crashed":
            running.discard(node)
        elif kind == "applied":
            applied[node] = r["index"]
        elif kind == "partition_left":
            assert node not in running, "a running broker has left a partition"
            lost[partition] = r
        elif kind == "partition_changed" and partition in lost:
            open_elections.setdefault(partition, {"index": applied[node]})
        elif kind == "partition_led" and partition in lost:
            open_elections[partition].update(led=now, leader=node)
        for partition, e in list(open_elections.items()):
            if "led" in e and all(applied[n] >= e["index"] for n in running):
                left = lost.pop(partition)
                done.append(Election("crash", e["led"] - left["at_ns"], now - left["at_ns"], e["leader"] != left["node"], None))
                del open_elections[partition]
    assert not lost, "a partition has not converged"
    return done


def longest_wait(seed):
    """Returns the run's client.wait_ms in nanoseconds. tests/drawn compares that metric with the trace."""
    ms = json.loads(run_raftsim("run", file, "--seed", str(seed), "--format", "json"))["metrics"].get("client.wait_ms")
    return None if ms is None else round(ms * 1e6)


def measure_run(seed):
    """Runs one seed, and calculates its elections, term counts and length from the trace."""
    records = read_trace(seed)
    begun = {r["term"] for r in records if r["record"] == "campaign" and not r["prevote"]}
    return {"raft": raft_elections(records), "partitions": partition_elections(records) if topics else [],
            "terms": len(begun), "failed": len(begun - {r["term"] for r in records if r["record"] == "became_leader"}),
            "wait": longest_wait(seed), "ns": records[-1]["at_ns"]}


def summarize_durations(ns):
    """Returns the count, median and maximum of the durations, in milliseconds."""
    ms = sorted(n / 1e6 for n in ns)
    return {"count": len(ms), "p50_ms": ms[(len(ms) - 1) // 2] if ms else None, "longest_ms": ms[-1] if ms else None}


def summarize_counts(each_run):
    """Returns the total, mean and maximum of a per-run count, and the seed with the maximum."""
    return {"total": sum(each_run), "mean": sum(each_run) / len(each_run), "max": max(each_run),
            "max_seed": each_run.index(max(each_run)) + 1}


def election_results(runs, which):
    """Summarises convergence, term churn and failover for the elections of one kind: "raft" or "partitions"."""
    elections = [e for run in runs for e in run[which]]
    causes = {e.cause for e in elections} - {"start"}
    return {"convergence": {**summarize_durations(e.converged for e in elections if e.cause != "start" or not causes), "not_converged": 0},
            "term_churn": {"elections": summarize_counts([len(run[which]) for run in runs]),
                           "leader_changes": summarize_counts([sum(e.changed for e in run[which]) for run in runs])},
            "failover": {"causes": {c: summarize_durations(e.failover for e in elections if e.cause == c) for c in causes}}}


def expected_results(runs):
    """Returns the "results" object that raftsim must print, calculated from the values of measure_run()."""
    found = election_results(runs, "raft")
    all_ns, long_enough = sum(run["ns"] for run in runs), runs[0]["ns"] >= 60e9
    elections = [e for run in runs for e in run["raft"]]
    found["convergence"]["cold_start"] = summarize_durations(e.converged for e in elections if e.cause == "start")
    cold = [e for e in elections if e.cause == "start"]
    later = [e for e in elections if e.cause != "start"] or cold
    found["convergence"]["cold_start"]["won_in_first_term"] = sum(e.first_term for e in cold)
    found["convergence"].update(won=len(later), won_in_first_term=sum(e.first_term for e in later))
    found["term_churn"].update(terms=summarize_counts([run["terms"] for run in runs]), failed_terms=summarize_counts([run["failed"] for run in runs]),
                               terms_per_minute=sum(run["terms"] for run in runs) * 60e9 / all_ns if long_enough else None)
    found["failover"].update(
        client_wait=summarize_durations(run["wait"] for run in runs if run["wait"] is not None),
        leaderless_share=sum(e.failover for e in elections if e.cause != "start") / all_ns if long_enough else None)
    return {**found, "partitions": election_results(runs, "partitions")} if topics else found


def differences(wanted, got, path="results"):
    """Returns a sentence for each value in `wanted`, calculated from the traces, that differs in raftsim's output
    `got`."""
    if path.endswith(".causes"):
        got = {one["cause"]: one for one in got}
        if set(got) != set(wanted):
            return [f"{path}: {sorted(got)}, but the traces give {sorted(wanted)}"]
    if isinstance(wanted, dict):
        return [line for key in wanted for line in differences(wanted[key], got[key], f"{path}.{key}")]
    same = wanted == got or None not in (wanted, got) and abs(wanted - got) < 1e-5
    return [] if same else [f"{path}: {got}, but the traces give {wanted}"]


def format_duration(ms):
    """Formats a duration as raftsim prints it."""
    return f"{ms / 1000:.3g} s" if ms >= 999.5 else f"{ms:.3g} ms"


def format_duration_summary(t):
    """Formats the result of summarize_durations() as raftsim prints it."""
    if t["count"] == 1:
        return format_duration(t["longest_ms"])
    return f"p50 {format_duration(t['p50_ms'])}, longest {format_duration(t['longest_ms'])} (n = {t['count']}"


def format_mean(number):
    """Formats a mean as raftsim prints it."""
    return f"{round(number + 1e-9, 2 if number < 1 else 1):g}"


def format_cause_label(subject, cause):
    return f"{subject[:-2]} ({cause}): " if subject else f"{cause}: "


def expected_phrases(found, runs):
    """Yields the phrases that `run` or `sweep` must print in its first 24 lines.

    `found` holds the results that expected_results() calculated from the traces, and `runs` is the number of runs."""
    term, raft = ("epoch", "controller: ") if topics else ("term", "")
    churn, wait = found["term_churn"], found["failover"]["client_wait"]
    first, won = found["convergence"]["won_in_first_term"], found["convergence"]["won"]
    lead = found.get("partitions", found)
    outages = [t["count"] for leaders in [found] + [lead] * topics for t in leaders["failover"]["causes"].values()]
    per_run = "each run's longest: p50 " * (runs > 1 and (len(outages) > 1 or sum(outages) > runs))
    yield "Convergence " + (per_run or "partitions: " * topics + format_duration_summary(lead["convergence"]))
    yield "partitions: " * topics + format_duration_summary(lead["convergence"])
    yield (raft if found["failover"]["causes"] else format_cause_label(raft, "cold start")) + format_duration_summary(found["convergence"])
    share = 100 * first / won
    if runs > 1:
        yield f"{format_mean(share) if share < 10 else round(share)} % won in the first {term}"
    elif won == 1:
        yield f"; won in one {term}" if first else f"; the election needed more than one {term}"
    else:
        yield f"; {first} of {won} won in the first {term}"
    yield f"Term churn {'partitions: ' * topics}" + format_mean((lead["term_churn"]["leader_changes"] if topics else churn["terms"])["mean"])
    yield f"{raft}{format_mean(churn['terms']['mean'])} {term}"
    failed = churn["failed_terms"]["mean"]
    yield f", {format_mean(failed)} with no winner" * (failed > 0) + f"; {format_mean(churn['leader_changes']['mean'])} leader change"
    if churn["terms"]["max"] > churn["terms"]["mean"]:
        yield f"at most {churn['terms']['max']} {term}s (seed {churn['terms']['max_seed']})"
    yield "Failover " + (per_run or "partitions (" * topics)
    for subject, leaders in [(raft, found)] + [("partitions: ", lead)] * topics:
        for cause, t in leaders["failover"]["causes"].items():
            # The output names the kind of crash, and a zone failure is a power loss.
            words = "power loss" if cause == "crash" and "zone" in file else cause
            yield format_cause_label(subject, words) + format_duration_summary(t)
    if wait["count"]:
        yield f"waited up to {format_duration(wait['longest_ms'])}" if runs == 1 else "wait: " + format_duration_summary(wait).split(" (")[0]


def report_check(name, wrong):
    print(f"{'not ok' if wrong else 'ok'} {scenario['name']}: {name}", *wrong, sep="\n    ")


program, file, seeds = sys.argv[1], sys.argv[2], int(sys.argv[3])
with open(file, encoding="utf-8") as text:
    scenario = json.load(text)
topics = "topics" in scenario
measured = [measure_run(seed) for seed in range(1, seeds + 1)]
sweep = ["sweep", file, "--runs", str(seeds), "--set", "sweep={}"]
for command, some in ((["run", file, "--seed", "1"], measured[:1]), (sweep, measured)):
    calculated = expected_results(some)
    report_check(f"the results in the JSON of {command[0]} are those of the traces",
          differences(calculated, json.loads(run_raftsim(*command, "--format", "json"))["results"]))
    head = run_raftsim(*command).splitlines()[:24]
    said = " ".join(" ".join(head).split())
    missing = [f"no '{words}'" for words in expected_phrases(calculated, len(some)) if words not in said]
    missing += [] if said.startswith(("PASS ", "WARN ")) else ["no passing verdict"]
    missing += [f"too wide: {line}" for line in head if len(line) > 80]
    report_check(f"the first 24 lines of {command[0]} have the verdict and those results", missing and missing + head)
