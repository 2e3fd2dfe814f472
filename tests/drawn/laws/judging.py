"""The law that an objective, a check or an expected harm does not change what is measured."""
from collections.abc import Iterator

from incidents import cut_short, with_loose_ends
from laws.case import FEATURES, Case
from laws.reading import outage_metrics, wait_metrics
from laws.runner import law
from scenario_facts import Json, election_timeout_ms, is_rolling, ms, ordinary_failover_ms

HARMS = ["no-leader", "partitions-down", "clients-unserved", "not-survived"]
DAMAGE = ["data.lost", "produce.lost", "produce.conflicting"]
REQUEST_COUNTS = ("request.count", "request.failed.")
WAITING = ["clients.unserved", "consume.stopped_groups", "consume.stalled_partitions", "produce.stalled_partitions"]
CHECKS = [("leaders.count", "== 0"), ("failover.total_ms", "== null"), ("liveness", "absent"), ("terms.begun", "<= 3")]


def counts(result: Json) -> Json:
    """Returns the counts and shares of the whole run."""
    return {name: value for name, value in result["metrics"].items()
            if not name.endswith("_ms") and not name.startswith(("failover", "startup", "partition["))}


def differences(before: Json, after: Json) -> Json:
    return {name: (value, after.get(name)) for name, value in before.items() if value != after.get(name)}


@law("same end", "waited longer", *FEATURES)
def judging_changes_nothing(case: Case) -> Iterator[str]:
    """Expected harms, and checks and objectives that limit no time, change no metric and no outage. A limit on a time
    changes no finished outage and no count, except as the manual says:

    reports/methods.md: "Counts stop when only a check or an objective prolongs the run, unless the cluster then recovers.
    Counts of waiting clients and partitions follow the list of outages, which includes that time."
    reports/methods.md: "Lost data, failed requests, broken rules and the final state always count."
    docs/reference.md: "The old leader has resumed, but has neither committed a new entry nor lasted an election timeout.
    If it is deposed now, its outage has not ended."
    """
    chance = case.chance
    scenario = with_loose_ends(case.incident)
    if chance.random() < 0.6:
        for fault in scenario["timeline"]:
            if not is_rolling(fault):
                fault.pop("for", None)
    if chance.random() < 0.7:
        scenario = cut_short(chance, scenario)
    plain = case.run("scenario", scenario)
    expecting = case.run("expecting", scenario | {"expected_harms": chance.sample(HARMS, 2),
                                                  "expect": dict([chance.choice(CHECKS)]),
                                                  "objectives": {"campaigns": "<= 5"}})
    if changed := differences(plain["metrics"], expecting["metrics"]):
        yield f"expecting.json changes {changed}"
    if plain["outages"] != expecting["outages"]:
        yield "expecting.json changes the outages"

    name = chance.choice([*outage_metrics(scenario), *wait_metrics(scenario), "cold_start_ms", "convergence_ms"])
    limit = {name: f"<= {ms(ordinary_failover_ms(scenario) * chance.uniform(8, 20))}"}
    limited = case.run("limited", scenario | {chance.choice(["objectives", "expect"]): limit})
    # A leader that resumed just before raftsim stopped waiting may turn out not to have worked.
    final_ms = plain["simulated_ms"] + plain.get("ran_on_ms", 0) - election_timeout_ms(scenario)
    for row in plain["outages"]:
        may_reopen = row["subject"] == "leader" and row["ended"] == "resumed" and row["end_ms"] > final_ms and is_unsettled(plain)
        if row["ended"] != "never" and not may_reopen and row not in limited["outages"]:
            yield f"{limit} changes {row}"
    if plain["trace_hash"] != limited["trace_hash"]:
        yield f"{limit} changes the trace hash"
    if is_unsettled(plain) and not is_unsettled(limited):
        case.count("recovered within the limit", scenario)
        return
    case.count("same end" if plain.get("ran_on_ms") == limited.get("ran_on_ms") else "waited longer", scenario)
    changed = differences(counts(plain), counts(limited))
    if plain["metrics"].get("request.count") != limited["metrics"].get("request.count"):  # more requests have ended
        changed = {name: values for name, values in changed.items() if not name.endswith(("failed_share", "unfinished"))}
    if any(name not in DAMAGE and not name.startswith(REQUEST_COUNTS) or after < before
           for name, (before, after) in changed.items() if name not in WAITING):
        yield f"{limit} changes {changed}"


def is_unsettled(result: Json) -> bool:
    return any(result["metrics"].get(name) for name in
               ("not_converged", "partition.not_converged", "partition.leaderless", "clients.unserved"))
