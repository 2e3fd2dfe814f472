/* Partitions in words: what was lost, what the elector decided and why; alike ones told once. */
#include <stdlib.h>
#include <string.h>

#include "sim/cluster/brokers/state.h"
#include "sim/explain/partitions.h"
#include "sim/observe/judge/promise.h"
#include "sim/observe/measure/partition_outage.h"
#include "sim/observe/run/run.h"
#include "sim/show/ending.h"

enum { GROUPS_MAX = 12, NO_DETAIL = 255 };

/* Decisions by partition, in their order: 1 + position; 0: none. */
struct index {
    uint32_t *first, *next;
};

struct group {
    const struct partition_episode *one; /* the first of them */
    enum ending ending;                  /* of its broker, if the cause is "crash" */
    uint16_t elector;                    /* who decided; 0: nobody */
    uint8_t reason, note;                /* NO_DETAIL: none */
    uint32_t count;
    uint64_t notes;                           /* decisions that came to nothing, in all */
    struct interval began, length, detection; /* the least and the most of each */
};

static struct index index_open(const struct explain *explain)
{
    const struct watch *watch = explain->watch;
    struct index index = {
        allocate(explain->page.scenario->layout.partition_count, sizeof(uint32_t)),
        allocate(watch->decision_count + 1, sizeof(uint32_t))};
    for (uint32_t i = watch->decision_count; i-- > 0;) {
        uint32_t partition = watch->decisions[i].partition;
        index.next[i] = index.first[partition];
        index.first[partition] = i + 1;
    }
    return index;
}

/* What the elector did about this episode: its decision, or the notes of what came to nothing. */
static void find_decision(const struct explain *explain, const struct index *index,
                          const struct partition_episode *episode, struct group *group)
{
    *group = (struct group){.one = episode, .reason = NO_DETAIL, .note = NO_DETAIL};
    if (episode->cause == PARTITION_LOST_CRASH)
        group->ending = how_broker_process_ended(explain->cluster, episode);
    for (uint32_t i = index->first[episode->partition]; i; i = index->next[i - 1]) {
        const struct decision *decision = &explain->watch->decisions[i - 1];
        bool of_it = decision->at_ns == episode->decided_ns ||
                     (decision->at_ns >= episode->begin_ns && decision->at_ns <= episode->end_ns);
        if (!of_it)
            continue;
        if (decision->note) {
            group->note = decision->detail;
            group->notes++;
        } else if (decision->at_ns == episode->decided_ns) {
            group->reason = decision->detail;
            group->elector = decision->elector;
        }
    }
}

uint64_t failover_length_ns(const struct run *run, const struct partition_episode *failover)
{
    uint64_t end_ns = failover->outcome == PARTITION_OPEN ? run->simulated_ns : failover->end_ns;
    return end_ns - failover->begin_ns;
}

static bool alike(const struct group *a, const struct group *b)
{
    return a->one->cause == b->one->cause && a->one->outcome == b->one->outcome &&
           a->one->lost == b->one->lost && a->elector == b->elector && a->reason == b->reason &&
           a->note == b->note && a->ending == b->ending;
}

static void widen(struct interval *range, uint64_t ns, bool first)
{
    range->from_ns = first ? ns : min_u64(range->from_ns, ns);
    range->to_ns = max_u64(range->to_ns, ns);
}

static void join(const struct explain *explain, struct group *group, const struct group *one)
{
    const struct partition_episode *episode = one->one;
    uint64_t length_ns = failover_length_ns(explain->run, episode);
    bool noticed = episode->decided_ns != UINT64_MAX && episode->decided_ns >= episode->begin_ns;
    uint64_t detect_ns = noticed ? episode->decided_ns - episode->begin_ns : 0;
    bool first = !group->count++;
    group->notes += one->notes;
    widen(&group->began, episode->begin_ns, first);
    widen(&group->length, length_ns, first);
    widen(&group->detection, detect_ns, first);
}

/* ---- in words ---- */

const char *span_range_text(struct interval range)
{
    const char *least = str_span(range.from_ns), *most = str_span(range.to_ns);
    return strcmp(least, most) == 0 ? least : str("%s to %s", least, most);
}

static const char *lost_text(const struct explain *explain, const struct group *group)
{
    const struct partition_episode *one = group->one;
    const char *others =
        group->began.from_ns == group->began.to_ns
            ? str("The same happened to %s.", format_count_of_others(group->count - 1, "partition"))
            : str("There were %s such cases between %s and %s.", str_count(group->count),
                  str_at(group->began.from_ns), str_at(group->began.to_ns));
    return SENTENCES(str("%s was affected at %s, when %s.",
                         partition_name_of(explain, one->partition), str_at(one->begin_ns),
                         partition_loss_text(explain->cluster, one)),
                     IF(one->lost, "The leader was %s.", name_of(explain, one->lost)),
                     group->count > 1 ? others : "");
}

