/* Decides whether the simulated cluster is known to be the deployed one.
 *
 * "Is the simulated cluster known to be the deployed one?" is decided only here, and checked by
 * tests/cli/deployment-faults.sh. */
#include <string.h>

#include "sim/study/standard/compare.h"
#include "sim/study/standard/parts.h"

const char *why_partitions_untested(const struct cluster_spec *cluster)
{
    return IF(cluster->preset->elector && !cluster->brokers,
              "partitions and their elector: needs --brokers");
}

void add_doubt_about_old_sizes(struct fault_comparison *all)
{
    const char *unknown = describe_unknown_facts(all->clusters[0], all->clusters[1]);
    all->lacks_old_size = *unknown != 0;
    all->b->doubt.reason =
        SENTENCES(all->b->doubt.reason,
                  IF(*unknown, "A's settings file does not give %s, so B may be weaker.", unknown));
    if (all->lacks_old_size)
        all->b->doubt.forbids_pass |= all->b->strict || all->request.needs_sizes;
}

static const char *describe_unsimulated_inputs(const struct cluster_shape *shape)
{
    struct strs sentences = {0};
    for (uint32_t i = 0; i < shape->unapplied_count; i++)
        if (!shape->accepts_unread && strcmp(shape->unapplied[i].key, UNREAD_PATCH) == 0)
            strs_add(&sentences,
                     "A patch of the servers was not applied; give the output of kustomize build.");
    for (uint32_t i = 0; i < shape->danger_count; i++) {
        const struct danger_state *state = &shape->dangers[i];
        const struct danger *danger = state->danger;
        if (danger->when == DANGER_ON && state->level && !danger->loses_data && !state->is_accepted)
            strs_add(&sentences, str("With %s (%s), %s. That is not simulated.", danger->name,
                                     state->place, danger->why));
    }
    return strs_join(sentences, " ");
}

const char *describe_quorum_doubt(const struct cluster_spec *cluster,
                                  const struct cluster_fault *fault)
{
    const struct shape_count *voters = cluster->shape ? &cluster->shape->facts[SHAPE_VOTERS] : NULL;
    /* --nodes can say that more members have joined, but not that absent servers are running. */
    if (!voters || !voters->named ||
        (voters->named < voters->deployed && cluster->flag_overrides_contradiction))
        return "";
    uint64_t running = min_u64(voters->named, voters->deployed), quorum = voters->named / 2 + 1;
    uint64_t lost = fault->exceeds_redundancy ? 0 : fault->lost_voters;
    if (running >= quorum + lost)
        return "";
    const char *result = running < quorum ? "there is no quorum even without a fault"
                         : running == quorum
                             ? "one crash loses the quorum"
                             : str("losing %s loses the quorum", str_counted(lost, "voter"));
    return str("%s names %s, but the files deploy %s. %s, %s.", voters->key,
               str_counted(voters->named, "voter"), str_count(voters->deployed),
               voters->named < voters->deployed ? "Unless more have joined"
                                                : "Unless the rest run elsewhere",
               result);
}

const char *describe_missing_facts(const struct cluster_spec *cluster)
{
    const char *unknown = describe_unknown_facts(cluster, NULL);
    return SENTENCES(
        IF(*unknown, "The settings file does not give %s.", unknown),
        IF(cluster->unknown_facts, "%s.", str_capital(cluster->unknown_facts)),
        IF(cluster->unread_topic,
           "Topic %s was not tested, because its replicas (--replicas) or min ISR are unknown.",
           str_escaped(cluster->unread_topic)));
}

struct cluster_doubt find_cluster_doubt(const struct cluster_spec *cluster, bool strict,
                                        bool is_gate)
{
    const char *contradiction = cluster->contradiction;
    bool is_unsettled = contradiction && !cluster->flag_overrides_contradiction;
    const char *missing = is_unsettled ? "" : describe_missing_facts(cluster);
    const char *reason =
        SENTENCES(contradiction ? with_full_stop(contradiction) : "", missing,
                  cluster->shape ? describe_unsimulated_inputs(cluster->shape) : "");
    return (struct cluster_doubt){reason, .forbids_pass = is_unsettled || (*missing && !is_gate) ||
                                                          (strict && *reason)};
}
