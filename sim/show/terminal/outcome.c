#include "sim/show/terminal/outcome.h"

#include <inttypes.h>

#include "sim/observe/judge/promise.h"
#include "sim/show/json/tree.h"

enum { PARTITIONS_SHOWN = 6, WORDS_COLUMN = 24 };

const char *outcome_describe(const struct outcome_comparison *comparison)
{
    const char *meaning =
        outcome_differs(comparison)
            ? ": the real run differs from the simulation"
            : IF(!comparison->sharing,
                 ", but only %" PRIu64 " had the same faults, which is too few to tell",
                 comparison->same_faults);
    return str("%s of %s simulated seeds share%s this outcome%s.%s",
               comparison->sharing ? str_count(comparison->sharing) : "None",
               str_count(comparison->seeds), IF(comparison->sharing <= 1, "s"), meaning,
               IF(comparison->better == comparison->seeds, " Every seed ends better."));
}

static struct raft_set brokers_in(const struct outcome_period *period)
{
    struct raft_set set = {0};
    for (uint32_t left = period->brokers; left; left &= left - 1)
        raft_set_add(&set, (uint32_t)__builtin_ctz(left) + 1);
    return set;
}

static const char *period_text(const struct outcome_period *period, const struct scenario *scenario)
{
    if (period->kind == PERIOD_GAP)
        return "no write is acknowledged";
    if (period->kind == PERIOD_LOST)
        return str("%s acknowledged, and later lost", str_counted(period->records, "record"));
    struct raft_set isr = brokers_in(period);
    struct strs names = {0};
    for (uint32_t id = 0; (id = raft_set_next(&isr, id));)
        strs_add(&names, scenario->nodes[id].name);
    return str("%s, ISR %s",
               period->leader ? str("leader %s", scenario->nodes[period->leader].name)
                              : "no leader",
               names.count ? strs_join(names, " ") : "empty");
}

static void print_period(const struct outcome_period *period, const struct scenario *scenario,
                         struct doc *doc)
{
    const char *end = period->open ? "the end" : str("%5.1f s", (double)period->to_ns / NS_PER_S);
    const char *label = str("  %c %5.1f s to %s", period->unmatched ? '*' : ' ',
                            (double)period->from_ns / NS_PER_S, end);
    DOC_SAY(doc, period_text(period, scenario), .label = label, .indent = WORDS_COLUMN);
}

static void print_partition(const struct run_outcome *outcome, uint32_t partition,
                            const struct scenario *scenario, struct doc *doc)
{
    enum outcome_kind last = PERIOD_STATE;
    for (size_t i = 0; i < outcome->count; i++)
        if (outcome->items[i].partition == partition) {
            last = outcome->items[i].kind;
            if (last != PERIOD_UNCHECKED)
                print_period(&outcome->items[i], scenario, doc);
        }
    if (last != PERIOD_LOST)
        DOC_SAY(doc,
                last == PERIOD_UNCHECKED ? "losses cannot be checked: no leader runs at the end"
                                         : "no acknowledged record is lost",
                .indent = WORDS_COLUMN);
}

static bool has_unmatched(const struct run_outcome *outcome, uint32_t partition)
{
    for (size_t i = 0; i < outcome->count; i++)
        if (outcome->items[i].partition == partition && outcome->items[i].unmatched)
            return true;
    return false;
}

void outcome_print(const struct outcome_comparison *comparison, const struct scenario *scenario,
                   struct doc *doc)
{
    uint32_t count = scenario->layout.partition_count, shown = 0;
    DOC_SECTION(doc, "OUTCOME");
    for (uint32_t i = 0; i < count && shown < PARTITIONS_SHOWN; i++) {
        bool differs =
            has_unmatched(&comparison->real, i) || has_unmatched(&comparison->nearest, i);
        if (!differs && !comparison->sharing && count > PARTITIONS_SHOWN)
            continue;
        shown++;
        doc_print(doc, "  %s\n", partition_name(scenario, i));
        print_partition(&comparison->real, i, scenario, doc);
        if (!differs)
            continue;
        doc_print(doc, "  the same partition in seed %" PRIu64 ", the nearest\n",
                  comparison->nearest_seed);
        print_partition(&comparison->nearest, i, scenario, doc);
    }
    if (shown < count)
        doc_print(doc, "  .. %s more, in --format json\n", str_count(count - shown));
    if (!comparison->sharing)
        doc_print(doc, "  * has no match within %s in the other run\n",
                  str_duration(OUTCOME_MARGIN_NS));
}

/* ---- JSON ---- */

const char *outcome_kind_name(enum outcome_kind kind)
{
    static const char *const names[PERIOD_KINDS] = {"state", "gap", "lost", "loss not checked",
                                                    "fault"};
    return names[kind];
}

static cJSON *tree_of_periods(const struct run_outcome *outcome, const struct scenario *scenario)
{
    cJSON *list = cJSON_CreateArray();
    for (size_t i = 0; i < outcome->count; i++) {
        const struct outcome_period *period = &outcome->items[i];
        struct raft_set brokers = brokers_in(period);
        bool fault = period->kind == PERIOD_FAULT, state = period->kind == PERIOD_STATE;
        ADD_ITEM(list,
                 OBJECT(KEY("kind", outcome_kind_name(period->kind)),
                        KEY_IF(fault, "brokers", tree_of_nodes(scenario, &brokers)),
                        KEY_IF(!fault, "partition", partition_name(scenario, period->partition)),
                        KEY("from_ms", period->from_ns / NS_PER_MS),
                        KEY("to_ms", period->to_ns / NS_PER_MS),
                        KEY_IF(state, "leader", tree_of_node(scenario, period->leader)),
                        KEY_IF(state, "isr", tree_of_nodes(scenario, &brokers)),
                        KEY_IF(period->kind == PERIOD_LOST, "records", period->records),
                        KEY("open", period->open), KEY("unmatched", period->unmatched)));
    }
    return list;
}

cJSON *outcome_to_json(const struct outcome_comparison *comparison, const struct scenario *scenario)
{
    return OBJECT(KEY("seed", comparison->real_seed),
                  KEY("verdict", comparison->sharing           ? "agrees"
                                 : outcome_differs(comparison) ? "differs"
                                                               : "cannot tell"),
                  KEY("margin_ms", tree_of_ms(OUTCOME_MARGIN_NS)), KEY("seeds", comparison->seeds),
                  KEY("seeds_sharing", comparison->sharing),
                  KEY("seeds_with_same_faults", comparison->same_faults),
                  KEY("seeds_ending_better", comparison->better),
                  KEY("nearest_seed", comparison->nearest_seed),
                  KEY("real", tree_of_periods(&comparison->real, scenario)),
                  KEY("nearest", tree_of_periods(&comparison->nearest, scenario)));
}
