"""Summarises what raftsim concludes from a run in one line, and stores such lines by scenario."""
import collections
import json
import pathlib
from typing import Any, Iterator

HEADER = """\
# What raftsim concludes from each shipped scenario: verdict, harms, outages and main figures. A figure without a value
# is left out. `make bless` rewrites this file; read the changes with `git diff --word-diff`.
"""
SEPARATOR = " | "
FIGURES = """
    cold_start_ms convergence_ms failover_ms leaderless_ms leader_changes terms.begun terms.failed
    elections.unnecessary client.wait_ms client.outage_ms client.unserved_ms client.failed_share request.latency_ms
    data.lost data.offline partition.failover_ms partition.longest_outage_ms partition.unavailable_ms
    partition.longest_stuck_ms partition.under_min_isr_ms partition.leader_changes partition.unclean
    produce.acked produce.lost produce.stall_ms
""".split()


def number(value: float) -> str:
    return f"{value:.3f}".rstrip("0").rstrip(".") if abs(value) >= 1 else f"{value:.3g}"


def figures(metrics: dict[str, Any]) -> Iterator[str]:
    for name in FIGURES:
        value = metrics.get(name)
        if isinstance(value, dict):
            yield from (f"{name}.{key}={number(value[key])}" for key in ("p50", "max") if value[key] is not None)
        elif value is not None:
            yield f"{name}={number(value)}"


def outages(run: dict[str, Any]) -> Iterator[str]:
    """Yields the number and total length of the outages with each subject, cause and ending."""
    lengths = collections.defaultdict(list)
    for outage in run["outages"]:
        kind = "/".join(outage[key] for key in ("subject", "cause", "ended") if outage[key])
        end_ms = run["simulated_ms"] if outage["end_ms"] is None else outage["end_ms"]
        lengths[kind].append(end_ms - outage["start_ms"])
    for kind, found in sorted(lengths.items()):
        yield f"{kind}: {len(found)} in {number(sum(found))} ms"
    if unlisted := run["outage_count"] - len(run["outages"]):
        yield f"{unlisted} more outages"


def of_run(output: str) -> str:
    """Returns the line for the output of `raftsim run --format json`."""
    run = json.loads(output)
    return SEPARATOR.join([f"{run['judgement']['word']}, {run['verdict']}, exit {run['exit_status']}",
                           *(f"{harm['name']}: {harm['text']}" for harm in run["harms"]),
                           *outages(run), *figures(run["metrics"])])


def differences(before: str, now: str) -> list[str]:
    """Returns the parts that only one of two lines has, marked as in a diff."""
    old, new = (line.split(SEPARATOR) if line else [] for line in (before, now))
    return [f"- {part}" for part in old if part not in new] + [f"+ {part}" for part in new if part not in old]


def read(path: pathlib.Path) -> dict[str, str]:
    lines = path.read_text().splitlines() if path.exists() else []
    parts = (line.partition(SEPARATOR) for line in lines if not line.startswith("#"))
    return {name: rest for name, _, rest in parts}


def write(path: pathlib.Path, lines: dict[str, str]) -> None:
    path.write_text(HEADER + "".join(f"{name}{SEPARATOR}{line}\n" for name, line in sorted(lines.items())))
