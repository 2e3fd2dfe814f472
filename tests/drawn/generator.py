"""Generates random scenarios that combine all features: Generator(PROGRAM).random_scenario(SEED).

Keys, actions, presets, options, trace events and metrics are read from `raftsim schema` and `raftsim list`, so
additions to raftsim are covered without a change here. The exception is a new kind of value: if the schema defines it
as NAME, ScenarioBuilder needs a method random_NAME, or it raises NotImplementedError.

The schema does not say which keys depend on each other. ScenarioBuilder respects the common dependencies, so raftsim
refuses only a few of the scenarios."""
import json
import random
import re
import subprocess

# These keys are left out because they name files or libraries, have no effect, or are written by raftsim itself.
# one_objective.py covers objectives.
NEVER_GENERATED = {"objectives", "$schema", "settings", "backend", "uncapped_heartbeat", "version", "raft_by_preset"}
# These options depend on each other, so ScenarioBuilder chooses them together.
TIMERS = {"tick", "election_ticks", "min_election_ticks", "max_election_ticks", "heartbeat_ticks", "tick_phase",
          "missed_ticks", "skip_first_ticks", "output_at_ticks", "election_timeout", "heartbeat", "timeout_grain",
          "candidate_timeout", "quorum_timeout"}
OPTION_NEEDS = {"priority": {"flavor": "raft-rs"}, "read_lease": {"read": "lease"},
                "leader_writes_first": {"async_storage": False}}
# These actions need a scenario with topics, although the schema does not say so.
BROKER_ACTIONS = {"heartbeat-stop"}
BROKER_MESSAGES = re.compile("broker_|replicate|produce|consume|group|fetch|alter_partition|metadata(_reply)?$")
# One scenario in five is made unusually large in one of these respects, up to the given count. "items" counts timeline
# entries, and "names" makes names as long as allowed.
LARGE = {"nodes": 130, "items": 150, "clients": 80, "topics": 70, "partitions": 300, "windows": 100,
         "expectations": 120, "links": 70, "zones": 30, "names": 0}
# A scenario may also have a few extreme values, such as these times.
EXTREME_TIMES = ["0s", "1ns", "1000h", "1270000h"]
TARGET_WORDS = ["leader", "leader", "leader", "follower", "candidate", "random", "minority", "majority", "all"]


