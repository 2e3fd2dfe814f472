"""Laws about the way in which a scenario is written down: its format, its names, and how its faults are itemised."""
import json
import re
from collections.abc import Iterator

from incidents import random_incident, with_calm_end, with_recurring_fault
from laws.case import Case, require
from laws.reading import changed_results, harms
from laws.runner import law
from laws.variants import all_outages_end, exact, focused_incident, same_events, with_cluster
from scenario_facts import ZONES, Json, is_rolling, node_names, parse_ms

PIECES = 8
# A second fault of these actions adds to the first, so their pieces must not overlap. Others must leave no gap.
ADDITIVE = {"delay", "slow"}
DIVISIBLE = ADDITIVE | {"pause", "isolate", "cut", "disk-stall", "disk-slow"}


def yaml_lines(value: object) -> Iterator[str]:
    """Yields the value in YAML's block style. Keys are sorted, and strings have no quotes."""
    if not value or not isinstance(value, (dict, list)):
        yield value if isinstance(value, str) and not value.isdigit() else json.dumps(value)
        return
    entries = [(f"{key}:", value[key]) for key in sorted(value)] if isinstance(value, dict) else [("-", item) for item in value]
    for head, item in entries:
        yield head
        yield from (f"  {line}" for line in yaml_lines(item))


@law()
def yaml_and_flags_equal_json(case: Case) -> Iterator[str]:
    """A YAML file with its keys in another order, and with four of them moved to `--set`, gives the same run."""
    scenario, flags = case.copy(), []
    objects = {"": scenario, "cluster.": scenario["cluster"], "network.": scenario["network"],
               **{f"{key}[{i}].": item for key in ("timeline", "topics") for i, item in enumerate(scenario.get(key, []))}}
    staying = "name", "cluster", "network", "timeline", "topics"
    keys = [(path, key) for path in objects for key in objects[path] if key not in staying]
    for path, key in case.chance.sample(keys, 4):
        flags += ["--set", f"{path}{key}={json.dumps(objects[path].pop(key))}"]
    (case.folder / "rest.yaml").write_text("".join(f"{line}\n" for line in yaml_lines(scenario)))
    result = json.loads(case.command("run", "rest.yaml", "--format", "json", *flags))
    for field in "trace_hash", "exit_status", "metrics":
        if result[field] != case.result()[field]:
            yield f"rest.yaml with {flags} changes {field}"


def renamed(scenario: Json) -> Json:
    """Returns the scenario with other names for its nodes, zones and topics. They sort in the opposite order."""
    old = [*node_names(scenario), *ZONES, "t", "u"]
    new = {name: f"name-{99 - i}" for i, name in enumerate(old)}
    text = json.dumps(with_cluster(scenario, nodes=node_names(scenario)))
    return json.loads(re.sub(rf'(?<=[":])({"|".join(old)})(?=["/])', lambda name: new[name[1]], text))


@law()
def labels_change_nothing(case: Case) -> Iterator[str]:
    """Other names for nodes, zones and topics, `planned` on every item, and a timeline that is listed backwards change
    no result. Items of the same time keep their order."""
    planned = case.chance.random() < 0.5
    backwards = sorted(case.incident["timeline"], key=lambda item: -parse_ms(item["at"]))
    relabelled = renamed(case.incident | {"timeline": [item | {"planned": planned} for item in backwards]})
    yield from changed_results(case.result(), case.run("relabelled", relabelled))


@law()
def idle_safeguards_change_nothing(case: Case) -> Iterator[str]:
    """A supervisor that restarts nothing, and a `healthy_for` that delays nothing, change no result of a run whose
    outages all end."""
    require(all_outages_end(case.result()))
    first, *rest = case.incident["timeline"]
    guarded = case.incident | {"cluster": {"restart_after": "60000ms"} | case.incident["cluster"],
                               "timeline": [first if is_rolling(first) else first | {"healthy_for": "0ms"}, *rest]}
    result = case.run("guarded", guarded)
    require(result["trace_hash"] == case.result()["trace_hash"])
    yield from changed_results(case.result(), result)


def itemised(scenario: Json, result: Json) -> Json:
    """Returns the scenario with one timeline item for each action of its run, with the exact time and the nodes' names."""
    items = {item["id"]: item for item in scenario["timeline"] + scenario.get("chaos", [])}
    timeline: list[Json] = []
    for action in result["actions"]:
        require(action["id"] in items and action["at_ms"] is not None)
        source = items[action["id"]]
        schedule = {"every", "healthy_for"} | ({"from", "until", "max_down"} if "until" in source else set())
        item = {key: value for key, value in source.items() if key not in schedule}
        if item["do"] != "reassign":
            item |= {key: action[field] for key, field in (("node", "nodes"), ("from", "from"), ("to", "to"))
                     if key in item and action.get(field)}
        name = f"{item['id']}-{len(timeline)}" if "every" in source else item["id"]
        timeline.append(item | {"id": name, "at": exact(action["at_ms"]), "optional": True})
    duration = exact(parse_ms(scenario["duration"]) + result.get("lengthened_ms", 0))
    return scenario | {"timeline": timeline, "chaos": [], "duration": duration}


@law("roll", "chaos")
def repeated_actions_equal_items(case: Case) -> Iterator[str]:
    """A roll or a `chaos` item gives the same results as its actions written one by one, also with a `max_down` that
    is never reached. A roll that did not finish has no such list."""
    scenario = random_incident(case.seed, ["rolling"]) if case.seed % 8 in (2, 3) else case.incident
    if not any(map(is_rolling, scenario["timeline"])):
        require(case.seed % 8 < 2)
        scenario = with_recurring_fault(scenario)
        scenario["chaos"][0]["max_down"] = len(node_names(scenario))
    repeated = case.run("repeated", scenario)
    require("step-unfinished" not in harms(repeated))
    one_by_one = case.run("one-by-one", itemised(scenario, repeated))
    require(same_events(repeated, one_by_one))
    case.counts["chaos" if "chaos" in scenario else "roll"] += 1
    yield from changed_results(repeated, one_by_one)


@law()
def pieces_equal_whole(case: Case) -> Iterator[str]:
    """A fault that is written as eight consecutive pieces gives the same results, although each piece is short."""
    scenario = focused_incident(case, DIVISIBLE | {"two-nodes"})
    if case.seed % 16 == 8:  # A broker is so slow that it is fenced.
        slow = {"id": "slow", "do": "slow", "node": "partition-leader:t/0", "add": "600ms", "at": "15000ms", "for": "24000ms"}
        scenario = with_calm_end(scenario | {"timeline": [slow]})
    whole = case.run("whole", scenario)
    scenario = itemised(scenario, whole)
    faults = [fault for fault in scenario["timeline"] if fault["do"] in DIVISIBLE and "for" in fault]
    require(faults)
    fault = case.chance.choice(faults)
    start, step = int(fault["at"].removesuffix("ns")) / 1e6, parse_ms(fault["for"]) / PIECES
    overlap = 0 if fault["do"] in ADDITIVE else 0.001
    index = scenario["timeline"].index(fault)
    scenario["timeline"][index:index + 1] = [
        fault | {"id": f"piece{i}", "at": exact(start + i * step), "for": exact(step + (overlap if i + 1 < PIECES else 0))}
        for i in range(PIECES)]
    pieces = case.run("pieces", scenario)
    require(same_events(whole, pieces))
    yield from changed_results(whole, pieces)
