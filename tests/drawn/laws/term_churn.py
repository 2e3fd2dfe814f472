"""Laws about which faults excuse an election. Term churn takes hundreds of election timeouts to show, so these laws
use small clusters of their own instead of incidents."""
import random
import re
from collections.abc import Iterator

from laws.case import Case, require
from laws.runner import law
from scenario_facts import Json

RUNS = 4
ENOUGH_ELECTIONS = 8
TIMEOUTS_MS = {"etcd-3.6": 1000, "etcd-3.5": 1000, "nomad": 1000, "k3s": 5000, "kraft-4.3": 9000}
OF_TOPICS = ("produce-stop", "heartbeat-stop", "elect", "reassign")
# These change the membership or lose data, so they cannot be repeated without effect.
NOT_REPEATABLE = ("wipe", "destroy", "add-node", "remove-node", "replace-node")


def small_faults(chance: random.Random, timeout_ms: int, leader: str, other: str) -> dict[str, Json]:
    """Returns the parameters of a small form of each action."""
    brief, long = f"{timeout_ms * chance.randint(1, 6) // 10}ms", f"{timeout_ms * 3 // 2}ms"
    anyone = chance.choice([leader, other, "all"])
    links = {"from": anyone, "both": True}
    return {
        "crash": {"node": other, "for": brief}, "stop": {"node": other, "for": brief}, "restart": {"node": other},
        "pause": {"node": chance.choice([leader, other]), "for": brief}, "isolate": {"node": other, "for": brief},
        "slow": {"node": "all", "factor": 2, "for": long}, "partition": {"sides": [[other], "others"], "for": brief},
        "cut": {"from": leader, "to": other, "both": True, "for": brief},
        "loss": links | {"probability": 0.005, "for": long}, "delay": links | {"add": "20ms", "for": long},
        "duplicate": links | {"probability": 0.5, "for": long}, "reorder": links | {"probability": 0.5, "for": long},
        "hold": links | {"for": "30ms"}, "drop": links | {"kinds": ["snapshot"], "for": long},
        "flap": {"node": anyone, "down": "10ms", "up": f"{timeout_ms // 2}ms", "for": long},
        "disk-stall": {"node": anyone, "for": "50ms"}, "disk-slow": {"node": anyone, "fsync": "20ms", "for": brief},
        "disk-full": {"node": other, "for": brief}, "disk-lie": {"node": anyone, "for": long},
        "disk-lose": {"node": anyone}, "disk-tear": {"node": anyone}, "clock-jump": {"node": anyone, "by": "20ms"},
        "clock-drift": {"node": anyone, "ppm": 1000, "for": long}, "campaign": {"node": leader},
        "set-timeout": {"node": other, "to": long}, "propose": {"node": leader}, "transfer": {"to": leader},
        "heal": {"node": other}, "resume": {"node": anyone}, "reconnect": {"node": anyone},
        "block-dial": {"from": "all", "for": long}, "new-address": {"node": other, "for": brief},
        "reset-connection": links, "apply-stall": {"node": anyone, "for": long},
        "produce-stop": {"topic": "t", "for": long}, "heartbeat-stop": {"node": anyone, "for": brief}, "elect": {"topic": "t"},
        "reassign": {"topic": "t", "to": ["b1", "b2", "b3"]}}


def random_cluster(chance: random.Random, preset: str) -> Json:
    timeout_ms = TIMEOUTS_MS[preset]
    common = {"network": {"transport": "tcp", "rtt": {"lognormal": [f"{chance.randint(1, 10)}ms", 0.3]}}}
    if preset.startswith("kraft"):
        return common | {"duration": "700s", "topics": [{"name": "t", "partitions": 1}],
                         "cluster": {"nodes": ["b1", "b2", "b3", "c1"], "controllers": ["c1"], "raft": {"preset": preset}},
                         "elector": {"rules": "kraft", "rebalance": "11s"}}
    return common | {"duration": f"{150 * timeout_ms}ms", "cluster": {"nodes": chance.choice([3, 3, 5]), "raft": {"preset": preset}},
                     "clients": [{"propose": {"every": f"{timeout_ms // 2}ms"}, "timeout": "5s"}]}


def random_slowdown(chance: random.Random, preset: str) -> Json:
    """Returns the keys of a scenario whose nodes stall now and then, because of a fault or of their hardware."""
    timeout_ms = TIMEOUTS_MS[preset]

    def stalls(share: float) -> Json:
        return {"mixture": [[1, "1ms"], [share, {"uniform": [f"{timeout_ms * 3 // 2}ms", f"{timeout_ms * 5 // 2}ms"]}]]}

    if preset.startswith("kraft"):
        return {"timeline": [{"at": "5s", "do": "slow", "node": "b1", "add": stalls(0.004)}]}
    forms: list[Json] = [{"timeline": [{"at": "0s", "do": "slow", "node": "all", "add": stalls(0.002)}]}]
    if preset != "nomad":  # its heartbeats do not wait for the disk
        forms += [{"disk": {"fsync": stalls(0.06)}},
                  {"timeline": [{"at": "0s", "do": "disk-slow", "node": "all", "fsync": stalls(0.06)}]}]
    return chance.choice(forms)


