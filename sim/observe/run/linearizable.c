/* What a plan's clients were told of their registers, looked at once more, by a search that shares
 * nothing with the rules that judge each answer. */
#include <stdio.h>
#include <string.h>

#include "sim/observe/history/linearizable.h"
#include "sim/observe/judge/witness.h"
#include "sim/observe/run/verdict.h"

/* A second or so; the registers of a minute are done in a few thousand. */
#define STEPS_MAX UINT64_C(2000000)

static const struct expectation *asked(const struct run *run)
{
    return expectation_find(run->scenario, "linearizable");
}

/* Instants are twice the order of calls and answers: there is room between them. */
static size_t collect(const struct cluster_state *cluster, struct linear_call *calls)
{
    const struct history *history = &witness_of(cluster)->history;
    size_t count = 0;
    for (uint64_t id = 1; id <= history->calls.count; id++) {
        const struct history_call *known = history_call_at(history, id);
        const struct call *call = call_at(cluster, id);
        bool ended = known->answered > 0;
        if (known->refused || (known->reads && !ended))
            continue;
        calls[count++] = (struct linear_call){
            .id = id,
            .key = call->key,
            .called = 2 * known->called,
            .answered = ended ? 2 * known->answered : UINT64_MAX,
            .value = known->reads ? 0 : id,
            .seen = known->reads ? call_value(cluster, call) : 0,
            .writes = !known->reads,
        };
    }
    return count;
}

static void say(struct run *run, const struct linear_result *result)
{
    const struct cluster_state *cluster = run->cluster;
    if (result->verdict == LINEAR_UNKNOWN)
        snprintf(run->why, sizeof run->why,
                 "the linearizability check of register %llu gave up after %llu steps",
                 (unsigned long long)result->key, (unsigned long long)STEPS_MAX);
    if (result->verdict == LINEAR_BROKEN && strcmp(asked(run)->word, "holds") == 0)
        cluster_break(cluster, "linearizable", 0, 0,
                      "no order of the calls on register %llu explains the answers that client %u "
                      "got up to call %llu",
                      (unsigned long long)result->key, call_at(cluster, result->id)->client,
                      (unsigned long long)result->id);
}

void run_check_linearizable(struct run *run)
{
    const struct cluster_state *cluster = run->cluster;
    run->linearizable = "holds";
    if (!asked(run) || !cluster->calls || !cluster_knows(cluster, KNOWS_ANSWERS))
        return;
    static const char *const words[] = {
        [LINEAR_HOLDS] = "holds", [LINEAR_BROKEN] = "broken", [LINEAR_UNKNOWN] = "unknown"};
    struct linear_call *calls =
        allocate((size_t)witness_of(cluster)->history.calls.count, sizeof *calls);
    size_t count = linear_settle(calls, collect(cluster, calls));
    struct linear_result result = linear_check(calls, count, &linear_register, STEPS_MAX);
    deallocate(calls);
    run->linearizable = words[result.verdict];
    say(run, &result);
}
