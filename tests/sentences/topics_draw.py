"""Generates random Kafka scenarios for topics.py: three controllers, three to six brokers, and one to three faults."""
import json
import random

PRESETS = ["kraft-3.9", "kraft-4.0", "kraft-4.3"]
CONTROLLERS = ["c1", "c2", "c3"]
LEADER = "partition-leader:orders/0"
KINDS = ["produce", "produce_reply", "fetch", "fetch_reply", "metadata", "broker_heartbeat", "alter_partition"]
# The seed selects the first fault from FIRST, so consecutive seeds cover all of them.
FIRST = ["crash", "roll", "pause", "cut", "zone", "reassign", "unclean", "isolate", "controller", "restart", "drop", "disk"]
FURTHER = ["crash", "stop", "pause", "isolate", "restart", "controller", "drop"]


def random_scenario(seed):
    chance = random.Random(seed)
    pick = chance.choice
    first = FIRST[seed % len(FIRST)]
    brokers = [f"b{i + 1}" for i in range(6 if first == "zone" else 4 if first == "reassign" else pick([3, 4]))]
    replicas = 2 if first == "unclean" else pick([3, 3, 3, 2, 2, 1])
    topic = {"name": "orders", "partitions": pick([1, 2, 3, 6]), "replication_factor": replicas,
             "min_insync_replicas": min(replicas, pick([1, 2, 2])), "unclean_leader_election": first == "unclean"}
    producer: dict = {"produce": {"topic": "orders", "every": "250ms", "from": "8s", "acks": pick(["all", "all", 1])}}
    cluster: dict = {"nodes": brokers + CONTROLLERS, "controllers": CONTROLLERS, "raft": {"preset": pick(PRESETS)}}

    def entry(at, action, least=4, most=35, **more):
        return {"at": f"{at + chance.randrange(2000)}ms", "do": action, "for": f"{chance.randint(least, most)}s", **more}

    def entries(fault, at, node):
        if fault == "roll":
            return [entry(at, pick(["stop", "stop", "crash"]), 2, 12, node="each:broker", every=pick(["8s", "14s"]))]
        if fault == "cut":
            return [entry(at, "cut", 15, both=True, to=pick([brokers, CONTROLLERS]), **{"from": node})]
        if fault == "zone":
            cluster["zones"] = {name: [*brokers[2 * i:2 * i + 2], CONTROLLERS[i]] for i, name in enumerate("xyz")}
            return [entry(at, pick(["crash", "isolate"]), 20, node=f"zone:{pick('xyz')}")]
        if fault == "reassign":
            target = chance.sample(brokers, replicas)
            return [{"at": f"{at}ms", "do": "reassign", "topic": "orders", "partition": 0, "to": target},
                    entry(at + pick([0, 8000]), pick(["crash", "stop"]), node=target[0])]
        if fault == "unclean":
            return [entry(at, "crash", 20, 25, node="partition-followers:orders/0"),
                    entry(at + 15000, "crash", 25, node=node)]
        if fault == "controller":
            return [entry(at, pick(["crash", "pause"]), node="leader"), entry(at, pick(["crash", "stop"]), node=node)]
        if fault == "restart":
            return [entry(at, pick(["crash", "stop"]), 1, 4, node=node)]
        if fault == "drop":
            producer["at"] = "c1"
            return [entry(at, "drop", 12, kinds=[pick(KINDS[:4] if fault == first else KINDS)], to=node, both=True)]
        if fault == "crash":
            return [entry(at, "crash", node=node, power=pick([False, False, True]))]
        return [entry(at, "disk-stall" if fault == "disk" else fault, node=node)]

    timeline = entries(first, 14000, LEADER)
    for _ in range(pick([0, 1, 1, 2])):
        timeline += entries(pick(FURTHER), pick([14000, 20000, 30000]), pick(brokers))
    topics: list = [topic]
    clients = [producer]
    if chance.random() < 0.4:
        topics.append({"name": "__consumer_offsets", "partitions": 3, "replication_factor": 3})
        clients.append({"consume": {"topic": "orders", "group": "billing"}})
    return {"seed": seed, "duration": "75s", "cluster": cluster, "topics": topics, "clients": clients,
            "network": {"transport": pick(["tcp", "tcp", "messages"]), "latency": {"uniform": ["500us", "2ms"]}},
            "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
            "timeline": [{**one, "optional": True} for one in timeline]}


def scenario_text(scenario):
    """Returns the scenario as JSON in which timeline entry i is on line i + 2."""
    rest = json.dumps({key: value for key, value in scenario.items() if key != "timeline"})
    return rest[:-1] + ', "timeline": [\n' + ",\n".join(map(json.dumps, scenario["timeline"])) + "]}\n"
