#include "sim/observe/run/laws.h"

#include <stdlib.h>
#include <string.h>

#include "sim/observe/measure/outage.h"

static const char *law_broken_by_silence(const struct cluster_state *cluster,
                                         const struct hindrance *silence)
{
    if (silence->fault && silence->from_ns < cluster->deeds[silence->fault - 1].began_ns)
        return "a fault holds nothing up before it begins";
    return NULL;
}

static const char *law_broken_by_election(const struct cluster_state *cluster,
                                          const struct episode *election)
{
    const struct deed *fault = election->fault ? &cluster->deeds[election->fault - 1] : NULL;
    if (fault && !fault->noticed)
        return "a slowdown that is blamed has held something up";
    if (fault && fault->began_ns > election->noticed_ns)
        return "a cause precedes the outage's discovery";
    for (enum phase phase = 0; election->outcome == OUTCOME_ELECTED && phase < PHASE_COUNT; phase++)
        if (phase_begins_ns(election, phase) > phase_begins_ns(election, phase + 1))
            return "no phase of a failover is negative";
    if (election->outcome == OUTCOME_ELECTED && election->committed_ns != election->end_ns)
        return "the phases add up to the failover";
    return law_broken_by_silence(cluster, &election->silence);
}

/* `ended_ns` has the end of the previous outage of Raft's leader, and then of each partition's. */
static const char *law_broken_by_outage(const struct cluster_state *cluster,
                                        const struct outage *outage, uint64_t *ended_ns)
{
    if (outage->from_ns > outage->to_ns || outage->to_ns > cluster->now_ns)
        return "an outage lies within the run";
    if (!(OUTAGES_OF_LEADERS >> outage->subject & 1))
        return NULL;
    bool of_raft = outage->subject == OUTAGE_OF_LEADER;
    uint64_t *previous_ns = &ended_ns[of_raft ? 0 : 1 + outage->failover->partition];
    if (outage->from_ns < *previous_ns)
        return "a leader has one outage at a time";
    *previous_ns = outage->to_ns;
    return of_raft ? law_broken_by_election(cluster, outage->election)
                   : law_broken_by_silence(cluster, &outage->failover->silence);
}

const char *find_broken_law(const struct measures *measures)
{
    const struct cluster_state *cluster = measures_cluster(measures);
    uint64_t *ended_ns = allocate(cluster->scenario->layout.partition_count + 1U, sizeof *ended_ns);
    const char *law = NULL;
    for (struct outage outage = {0}; !law && outage_next(measures, OUTAGES_OF_ALL, &outage);)
        law = law_broken_by_outage(cluster, &outage, ended_ns);
    deallocate(ended_ns);
    return law;
}

bool laws_are_enabled(void)
{
    const char *enabled = getenv("RAFTSIM_CHECK_LAWS");
    return enabled && strcmp(enabled, "1") == 0;
}

enum checkpoint_mode checkpoint_mode(void)
{
    const char *mode = getenv("RAFTSIM_CHECKPOINTS");
    if (mode && strcmp(mode, "none") == 0)
        return CHECKPOINTS_NONE;
    return mode && strcmp(mode, "all") == 0 ? CHECKPOINTS_ALL : CHECKPOINTS_IF_USEFUL;
}

void assert_laws(const struct measures *measures)
{
    const char *law = find_broken_law(measures);
    if (law)
        must_failed(law, __FILE__, __LINE__);
}
