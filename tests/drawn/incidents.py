"""The generator of the laws. An incident is a cluster with its clients, and one to three things that go wrong.

usage: incidents.py SEED
Prints the scenario. Odd seeds have Raft clients, and even seeds have the Kafka topic "t".

Unlike in generator.py, every fault begins and ends at a known time, so a law can change one time and keep the rest.
The exception is a roll that waits for a healthy cluster. Its written times are the earliest, and waiting lengthens the run.
The functions named `with_` add what some laws must leave out, such as objectives and faults at random times.

Each part of a scenario has its own random stream: a new key that uses a new stream leaves the other parts as they are."""
import json
import random
import sys
from collections.abc import Collection

from incident_clusters import hardware, kafka_cluster, raft_cluster, with_learner, with_more_clients
from incident_faults import JOBS, NEED_TCP, incidents, random_fault, random_kind
from scenario_facts import (Json, actions_of, controller_names, election_timeout_ms, faults_of, has_topics, is_rolling,
                            last_change_ms, last_start_ms, ms, node_names, ordinary_failover_ms, pace_ms, parse_ms, spare_name,
                            workloads)

WINDOW = "incident"


def random_kinds(chance: random.Random, scenario: Json, allowed: Collection[str]) -> list[str]:
    """Returns one to three kinds of incident. Seeds take turns at one of them, so a short range of seeds has every kind."""
    choices = [kind for kind in incidents(chance, scenario) if kind in allowed or not allowed]
    kinds = [choices[scenario["seed"] // 2 % len(choices)]]
    for _ in range(chance.choice([0, 0, 1, 1, 1, 2])):
        has_job = not JOBS.isdisjoint(kinds)
        kinds.append(random_kind(chance, [kind for kind in choices if not (has_job and kind in JOBS)] or choices))
    chance.shuffle(kinds)
    return kinds


def random_timeline(chance: random.Random, scenario: Json, allowed: Collection[str]) -> list[Json]:
    pace, timeline = pace_ms(scenario), []
    start = chance.uniform(18000, 24000) if has_topics(scenario) else pace * chance.uniform(7, 9)
    for kind in random_kinds(chance, scenario, allowed):
        timeline += [step | {"at": ms(start + parse_ms(step.get("at", "0ms")))} for step in incidents(chance, scenario)[kind]]
        start += chance.uniform(1000, 20000) if has_topics(scenario) else pace * chance.uniform(0.5, 10)
    # Without an id, an item's random choices would change when a law inserts another item. Without `optional`, an item
    # would end the run if it found no target, such as a follower of the only controller.
    timeline.sort(key=lambda step: parse_ms(step["at"]))
    return [{"id": f"f{i}"} | step | {"optional": True} for i, step in enumerate(timeline)]


def with_spare(scenario: Json) -> Json:
    """Returns the scenario with the node that its timeline adds to the cluster."""
    cluster, spare = dict(scenario["cluster"]), spare_name(scenario)
    if has_topics(scenario):
        cluster["voters"] = cluster.pop("controllers")  # With "controllers", every other node must be a broker.
        cluster |= {"nodes": [*cluster["nodes"], spare], "zones": cluster["zones"] | {"c": [*cluster["zones"]["c"], spare]}}
    else:
        cluster |= {"nodes": len(node_names(scenario)) + 1, "voters": len(controller_names(scenario))}
    return scenario | {"cluster": cluster}


def with_calm_end(scenario: Json) -> Json:
    """Returns the scenario with a duration that leaves the cluster time to recover from its last fault."""
    calm = 20000 if has_topics(scenario) else 8 * pace_ms(scenario)
    return scenario | {"duration": ms(max(last_change_ms(scenario, fault) for fault in faults_of(scenario)) + calm)}


def with_automation(chance: random.Random, scenario: Json) -> Json:
    """Returns the scenario, perhaps with a supervisor, with slow starts, and with a roll that waits for health."""
    supervisor = {"restart_after": ms(chance.choice([100, 10000, 40000]))} if chance.random() < 0.3 else {}
    wait = {"healthy_for": ms(pace_ms(scenario) * chance.choice([0, 0, 2, 5]))} if chance.random() < 0.6 else {}
    starts = {"startup": ms(pace_ms(scenario) * chance.choice([2, 10])), "warm_start": True} if chance.random() < 0.15 else {}
    return scenario | {"cluster": scenario["cluster"] | supervisor | starts,
                       "timeline": [fault | wait if is_rolling(fault) else fault for fault in scenario["timeline"]]}


def random_incident(seed: int, kinds: Collection[str] = ()) -> Json:
    """Returns a scenario without objectives. `kinds` limits it to those kinds of incident."""
    def stream(part: str) -> random.Random:
        return random.Random(f"{part} {seed}")

    scenario: Json = {"name": "incident", "seed": seed, "strict": True,
                      **(raft_cluster if seed % 2 else kafka_cluster)(stream("cluster")), **hardware(stream("hardware"))}
    if not has_topics(scenario) and stream("learner").random() < 0.2:
        scenario = with_learner(scenario)
    scenario = with_more_clients(stream("clients"), scenario)
    scenario["timeline"] = random_timeline(stream("timeline"), scenario, kinds)
    if actions_of(scenario) & NEED_TCP:
        scenario["network"]["transport"] = "tcp"
    if actions_of(scenario) & {"add-node", "replace-node"}:
        scenario = with_spare(scenario)
    return with_calm_end(with_automation(stream("automation"), scenario))


def with_windows(scenario: Json) -> Json:
    """Returns the scenario with three windows: one from the last fault on, a random one, and the whole run."""
    chance, duration = random.Random(f"windows {scenario['seed']}"), parse_ms(scenario["duration"])
    start = chance.uniform(0.1, 0.9) * duration
    last_fault = max(parse_ms(fault["at"] if "at" in fault else fault["from"]) for fault in faults_of(scenario))
    return scenario | {"windows": {WINDOW: [ms(last_fault), ms(duration)], "whole": ["0ms", ms(duration)],
                                   "some": [ms(start), ms(min(duration, start + pace_ms(scenario) * chance.choice([2, 10, 30])))]}}


def random_limits(chance: random.Random, scenario: Json) -> dict[str, str]:
    """Returns one or two limits that an operator might set. Half of all scenarios limit the clients' longest wait."""
    time = f"<= {ms(pace_ms(scenario) * chance.choice([4, 8, 12] if has_topics(scenario) else [1, 2, 4]))}"
    others = {"failover_ms": time, f"client.wait_ms@{WINDOW}": time, "request.latency_ms.max": time,
              "client.unserved_ms": time}
    if has_topics(scenario):
        others |= {"partition.longest_outage_ms": time, "produce.stall_ms": time, "partition.leader_changes": "<= 1",
                   "partition.isr_shrinks": "== 0", "data.lost": "== 0"}
    else:
        others |= {"outage.total_ms": time, "terms.begun": "<= 2", "availability": ">= 97 %",
                   "client.failed_share": "<= 2 %"}
    chosen = dict(chance.sample(sorted(others.items()), chance.choice([1, 1, 2])))
    return {"client.wait_ms": time} | dict(list(chosen.items())[1:]) if chance.random() < 0.5 else chosen


def with_objectives(scenario: Json) -> Json:
    """Returns the scenario with its windows, and with objectives that its run often misses."""
    return with_windows(scenario) | {"objectives": random_limits(random.Random(f"objectives {scenario['seed']}"), scenario)}


def with_lossy_node(scenario: Json, node: str) -> Json:
    """Returns the scenario with bad hardware, which is no fault: the node's links always lose packets."""
    loss = random.Random(f"lossy {scenario['seed']}").choice([0.2, 0.3, 0.45])
    return scenario | {"network": scenario["network"] | {"links": [{"from": node, "both": True, "loss": loss}]}}


def with_recurring_fault(scenario: Json) -> Json:
    """Returns the scenario with many short faults of a leader instead of its timeline."""
    chance, start = random.Random(f"recurring {scenario['seed']}"), parse_ms(scenario["timeline"][0]["at"])
    every = election_timeout_ms(scenario) * chance.uniform(0.7, 3)
    fault = {"id": "recurring", "do": chance.choice(["crash", "pause", "isolate"]),
             "node": chance.choice(["leader", "partition-leader:t/0"]) if has_topics(scenario) else "leader",
             "every": ms(every), "from": ms(start), "until": ms(start + every * chance.randint(8, 24)),
             "for": ms(every * chance.uniform(0.3, 0.7))}
    return with_calm_end(scenario | {"timeline": [], "chaos": [fault]})


def unusual_client(chance: random.Random, scenario: Json, client: Json) -> Json:
    """Returns the client, perhaps with a long interval, a late start or an early stop, and with other replies and retries."""
    kind = next(key for key, value in client.items() if isinstance(value, dict))
    load, fault = dict(client[kind]), parse_ms(scenario["timeline"][0]["at"])
    if kind != "consume" and chance.random() < 0.4:
        load["every"] = chance.choice([ms(pace_ms(scenario) * chance.uniform(1, 8)), {"exponential": "500ms"}])
    if chance.random() < 0.4:
        load["from"] = ms(chance.choice([0, fault * chance.uniform(0.8, 1.2)]))
    if chance.random() < 0.3:
        earliest = fault * (1.2 if kind == "consume" else 1)  # A consumer must not stop before its producer starts.
        load["until"] = ms(max(earliest, parse_ms(load.get("from", "0ms")) + 8 * pace_ms(scenario)) + chance.uniform(1, 5000))
    if kind == "produce":
        load |= chance.choice([{"acks": "0"}, {"acks": "0"}, {"acks": "1", "retries": 0}, {"retries": 2}, {"buffer": "16KiB"},
                               {"timeout": "1000ms", "give_up": "3000ms"}, {}])
    if kind == "propose" and chance.random() < 0.3:
        return {kind: {key: value for key, value in load.items() if key != "one_at_a_time"}}
    return client | {kind: load}


def with_unusual_clients(scenario: Json) -> Json:
    """Returns the scenario with clients that most laws cannot allow. Its faults may begin in the cold start, and never end."""
    chance = random.Random(f"unusual clients {scenario['seed']}")
    clients = [unusual_client(chance, scenario, client) for client in scenario["clients"]]
    earlier = parse_ms(scenario["timeline"][0]["at"]) * chance.choice([0, 0, 0.5, 0.5, chance.uniform(0.8, 1)])
    timeline = [{key: value for key, value in fault.items() if key != "for" or is_rolling(fault) or chance.random() < 0.9}
                | {"at": ms(parse_ms(fault["at"]) - earlier)} for fault in scenario["timeline"]]
    latest = max(parse_ms(load.get("from", "0ms")) for load in workloads(scenario | {"clients": clients}))
    duration = max(parse_ms(scenario["duration"]) - earlier, latest + 9 * pace_ms(scenario))
    return scenario | {"clients": clients, "timeline": timeline, "duration": ms(duration)}


def cut_short(chance: random.Random, scenario: Json) -> Json:
    """Returns the scenario with the same faults, and a duration that ends soon after the last one begins."""
    last_start = max(last_start_ms(scenario, fault) for fault in faults_of(scenario))
    return scenario | {"duration": ms(last_start + ordinary_failover_ms(scenario) * chance.choice([0.005, 0.05, 0.4]))}


def with_loose_ends(scenario: Json, kinds: Collection[str] = ()) -> Json:
    """Returns the scenario with features that most laws cannot allow: faults that are never repaired, faults at random
    times, and a Raft cluster without clients."""
    chance, unit = random.Random(f"loose ends {scenario['seed']}"), ordinary_failover_ms(scenario)
    timeline: list[Json] = []
    for fault in scenario["timeline"]:
        permanent = chance.random() < 0.15 and not is_rolling(fault)
        timeline.append({key: value for key, value in fault.items() if not (permanent and key == "for")} | {"optional": True})
    chaos, start = [], parse_ms(timeline[0]["at"])
    if chance.random() < 0.3:
        fault = random_fault(chance, scenario, kinds)
        if "from" in fault:  # Here `from` is a time, so the fault hits the links to those nodes.
            fault["to"] = fault.pop("from")
        chaos.append(fault | {
            "id": "chaos", "every": {"exponential": ms(unit / 3)}, "from": ms(start), "until": ms(start + unit),
            "for": ms(unit * chance.choice([0.005, 0.1, 0.4]))})
    clients = [] if not has_topics(scenario) and chance.random() < 0.2 else scenario["clients"]
    return with_calm_end(scenario | {"strict": False, "timeline": timeline, "chaos": chaos, "clients": clients})


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    print(json.dumps(random_incident(int(sys.argv[1])), indent=1))
