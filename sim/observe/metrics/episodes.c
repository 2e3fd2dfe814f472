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
    [NO_QUORUM] = {"no_quorum_ms",
                   "loss until enough voters run and reach each other to elect a leader", UNIT_MS,
                   METRIC_EPISODE, WORSE_HIGHER},
    [DETECT] = {"detect_ms", "from then to the first campaign by a voter that can reach a quorum",
                UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [PREVOTE] = {"prevote_ms", "first campaign to the first real candidacy", UNIT_MS,
                 METRIC_EPISODE, WORSE_HIGHER},
    [VOTE] = {"vote_ms", "first candidacy to the election of the leader", UNIT_MS, METRIC_EPISODE,
              WORSE_HIGHER},
    [COMMIT] = {"commit_ms", "election to the leader's first commit in its own term", UNIT_MS,
                METRIC_EPISODE, WORSE_HIGHER},
    [TOTAL] =
        {"total_ms",
         "loss to a new leader's first commit, all five phases; none if the old leader resumes",
         UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [ELECTED] = {"elected_ms", "loss to the election of the leader", UNIT_MS, METRIC_EPISODE,
                 WORSE_HIGHER},
    [ANNOUNCE] = {"announce_ms",
                  "election until every running voter that the leader can reach follows it",
                  UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [OUTAGE] = {"outage_ms",
                "the printed failover: loss until any leader works, the old one included", UNIT_MS,
                METRIC_EPISODE, WORSE_HIGHER},
    [TERMS] = {"terms", "terms begun in it by voters that could reach a quorum", UNIT_COUNT,
               METRIC_EPISODE, WORSE_HIGHER},
    [CAMPAIGNS] = {"campaigns", "campaigns in it, pre-votes too", UNIT_COUNT, METRIC_EPISODE,
                   WORSE_HIGHER},
    [SPLIT_VOTES] = {"split_votes", "its terms that failed by a split vote", UNIT_COUNT,
                     METRIC_EPISODE, WORSE_HIGHER},
    [CONVERGENCE] =
        {"convergence_ms",
         "loss until a new leader works and every running voter that it can reach follows it",
         UNIT_MS, METRIC_EPISODE, WORSE_HIGHER},
    [FIRST_TERM] = {"won_in_first_term",
                    "1 if the election took one term, else 0; the mean is the share", UNIT_COUNT,
                    METRIC_EPISODE, WORSE_LOWER},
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
