"""Laws about which changes may add or remove a harm of outages or term churn."""
import copy
from collections import defaultdict
from collections.abc import Iterator

from incidents import with_loose_ends, with_recurring_fault
from laws.case import Case, require
from laws.reading import ROUNDING_MS, harms, row_end_ms, row_length_ms
from laws.runner import law
from scenario_facts import Json, faults_of, ms, parse_ms

HARMS = ("long-outage", "client-outage", "term-churn")
OUTAGE_HARMS = {"no-leader", "partitions-down", "clients-unserved", "long-outage", "client-outage", "not-survived"}


def harmful_incident(case: Case) -> Json:
    """Returns the incident with a few long faults, or with many short ones. Some topics get no producer."""
    scenario = with_loose_ends(case.incident) if case.seed % 4 < 2 else with_recurring_fault(case.incident)
    if case.has_topics and case.seed % 5 < 2:
        return scenario | {"clients": [], "topics": scenario["topics"][:1]}
    return scenario


def outage_lengths(result: Json) -> dict[tuple[str, str], list[float]]:
    """Returns the lengths of each subject's outages after the cold start, longest first."""
    lengths = defaultdict(list)
    for row in result["outages"]:
        if row["cause"] != "start" or row["ended"] == "never":
            lengths[row["subject"], row["name"]].append(row_length_ms(row))
    return {subject: sorted(own, reverse=True) for subject, own in lengths.items()}


def has_shorter_outage(before: Json, after: Json) -> bool:
    new = outage_lengths(after)
    return any(len(new.get(subject, [])) < len(old) or any(b < a - ROUNDING_MS for a, b in zip(old, new[subject]))
               for subject, old in outage_lengths(before).items())


def removed_harms(before: Json, after: Json) -> Iterator[str]:
    """Yields a sentence if one of HARMS vanished although no outage did, or got shorter."""
    removed = harms(before).intersection(HARMS) - harms(after)
    if removed and not has_shorter_outage(before, after):
        yield f"the change removes {' and '.join(sorted(removed))}"


@law(*HARMS)
def idle_topic_removes_no_harm(case: Case) -> Iterator[str]:
    """An idle topic removes no long-outage, client-outage or term-churn, unless an outage got shorter or vanished."""
    scenario = harmful_incident(case)
    before = case.run("before", scenario)
    require(harms(before).intersection(HARMS))
    case.counts.update(harms(before).intersection(HARMS))
    idle = {"name": "idle", "partitions": 2, "replication_factor": case.chance.choice([1, 3])}
    yield from removed_harms(before, case.run("idle-topic", scenario | {"topics": [*scenario.get("topics", []), idle],
                                                                       "elector": {"rules": "kraft"}}))


@law(*HARMS)
def exceeded_percentile_removes_no_harm(case: Case) -> Iterator[str]:
    """An objective on a percentile removes no long-outage, client-outage or term-churn of a run that exceeds its limit."""
    scenario = harmful_incident(case)
    before = case.run("before", scenario)
    measured = [name for name in ("client.wait_ms", "failover_ms") if (before["metrics"].get(name) or 0) > 10]
    require(harms(before).intersection(HARMS) and measured)
    case.counts.update(harms(before).intersection(HARMS))
    metric = case.chance.choice(measured)
    percentile, share = case.chance.choice([50, 90, 99]), case.chance.uniform(0.1, 0.9)
    limit = {f"{metric}.p{percentile}": f"<= {ms(share * before['metrics'][metric])}"}
    if removed := harms(before).intersection(HARMS) - harms(case.run("percentile", scenario | {"objectives": limit})):
        yield f"{limit} removes {' and '.join(sorted(removed))}"


def has_longer_or_new_outage(before: list[Json], after: list[Json]) -> bool:
    """Returns False if each row of `after` overlaps its own row of `before`, of the same subject and no shorter."""
    unmatched = list(before)
    for row in after:
        matches = [old for old in unmatched if (old["subject"], old["name"]) == (row["subject"], row["name"])
                   and old["start_ms"] <= row_end_ms(row) and row["start_ms"] <= row_end_ms(old)
                   and row_length_ms(row) <= row_length_ms(old) + ROUNDING_MS]
        if not matches:
            return True
        unmatched.remove(matches[0])
    return False


@law("shorter outages", "Raft", "Kafka", "chaos")
def shorter_fault_adds_no_harm(case: Case) -> Iterator[str]:
    """Making a temporary fault shorter never adds a harm of outages, unless an outage got longer or a new one appeared."""
    scenario = with_loose_ends(case.incident)
    shorter = copy.deepcopy(scenario)
    temporary = [fault for fault in faults_of(shorter) if "for" in fault]
    require(temporary)
    fault = case.chance.choice(temporary)
    fault["for"] = ms(parse_ms(fault["for"]) * case.chance.uniform(0.25, 0.85))
    before, after = case.run("before", scenario), case.run("shorter-fault", shorter)
    require(not has_longer_or_new_outage(before["outages"], after["outages"]))
    case.count("same outages" if before["outages"] == after["outages"] else "shorter outages", scenario)
    for harm in after["harms"]:
        if harm["name"] in OUTAGE_HARMS - harms(before):
            yield f"shortening {fault['do']} to {fault['for']} adds {harm['name']} to {sorted(harms(before))}: {harm['text']}"