class Generator:
    """Reads the schema and lists of one raftsim build, and generates scenarios that it should accept."""

    def __init__(self, program):
        def output_of(*words):
            return subprocess.check_output([program, *words], text=True)

        def list_names(table):
            return [row["name"] for row in json.loads(output_of("list", table, "--format", "json"))]

        self.schema = json.loads(output_of("schema"))
        self.definitions = self.schema["$defs"]
        # A system's own name only spells another key, as tests/unit/test_three_spellings.c checks.
        for definition in self.definitions.values():
            for key, kind in list(definition.get("properties", {}).items()):
                if kind.get("$ref") == "#/$defs/own_setting":
                    del definition["properties"][key]
        self.presets = list_names("presets")
        self.metrics = list_names("metrics")
        self.rules = list_names("invariants")
        self.harms = list_names("harms")
        self.actions = {part: {case["if"]["properties"]["do"]["const"]: case["then"]
                               for case in self.definitions[part]["allOf"]} for part in ("item", "chaos_item")}
        self.action_names = list(self.actions["item"])

    def needs_tcp(self, action):
        return "(TCP only)" in self.actions["item"][action]["description"]

    def needs_topics(self, action):
        return action in BROKER_ACTIONS or "topic" in self.actions["item"][action]["properties"]

    def needs_controller(self, action):
        """Returns whether the action needs a Kafka controller, which is inferred from its requiring a topic."""
        return "topic" in self.actions["item"][action]["required"]

    def accepts_duration(self, action):
        return "for" in self.actions["item"][action]["properties"]

    def first_action_for_seed(self, seed):
        return self.action_names[seed % len(self.action_names)]

    def random_scenario(self, seed):
        """Returns the seed's scenario. Seeds cycle through presets and first actions, to cover them all early."""
        preset = self.presets[seed // 2 % len(self.presets)]
        if seed % 4 == 1:  # KRaft is a separate state machine but has few presets, so choose it more often.
            kraft = [name for name in self.presets if name.startswith("kraft")]
            preset = kraft[seed // 4 % len(kraft)]
        return ScenarioBuilder(self, seed, preset, self.first_action_for_seed(seed)).scenario()


class ScenarioBuilder:
    """Builds one random scenario. For a value that the schema defines as NAME, random_value calls the method
    random_NAME, if there is one. Other methods must therefore not be named after a definition."""

    def __init__(self, generator, seed, preset, first_action):
        self.generator, self.definitions = generator, generator.definitions
        self.seed, self.preset, self.first_action = seed, preset, first_action
        self.chance = chance = random.Random(seed)
        self.large = chance.choice(list(LARGE)) if self.flip_coin(0.2) else None
        self.extreme = 0.15 if self.flip_coin(0.15) else 0  # This share of the values is extreme.
        self.duration_ms = 1000 * chance.choice([4, 15] if self.large else [4, 15, 15, 40, 40, 120])
        self.kraft = preset.startswith("kraft")
        self.tcp = self.generator.needs_tcp(first_action) or self.flip_coin(0.35)
        self.nodes = self.make_names("n", self.random_count("nodes", [1, 2, 3, 3, 3, 3, 4, 5, 5, 7]), 31)
        self.brokers = self.nodes
        self.zones = {}
        self.topics = []
        self.elector = "fixed"
        self.windows = {}
        self.reads = False

    # ---- random helpers ----

    def flip_coin(self, probability):
        """Returns True with the given probability."""
        return self.chance.random() < probability

    def random_count(self, what, usual):
        """Returns how many of `what`, such as "nodes", to generate. This is normally one of `usual`, but up to
        LARGE[what] if the scenario was chosen to have unusually many of them."""
        return self.chance.randint(LARGE[what] // 4, LARGE[what]) if self.large == what else self.chance.choice(usual)

    def make_names(self, prefix, count, longest):
        """Returns the names prefix1, prefix2 and so on. In a scenario with long names, pads each to `longest`
        characters."""
        width = longest if self.large == "names" else 0
        return [f"{prefix}{number + 1}".ljust(width, "x") for number in range(count)]

    def random_subset(self, things, most=None):
        most = min(most or len(things), len(things))
        return self.chance.sample(things, min(most, self.chance.choice([1, 1, 2, self.chance.randint(1, most)])))

    def duration_between(self, least, most):
        """Returns a random duration between `least` and `most` milliseconds, with each order of magnitude equally
        likely."""
        return f"{round(least * (most / least) ** self.chance.random(), 3):.3f}ms"

    def time_range_between(self, least, most):
        """Returns two random durations between `least` and `most` milliseconds, the shorter one first."""
        return sorted((self.duration_between(least, most) for _ in range(2)), key=lambda text: float(text[:-2]))

    def distribution_between(self, least, most):
        """Returns a random distribution whose values lie mostly between `least` and `most` milliseconds."""
        if self.flip_coin(self.extreme / 3):
            return self.chance.choice([*EXTREME_TIMES, {"uniform": ["0s", "1270000h"]}, {"pareto": ["1ms", 0.01]},
                                       {"lognormal": ["1ms", 16]}])
        low, high = self.time_range_between(least, most)
        return self.chance.choice([
            low, low, high, high, {"constant": low}, {"uniform": [low, high]}, {"uniform": [low, high]},
            {"normal": [high, low]}, {"lognormal": [low, 0.7]}, {"exponential": low}, {"pareto": [low, 2.5]},
            {"mixture": [[0.9, low], [0.1, {"uniform": [low, high]}]]},
            {"histogram": {low: 90, f"{2 * float(high[:-2]):.3f}ms": 99, "+Inf": 100}}])

    def random_period(self):
        """Returns two random times within the run, the earlier one first."""
        return [f"{time}ms" for time in sorted(self.chance.sample(range(self.duration_ms), 2))]

    # ---- values derived from the schema ----

    def random_value(self, schema):
        """Returns a random value for a JSON schema. A reference to NAME is generated by random_NAME() if that
        exists."""
        if "$ref" in schema:
            name = schema["$ref"].rsplit("/", 1)[1]
            if hasattr(self, f"random_{name}"):
                return getattr(self, f"random_{name}")()
            schema = self.definitions[name]
        if "enum" in schema:
            return self.chance.choice(schema["enum"])
        if schema.get("type") == "boolean":
            return self.flip_coin(0.5)
        if schema.get("type") == "integer":
            if self.flip_coin(2 * self.extreme):
                return self.chance.choice([schema["minimum"], schema["maximum"]])
            usual = self.chance.choice([0, 1, 2, 3, 5, 20, 300] + [-300, -500000, 3000000] * (schema["minimum"] < 0))
            return min(max(usual, schema["minimum"]), schema["maximum"])
        if "properties" in schema:
            return self.random_object(schema)
        raise NotImplementedError(f"ScenarioBuilder has no method for {json.dumps(schema)[:200]}")

    def random_object(self, schema, given=None, share=0.3):
        """Returns a random object with the schema's required keys and a share of the optional ones. `given` holds
        values that are already chosen; a None in it omits that key."""
        schema = self.definitions[schema] if isinstance(schema, str) else schema
        chosen = dict(given or {})
        for key, kind in schema["properties"].items():
            if key not in chosen and key not in NEVER_GENERATED and (key in schema["required"] or self.flip_coin(share)):
                chosen[key] = self.random_value(kind)
        return {key: value for key, value in chosen.items() if value is not None}

    def sometimes(self, probability, generate):
        """Returns generate() with the given probability, and otherwise None."""
        return generate() if self.flip_coin(probability) else None

    # ---- values ----

    def random_text(self):
        """Returns a description that includes the seed, and is very long in scenarios with long names."""
        return "drawn " * (60 if self.large == "names" else 1) + str(self.seed)

    def random_duration(self):
        if self.flip_coin(self.extreme):
            return self.chance.choice(EXTREME_TIMES)
        return self.duration_between(self.duration_ms / 500, self.duration_ms / 2)

    def random_signed_duration(self):
        return self.chance.choice(["", "-"]) + self.random_duration()

    def random_range(self):
        """Returns two random durations, the shorter one first."""
        return self.time_range_between(self.duration_ms / 500, self.duration_ms / 2)

    def random_distribution(self):
        return self.distribution_between(self.duration_ms / 2000, self.duration_ms / 4)

    def random_probability(self):
        return self.chance.choice([0.01, 0.1, "30 %", 0.5, 0.9, 1])

    def random_factor(self):
        """Returns a random multiplier."""
        return self.chance.choice([0.5, 2, 10, 1000])

    def random_size(self):
        return self.chance.choice(["1B", "100B", "100B", "4kB", "64KiB", "1MB"] + ["1GiB"] * 3 * bool(self.extreme))

    def random_bandwidth(self):
        return self.chance.choice(["100kbit/s", "10Mbit/s", "100Mbit/s", "1Gbit/s"]
                                  + ["1kbit/s", "1000Gbit/s"] * 2 * bool(self.extreme))

    def random_node(self):
        """Returns the name of a random node or zone."""
        return self.chance.choice(self.nodes + [f"zone:{zone}" for zone in self.zones])

    def random_nodes(self):
        """Returns one random node or zone, or a list of random nodes."""
        return self.random_node() if self.flip_coin(0.5) else self.random_subset(self.nodes)

    def random_targets(self):
        """Returns a random value for the nodes that a fault hits: a partition's leader, a role such as "leader", or
        named nodes."""
        if self.topics and self.flip_coin(0.2):
            topic = self.chance.choice(self.topics)
            return f"partition-leader:{topic['name']}/{self.chance.randrange(topic['partitions'])}"
        return self.chance.choice(TARGET_WORDS) if self.flip_coin(0.5) else self.random_nodes()

    def random_sides(self):
        """Returns random groups of nodes into which a network partition splits the cluster."""
        if len(self.nodes) == 1 or self.flip_coin(0.4):
            return [self.chance.choice(["leader", "minority", "majority", "random"]), "others"]
        nodes = self.chance.sample(self.nodes, len(self.nodes))
        count = self.chance.choice([2, self.chance.randint(2, len(nodes))])
        return [nodes[side::count] for side in range(count)]

    def random_topic(self):
        """Returns the name of a random topic, or None if there are no topics."""
        return self.chance.choice(self.topics)["name"] if self.topics else None

    def random_kinds(self):
        """Returns random message kinds, such as "vote". Broker messages are included only if the scenario has
        topics."""
        kinds = self.definitions["kinds"]["anyOf"][0]["enum"]
        return self.random_subset([kind for kind in kinds if self.topics or not BROKER_MESSAGES.match(kind)], 5)

    def random_condition(self):
        """Returns a random condition on trace events, as used by "when" and "until"."""
        return self.random_object("condition", {"node": self.sometimes(0.2, lambda: self.chance.choice(self.nodes))})

    def random_safety_rules(self):
        """Returns the safety rules whose violation does not stop the run: all, a random subset, or "until-loss", which
        stands for all but those that detect data loss."""
        return self.chance.choice(["until-loss", self.generator.rules, self.random_subset(self.generator.rules)])

    def random_harms(self):
        """Returns the names of one or two random harms."""
        return self.random_subset(self.generator.harms, 2)

    # ---- the cluster ----

    def random_timers(self):
        """Returns random Raft options for election and heartbeat timing, either in ticks or as durations."""
        if self.flip_coin(0.5):
            tick, ticks = self.chance.choice([20, 100, 500]), self.chance.randint(4, 12)
            whole = {"tick": f"{tick}ms", "election_ticks": ticks, "min_election_ticks": ticks,
                     "max_election_ticks": ticks + self.chance.randint(1, ticks),
                     "heartbeat_ticks": self.chance.randint(1, 3)}
            extras = {"missed_ticks": "burst", "skip_first_ticks": True, "output_at_ticks": True,
                      "tick_phase": self.chance.choice(["random", "1ms"])}
            least = tick * ticks
        else:
            least = self.chance.choice([150, 1000, 3000])
            whole = {"election_timeout": [f"{least}ms", f"{least * self.chance.choice([1, 2, 2, 3])}ms"],
                     "heartbeat": f"{least // self.chance.randint(2, 6)}ms"}
            extras = {"timeout_grain": "10ms"}
        extras |= {"candidate_timeout": [f"{least}ms", f"{2 * least}ms"], "quorum_timeout": f"{2 * least}ms"}
        return whole | {key: value for key, value in extras.items() if self.flip_coin(0.2)}

    def random_raft_options(self, share, **given):
        """Returns random Raft options, each set with the probability `share`. KRaft presets get fewer: with an option
        that KRaft lacks, raftsim would simulate standard Raft instead of KRaft."""
        share *= 0.2 if self.kraft else 1
        timers = self.random_timers() if self.flip_coin(5 * share) else {}
        chosen = self.random_object("options", {"preset": None} | dict.fromkeys(TIMERS) | timers | given, share)
        for key in OPTION_NEEDS.keys() & chosen.keys():
            chosen |= OPTION_NEEDS[key]
        return chosen | ({"check_quorum": True} if chosen.get("read") == "lease" else {})

    def random_options(self):
        """Returns random options for a node to restart with."""
        chosen = {key: value for key, value in self.random_raft_options(0.04).items() if key not in TIMERS}
        return chosen or {"pre_vote": self.flip_coin(0.5)}

    def random_snapshot(self):
        """Returns random settings for when and how nodes take snapshots."""
        return self.random_object("snapshot", {"every": self.chance.choice([1, 5, 30])}, 0.4)

    def random_start(self):
        """Returns a random first start for a node: never, at a time, or at a time with an existing term and log."""
        log = sorted(self.chance.choices([1, 2, 3], k=self.chance.randint(0, 4)))
        return self.chance.choice(["never", self.random_period()[0],
                                   {"at": self.random_period()[0], "term": 3, "log": log}])

    def random_membership(self, with_topics):
        """Returns random cluster keys for voters and learners, or for controllers and brokers; {} keeps the defaults.
        If it separates brokers from controllers, it stores them in self.brokers."""
        nodes = self.nodes
        voters = min(self.chance.choice([1, 3, 3, 5, len(nodes)]), len(nodes), 99)
        if with_topics and voters < len(nodes) and self.flip_coin(0.5):
            if self.flip_coin(0.5):
                self.brokers = nodes[:-voters]
                return {"controllers": voters}
            self.brokers = nodes[voters:]
            return {"brokers": self.brokers, "controllers": nodes[:voters]}
        if voters == len(nodes) or len(nodes) <= 99 and self.flip_coin(0.6):
            return {}
        return {"voters": voters, "learners": self.sometimes(0.5, lambda: self.random_subset(nodes[voters:]))}

    def random_cluster_settings(self, with_topics):
        """Returns a random value for the scenario's key "cluster", and stores its zones and brokers."""
        if self.large == "zones":
            self.nodes = self.brokers = self.make_names("n", LARGE["zones"], 31)
        zones = self.make_names("z", min(self.random_count("zones", [0, 0, 2, 3]), len(self.nodes)), 31)
        self.zones = {zone: self.nodes[number::len(zones)] for number, zone in enumerate(zones)}
        raft = self.random_raft_options(self.chance.choice([0, 0.03, 0.08]), preset=self.preset,
                                        snapshot=self.sometimes(0.3, self.random_snapshot))
        overrides = {node: {"start": self.random_start()} if self.flip_coin(0.6) else self.random_options()
                     for node in self.random_subset(self.nodes, 3)}
        given = {"nodes": self.nodes if self.large == "names" else len(self.nodes), "zones": self.zones or None,
                 "raft": raft, "overrides": overrides if self.flip_coin(0.25) else None,
                 "step": self.sometimes(0.15, lambda: self.distribution_between(0.01, 3)),
                 "startup": self.sometimes(0.2, lambda: self.distribution_between(1, 2000))}
        roles = dict.fromkeys(["voters", "learners", "controllers", "brokers"]) | self.random_membership(with_topics)
        for role in ("never_lead", "arbiters"):
            is_possible = not (self.kraft or with_topics or roles["voters"]) and len(self.nodes) >= 3
            roles[role] = [self.chance.choice(self.nodes)] if is_possible and self.flip_coin(0.1) else None
        roles["delayed"] = roles.pop("arbiters") if self.seed % 2 else None
        roles.setdefault("arbiters", None)
        return self.random_object("cluster", given | roles)

    def random_link_rule(self):
        """Returns random latency, loss and duplication settings for a link or the whole network."""
        delay = self.chance.choice(["latency", "rtt"])
        return {"latency": None, "rtt": None,
                delay: self.distribution_between(0.1, self.chance.choice([5, 5, 100, 1000])),
                "loss": self.sometimes(0.15, lambda: self.chance.choice([0.01, 0.1, 0.4])),
                "duplicate": self.sometimes(0.1, lambda: 0.1)}

    def random_links(self):
        """Returns network settings for random pairs of nodes, or None if there is only one node."""
        if len(self.nodes) == 1:
            return None
        ends = [self.chance.sample(self.nodes, 2) for _ in range(self.random_count("links", [1, 2, 3]))]
        return [self.random_object("link", {"from": start, "to": end if self.flip_coin(0.7) else None}
                                   | self.random_link_rule())
                for start, end in ends]

    def random_interfaces(self):
        """Returns random bandwidth limits for the nodes' network interfaces."""
        return [self.random_object("interface") for _ in range(self.chance.randint(1, 2))]

    def random_network(self):
        by_transport: dict = {"transport": "tcp"}
        if not self.tcp:
            by_transport = {"transport": "messages", "connections": None, "buffer": None}
        links = {"links": self.random_links()} if self.large == "links" else {}
        return self.random_object("network", self.random_link_rule() | by_transport | links, 0.2)

    def random_disk(self):
        return self.random_object("disk", {"fsync": self.distribution_between(0.1, self.chance.choice([5, 5, 50, 2000]))})

    def random_clocks(self):
        return {node: self.random_object("clock", share=0.7) for node in self.random_subset(self.nodes)}

    # ---- topics and clients ----

    def random_topics(self):
        """Returns random topic definitions, and stores them for clients and actions to refer to."""
        for name in self.make_names("t", self.random_count("topics", [1, 1, 2]), 249):
            replicas = self.chance.randint(1, min(len(self.brokers), 15 if self.large else 3))
            self.topics.append(self.random_object("topic_plan", {
                "name": name, "partitions": self.random_count("partitions", [1, 1, 2, 6]),
                "replication_factor": replicas,
                "min_insync_replicas": self.sometimes(0.5, lambda: self.chance.randint(1, replicas))}))
        return self.topics

    def random_elector(self):
        """Returns random settings for partition leader elections, and stores the chosen rules."""
        usual = self.flip_coin(0.6) or self.generator.needs_controller(self.first_action)
        self.elector = self.chance.choice(["kraft", "fixed"] if usual else self.definitions["rules"]["enum"])
        return self.random_object("elector", {"rules": self.elector}, 0.2)

    def random_workload(self, kind, **given):
        """Returns random settings for how often and when a client sends requests of one `kind`: "propose", "read" or
        "produce"."""
        times = {"from": None, "until": None} | (dict(zip(["from", "until"], self.random_period()))
                                                 if self.flip_coin(0.3) else {})
        most = 10 if self.large else 200
        every = self.distribution_between(self.duration_ms / most, self.duration_ms / 5)
        return self.random_object(kind, {"every": every} | times | given)

    def random_client(self):
        """Returns a random client that proposes, reads or produces, and notes in self.reads if it reads."""
        kinds = self.chance.choice([["propose"], ["propose"], ["read"], ["propose", "read"]]
                                   + [["produce"]] * (6 if self.topics else 0))
        given: dict = dict.fromkeys(["propose", "read", "produce", "consume", "expires_after"])
        if kinds == ["produce"]:
            timeout, give_up = self.random_range() if self.flip_coin(0.5) else (None, None)
            buffer = self.chance.choice([None, None, "80KiB", "2MiB"])
            given |= {"produce": self.random_workload("produce", timeout=timeout, give_up=give_up, buffer=buffer),
                      "timeout": None}
            given |= dict.fromkeys(["endpoints", "reconnect", "retry_after", "retries", "hold", "keepalive", "keepalive_timeout"])
        else:
            given["keepalive"] = self.chance.choice([None, None, None, "0s", "50ms", "2s"])
            given["keepalive_timeout"] = self.chance.choice([None, "20ms", "1s"]) if given["keepalive"] else None
            given |= {kind: self.random_workload(kind) for kind in kinds}
            if self.flip_coin(0.3):
                given["retry_after"] = f"{self.chance.randint(1, 500)}ms"
            else:
                given |= dict.fromkeys(["retry_after", "retries"])
        if kinds == ["propose", "read"]:
            given["expires_after"] = "1000ms"
        self.reads |= "read" in kinds
        return self.random_object("client", given | ({} if "read" in kinds else {"keys": None}))

    def random_clients(self):
        clients = [self.random_client() for _ in range(self.random_count("clients", [0, 1, 1, 1, 2, 4]))]
        produced = [client["produce"]["topic"] for client in clients if "produce" in client]
        if produced and len(self.brokers) >= 3 and self.flip_coin(0.5):
            times = dict(zip(["from", "until"], self.random_period())) if self.flip_coin(0.3) \
                else {"from": None, "until": None}
            clients.append({"consume": self.random_object("consume", {"topic": produced[0], "group": "g"} | times)})
        return clients

    # ---- actions ----

    def possible_actions(self):
        """Returns the timeline actions that the scenario's transport, topics and elector allow."""
        return [action for action in self.generator.action_names
                if (self.tcp or not self.generator.needs_tcp(action)) and (self.topics or not self.generator.needs_topics(action))
                and (self.elector in ("kraft", "fixed") or not self.generator.needs_controller(action))]

    def dependent_parameters(self, action, keys):
        """Returns those parameters of an action that depend on each other or on the cluster."""
        given: dict = {"id": self.sometimes(0.1, lambda: f"item-{self.chance.getrandbits(48)}")}
        if "reset" in keys and not self.tcp:
            given["reset"] = None
        if "both" in keys:
            ends = self.chance.choice([[self.random_targets(), None], [None, self.random_targets()], [None, None],
                                       [self.random_targets(), "others"],
                                       [self.random_targets(), self.random_subset(TARGET_WORDS[2:])]])
            given |= dict(zip(["from", "to"], ends))
            if "node" in keys:
                given |= {"from": None, "to": None, "both": None, "node": self.random_targets()} if self.flip_coin(0.5) \
                    else {"node": None}
        if "topic" in keys:
            topic = self.chance.choice(self.topics)
            given |= {"topic": topic["name"],
                      "partition": self.sometimes(0.6, lambda: self.chance.randrange(topic["partitions"]))}
            if "node" in keys:
                given |= {"topic": None, "partition": None,
                          "node": self.random_subset(self.brokers)} if self.flip_coin(0.5) \
                    else {"node": None}
            if "to" in keys:
                count = self.chance.randint(topic["replication_factor"], max(3, topic["replication_factor"]))
                given["to"] = self.chance.sample(self.brokers, min(count, len(self.brokers)))
        if {"factor", "add"} <= set(keys) and self.flip_coin(0.7):
            given["add"] = self.random_distribution()
        elif "factor" in keys:
            given["factor"] = self.random_factor()
        return given

    def random_action_entry(self, part, action, times):
        """Returns a random entry for the action, with the timing keys `times`. `part` is "item" for a timeline entry,
        or "chaos_item" for a recurring fault."""
        schema = self.generator.actions[part][action]
        keys = schema["properties"]
        lasts = self.generator.accepts_duration(action) and self.flip_coin(0.8)
        length = self.distribution_between(self.duration_ms / 200, self.duration_ms / 3) if lasts else None
        given = times | self.dependent_parameters(action, keys) | {"do": action, "for": length}
        given["skip"] = True if (self.seed + len(action)) % 23 == 0 else None
        return self.random_object(schema, {"do": action} | given)

    def random_timeline_entry(self, action):
        if self.flip_coin(0.2):
            times = {"at": None, "when": self.random_condition()}
        else:
            times = {"at": self.distribution_between(self.duration_ms / 8, self.duration_ms * 0.6), "when": None,
                     "after": None}
        times["every"] = None
        # Among random faults, many waits never end, and each of those adds ten minutes to the run.
        times["healthy_for"] = self.sometimes(0.03, lambda: f"{self.duration_ms // 50}ms")
        if action in ("crash", "stop", "pause") and self.flip_coin(0.3):
            times |= {"node": "each:node", "every": f"{max(1, self.duration_ms // (30 * len(self.nodes)))}ms"}
        return self.random_action_entry("item", action, times | {"optional": self.flip_coin(0.9)})

    def random_timeline(self):
        more = self.chance.choices(self.possible_actions(), k=self.random_count("items", [0, 1, 2, 3, 5, 9]))
        return [self.random_timeline_entry(action) for action in [self.first_action, *more]]

    def random_chaos(self):
        """Returns one to three random recurring faults, for the scenario's key "chaos"."""
        entries = []
        for action in self.chance.choices(self.possible_actions(), k=self.chance.randint(1, 3)):
            times = {"every": self.distribution_between(self.duration_ms / 20, self.duration_ms / 3)}
            if "both" not in self.generator.actions["chaos_item"][action]["properties"]:
                times["from"] = self.sometimes(0.3, lambda: f"{self.duration_ms // 4}ms")
            times["until"] = self.sometimes(0.5, lambda: f"{self.duration_ms * 3 // 4}ms")
            entries.append(self.random_action_entry("chaos_item", action, times))
        return entries

    # ---- the end, and what is expected ----

    def random_until(self):
        """Returns a random condition that ends the run early, for the scenario's key "until"."""
        early = [] if self.topics else ["failover", {"recovered": self.random_duration()}]
        return self.chance.choice([self.random_condition(), *early])

    def random_windows(self):
        """Returns random named time windows, and stores them for metrics to refer to."""
        self.windows = {name: self.random_period()
                        for name in self.make_names("w", self.random_count("windows", [1, 2]), 31)}
        return self.windows

    def random_metric(self):
        """Returns the name of a random metric, with a statistic if it is a failover metric, and sometimes with a
        window."""
        name = self.chance.choice([name for name in self.generator.metrics
                                   if self.reads or not name.startswith("read.")])
        if name.startswith("failover."):
            name += "." + self.chance.choice(["max", "mean", "p99", "count", "first"])
        return name + (f"@{self.chance.choice(list(self.windows))}" if self.windows and self.flip_coin(0.4) else "")

    def random_expect(self):
        """Returns random expectations for the run, for the scenario's key "expect"."""
        verdicts = {"safety": self.chance.choice(["holds", f"broken:{self.chance.choice(self.generator.rules)}"]),
                    "liveness": self.random_value(self.definitions["expect"]["properties"]["liveness"])}
        expected: dict = {key: value for key, value in verdicts.items() if self.flip_coin(0.3)}
        if self.reads and self.flip_coin(0.5):
            expected["linearizable"] = "holds"
        for _ in range(self.random_count("expectations", [0, 1, 3])):
            metric = self.random_metric()
            one = "1ms" if "_ms" in metric and ".count" not in metric else "1"
            expected[metric] = self.chance.choice(["== 0", f">= {one}", "== null", [">= 0", f"<= {one}"]])
        return expected

    def random_sweep(self):
        """Returns settings for a small sweep. They are fixed: the method has this name only so that random_value finds
        it."""
        return {"seeds": "1..3", "expect": {"startup.total_ms.max": "<= 5s"}}

    def scenario(self):
        with_topics = (self.generator.needs_topics(self.first_action) or self.large in ("topics", "partitions")
                       or self.flip_coin(0.6 if self.kraft else 0.25))
        # The order matters, because later parts refer to names that earlier parts define.
        given = {"seed": self.seed, "duration": f"{self.duration_ms}ms", "max_events": self.sometimes(0.03, lambda: 500),
                 "cluster": self.random_cluster_settings(with_topics), "network": self.random_network(),
                 "topics": self.random_topics() if with_topics else None,
                 "elector": self.sometimes(0.7 * with_topics, self.random_elector), "clients": self.random_clients(),
                 "timeline": self.random_timeline(), "until": self.sometimes(0.1, self.random_until),
                 "windows": self.sometimes(1 if self.large in ("windows", "names") else 0.3, self.random_windows),
                 "expect": self.sometimes(1 if self.large in ("expectations", "windows") else 0.4, self.random_expect)}
        return self.random_object(self.generator.schema, given)
