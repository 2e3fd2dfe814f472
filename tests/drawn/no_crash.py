"""Checks that `run`, `plot` and `explain` do not crash on random scenarios.

usage: no_crash.py PROGRAM FOLDER FIRST_SEED LAST_SEED [--refusals]
Prints each crash and, with --refusals, why raftsim refused a scenario as invalid. Scenarios that crashed or were
refused stay in FOLDER. The last line has the counts. The environment variable MAX_EVENTS changes the limit of each run.

The test also fails if more than a fifth of the scenarios are refused, or if some action or preset occurs in no
accepted scenario. To cover such an action or preset, the test runs extra seeds after LAST_SEED."""
import json
import os
import shutil
import subprocess
import sys
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from itertools import chain
from pathlib import Path

from generator import Generator

REFUSED = 2
VERDICTS = {0, 1, 3, 4, 6}
SECONDS = 600  # A command that takes longer counts as hung.
SPARE_SEEDS = 500
EVENTS = os.environ.get("MAX_EVENTS", "20000")  # This limits the events per run, to bound its cost.


@dataclass
class Outcome:
    scenario: dict
    refusal: str = ""
    crashes: list = field(default_factory=list)


def commands_for_seed(seed, folder):
    """Returns the commands to run for a seed. Seeds cycle through the output formats, with and without -v."""
    verbose = ["-v"] * (seed % 2)
    run_format = ["text", "json", "trace", "text", "perfetto", "text", "golden"][seed % 7]
    explain = [[], ["--format", "json"], [], ["--at", f"{seed * 37 % 4000}ms"], []][seed % 5]
    return [["run", "--format", run_format, *verbose], ["plot", "--out", str(folder)],
            ["explain", "--seeds", "1", "--jobs", "1", *explain, *verbose]]


def try_seed(program, folder, seed, scenario):
    """Runs the seed's commands on the scenario, and returns any crashes or refusal."""
    path, plots = Path(folder, f"{seed}.json"), Path(folder, str(seed))
    path.write_text(json.dumps(scenario).replace('{"do"', '\n{"do"'))
    outcome = Outcome(scenario)
    for name, *flags in commands_for_seed(seed, plots):
        command = [program, name, str(path), "--max-events", EVENTS, *flags]
        try:  # Without gnuplot in PATH, plot writes its data and script and draws nothing.
            done = subprocess.run(command, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True,
                                  errors="replace", env=os.environ | {"PATH": folder}, timeout=SECONDS, check=False)
        except subprocess.TimeoutExpired:
            outcome.crashes.append(f"{' '.join(command)}: no end within {SECONDS} s")
            continue
        if done.returncode == REFUSED and name == "run":
            outcome.refusal = done.stderr.strip()
            break
        # Search stderr too: a sanitizer exits with 1 like a failed check, and explain continues when a worker dies.
        reported = any(words in done.stderr for words in ("Sanitizer", "runtime error:", "assertion failed:"))
        if reported or done.returncode not in VERDICTS | {REFUSED}:
            outcome.crashes.append(f"{' '.join(command)}: exit status {done.returncode}: {done.stderr[:1500].strip()}")
    shutil.rmtree(plots, ignore_errors=True)
    if not outcome.crashes and not outcome.refusal:
        path.unlink()
    return outcome


def uncovered_presets_and_actions(generator, scenarios):
    presets = {scenario["cluster"]["raft"]["preset"] for scenario in scenarios}
    actions = {entry["do"] for scenario in scenarios for entry in scenario["timeline"] + scenario.get("chaos", [])}
    return sorted(set(generator.presets) - presets) + sorted(generator.actions["item"].keys() - actions)


def try_extra_seeds(program, folder, generator, accepted, last):
    """Yields an Outcome for each seed after `last` whose scenario uses a preset or action that no scenario in
    `accepted` uses. The caller appends newly accepted scenarios to that list, so the search ends when all are
    covered."""
    for seed in range(last + 1, last + 1 + SPARE_SEEDS):
        missing = uncovered_presets_and_actions(generator, accepted)
        if not missing:
            return
        scenario = generator.random_scenario(seed)
        if uncovered_presets_and_actions(generator, [*accepted, scenario]) != missing:
            yield try_seed(program, folder, seed, scenario)


def main(program, folder, first, last, *flags):
    program = os.path.abspath(program)
    generator = Generator(program)
    Path(folder).mkdir(parents=True, exist_ok=True)
    accepted: list = []
    refused, crashed = 0, 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        outcomes = pool.map(lambda seed: try_seed(program, folder, seed, generator.random_scenario(seed)),
                            range(int(first), int(last) + 1))
        for outcome in chain(outcomes, try_extra_seeds(program, folder, generator, accepted, int(last))):
            if not outcome.refusal:
                accepted.append(outcome.scenario)
            elif "--refusals" in flags:
                print(outcome.refusal)
            refused += bool(outcome.refusal)
            crashed += bool(outcome.crashes)
            for crash in outcome.crashes:
                print(crash, flush=True)
    missing = uncovered_presets_and_actions(generator, accepted)
    if missing:
        print("in no accepted scenario:", *missing)
    print(f"{len(accepted)} scenarios accepted, {refused} refused, {crashed} crashed")
    return 1 if crashed or missing or refused * 4 > len(accepted) else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
