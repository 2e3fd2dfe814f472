/* The same plan and seed twice, side by side: every record must be the same. */
#include "sim/observe/run/verify.h"

#include <stdio.h>

#include "sim/base/str.h"
#include "sim/base/text.h"
#include "sim/cluster/world/world.h"
#include "sim/observe/run/run.h"

enum {
    RECORDS_MAX = 1 << 20,
    /* Once a library's messages take this much, the runs go on one after the other. Side by side, a
     * flood would take twice its limit (sim/cluster/world/packet_memory.h). */
    SIDE_BY_SIDE_BYTES_MAX = 64 << 20
};

static void keep(void *state, const struct cluster_state *cluster, const struct record *record)
{
    struct emitted *emitted = state;
    (void)cluster;
    if (record->kind == RECORD_USER_LOG) /* a line may be logged once per process */
        return;
    if (emitted->count == RECORDS_MAX)
        return;
    emitted->items =
        make_room(emitted->items, &emitted->room, emitted->count + 1, sizeof *emitted->items);
    emitted->items[emitted->count++] = *record;
}

static void subscribe(void *context, const struct cluster_state *cluster)
{
    struct emitted *emitted = context;
    if (emitted->options && emitted->options->subscribe)
        emitted->options->subscribe(emitted->options->context, cluster);
    cluster_subscribe(cluster, record_all_kinds,
                      (struct subscription){.observe = keep, .state = emitted});
}

static bool same(const struct record *a, const struct record *b)
{
    return record_same(a, b) && a->message == b->message && a->detail == b->detail &&
           a->reject == b->reject && a->prevote == b->prevote;
}

static const char *field_if_other(const char *name, uint64_t own, uint64_t other)
{
    return IF(own != other, "%s %llu", name, (unsigned long long)own);
}

/* Describes the record at that position, with the fields in which the other run's differs. */
static const char *describe(const struct emitted *emitted, const struct emitted *others, size_t at)
{
    if (at >= emitted->count)
        return "nothing";
    const struct record *record = &emitted->items[at];
    const char *head =
        str("%s of node %u in term %llu at %s", record_info(record->kind)->name, record->node,
            (unsigned long long)record->term, short_instant(record->at_ns).text);
    const struct record *other = at < others->count ? &others->items[at] : record;
    if (record->kind != other->kind)
        return head;
    return JOIN(", ", head,
                record->message != other->message && record->kind < MESSAGE_RECORDS
                    ? raft_message_name(record->message)
                    : field_if_other("message", record->message, other->message),
                field_if_other("ns", record->at_ns, other->at_ns),
                field_if_other("peer", record->peer, other->peer),
                field_if_other("index", record->index, other->index),
                field_if_other("value", record->value, other->value),
                field_if_other("detail", record->detail, other->detail),
                field_if_other("reject", record->reject, other->reject),
                field_if_other("prevote", record->prevote, other->prevote));
}

/* Compares what the last event emitted. Returns the first difference, or NULL. */
static const char *find_difference(struct emitted *a, struct emitted *b, uint64_t *passed)
{
    size_t at = 0;
    while (at < a->count && at < b->count && same(&a->items[at], &b->items[at]))
        at++;
    *passed += at;
    if (at < a->count || at < b->count)
        return str("record %s differs: first %s; then %s", str_count(*passed + 1),
                   describe(a, b, at), describe(b, a, at));
    a->count = b->count = 0;
    return NULL;
}

/* Derived options: the second run must watch the world only as the first does. */
static struct run_options watched(const struct run_options *options, struct emitted *emitted)
{
    struct run_options watching = options ? *options : (struct run_options){0};
    watching.subscribe = subscribe;
    watching.context = emitted;
    return watching;
}

struct run_options emitted_watch(struct emitted *emitted, const struct run_options *options)
{
    emitted->count = 0;
    emitted->options = options;
    return watched(options, emitted);
}

const char *emitted_difference(struct emitted *first, struct emitted *second)
{
    return find_difference(first, second, &(uint64_t){0});
}

bool emitted_differ_before(const struct emitted *first, const struct emitted *second,
                           uint64_t until_ns)
{
    for (size_t at = 0; at < first->count && at < second->count; at++)
        if (!same(&first->items[at], &second->items[at]))
            return min_u64(first->items[at].at_ns, second->items[at].at_ns) < until_ns;
    return false;
}

