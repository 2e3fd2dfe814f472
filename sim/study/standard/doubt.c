/* Decides whether the simulated cluster is known to be the deployed one.
 *
 * "Is the simulated cluster known to be the deployed one?" is decided only here, and checked by
 * tests/cli/deployment-faults.sh. */
#include <string.h>

#include "sim/study/standard/compare.h"
#include "sim/study/standard/parts.h"

/* The user may believe that every size came from the file. Omits the sizes that `newer`, which may
 * be NULL, leaves assumed too. Returns "" if there are none. */
static const char *describe_assumed_sizes(const struct cluster_spec *cluster,
                                          const struct cluster_spec *newer)
{
    const struct {
        enum spec_property property;
        bool applies;
        const char *words;
    } parts[] = {{SPEC_VOTERS, !cluster->brokers, "the number of voters (--nodes)"},
                 {SPEC_VOTERS, cluster->brokers > 0, "the number of controllers (--nodes)"},
                 {SPEC_BROKERS, cluster->brokers > 0, "the number of brokers (--brokers)"},
                 {SPEC_REPLICAS, cluster->brokers > 0,
                  "your topics' replication factor (--replicas; Kafka's default is 1)"}};
    struct strs sizes = {0};
    for (size_t i = 0; i < countof(parts); i++)
        if (parts[i].applies && cluster->origins[parts[i].property].kind == SPEC_ASSUMED &&
            !(newer && newer->origins[parts[i].property].kind == SPEC_ASSUMED))
            strs_add(&sizes, parts[i].words);
    return IF(sizes.count, "%s settings file does not give %s%s.", newer ? "A's" : "The",
              strs_join(sizes, ", nor "), IF(newer, ", so B may have shrunk the cluster"));
}

const char *why_partitions_untested(const struct cluster_spec *cluster)
{
    return IF(cluster->preset->elector && !cluster->brokers,
              "partitions and their elector: needs --brokers");
}

void add_doubt_about_old_sizes(struct fault_comparison *all)
{
    const char *assumed = describe_assumed_sizes(all->clusters[0], all->clusters[1]);
    all->lacks_old_size = *assumed != 0;
    all->b->doubt.reason = SENTENCES(all->b->doubt.reason, assumed);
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

struct cluster_doubt find_cluster_doubt(const struct cluster_spec *cluster, bool strict)
{
    const char *contradiction = cluster->contradiction;
    bool is_unsettled = contradiction && !cluster->flag_overrides_contradiction;
    const char *reason = SENTENCES(
        contradiction ? with_full_stop(contradiction) : "",
        cluster->file && !is_unsettled ? describe_assumed_sizes(cluster, NULL) : "",
        IF(cluster->unread_topic,
           "Topic %s was not tested, because its replicas (--replicas) or min ISR are unknown.",
           str_escaped(cluster->unread_topic)),
        cluster->shape ? describe_unsimulated_inputs(cluster->shape) : "");
    return (struct cluster_doubt){reason, .forbids_pass = is_unsettled || (strict && *reason)};
}
