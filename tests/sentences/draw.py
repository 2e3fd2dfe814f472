"""Generates random scenarios for check.py. They are simple enough that their faults and timeouts can be read from the
scenario, without asking raftsim.

They cover every action, but use fewer features than the scenarios of tests/drawn/generator.py. That module's Generator
lists the actions and their requirements, such as TCP or topics, and picks each seed's first action."""
import random
from dataclasses import dataclass

MS = 1_000_000


@dataclass
class Setting:
    raft: dict
    shortest: int  # This is a follower's shortest election timeout, in ns.
    longest: int
    tick: int = 0


def random_setting(chance, kraft):
    """Returns random Raft options, with the range of election timeouts that they imply."""
    if kraft:
        return Setting({"preset": chance.choice(["kraft-3.9", "kraft-4.0", "kraft-4.3"])},
                       2000 * MS, 2000 * MS)
    preset = chance.choice(["etcd-3.4", "etcd-3.5", "raft-rs-0.7", "paper", "hashicorp", "hashicorp-1.6"])
    if preset.startswith("hashicorp"):
        return Setting({"preset": preset}, 1000 * MS, 2000 * MS)
    if preset == "paper":
        return Setting({"preset": preset, "election_timeout": ["800ms", "1400ms"], "heartbeat": "200ms",
                        "pre_vote": chance.random() < 0.5, "check_quorum": chance.random() < 0.5},
                       800 * MS, 1400 * MS)
    ticks = chance.choice([6, 10])
    return Setting({"preset": preset, "tick": "100ms", "election_ticks": ticks},
                   ticks * 100 * MS, (2 * ticks - 1) * 100 * MS, 100 * MS)


# The usual faults are chosen more often than the other actions.
USUAL = ["crash", "stop", "pause", "isolate", "disk-stall", "disk-slow", "slow", "clock-drift", "partition", "cut",
         "hold", "delay", "loss", "heal"]


def random_parameters(chance, names, kraft):
    """Returns random parameters for each action, which name the nodes and links that it affects."""
    def random_nodes():
        return sorted(chance.sample(names, chance.choice([1, 1, 1, 2, len(names)])))

    def random_links():
        ends = chance.sample([random_nodes(), chance.choice([random_nodes(), names])], 2)
        return {"from": ends[0], "to": ends[1] if ends[0] != ends[1] else names, "both": chance.random() < 0.4}

    side = chance.sample(names, chance.randint(1, len(names) - 1))
    nodes = {"node": chance.choice(["leader", random_nodes(), random_nodes()])}
    one, other = chance.sample(names, 2)
    partition = {"topic": "orders", "partition": 0}
    return {
        **dict.fromkeys(["stop", "pause", "isolate", "restart", "wipe", "disk-stall", "disk-full", "disk-lie",
                         "disk-lose", "disk-tear", "new-address", "heartbeat-stop", "destroy", "apply-stall"], nodes),
        **dict.fromkeys(["cut", "hold", "duplicate", "reorder", "block-dial", "reset-connection"], random_links()),
        **dict.fromkeys(["campaign", "propose", "remove-node"], {"node": one}),
        "crash": {**nodes, "power": len(names) % 2 == 0},
        "disk-slow": {**nodes, "fsync": {"uniform": [random_ms(chance, 5, 400), random_ms(chance, 400, 4000)]}},
        "slow": {**nodes, "add": chance.choice([random_ms(chance, 1, 30), random_ms(chance, 200, 3000)])},
        "clock-drift": {**nodes, "ppm": chance.choice([-500000, 200, 2000000])},
        "clock-jump": {**nodes, "by": "3s"},
        "set-timeout": {"node": one, "to": random_ms(chance, 100, 3000)},
        "partition": {"sides": [side, [name for name in names if name not in side]]},
        "delay": {**random_links(), "add": random_ms(chance, 10, 2500)},
        "loss": {**random_links(), "probability": chance.choice([0.1, 0.5, 0.9])},
        "drop": {**random_links(),
                 "kinds": [chance.choice(["vote", "vote_reply", "metadata_fetch" if kraft else "append"])]},
        "flap": {**random_links(), "down": random_ms(chance, 100, 3000), "up": random_ms(chance, 100, 3000)},
        "heal": chance.choice([{}, {}, {"node": random_nodes()}]),
        **dict.fromkeys(["resume", "reconnect"], {"node": [one]}),
        "transfer": {"to": one},
        "add-node": {"node": one, "as": chance.choice(["voter", "learner"])},
        "replace-node": {"node": one, "by": other},
        "produce-stop": partition, "elect": partition, "reassign": {**partition, "to": [one, other]}}


def random_ms(chance, low, high):
    return f"{chance.randint(low, high)}ms"