static const struct judge *user_failure(const struct run *run)
{
    return stream_find_violation(run->cluster->stream, LIBRARY_FAILED);
}

/* Only the first run is reported, so it ends with the failure of the second. */
static void fail_as_second(struct run *run, const struct judge *failure)
{
    const char *detail = failure->detail;
    IN_OWN_SCOPE(cluster_user_code_failed(
        run->cluster, raft_set_next(&failure->nodes, 0),
        str("%.*s", failure->what_from - 1, detail),
        str("%s, in the second of two runs side by side (--verify)", detail + failure->what_from)));
}

static bool is_too_large_for_two(const struct run *run)
{
    const struct packet_memory *memory = &world_of(run->cluster)->memory;
    return memory->limit && memory->bytes > SIDE_BY_SIDE_BYTES_MAX;
}

/* Finishes the second run after the first has ended. Returns how they differ, or NULL. */
static const char *finish_second(const struct run *run, struct run *again)
{
    uint64_t since_ns = again->cluster->now_ns;
    while (run_step(again))
        ;
    if (trace_hash_value(&run->cluster->stream->hash) ==
        trace_hash_value(&again->cluster->stream->hash))
        return NULL;
    return str("the two runs differ after %s", short_instant(since_ns).text);
}

/* Both runs share the process of a user's program. Once that fails, neither run may call it again,
 * and the failure explains any difference. */
void run_verify(struct run *run, const struct scenario *scenario, uint64_t seed,
                const struct run_options *options)
{
    struct run *again = run_new();
    struct emitted first = {.options = options}, second = {0};
    struct run_options watch_first = watched(options, &first);
    struct run_options watch_second = watched(options, &second);
    const char *difference = NULL;
    uint64_t passed = 0;
    run_prepare(run, scenario, seed, &watch_first);
    run_prepare(again, scenario, seed, &watch_second);
    bool goes_on = true;
    while (goes_on && !difference && !is_too_large_for_two(again)) {
        goes_on = run_step(run);
        if (user_failure(run))
            break;
        bool both = run_step(again) == goes_on;
        if (user_failure(again)) {
            fail_as_second(run, user_failure(again));
            break;
        }
        difference = find_difference(&first, &second, &passed);
        if (!difference && !both)
            difference = str("one run ended at %s, but the other continued",
                             short_instant(run->cluster->now_ns).text);
    }
    bool second_waits = goes_on && !difference;
    while (goes_on)
        goes_on = run_step(run);
    if (second_waits && !user_failure(run))
        difference = finish_second(run, again);
    run_judge(run);
    if (difference && !user_failure(run)) {
        run->verdict = VERDICT_NONDETERMINISTIC;
        sentence_copy(run->why, difference);
    }
    run_free(again);
    deallocate(first.items);
    deallocate(second.items);
}

bool runs_only_user_library(const struct scenario *scenario)
{
    for (uint32_t id = 1; id <= scenario->node_count; id++)
        if (!scenario->nodes[id].backend.build)
            return false;
    return true;
}

bool run_check_repeats(struct run *run, uint64_t first_hash, enum verdict first)
{
    /* Code that has crashed or hung may fail at another point, or may not be called again. */
    bool fails_again = first == VERDICT_SAFETY && user_failure(run);
    /* Not everything that the safety rules check is hashed. */
    bool same_run = first_hash == run->trace_hash &&
                    (first == VERDICT_SAFETY) == (run->verdict == VERDICT_SAFETY);
    if (!first_hash || same_run || fails_again || !scenario_runs_user_code(run->scenario))
        return true;
    snprintf(run->why, sizeof run->why,
             "the first had the result \"%s\", and the second had \"%s\"; "
             "your code may keep state between runs",
             verdict_name(first), verdict_name(run->verdict));
    run->verdict = VERDICT_NONDETERMINISTIC;
    return false;
}

bool run_repeat(struct run *run, const struct run_options *options)
{
    uint64_t hash = run->trace_hash;
    enum verdict first = run->verdict;
    run_execute(run, run->scenario, run->seed, options);
    return run_check_repeats(run, hash, first);
}

bool run_needs_confirming(const struct run *run)
{
    return run->verdict < VERDICT_UNDECIDED && scenario_runs_user_code(run->scenario) &&
           !stream_find_violation(run->cluster->stream, LIBRARY_FAILED);
}
