"""Laws about the clients' figures. Most compare them with client_reference.py, which reads only the trace."""
import json
from collections.abc import Iterator
from functools import lru_cache
from math import inf

from client_reference import ALWAYS, OK, Run, Span
from incidents import WINDOW, with_unusual_clients, with_windows
from laws.case import Case, require
from laws.reading import ROUNDING_MS
from laws.runner import law
from scenario_facts import Json, ms, ordinary_failover_ms, parse_ms

MS = 10**6
PERCENTILES = {"p50": 0.5, "p90": 0.9, "p99": 0.99, "max": 1.0}
KINDS = {"timeout": "timeout", "no connection": "no_connection", "no leader": "no_leader", "not the leader": "not_leader",
         "too few replicas": "too_few_replicas", "buffer full": "buffer_full", "rejected": "rejected", "lost": "lost"}
read_run = lru_cache(maxsize=1)(Run)  # The laws of a seed read its trace only once.


def reference_of(case: Case) -> Run:
    return read_run(case.trace("incident", case.incident))


def written_windows(case: Case) -> Json:
    """Returns the generator's windows, with one that ends at the first fault instead of the whole run."""
    windows = with_windows(case.incident)["windows"]
    return {WINDOW: windows[WINDOW], "some": windows["some"], "start": ["0ms", case.incident["timeline"][0]["at"]]}


def windows_of(case: Case) -> dict[str, Span]:
    """Returns the run's and each window's time in ns, by the suffix of their metrics."""
    return {"": ALWAYS} | {f"@{name}": (parse_ms(start) * MS, parse_ms(end) * MS) for name, (start, end) in written_windows(case).items()}


def reported_figures(case: Case) -> Json:
    """Returns the run's metrics, and those that it reports only to a check: percentiles, and the figures of windows."""
    metrics = ["client.wait_ms", *(f"request.latency_ms.{name}" for name in PERCENTILES)]
    checks = {metric + window: ">= 0ms" for metric in metrics for window in windows_of(case)}
    result = case.run("checked", case.incident | {"windows": written_windows(case), "expect": checks})
    return {check["metric"]: check["got"] for check in result["expectations"]} | result["metrics"]


def figures_differ(case: Case) -> Iterator[str]:
    run, reported = reference_of(case), reported_figures(case)
    counts = run.counts()
    case.counts.update([*counts.keys() - {OK}, *{flow.kind + " without replies" * (not flow.has_replies) for flow in run.flows}])
    exact = {f"client.wait_ms{name}": run.wait(window) / MS for name, window in windows_of(case).items()}
    exact |= {"client.cold_start_wait_ms": run.cold_start_wait() / MS, "client.slowest_ms": run.slowest() / MS,
              "client.failed_share": run.failed_share(), "request.count": counts.total(),
              "request.failed_share": (counts.total() - counts[OK]) / max(1, counts.total())}
    exact |= {f"request.failed.{name}": counts[kind] for kind, name in KINDS.items()}
    for name, right in exact.items():
        if abs((reported[name] or 0) - right) > 1e-6:
            yield f"{name} is {reported[name]}, but should be {right}"
    for suffix, window in windows_of(case).items():
        for statistic, share in PERCENTILES.items():
            name, time = f"request.latency_ms.{statistic}{suffix}", run.latency(share, window)
            value = inf if reported[name] is None else reported[name]
            if time is not None and not time / MS - ROUNDING_MS <= value <= time / MS * 1.01 + ROUNDING_MS:
                yield f"{name} is {value}, but should be {time / MS}"


@law("timeout", "no connection", "produce", "consume", "propose", "propose without replies")
def figures_match_reference(case: Case) -> Iterator[str]:
    """The longest waits, the slowest request, the failed shares and the counts of each kind of failure are exactly those of
    the reference, and percentiles are at most 1 % higher. That also holds in windows."""
    yield from figures_differ(case)


@law("lost", "read", "produce without replies")
def unusual_clients_match_reference(case: Case) -> Iterator[str]:
    """The same holds for clients that send rarely, start late, stop early, get no replies or give up soon."""
    case.incident = with_unusual_clients(case.incident)
    yield from figures_differ(case)


@law()
def repair_lowers_no_figure(case: Case) -> Iterator[str]:
    """With `until_repaired`, the wait and the failed share are at least what the trace shows."""
    require(case.seed % 5 == 0)
    case.incident |= {"timeline": [fault | {"until_repaired": True} if "for" in fault else fault for fault in case.incident["timeline"]]}
    run, metrics = reference_of(case), case.result()["metrics"]
    for name, least in ("client.wait_ms", run.wait() / MS), ("client.failed_share", run.failed_share()):
        if (metrics[name] or 0) < least - 1e-6:
            yield f"{name} is {metrics[name]}, but the trace shows {least}"


@law("Raft", "Kafka")
def healthy_cluster_is_available(case: Case) -> Iterator[str]:
    """A preset's cluster on a healthy network, without a fault, meets `availability >= 99.99%`."""
    scenario = case.incident | {"timeline": [], "objectives": {"availability": ">= 99.99%"},
                                "duration": ms(ordinary_failover_ms(case.incident) * case.chance.uniform(1, 3) + 10000)}
    case.count("healthy", scenario)
    objective = case.run("healthy", scenario)["objectives"][0]
    if objective["answer"] != "met":
        yield f"the objective is not met: {json.dumps(objective)}"
