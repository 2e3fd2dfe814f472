/* Decides whether the simulated cluster is known to be the deployed one. */
#include "sim/analysis/standard/parts.h"

/* The user may believe that every size came from the file. */
static void describe_assumed_sizes(const struct cluster_spec *cluster, struct text *text)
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
    for (size_t i = 0; i < countof(parts); i++)
        if (parts[i].applies && cluster->origins[parts[i].property].kind == SPEC_ASSUMED)
            text_add(text, "%s%s", text->count ? ", nor " : "The settings file does not give ",
                     parts[i].words);
    if (text->count)
        text_add(text, ".");
    if (cluster->unread_topic) {
        text_add(begin_sentence(text), "Topic ");
        text_escape(text, cluster->unread_topic);
        text_add(text, " was not tested, because its replicas are unknown (--replicas).");
    }
}

struct cluster_doubt find_cluster_doubt(const struct cluster_spec *cluster, bool strict)
{
    struct cluster_doubt doubt = {0};
    if (cluster->contradiction)
        text_add(&doubt.reason, "%s%s", cluster->contradiction,
                 ends_with(cluster->contradiction, ".") ? "" : ".");
    else if (cluster->file)
        describe_assumed_sizes(cluster, &doubt.reason);
    doubt.forbids_pass = cluster->contradiction || (strict && doubt.reason.count);
    return doubt;
}
