"""Laws about limits on times, and about faults that last until they are repaired."""
from collections.abc import Iterator

from incidents import random_incident, with_calm_end
from laws.case import Case, require
from laws.outage_harms import OUTAGE_HARMS
from laws.reading import harms
from laws.runner import law
from laws.variants import all_outages_end
from scenario_facts import Json, is_rolling, ms, ordinary_failover_ms

TIMES = ["failover_ms", "client.wait_ms"]
# These faults have their full effect at once. Under others, such as loss, a longer fault has more chances to do harm.
STEADY = ["crash", "stop", "pause", "isolate", "disk-stall", "cut", "partition", "two-nodes", "zone"]
LATER_MS = 60000


def limits_at(case: Case, factor: float) -> dict[str, str]:
    """Returns limits at this multiple of the run's longest failover and wait."""
    times = {name: case.result()["metrics"].get(name) or 0 for name in TIMES}
    limits = {name: f"<= {ms(factor * time + 1)}" for name, time in times.items() if time > 100}
    require(limits)
    return limits


@law()
def looser_limit_fails_no_more(case: Case) -> Iterator[str]:
    """If all outages end, limits just above the longest failover and wait are not missed. If the run passes with them,
    it also passes with limits that are twice as high."""
    require(all_outages_end(case.result()))
    tight = case.run("tight", case.incident | {"objectives": limits_at(case, 1)})
    for objective in tight["objectives"]:
        if objective["answer"] == "missed":
            yield f"{objective['name']} misses {objective['limit_text']} with {objective['value_text']}"
    if tight["exit_status"] == 0 and case.run("loose", case.incident | {"objectives": limits_at(case, 2)})["exit_status"]:
        yield "only the looser limits fail"


@law()
def until_repaired_excuses_nothing(case: Case) -> Iterator[str]:
    """With `until_repaired` on its faults, a run still misses limits below its longest failover and wait. If it had a
    harm of outages, it still has one."""
    timeline = [fault | {"until_repaired": True} if "for" in fault and not is_rolling(fault) else fault
                for fault in case.incident["timeline"]]
    require(timeline != case.incident["timeline"])
    limited = case.incident | {"objectives": limits_at(case, 0.9)}
    before, after = case.run("limited", limited), case.run("until-repaired", limited | {"timeline": timeline})
    if harms(before) & OUTAGE_HARMS and not harms(after) & OUTAGE_HARMS:
        yield f"it removes {sorted(harms(before) & OUTAGE_HARMS)}"
    for old, new in zip(before["objectives"], after["objectives"]):
        if (old["answer"], new["answer"]) == ("missed", "met"):
            yield f"{old['name']} falls from {old['value_text']} to {new['value_text']}"


def repaired_after(scenario: Json, length_ms: float) -> Json:
    return with_calm_end(scenario | {"timeline": [scenario["timeline"][0] | {"for": ms(length_ms), "until_repaired": True}]})


@law()
def time_to_repair_decides_no_limit(case: Case) -> Iterator[str]:
    """The length of a fault with `until_repaired` is arbitrary. So a limit that is met if the only fault lasts for two
    ordinary failovers is also met if it lasts a minute longer. The limit allows most of that minute."""
    has_consumer = any("consume" in client for client in case.incident["clients"])
    require(has_consumer or case.seed % 8 in (1, 2, 3, 5))
    scenario = random_incident(case.seed, ["isolate"] if has_consumer else STEADY)
    length = 2 * ordinary_failover_ms(scenario)
    scenario["objectives"] = dict.fromkeys(TIMES, f"<= {ms(length + 0.9 * LATER_MS)}")
    soon = case.run("repaired-soon", repaired_after(scenario, length))["objectives"]
    require(any(objective["answer"] == "met" for objective in soon))
    for old, new in zip(soon, case.run("repaired-later", repaired_after(scenario, length + LATER_MS))["objectives"]):
        if (old["answer"], new["answer"]) == ("met", "missed"):
            yield f"{old['name']} is met ({old['value_text']}), but missed with a later repair ({new['value_text']})"
