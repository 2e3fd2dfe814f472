/* Episodes of partitions, for programs. */
#include "sim/observe/measure/partition_outage.h"
#include "sim/show/json/tree.h"

enum { EPISODES_MAX = 1000 };

static cJSON *tree_of_episode(const struct run *run, const struct partition_episode *episode)
{
    const struct scenario *scenario = run->scenario;
    static const char *const outcomes[] = {[PARTITION_OPEN] = "open",
                                           [PARTITION_ELECTED] = "elected",
                                           [PARTITION_RESUMED] = "resumed",
                                           [PARTITION_KEPT] = "kept"};
    uint32_t topic = scenario->layout.topic_of[episode->partition];
    bool before = episode->lost && episode->decided_ns <= episode->begin_ns;
    uint64_t writes_ns = partition_writes_went_on_ns(run->measures, episode);
    return OBJECT(KEY("topic", scenario->topic_names[topic]),
                  KEY("partition", episode->partition - scenario->topics[topic].first),
                  KEY("cause", partition_cause_name((enum partition_cause)episode->cause)),
                  KEY("outcome", outcomes[episode->outcome]),
                  KEY("at_ms", tree_of_ms(episode->begin_ns)),
                  KEY("lost", tree_of_node(scenario, episode->lost)),
                  KEY("leader", tree_of_node(scenario, episode->leader)),
                  KEY("detect_ms", tree_of_between(before ? UINT64_MAX : episode->begin_ns,
                                                   episode->decided_ns)),
                  KEY("elect_ms", tree_of_between(episode->decided_ns, episode->elected_ns)),
                  KEY("publish_ms", tree_of_between(episode->elected_ns, episode->published_ns)),
                  KEY("produce_ms", tree_of_between(episode->end_ns, episode->produced_ns)),
                  KEY("total_ms", tree_of_between(episode->begin_ns, episode->end_ns)),
                  KEY("acked_ms", tree_of_between(episode->begin_ns, episode->acked_ns)),
                  KEY_IF(writes_ns, "writes_went_on_ms", tree_of_ms(writes_ns)));
}

void tree_add_partitions(cJSON *object, const struct run *run)
{
    const struct partition_episode *episodes;
    uint32_t count = measures_partitions(run->measures, &episodes);
    if (!count)
        return;
    cJSON *list = cJSON_CreateArray();
    for (uint32_t i = 0; i < count && i < EPISODES_MAX; i++)
        ADD_ITEM(list, tree_of_episode(run, &episodes[i]));
    ADD_KEYS(object, KEY("partitions", OBJECT(KEY("episode_count", count), KEY("episodes", list))));
}
