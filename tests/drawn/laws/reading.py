"""Reads and compares the results of runs."""
import base64
import json
import math
import zlib
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

from scenario_facts import Json, has_topics

ROUNDING_MS = 0.001
ORDINARY_REQUEST_MS = 100  # On an incident's hardware, a request that meets no fault takes less than this.
ELECTION_FIGURES = ["failover_ms", "terms.begun", "leader_changes", "partition.leader_changes"]
FIGURES = [*ELECTION_FIGURES, "convergence_ms", "client.wait_ms", "data.lost", "partition.longest_outage_ms",
           "elections.unnecessary", "partition.spurious", "leaders.disrupted"]


class Outage(NamedTuple):
    name: str | None  # This is a partition, such as "t/0", or None for the Raft leader.
    start_ms: float
    end_ms: float  # For an outage that never ended, this is the end of the run.
    cause: str
    ended: str

    @property
    def length_ms(self) -> float:
        return self.end_ms - self.start_ms

    def __str__(self) -> str:
        return f"the outage of {self.name or 'the Raft leader'} from {self.start_ms:.0f} to {self.end_ms:.0f} ms ({self.cause})"


def run_length_ms(result: Json) -> float:
    return result["simulated_ms"] + (result["metrics"]["ran_on_ms"] or 0)


def leader_rows(result: Json) -> list[Json]:
    """Returns the listed outages of the Raft leader and of partitions' leaders, without the cold start."""
    return [row for row in result["outages"] if row["subject"] in ("leader", "partition") and row["cause"] != "start"]


def leader_outages(result: Json) -> list[Outage]:
    return [Outage(row["name"], row["start_ms"], min(row_end_ms(row), run_length_ms(result)), row["cause"], row["ended"])
            for row in leader_rows(result)]


def partition_outages(result: Json) -> list[Outage]:
    """Returns the outages of the leaders of all topics but that of the consumers' offsets."""
    return [outage for outage in leader_outages(result) if outage.name]


def lists_all_outages(result: Json) -> bool:
    return len(result["outages"]) == result["outage_count"]


def partition_episodes(result: Json) -> list[Json]:
    return result.get("partitions", {}).get("episodes", [])


def figure(result: Json, name: str) -> float:
    """Returns a metric, or 0 if there was nothing to measure. A failover that never ended is infinite."""
    if name == "failover_ms" and any(outage.ended == "never" for outage in leader_outages(result)):
        return math.inf
    return result["metrics"].get(name) or 0


def cell(row: dict[str, str], name: str) -> float:
    """Returns a metric from a sweep's CSV row, or 0 if there was nothing to measure."""
    return float(row.get(name) or 0)


def harms(run: Json) -> set[str]:
    """Returns the harms of a run's JSON or CSV row. An added fault may have no effect, so `fault-not-fired` is omitted."""
    names = run["harms"].split() if isinstance(run["harms"], str) else [harm["name"] for harm in run["harms"]]
    return set(names) - {"fault-not-fired"}


def changes_without_warning(explained: Json) -> list[Json]:
    """Returns the changes that `explain` shows by default, and on which it notes nothing but their cost."""
    return [row for row in (explained["reruns"] or {}).get("rows", [])
            if row["kind"] == "change" and row["shown"] and all(note["kind"] == "cost" for note in row["notes"])]


def length_or_endless(result: Json, name: str) -> float:
    """Like `figure`, but an unfinished wait is infinite too. Its metric only tells when raftsim stopped waiting.
    docs/measures.md: "An outage that outlasts this extra time counts as endless"
    """
    subject = {"client.wait_ms": "client", "partition.longest_outage_ms": "writes"}.get(name)
    is_endless = any(row["subject"] == subject and row["ended"] == "never" for row in result["outages"])
    return math.inf if is_endless else figure(result, name)


def changed_figures(before: Json, after: Json, names: Iterable[str], slack_ms: float = ROUNDING_MS) -> Iterator[str]:
    for name in names:
        old, new = length_or_endless(before, name), length_or_endless(after, name)
        if old != new and abs(old - new) > (slack_ms if name.endswith("_ms") else 0):
            yield f"{name} changes from {old:g} to {new:g}"


def changed_results(before: Json, after: Json, slack_ms: float = ROUNDING_MS) -> Iterator[str]:
    """Yields each difference in the main figures and in the harms."""
    yield from changed_figures(before, after, FIGURES, slack_ms)
    if harms(before) != harms(after):
        yield f"the harms change from {sorted(harms(before))} to {sorted(harms(after))}"


def outage_metrics(scenario: Json) -> list[str]:
    return ["failover_ms", "outage.longest_ms"] + ["partition.longest_outage_ms"] * has_topics(scenario)


def wait_metrics(scenario: Json) -> list[str]:
    names = {"propose": ["client.wait_ms"], "produce": ["client.wait_ms", "produce.stall_ms"], "consume": ["consume.stall_ms"]}
    return [name for client in scenario["clients"] for key in client for name in names.get(key, [])]


def row_end_ms(row: Json) -> float:
    """Returns the end of a row of `outages`, which is infinite if the outage never ended."""
    return math.inf if row["end_ms"] is None else row["end_ms"]


def row_length_ms(row: Json) -> float:
    return row_end_ms(row) - row["start_ms"]


def same(a: float | None, b: float | None) -> bool:
    return a is b if a is None or b is None else math.isclose(a, b, abs_tol=ROUNDING_MS)


def page_data(page: Path) -> Json:
    """Returns the facts that the HTML page of a run has embedded."""
    packed = page.read_text().split('<script type="text/plain" id="data">')[1].split("</script>")[0]
    return json.loads(zlib.decompress(base64.b64decode(packed)).partition(b"\n")[0])
