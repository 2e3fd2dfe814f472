"""Reads facts from an incident of incidents.py, such as its nodes and the time of its last fault. Times are whole ms."""
from typing import Any

Json = dict[str, Any]

# These give each preset's longest election timeout in ms. A hashicorp follower may need three timeouts to notice.
RAFT_PRESETS = {"etcd-3.4": 1900, "etcd-3.5": 1900, "etcd-3.6": 1900, "kubeadm": 1900, "openshift": 1900, "k3s": 9500,
                "consul": 15000, "vault": 15000, "nomad": 3000, "nomad-1.8": 3000, "rqlite": 3000, "hashicorp": 3000,
                "raft-rs-0.7": 3900, "logcabin": 1000, "paper": 300}
KAFKA_PRESETS = {"kraft-3.9": 2000, "kraft-4.0": 2000, "kraft-4.1": 2000, "kraft-4.3": 2000}
OFFSETS = "__consumer_offsets"
ZONES = ["a", "b", "c"]
# Faults of these actions strike at random moments for as long as they last.
SPORADIC = {"loss", "disk-slow", "delay", "reorder"}


def ms(time_ms: float) -> str:
    return f"{round(time_ms)}ms"


def parse_ms(time: str) -> int:
    return int(time.removesuffix("ms"))


def has_topics(scenario: Json) -> bool:
    return "topics" in scenario


def node_names(scenario: Json) -> list[str]:
    nodes = scenario["cluster"]["nodes"]
    return nodes if isinstance(nodes, list) else [f"n{i + 1}" for i in range(nodes)]


def broker_names(scenario: Json) -> list[str]:
    return [node for node in node_names(scenario) if node.startswith("b")]


def controller_names(scenario: Json) -> list[str]:
    """Returns the voters at the start of the run."""
    cluster = scenario["cluster"]
    voters = cluster.get("voters", cluster.get("controllers"))
    return voters if isinstance(voters, list) else node_names(scenario)[:voters]


def spare_name(scenario: Json) -> str:
    """Returns the node that an operator may add. It is listed last, and only in a scenario that adds it."""
    if has_topics(scenario):
        return "c9"
    return f"n{len(controller_names(scenario)) + len(scenario['cluster'].get('learners', [])) + 1}"


def workload(scenario: Json) -> Json:
    """Returns the `propose` or `produce` object of the first client."""
    return scenario["clients"][0]["produce" if has_topics(scenario) else "propose"]


def workloads(scenario: Json) -> list[Json]:
    """Returns the `propose`, `read`, `produce` and `consume` objects of all clients."""
    return [load for client in scenario["clients"] for load in client.values() if isinstance(load, dict)]


def election_timeout_ms(scenario: Json) -> int:
    return (RAFT_PRESETS | KAFKA_PRESETS)[scenario["cluster"]["raft"]["preset"]]


def session_timeout_ms(scenario: Json) -> int:
    """Returns the longest time until a silent broker is fenced. Kafka 4 may be an eighth of a session late."""
    return 0 if not has_topics(scenario) else 9000 if scenario["cluster"]["raft"]["preset"] == "kraft-3.9" else 10125


def ordinary_failover_ms(scenario: Json) -> int:
    return 3 * election_timeout_ms(scenario) + session_timeout_ms(scenario)


def faults_of(scenario: Json) -> list[Json]:
    return scenario["timeline"] + scenario.get("chaos", [])


def actions_of(scenario: Json) -> set[str]:
    return {fault["do"] for fault in faults_of(scenario)}


def is_rolling(fault: Json) -> bool:
    return str(fault.get("node")).startswith("each:")


def waits_for_health(scenario: Json) -> bool:
    return any("healthy_for" in fault for fault in scenario["timeline"])


def last_start_ms(scenario: Json, fault: Json) -> int:
    """Returns the latest time at which a timeline or chaos item, or a turn of it, can begin, unless it has to wait."""
    if "until" in fault:
        return parse_ms(fault["until"])
    if is_rolling(fault):
        turns = len(broker_names(scenario) if fault["node"] == "each:broker" else node_names(scenario))
        return parse_ms(fault["at"]) + (turns - 1) * parse_ms(fault["every"])
    return parse_ms(fault["at"])


def last_change_ms(scenario: Json, fault: Json) -> int:
    """Returns the time by which an item has ended, or has begun if it is permanent."""
    return last_start_ms(scenario, fault) + parse_ms(fault.get("for", "0ms"))


def pace_ms(scenario: Json) -> int:
    """Returns the unit of an incident's times. It is longer for presets that react slowly."""
    timeout = election_timeout_ms(scenario)
    return 3000 if timeout > 5000 else 1000 if timeout >= 1000 else 300
