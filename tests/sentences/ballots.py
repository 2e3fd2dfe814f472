"""Reconstructs from a trace what happened to each vote request of a campaign, and so why the campaign failed."""
from facts import NEVER

ENDS = ("campaign", "became_follower", "became_leader", "crashed")
LEASES = ("leader lease", "knows a leader")


class Ballots:
    """Holds the voters that granted, refused or never got a campaign's request, by the time the campaign ended."""

    def __init__(self, facts, campaign):
        self.facts, self.campaign, self.node = facts, campaign, campaign["node"]
        later = [one for kind in ENDS for one in facts.find(kind, campaign["at_ns"], node=self.node)
                 if one["position"] > campaign["position"]]
        self.last = min(later, key=lambda one: one["position"], default={"at_ns": NEVER, "position": NEVER, "record": ""})
        self.won = self.last["record"] == "became_leader" or self.last.get("why") == "prevote won"
        kind = "prevote" if campaign["prevote"] else "vote"
        requests = self.during("sent", kind=kind, node=self.node)
        replies = [one for one in self.during("sent", kind=kind + "_reply", to=self.node)
                   if campaign["prevote"] or one["term"] >= campaign["term"]]
        last_messages = {one["to"]: one["message"] for one in requests} | {one["node"]: one["message"] for one in replies}
        lost = {one["message"] for one in self.during("lost")}
        self.granted = {self.node} | {one["from"] for one in self.during("delivered", kind=kind + "_reply", node=self.node, reject=False)
                                      if 0 <= campaign["term"] - one["term"] <= campaign["prevote"]}
        self.refusals = [one for one in self.during("refused", candidate=self.node, prevote=campaign["prevote"])
                         if one["term"] >= campaign["term"]]  # A lower term is that of an earlier campaign.
        # A leader refuses every challenger, and a blocked node sends no answer. Neither decides a campaign.
        self.leaders = {one["node"] for one in self.refusals if one["why"] in LEASES and self.was_leader(one)}
        self.refusals = [one for one in self.refusals if not self.was_blocked(one)
                         and (one["node"] not in self.leaders or len(facts.voters) <= facts.quorum)]
        self.refused = {one["node"] for one in self.refusals}
        self.lost = {voter for voter, message in last_messages.items() if message in lost}

    def latest(self, refusal, *records):
        """Returns which of the records the refusing node had last."""
        before = [one for record in records for one in self.facts.find(record, 0, refusal["at_ns"], node=refusal["node"])
                  if one["position"] < refusal["position"]]
        return max(before, key=lambda one: one["position"])["record"] if before else None

    def was_leader(self, refusal):
        return self.latest(refusal, "became_leader", *ENDS) == "became_leader"

    def was_blocked(self, refusal):
        return self.latest(refusal, "paused", "resumed", "started") == "paused"

    def during(self, record, **fields):
        return [one for one in self.facts.find(record, self.campaign["at_ns"], self.last["at_ns"], **fields)
                if self.campaign["position"] < one["position"] <= self.last["position"]]

    def could_still_win(self):
        return len(self.facts.voters - self.refused - self.leaders - self.lost | self.granted) >= self.facts.quorum

    def was_refused(self, *reasons):
        """Returns whether a voter refused for one of the reasons, and the refusals cost the campaign its quorum."""
        return (any(one["why"] in reasons for one in self.refusals)
                and len(self.granted | self.refused) >= self.facts.quorum)

    def winners(self, by=NEVER):
        return {one["node"] for one in self.facts.find("became_leader", 0, by, term=self.campaign["term"])}

    def was_overtaken(self):
        """Returns whether voters refused because of a newer term, or one ended a campaign that could still win."""
        reasons = ("term older", "voted already") if self.campaign["prevote"] else ("term older",)
        asked = self.campaign["term"] - self.campaign["prevote"]
        return self.was_refused(*reasons) or (self.last["record"] == "became_follower" and self.last["term"] > asked
                                              and self.could_still_win())

    def was_beaten(self):
        """Returns whether another node won the term with the missing votes, or before the campaign had failed."""
        return (self.winners() - {self.node} and self.was_refused("voted already")
                or self.winners(self.last["at_ns"]) - {self.node} and self.could_still_win())

    def failed_because(self, reason):
        """Returns whether the campaign failed, and the trace confirms `reason`, which is in the words of `explain`."""
        def went_down():
            return self.last["record"] == "crashed" and self.could_still_win()

        def was_blocked():
            return self.during("paused", node=self.node) and self.could_still_win()

        return not self.won and self.last["record"] and {
            "the vote was split": lambda: self.was_refused("voted already") and not self.winners() - {self.node},
            "the voters still followed a leader": lambda: self.was_refused(*LEASES),
            "the candidate's log was behind": lambda: self.was_refused("log older"),
            "the candidate's priority was too low": lambda: self.was_refused("priority"),
            "too few voters answered in time": lambda: len(self.granted | self.refused) < self.facts.quorum,
            "too few besides the leader answered": lambda: self.leaders and len(self.granted | self.refused) < self.facts.quorum,
            "the candidate heard from the leader again": lambda: (
                self.last["record"] == "became_follower" and self.last["leader"] and self.last["term"] < self.campaign["term"]),
            "a newer term overtook the candidate": self.was_overtaken,
            "another node had won that term": self.was_beaten,
            "the candidate went down": went_down,
            "the candidate stalled or went down": lambda: went_down() or was_blocked(),
            **dict.fromkeys(["the candidate was paused", "the candidate was blocked",
                             "the candidate was blocked by its disk"], was_blocked)}[reason]()
