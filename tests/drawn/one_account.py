"""Checks that all commands agree on which harm is the most serious in a random scenario.

Also checks each run that passes without a warning (which raftsim calls green): its trace must not end without a
working leader, with a leaderless partition, or with a client that was never served.

usage: one_account.py PROGRAM FOLDER FIRST_SEED LAST_SEED
Prints each disagreement, and keeps its scenario in FOLDER. The last line has the counts."""
import base64
import html
import json
import os
import re
import shutil
import subprocess
import sys
import zlib
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from generator import Generator
from trace_reader import find_problems_at_end

EVENTS_MAX = 20000  # Runs with more events are skipped, to save time.


class Commands:
    def __init__(self, program, folder, scenario):
        self.program, self.folder, self.seed = program, folder, str(scenario["seed"])
        self.scenario = {key: value for key, value in scenario.items() if key not in ("sweep", "max_events")}
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "s.json").write_text(json.dumps(self.scenario))

    def run_text(self, *words):
        """Runs raftsim and returns its stdout. PATH has no gnuplot, so no charts are drawn."""
        ran = subprocess.run([self.program, *words], cwd=self.folder, capture_output=True, text=True,
                             errors="replace", env=os.environ | {"PATH": str(self.folder)}, check=False)
        self.complaint = ran.stderr
        return ran.stdout

    def run_json(self, *words):
        printed = self.run_text(*words, "--format", "json")
        return json.loads(printed) if printed else None


def most_serious_harm(tree):
    return tree["harms"][0]["name"] if tree["harms"] else None


def extended_scenario(scenario, ran_on_ms):
    """Returns the scenario with `ran_on_ms` added to its duration. raftsim continued the original run for that long, to
    see how an outage ends. In the result, recurring faults still stop at the old duration, timeline entries are
    optional, and no "until" ends the run early."""
    duration = scenario["duration"]
    chaos = [{"until": duration, **entry} for entry in scenario.get("chaos", [])]
    timeline = [{**entry, "optional": True} for entry in scenario["timeline"]]
    rest = {key: value for key, value in scenario.items() if key not in ("until", "chaos")}
    return {**rest, **({"chaos": chaos} if chaos else {}), "timeline": timeline,
            "duration": f"{int(duration.removesuffix('ms')) + int(ran_on_ms) + 1}ms"}


def problems_at_end(commands, run):
    """Returns [sentence] for the first problem, such as a missing leader, that the trace shows at the scenario's
    duration; or []. If raftsim continued the run past its duration, the problem must still be there at the later
    end."""
    scenario = commands.scenario
    if run["simulated_ms"] < int(scenario["duration"].removesuffix("ms")):
        return []  # The scenario's "until" ended the run early.
    partitions = sum(topic.get("partitions", 1) for topic in scenario.get("topics", []))
    broken = find_problems_at_end(commands.run_text("run", "s.json", "--format", "trace"), partitions)
    if broken and "ran_on_ms" in run:
        (commands.folder / "longer.json").write_text(json.dumps(extended_scenario(scenario, run["ran_on_ms"])))
        still = find_problems_at_end(commands.run_text("run", "longer.json", "--format", "trace"), partitions)
        broken = [sentence for sentence in broken if sentence in still]
    return broken[:1]


def first_harm_named(text, wordings):
    """Returns the harm that the text names first. `wordings` maps each wording to its harm."""
    found = sorted((text.find(words), harm) for words, harm in wordings.items() if words in text)
    return found[0][1] if found else None


def read_embedded_page_data(page):
    packed = page.partition('<script type="text/plain" id="data">')[2].partition("</script>")[0]
    return json.loads(zlib.decompress(base64.b64decode(packed)).partition(b"\n")[0])


