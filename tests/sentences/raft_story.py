"""Applies the checkers of claims.py and timeline_claims.py to what `explain` says about Raft's leaders."""
import json
import re
from contextlib import suppress

import timeline_claims  # noqa: F401 (importing it registers its checkers)
from claims import CHECKERS, Context, Range, parse_instant
from default_text import paragraphs_about_the_run
from draw import MS
from facts import Unknown


def outage_starts(result):
    """Returns when each outage in the JSON of `run` began."""
    return {round(one["at_ms"] * MS) for one in result["episodes"]}


def check_rows(facts, paragraphs):
    """Yields the results of check_sentences(). A timeline's row is checked against the last outage that began by then."""
    for paragraph in paragraphs:
        at = parse_instant(paragraph["what"]) if re.fullmatch(r"[\d.]+ s", paragraph["what"]) else None
        begun = [one for one in facts.outages if not at or one.begin <= at.high]
        outage = next((one for one in begun[1:] if at and at.contains(one.begin)), begun[-1])
        ctx = Context(facts, {"at_ms": outage.begin / MS, "end_ms": outage.end / MS})
        if at:
            ctx.at, ctx.during = at, Range(at.high, at.high)
            # The checkers of how a leader was lost take the time from the sentence.
            text = re.sub(r"The (?:leader|controller) (?=n\d (?![^.]*\(line))", f"At {paragraph['what']} ", paragraph["text"])
            paragraph = {**paragraph, "text": text}
        if paragraph["what"] != "..":
            yield from check_sentences(ctx, [paragraph])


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
    yield from check_rows(facts, in_raft_terms(paragraphs_about_the_run(text)))
