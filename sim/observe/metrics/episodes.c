#include "sim/observe/measure/metric.h"

enum row {
    NO_QUORUM,
    DETECT,
    PREVOTE,
    VOTE,
    COMMIT,
    TOTAL,
    ELECTED,
    ANNOUNCE,
    OUTAGE,
    TERMS,
    CAMPAIGNS,
    SPLIT_VOTES,
    CONVERGENCE,
    FIRST_TERM,
    ROWS
};

static const struct metric metrics[] = {
    [NO_QUORUM] =
        {"no_quorum_ms",
         "time from losing the leader until enough voters are up and connected to elect another",
         UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [DETECT] = {"detect_ms",
                "time until a voter that can reach a quorum first campaigns, counted from the end "
                "of no_quorum_ms",
                UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [PREVOTE] = {"prevote_ms", "time from the first campaign until a node becomes a candidate",
                 UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [VOTE] = {"vote_ms", "time from the first candidacy until a leader is elected", UNIT_MS,
              METRIC_EPISODE, WORSE_HIGHER},
    [COMMIT] = {"commit_ms", "time from the election to the leader's first commit in its own term",
                UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [TOTAL] = {"total_ms",
               "time from losing the leader to a new leader's first commit (all five phases); null "
               "if the old leader resumes",
               UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [ELECTED] = {"elected_ms", "time from losing the leader until a leader is elected", UNIT_MS,
                 METRIC_EPISODE, WORSE_HIGHER},
    [ANNOUNCE] =
        {"announce_ms",
         "time from the election until all reachable running voters follow the leader, or it fails",
         UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [OUTAGE] = {"outage_ms",
                "time from losing the leader until a new leader takes over or the old one resumes; "
                "the results call this \"failover\"",
                UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [TERMS] = {"terms", "terms started during the election by voters that could reach a quorum",
               UNIT_COUNT, METRIC_EPISODE, WORSE_HIGHER},
    [CAMPAIGNS] = {"campaigns", "campaigns during the election, including pre-votes", UNIT_COUNT,
                   METRIC_EPISODE, WORSE_HIGHER},
    [SPLIT_VOTES] = {"split_votes", "terms that ended in a split vote during the election",
                     UNIT_COUNT, METRIC_EPISODE, WORSE_HIGHER},
    [CONVERGENCE] = {"convergence_ms",
                     "time from losing the leader until a new leader is working and all reachable "
                     "voters follow it",
                     UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [FIRST_TERM] = {"won_in_first_term",
                    "1 if the election took one term, otherwise 0, so the mean is the share won in "
                    "the first term",
                    UNIT_COUNT, METRIC_EPISODE, WORSE_LOWER},
};

static struct value length_of(const struct episode *episode, enum phase phase)
{
    return value_between(phase_begins_ns(episode, phase), phase_begins_ns(episode, phase + 1));
}

static struct value episode(const struct episode *episode, uint32_t row)
{
    switch ((enum row)row) {
    case NO_QUORUM:
        return length_of(episode, PHASE_NO_QUORUM);
    case DETECT:
        return length_of(episode, PHASE_DETECT);
    case PREVOTE:
        return length_of(episode, PHASE_PREVOTE);
    case VOTE:
        return length_of(episode, PHASE_VOTE);
    case COMMIT:
        return length_of(episode, PHASE_COMMIT);
    case TOTAL:
        return value_between(episode->begin_ns, episode->committed_ns);
    case ELECTED:
        return value_between(episode->begin_ns, episode->elected_ns);
    case ANNOUNCE:
        return value_between(episode->elected_ns, episode->announced_ns);
    case OUTAGE:
        return value_between(episode->begin_ns, episode->end_ns);
    case TERMS:
        return value_of(episode->terms);
    case CAMPAIGNS:
        return value_of(episode->campaigns);
    case SPLIT_VOTES:
        return value_of(episode->split_votes);
    case CONVERGENCE:
        return value_between(episode->begin_ns, episode_converged_ns(episode));
    case FIRST_TERM:
        return (struct value){episode->outcome == OUTCOME_ELECTED, episode->terms <= 1};
    case ROWS:
        break;
    }
    must(false);
    return (struct value){0};
}

static const uint32_t row_needs[ROWS] = {[ANNOUNCE] = KNOWS_MESSAGES};

const struct family family_episodes = {
    .metrics = metrics,
    .count = ROWS,
    .row_needs = row_needs,
    .episode = episode,
};