def harms_named_by_commands(commands, run, titles):
    """Runs each command on the scenario's own seed, and yields (command, the most serious harm that it names)."""
    seeds = ["--seeds", f"{commands.seed}..{commands.seed}", "--jobs", "1"]
    yield "sweep", most_serious_harm(commands.run_json("sweep", "s.json", *seeds, "--store", "s.db"))
    yield "merge", most_serious_harm(commands.run_json("merge", "s.db"))
    yield "explain", most_serious_harm(commands.run_json("explain", "s.json", "--seeds", "1", "--jobs", "1"))
    yield "compare", most_serious_harm(commands.run_json("compare", "s.json", *seeds, "--set", "description=other"))
    commands.run_text("report", "s.db", "--out", "report", "--jobs", "1")
    banner = (commands.folder / "report/index.html").read_text().partition('class="verdict')[2].partition("<h2")[0]
    yield "report", first_harm_named(html.unescape(banner).lower(),
                                     {**titles, "the safety rule": "safety", "lost access to acknowledged data": "data-lost"})
    commands.run_text("plot", "s.json", "--out", "plot")
    page = next((commands.folder / "plot").glob("*.html")).read_text()
    yield "plot", most_serious_harm(read_embedded_page_data(page))
    commands.run_text("test", "s.json", "--jobs", "1", "--junit", "junit.xml")
    names = re.findall(r'name="(?:expected_)?harm\.([a-z-]+)"', (commands.folder / "junit.xml").read_text())
    yield "test", names[0] if names else None
    if run["light"] == "amber" and run["harms"]:
        shrunk = commands.run_json("shrink", "s.json", "--out", "min.json", "--budget", "20ms", "--jobs", "1")
        named = shrunk["harm"] if shrunk else re.findall(r": (\S+) in seed \d+ clears up", commands.complaint)[0]
        # shrink targets the most serious harm that the scenario does not expect.
        aim = next((harm["name"] for harm in run["harms"] if not harm["expected"]), most_serious_harm(run))
        yield "shrink", most_serious_harm(shrunk or run) if named == aim else f"{named}, not {aim}"
    if run["verdict"] == "pass":
        commands.run_text("baseline", "save", "s.json", *seeds)
        checked = commands.run_json("baseline", "check", "s.json", "--jobs", "1")
        if checked:  # A scenario without an election has no baseline to check.
            yield "baseline", most_serious_harm(checked["checks"][0])


def disagreements(commands, run, titles):
    """Returns a sentence for each command that names a different most serious harm than `run` does."""
    return [f"run names {most_serious_harm(run)}, but {command} {harm}"
            for command, harm in harms_named_by_commands(commands, run, titles) if harm != most_serious_harm(run)]


def check_scenario(program, folder, scenario, titles):
    """Checks that all commands agree on the scenario's most serious harm, and that a run without warnings ends with a
    working cluster. Returns (label, a sentence per failed check), or None if the scenario is refused or too long. The
    label, used for counting, is that harm or, without harms, the verdict's colour, such as "green"."""
    commands = Commands(program, folder, scenario)
    cut = commands.run_json("run", "s.json", "--max-events", str(EVENTS_MAX))
    if not cut or "the limit of" in cut.get("why", ""):
        shutil.rmtree(folder)
        return None
    run = commands.run_json("run", "s.json")
    wrong = disagreements(commands, run, titles)
    if run["light"] == "green":
        wrong += [f"green, but {sentence}" for sentence in problems_at_end(commands, run)]
    if not wrong:
        shutil.rmtree(folder)
    return most_serious_harm(run) or run["light"], [f"{folder}/s.json: {sentence}" for sentence in wrong]


def main(program, folder, first, last):
    program = os.path.abspath(program)
    generator = Generator(program)
    listed = json.loads(subprocess.check_output([program, "list", "harms", "--format", "json"]))
    titles = {harm[words]: harm["name"] for harm in listed for words in ("title", "predicate")}
    kinds: Counter = Counter()
    failures = 0
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        for result in pool.map(lambda seed: check_scenario(program, Path(folder, str(seed)).resolve(),
                                                           generator.random_scenario(seed), titles),
                               range(int(first), int(last) + 1)):
            if result:
                kinds[result[0]] += 1
                failures += bool(result[1])
                for sentence in result[1]:
                    print(sentence, flush=True)
    print(f"{failures} wrong of", ", ".join(f"{count} {kind}" for kind, count in kinds.most_common()))
    return 1 if failures or not kinds["green"] or len(kinds) < 4 else 0


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
