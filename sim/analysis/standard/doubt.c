/* Decides whether the simulated cluster is known to be the deployed one. */
#include <string.h>

#include "sim/analysis/standard/compare.h"
#include "sim/analysis/standard/parts.h"

/* The user may believe that every size came from the file. Omits the sizes that `newer`, which may
 * be NULL, leaves assumed too. Returns true if it added a sentence. */
static bool describe_assumed_sizes(const struct cluster_spec *cluster,
                                   const struct cluster_spec *newer, struct text *text)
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
    bool found = false;
    for (size_t i = 0; i < countof(parts); i++) {
        if (!parts[i].applies || cluster->origins[parts[i].property].kind != SPEC_ASSUMED ||
            (newer && newer->origins[parts[i].property].kind == SPEC_ASSUMED))
            continue;
        if (!found)
            text_add(begin_sentence(text), "%s settings file does not give ",
                     newer ? "A's" : "The");
        text_add(text, "%s%s", found ? ", nor " : "", parts[i].words);
        found = true;
    }
    if (found)
        text_add(text, "%s.", newer ? ", so B may have shrunk the cluster" : "");
    return found;
}

void add_doubt_about_old_sizes(struct fault_comparison *all)
{
    all->lacks_old_size =
        describe_assumed_sizes(all->clusters[0], all->clusters[1], &all->b->doubt.reason);
    if (all->lacks_old_size)
        all->b->doubt.forbids_pass |= all->b->strict || all->request.needs_sizes;
}

static void describe_unsimulated_inputs(const struct cluster_shape *shape, struct text *text)
{
    for (uint32_t i = 0; i < shape->unapplied_count; i++)
        if (!shape->accepts_unread && strcmp(shape->unapplied[i].key, UNREAD_PATCH) == 0)
            text_add(begin_sentence(text),
                     "A patch of the servers was not applied; give the output of kustomize build.");
    for (uint32_t i = 0; i < shape->danger_count; i++) {
        const struct danger_state *state = &shape->dangers[i];
        const struct danger *danger = state->danger;
        if (danger->when == DANGER_ON && state->level && !danger->loses_data && !state->is_accepted)
            text_add(begin_sentence(text), "With %s (%s), %s. That is not simulated.", danger->name,
                     state->place, danger->why);
    }
}

struct cluster_doubt find_cluster_doubt(const struct cluster_spec *cluster, bool strict)
{
    struct cluster_doubt doubt = {0};
    bool is_unsettled = cluster->contradiction && !cluster->flag_overrides_contradiction;
    if (cluster->contradiction)
        text_add(&doubt.reason, "%s%s", cluster->contradiction,
                 ends_with(cluster->contradiction, ".") ? "" : ".");
    if (cluster->file && !is_unsettled)
        describe_assumed_sizes(cluster, NULL, &doubt.reason);
    if (cluster->unread_topic) {
        text_add(begin_sentence(&doubt.reason), "Topic ");
        text_escape(&doubt.reason, cluster->unread_topic);
        text_add(&doubt.reason,
                 " was not tested, because its replicas (--replicas) or min ISR are unknown.");
    }
    if (cluster->shape)
        describe_unsimulated_inputs(cluster->shape, &doubt.reason);
    doubt.forbids_pass = is_unsettled || (strict && doubt.reason.count);
    return doubt;
}
