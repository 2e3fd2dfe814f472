"""Random scenarios whose faults and timeouts can be read from the scenario alone."""
import random
from dataclasses import dataclass

MS = 1_000_000


@dataclass
class Setting:
    raft: dict
    shortest: int  # of a follower's timeouts, in ns
    longest: int
    tick: int = 0


def draw_setting(chance, kraft):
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


def draw_fault(chance, names):
    def some():
        return sorted(chance.sample(names, chance.choice([1, 1, 1, 2, len(names)])))

    def links():
        ends = chance.sample([some(), chance.choice([some(), names])], 2)
        return {"from": ends[0], "to": ends[1] if ends[0] != ends[1] else names, "both": chance.random() < 0.4}

    def ms(low, high):
        return f"{chance.randint(low, high)}ms"

    side = chance.sample(names, chance.randint(1, len(names) - 1))
    nodes = {"node": chance.choice(["leader", some(), some()])}
    lasting = [
        {"do": "crash", **nodes}, {"do": "stop", **nodes}, {"do": "pause", **nodes},
        {"do": "isolate", **nodes}, {"do": "disk-stall", **nodes},
        {"do": "disk-slow", **nodes, "fsync": {"uniform": [ms(5, 400), ms(400, 4000)]}},
        {"do": "slow", **nodes, "add": chance.choice([ms(1, 30), ms(200, 3000)])},
        {"do": "clock-drift", **nodes, "ppm": chance.choice([-500000, 200, 2000000])},
        {"do": "partition", "sides": [side, [name for name in names if name not in side]]},
        {"do": "cut", **links()}, {"do": "hold", **links()},
        {"do": "delay", **links(), "add": ms(10, 2500)},
        {"do": "loss", **links(), "probability": chance.choice([0.1, 0.5, 0.9])}]
    brief = [{"do": "campaign", "node": chance.choice(names)}, {"do": "restart", **nodes},
             {"do": "transfer", "to": chance.choice(names)}, {"do": "clock-jump", **nodes, "by": "3s"}]
    fault = chance.choice(lasting * 2 + brief)
    if fault in lasting and chance.random() < 0.85:
        fault["for"] = chance.choice([ms(50, 1000), ms(1000, 8000), ms(1000, 8000)])
    return {"at": ms(3000, 9000), **fault, "optional": True}


def draw(seed):
    """Returns a scenario and its Setting. Seeds take turns at protocols and transports."""
    chance = random.Random(seed)
    setting = draw_setting(chance, kraft=seed % 3 == 0)
    names = [f"n{number + 1}" for number in range(chance.choice([2, 3, 3, 3, 4, 5]))]
    return {
        "seed": seed, "duration": "20s", "cluster": {"nodes": len(names), "raft": setting.raft},
        "network": {"latency": {"uniform": ["1ms", "4ms"]}, **chance.choice([{}, {"order": "fifo"}]),
                    "transport": "messages"} if seed % 2 else {"latency": "2ms", "transport": "tcp"},
        "disk": {"fsync": {"uniform": ["1ms", "4ms"]}},
        "clients": [{"propose": {"every": "250ms"}}] if chance.random() < 0.8 else [],
        "timeline": [draw_fault(chance, names) for _ in range(chance.randint(1, 5))],
    }, setting
