/* Writes a run's list of outages as JSON. */
#include "sim/observe/harms/outages.h"
#include "sim/observe/judge/promise.h"
#include "sim/show/json/tree.h"

enum { ROWS_MAX = 1000 };

static void add_name(cJSON *item, const struct run *run, const struct outage *outage)
{
    struct text name = {0};
    if (outage->subject != OUTAGE_OF_LEADER)
        text_add(&name, "%s", client_or_partition_text(run->scenario, outage->who));
    if (outage->who.kind == FLOW_CONSUMER)
        text_add(&name, " on %s",
                 partition_name(run->scenario,
                                flow_partition(measures_service(run->measures), outage->who))
                     .text);
    tree_add_text(item, "name", name.count ? text_of(&name) : NULL);
    text_close(&name);
}

static cJSON *tree_of_outage(const struct run *run, const struct outage *outage)
{
    static const char *const subjects[OUTAGE_SUBJECTS] = {[OUTAGE_OF_LEADER] = "leader",
                                                          [OUTAGE_OF_PARTITION] = "partition",
                                                          [OUTAGE_OF_WRITES] = "writes",
                                                          [OUTAGE_OF_COORDINATOR] = "coordinator",
                                                          [OUTAGE_OF_CLIENT] = "client"};
    static const char *const endings[] = {
        [ENDED_NEVER] = "never", [ENDED_REPLACED] = "replaced", [ENDED_RESUMED] = "resumed"};
    cJSON *item = cJSON_CreateObject();
    tree_add_text(item, "subject", subjects[outage->subject]);
    add_name(item, run, outage);
    tree_add_ms(item, "start_ms", outage->from_ns);
    tree_add_between(item, "end_ms", 0, outage->ending == ENDED_NEVER ? UINT64_MAX : outage->to_ns);
    tree_add_text(item, "cause", outage_cause_name(outage));
    tree_add_text(item, "ended", endings[outage->ending]);
    if (outage_repaired_ns(run->measures, outage))
        cJSON_AddTrueToObject(item, "until_repaired");
    return item;
}

void tree_add_outages(cJSON *object, const struct run *run)
{
    cJSON *list = cJSON_AddArrayToObject(object, "outages");
    uint64_t count = 0, of_subject[OUTAGE_SUBJECTS] = {0};
    for (struct outage one = {0}; outage_next(run->measures, OUTAGES_OF_ALL, &one); count++)
        if (of_subject[one.subject]++ < ROWS_MAX)
            cJSON_AddItemToArray(list, tree_of_outage(run, &one));
    tree_add_count(object, "outage_count", count);
}
