"""Applies the checkers of claims.py and summary_claims.py to what `explain` says about Raft's leaders."""
import json
import re
from contextlib import suppress

import summary_claims  # noqa: F401 (importing it registers its checkers)
from claims import CHECKERS, Context
from default_text import paragraphs_about_the_run
from draw import MS
from facts import Unknown


def outage_starts(result):
    """Returns when each outage in the JSON of `run` began."""
    return {round(one["at_ms"] * MS) for one in result["episodes"]}


def period_named_in(summary, periods):
    """Returns the outage that the summary describes, or else the startup."""
    longest = re.search(r"(?:once:|outage began) at (\d+\.\d+) s", summary)
    about = [one for one in periods[1:] if longest and 0 <= one["at_ms"] + 1e-6 - float(longest[1]) * 1000 < 1]
    return about[-1] if about else periods[0]


def check_sentences(ctx, paragraphs, checkers=CHECKERS):
    """Yields (sentence, claims) for each sentence. The claims map each pattern that could be checked to whether the
    sentence is true."""
    for paragraph in paragraphs:
        ctx.label, ctx.paragraph = paragraph["what"], paragraph["text"]
        for sentence in filter(None, re.split(r"(?<=\.) ", ctx.paragraph)):
            ctx.sentences.append(sentence)
            matches = [(found, checker) for checker in checkers if (found := checker[1].search(sentence))]
            claims = {}
            for found, (pattern, _, readers, holds) in sorted(matches, key=lambda match: match[0].start()):
                groups = [text and read(text) for read, text in zip(readers, found.groups())]
                with suppress(Unknown):
                    claims[pattern] = bool(holds(ctx, *groups))
                if ctx.node and not ctx.campaign:  # The rest describes a campaign that never happened.
                    yield sentence, claims
                    return
            yield sentence, claims


def in_raft_terms(explained):
    """Replaces KRaft's "epoch" with "term" in an explanation, because the patterns that match its sentences say only
    "term"."""
    return json.loads(re.sub(r"\bepoch(s?)\b", r"term\1", json.dumps(explained).replace("an epoch", "a term")))


def check_story(facts, text):
    """Yields the results of check_sentences() for the default text, without its cause and its advice."""
    paragraphs = in_raft_terms(paragraphs_about_the_run(text))
    periods = [{"at_ms": one.begin / MS, "end_ms": one.end / MS} for one in facts.outages]
    summary = " ".join(one["text"] for one in paragraphs if one["what"] == "gist")
    yield from check_sentences(Context(facts, period_named_in(summary, periods)), paragraphs)