def count_elections(scenario: Json, run: dict[str, str]) -> int:
    # Each loss of a partition's preferred leader is followed by its return.
    return int(run["partition.leader_changes"]) // 2 if "topics" in scenario else int(run["leaders.count"]) - 1


def sweep(case: Case, name: str, scenario: Json, runs: int) -> list[tuple[int, bool]]:
    """Returns for each run how often its leader was replaced, and whether it had term churn."""
    return [(count_elections(scenario, run), "term-churn" in run["harms"].split())
            for run in case.sweep(name, scenario, range(1, runs + 1))]


def leader_and_other(cluster: Json) -> tuple[str, str]:
    return ("partition-leader:t/0", "b3") if "topics" in cluster else ("leader", "follower")


@law("Raft", "topics")
def harmless_fault_excuses_no_churn(case: Case) -> Iterator[str]:
    """If a repeated fault alone causes no election, and a lasting slowdown has term-churn in every run, then both
    together have term-churn in most of the runs that still have enough elections.

    Each seed takes the next action of `raftsim list actions`, and repeats a small form of it."""
    actions = [name for name in re.findall(r"^  ([a-z-]+) ", case.command("list", "actions"), re.MULTILINE)
               if name not in NOT_REPEATABLE]
    chance, action = case.chance, actions[case.seed % len(actions)]
    preset = "kraft-4.3" if action in OF_TOPICS else chance.choice(list(TIMEOUTS_MS))
    timeout_ms, cluster = TIMEOUTS_MS[preset], random_cluster(chance, preset)
    fault = {"do": action} | small_faults(chance, timeout_ms, *leader_and_other(cluster))[action]
    harmless = {"chaos": [fault | {"every": f"{timeout_ms * chance.randint(2, 3)}ms"}]}
    slowdown = random_slowdown(chance, preset)
    require(all(not elections for elections, _ in sweep(case, "fault", cluster | harmless, 1)))
    require(all(churns for _, churns in sweep(case, "slowdown", cluster | slowdown, 2)))
    runs = [churns for elections, churns in sweep(case, "both", cluster | slowdown | harmless, RUNS)
            if elections >= ENOUGH_ELECTIONS]
    require(runs)
    case.counts["topics" if "topics" in cluster else "Raft"] += 1
    if 2 * sum(runs) < len(runs):
        yield f"a repeated {action} leaves term-churn in only {sum(runs)} of {len(runs)} runs"


@law("deposed")
def real_fault_causes_no_churn(case: Case) -> Iterator[str]:
    """A repeated fault that does depose the leader causes no term-churn, also beside a harmless fault that lasts.

    Each election may need several terms, and so many terms can be term-churn by themselves.
    reports/methods.md: "ten unnecessary terms begin within 30 election timeouts"
    """
    chance = case.chance
    preset = chance.choice(list(TIMEOUTS_MS))
    timeout_ms, cluster = TIMEOUTS_MS[preset], random_cluster(chance, preset)
    leader, _ = leader_and_other(cluster)
    real: Json = chance.choice(
        [{"do": name, "node": leader} for name in ("crash", "pause", "isolate")] +
        [{"do": "cut", "from": leader, "to": "others", "both": True},
         {"do": "flap", "node": leader, "up": "1ms", "down": f"{2 * timeout_ms}ms", "for": f"{2 * timeout_ms}ms"}])
    real = {"for": f"{3 * timeout_ms}ms", "every": f"{8 * timeout_ms}ms"} | real
    # Nomad's leader steps down after half an election timeout without replies, so less is harmless there.
    fsync_ms = timeout_ms // (16 if preset == "nomad" else 8)
    lasting: Json = chance.choice([{"do": "delay", "add": f"{timeout_ms // 50}ms"}, {"do": "slow", "node": "all", "factor": 2},
                                   {"do": "disk-slow", "node": "all", "fsync": f"{fsync_ms}ms"}])
    for run in case.sweep("real", cluster | {"timeline": [lasting | {"at": "0s"}], "chaos": [real]}, range(1, 2)):
        case.counts["deposed"] += count_elections(cluster, run) >= 4
        if "term-churn" in run["harms"].split() and (int(run["elections.unnecessary"]) or not int(run["terms.failed"])):
            yield f"a repeated {real['do']} of the leader is term-churn"
