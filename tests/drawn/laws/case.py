"""Runs raftsim for a law. All laws of one seed share their runs, sweeps and traces."""
import copy
import csv
import json
import os
import random
import re
import subprocess
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

from incidents import random_incident, with_calm_end
from scenario_facts import Json, has_topics, is_rolling

VERDICTS = {0, 1, 3, 4, 6}  # These are the exit statuses of a command that ran.
HUNG_SECONDS = 600
FEATURES = ("Raft", "Kafka", "consumers", "chaos")  # `Case.count` counts these.
# raftsim checks the laws of a single run. PATH is unusable, because gnuplot would take most of the time.
ENVIRONMENT = os.environ | {"RAFTSIM_CHECK_LAWS": "1", "PATH": "/nonexistent"}


class CommandFailed(Exception):
    """raftsim crashed, hung or refused its input."""


class NotApplicable(Exception):
    """The law says nothing about this seed."""


def require(condition: object) -> None:
    """Skips the law for this seed unless the condition holds."""
    if not condition:
        raise NotApplicable


@dataclass
class Case:
    """One law on one seed."""
    program: str
    folder: Path  # Commands run here. The folder is kept if the law is broken.
    seed: int
    chance: random.Random
    counts: Counter[str]  # This counts the situations that the law has met, over all seeds.
    outputs: dict[tuple[str, ...], str] = field(default_factory=dict)  # This cache is shared by the laws of the seed.
    last_status: int = 0  # This is the exit status of the latest call of `command`.

    def __post_init__(self) -> None:
        self.incident = random_incident(self.seed)
        self.has_topics = has_topics(self.incident)

    def command(self, *words: str, **variables: str) -> str:
        """Runs raftsim with further environment variables, and returns its output."""
        try:
            ran = subprocess.run([self.program, *words], cwd=self.folder, env=ENVIRONMENT | variables,
                                 capture_output=True, text=True, check=False, timeout=HUNG_SECONDS)
        except subprocess.TimeoutExpired as error:
            raise CommandFailed(f"{' '.join(words)} hung") from error
        if ran.returncode not in VERDICTS:
            raise CommandFailed(f"{' '.join(words)} exited with {ran.returncode}: {ran.stderr.strip()}")
        self.last_status = ran.returncode
        return ran.stdout

    def save(self, name: str, scenario: Json) -> str:
        """Writes the scenario into the case's folder, and returns the file's name."""
        (self.folder / f"{name}.json").write_text(json.dumps(scenario))
        return f"{name}.json"

    def shared_output(self, verb: str, name: str, scenario: Json, *flags: str) -> str:
        file, key = self.save(name, scenario), (verb, json.dumps(scenario), *flags)
        if key not in self.outputs:
            self.outputs[key] = self.command(verb, file, *flags)
        return self.outputs[key]

    def run(self, name: str, scenario: Json) -> Json:
        return json.loads(self.shared_output("run", name, scenario, "--format", "json"))

    def sweep(self, name: str, scenario: Json, seeds: range, *flags: str) -> list[dict[str, str]]:
        """Returns one CSV row for each seed."""
        table = self.shared_output("sweep", name, scenario, "--seeds", f"{seeds[0]}..{seeds[-1]}", "--jobs", "1",
                                   "--format", "csv", *flags)
        return list(csv.DictReader(table.splitlines()))

    def trace(self, name: str, scenario: Json) -> str:
        return self.shared_output("run", name, scenario, "--format", "trace")

    def result(self) -> Json:
        """Returns the run of the seed's incident."""
        return self.run("incident", self.incident)

    def records(self, *kinds: str) -> list[Json]:
        """Returns these kinds of record from the trace of the seed's incident. Each also has its time as `at_ms`."""
        lines = re.findall(rf'\{{"at_ns":\d+,"record":"(?:{"|".join(kinds)})".*', self.trace("incident", self.incident))
        return [record | {"at_ms": record["at_ns"] / 1e6} for record in map(json.loads, lines)]

    def copy(self) -> Json:
        """Returns a copy of the seed's incident, for a law to change."""
        return copy.deepcopy(self.incident)

    def keep_first_fault(self) -> Json:
        """Drops the incident's later faults, and returns the first. Skips the law if that is a rolling restart."""
        fault = self.incident["timeline"][0]
        require(not is_rolling(fault))
        self.incident = with_calm_end(self.incident | {"timeline": [fault]})
        return fault

    def count(self, situation: str, scenario: Json) -> None:
        """Counts a situation to which the law applied, and the features of its scenario."""
        self.counts.update([situation, "Kafka" if has_topics(scenario) else "Raft"])
        self.counts.update(consumers=sum("consume" in client for client in scenario["clients"]),
                           chaos=len(scenario.get("chaos", [])))
