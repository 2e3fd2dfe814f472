"""Reconstructs from a trace how a campaign ended, and which votes it got."""
from facts import NEVER

ENDS = ("campaign", "became_follower", "became_leader", "crashed")


class Ballots:
    """Holds the voters that had granted a campaign's request when the campaign ended."""

    def __init__(self, facts, campaign):
        self.facts, self.campaign, self.node = facts, campaign, campaign["node"]
        later = [one for kind in ENDS for one in facts.find(kind, campaign["at_ns"], node=self.node)
                 if one["position"] > campaign["position"]]
        self.last = min(later, key=lambda one: one["position"], default={"at_ns": NEVER, "position": NEVER, "record": ""})
        self.won = self.last["record"] == "became_leader" or self.last.get("why") == "prevote won"
        kind = "prevote" if campaign["prevote"] else "vote"
        self.granted = {self.node} | {one["from"] for one in self.during("delivered", kind=kind + "_reply", node=self.node, reject=False)
                                      if 0 <= campaign["term"] - one["term"] <= campaign["prevote"]}

    def during(self, record, **fields):
        return [one for one in self.facts.find(record, self.campaign["at_ns"], self.last["at_ns"], **fields)
                if self.campaign["position"] < one["position"] <= self.last["position"]]