def random_timeline_entry(chance, generator, action, parameters):
    """Returns a timeline entry for the action. Raises KeyError if random_parameters does not cover the action yet."""
    entry = {"at": random_ms(chance, 6000, 11000) if action == "heal" else random_ms(chance, 3000, 9000), "do": action,
             **parameters[action], "optional": True}
    if generator.accepts_duration(action) and chance.random() < 0.85:
        entry["for"] = chance.choice([random_ms(chance, 50, 1000), random_ms(chance, 1000, 8000),
                                      random_ms(chance, 1000, 8000)])
    return entry


def random_scenario(generator, seed):
    """Returns a scenario and its Setting. Seeds cycle through the protocols, the transports and the first action."""
    chance = random.Random(seed)
    kraft = seed % 3 == 0
    setting = random_setting(chance, kraft)
    names = [f"n{number + 1}" for number in range(chance.choice([2, 3, 3, 3, 4, 5]))]
    actions = [generator.first_action_for_seed(seed), *chance.choices(USUAL * 3 + generator.action_names, k=chance.randint(1, 4))]
    if "replace-node" in actions and kraft:  # KRaft cannot replace a node in one change, so use a Raft preset.
        setting = random_setting(chance, kraft := False)
    tcp = seed % 2 == 0 or any(map(generator.needs_tcp, actions))
    scenario: dict = {
        "seed": seed, "duration": "20s", "cluster": {"nodes": len(names), "raft": setting.raft},
        "network": {"latency": {"uniform": ["1ms", "4ms"]}, **chance.choice([{}, {"order": "fifo"}]),
                    "transport": "messages"} if not tcp else {"latency": "2ms", "transport": "tcp"},
        "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
        "clients": [{"propose": {"every": "250ms"}}] if chance.random() < 0.8 else []}
    if any(map(generator.needs_topics, actions)):
        scenario["topics"] = [{"name": "orders", "partitions": 1, "replication_factor": 2}]
    scenario["timeline"] = [random_timeline_entry(chance, generator, action, random_parameters(chance, names, kraft))
                            for action in actions]
    return scenario, setting


# Each preset of a real system has its shortest and longest election timeout and its tick, in ms.
SYSTEMS = {**dict.fromkeys(["etcd-3.4", "etcd-3.5", "etcd-3.6"], (1000, 1900, 100)), "k3s": (5000, 9500, 500),
           "tikv": (10000, 19000, 1000), "nomad": (1000, 2000, 0), **dict.fromkeys(["consul", "vault"], (5000, 10000, 0))}


def ordinary_fault(chance, names):
    """Returns a timeline entry of a kind that users write: a node, a zone or a link fails for some seconds."""
    one, *others = chance.sample(names, len(names))
    node = {"node": chance.choice(["leader", "leader", "follower", [one]])}
    fault = chance.choice([
        {"do": "crash", **node, "power": chance.random() < 0.5}, {"do": "stop", **node}, {"do": "pause", **node},
        {"do": "isolate", **node}, {"do": "disk-stall", **node},
        {"do": "stop", "node": "each:node", "every": random_ms(chance, 5000, 8000), "for": random_ms(chance, 2000, 5000)},
        {"do": chance.choice(["crash", "isolate"]), "node": "zone:" + chance.choice("ab")},
        {"do": "cut", "from": [one], "to": sorted(others[:chance.choice([1, len(others)])]), "both": chance.random() < 0.7},
        {"do": "loss", "from": names, "to": names, "both": False, "probability": chance.choice([0.2, 0.4])}])
    return {"at": random_ms(chance, 22000, 35000), "for": random_ms(chance, 3000, 25000), **fault, "optional": True}


def ordinary_scenario(seed):
    """Returns a scenario like those that users write, and its Setting: a real system over TCP, mostly with several
    faults."""
    chance = random.Random(f"ordinary {seed}")
    preset = chance.choice(list(SYSTEMS))
    names = [f"n{number + 1}" for number in range(chance.choice([3, 3, 5]))]
    timeline = [ordinary_fault(chance, names) for _ in range(chance.choice([1, 2, 2, 3]))]
    cluster: dict = {"nodes": len(names), "raft": {"preset": preset}}
    if "zone:" in str(timeline):
        cluster["zones"] = {"a": names[:len(names) // 2 + 1], "b": names[len(names) // 2 + 1:]}
    return {"seed": seed, "duration": "70s", "cluster": cluster,
            "network": {"transport": "tcp", "latency": {"lognormal": ["1ms", 0.2]}},
            "disk": {"fsync": {"uniform": ["1ms", "4ms"]}}, "clients": [{"propose": {"every": "250ms"}}],
            "timeline": timeline}, Setting(cluster["raft"], *(ms * MS for ms in SYSTEMS[preset]))