static const char *decided_text(const struct explain *explain, const struct group *group)
{
    const struct partition_episode *one = group->one;
    const char *elector = name_of(explain, group->elector);
    const char *role = explain->page.scenario->elector->controller ? "controller" : "elector on";
    if (group->reason == NO_DETAIL && group->note == NO_DETAIL) {
        const char *no_controller = no_controller_text(explain, one);
        return *no_controller ? no_controller : "No new leader was chosen.";
    }
    const char *after = IF(one->decided_ns >= one->begin_ns && one->cause != PARTITION_LOST_START,
                           " after %s", span_range_text(group->detection));
    return SENTENCES(IF(group->reason != NO_DETAIL, "The %s %s made its decision%s (reason: %s).",
                        role, elector, after, metadata_reason_name(group->reason)),
                     IF(group->note != NO_DETAIL, "%s had no effect (%sreason: %s).",
                        str_counted(group->notes, "decision"), IF(group->notes > 1, "last "),
                        elector_note_name(group->note)));
}

static const char *end_text(const struct explain *explain, const struct group *group)
{
    const struct partition_episode *one = group->one;
    const char *length = span_range_text(group->length);
    if (one->outcome == PARTITION_OPEN)
        return str("When the run ended, there had been no %sleader for %s.",
                   IF(one->cause == PARTITION_LOST_STUCK, "working "), length);
    if (one->outcome == PARTITION_RESUMED)
        return str("The same broker resumed as leader after %s.", length);
    if (one->outcome == PARTITION_KEPT)
        return str("The leader did not change, and the election took %s.", length);
    return str("%s took over after %s.",
               group->count == 1 ? name_of(explain, one->leader) : "A leader", length);
}

/* The summary leaves out outages that have a section of their own, and first elections that
 * succeeded. */
static bool is_told(const struct partition_outage *outages, uint32_t count,
                    const struct partition_episode *episode)
{
    for (uint32_t i = 0; i < count && i < PARTITION_OUTAGES_SHOWN; i++)
        if (partition_outage_includes(&outages[i], episode))
            return true;
    return episode->cause == PARTITION_LOST_START && episode->outcome == PARTITION_ELECTED;
}

struct lines partition_lines(const struct explain *explain)
{
    struct lines lines = {0};
    const struct measures *measures = explain->run->measures;
    const struct partition_episode *episodes;
    struct partition_outage outages[PARTITION_OUTAGES_MAX];
    uint32_t count = measures_partitions(measures, &episodes);
    uint32_t outage_count = run_partition_outages(explain->run, outages);
    struct group groups[GROUPS_MAX];
    uint32_t group_count = 0, untold = 0;
    if (!count)
        return lines;
    struct index index = index_open(explain);
    for (uint32_t i = 0; i < count; i++) {
        struct group one;
        uint32_t at = 0;
        if (is_told(outages, outage_count, &episodes[i]) ||
            partition_episode_is_write_stall(measures, &episodes[i]))
            continue;
        find_decision(explain, &index, &episodes[i], &one);
        while (at < group_count && !alike(&groups[at], &one))
            at++;
        if (at == GROUPS_MAX) {
            untold++;
            continue;
        }
        if (at == group_count) {
            groups[group_count] = one;
            groups[group_count++].notes = 0;
        }
        join(explain, &groups[at], &one);
    }
    free(index.first);
    free(index.next);
    for (uint32_t i = 0; i < group_count; i++) {
        const char *words = groups[i].one->cause == PARTITION_LOST_CRASH
                                ? ending_words(groups[i].ending)->word
                                : partition_cause_words((enum partition_cause)groups[i].one->cause);
        lines_add(&lines, words,
                  SENTENCES(lost_text(explain, &groups[i]), decided_text(explain, &groups[i]),
                            end_text(explain, &groups[i])));
    }
    if (untold)
        lines_add(&lines, "..",
                  str("The list omits %s.", format_count_of_others(untold, "election")));
    return lines;
}

const char *spurious_elections_summary(const struct explain *explain)
{
    uint64_t count = measured_count(explain, "partition.spurious");
    return IF(count && harms_have(explain->run->account.harms, HARM_term_churn),
              "Healthy partitions had %s.", str_counted(count, "spurious election"));
}

const char *exited_brokers_summary(const struct explain *explain)
{
    const struct brokers_seen *seen = &explain->watch->brokers;
    struct raft_set exited = {0};
    uint64_t first_ns = NS_MAX;
    for (size_t i = 0; i < seen->wait_count; i++) {
        if (seen->waits[i].kind != AWAITS_RESTART)
            continue;
        raft_set_add(&exited, seen->waits[i].broker);
        first_ns = min_u64(first_ns, seen->waits[i].from_ns);
    }
    if (first_ns == NS_MAX)
        return "";
    const struct scenario *scenario = explain->page.scenario;
    const char *sequel = scenario->restarts_exited
                             ? str("Such a broker is started again after %s.",
                                   str_duration(scenario->restart_after_ns))
                             : "Such a broker stays down until it is started again.";
    return str("%s could not register with a controller within %s "
               "(initial.broker.registration.timeout.ms) "
               "and exited%s at %s. %s",
               names_text(explain, &exited),
               str_duration(broker_registration_ns(&scenario->elector_options)),
               raft_set_count(&exited) > 1 ? ", the first" : "", str_at(first_ns), sequel);
}
