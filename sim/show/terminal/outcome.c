#include "sim/show/terminal/outcome.h"

#include <inttypes.h>

#include "sim/observe/judge/promise.h"
#include "sim/show/json/tree.h"

enum { PARTITIONS_SHOWN = 6, WORDS_COLUMN = 24 };

const char *outcome_describe(const struct outcome_comparison *comparison)
{
    struct text *text = &(struct text){0};
    text_add(text, "%s of %s simulated seeds share%s this outcome",
             comparison->sharing ? short_count(comparison->sharing).text : "None",
             short_count(comparison->seeds).text, comparison->sharing > 1 ? "" : "s");
    if (outcome_differs(comparison))
        text_add(text, ": the real run differs from the simulation");
    else if (!comparison->sharing)
        text_add(text, ", but only %" PRIu64 " had the same faults, which is too few to tell",
                 comparison->same_faults);
    text_add(text, ".%s",
             comparison->better == comparison->seeds ? " Every seed ends better." : "");
    return str_take(text);
}

static struct raft_set brokers_in(const struct outcome_period *period)
{
    struct raft_set set = {0};
    for (uint32_t left = period->brokers; left; left &= left - 1)
        raft_set_add(&set, (uint32_t)__builtin_ctz(left) + 1);
    return set;
}

static void print_period(const struct outcome_period *period, const struct scenario *scenario,
                         struct doc *doc)
{
    struct text label = {0};
    text_add(&label, "  %c %5.1f s to ", period->unmatched ? '*' : ' ',
             (double)period->from_ns / NS_PER_S);
    if (period->open)
        text_add(&label, "the end");
    else
        text_add(&label, "%5.1f s", (double)period->to_ns / NS_PER_S);
    struct text *text = doc_paragraph(doc, text_of(&label), WORDS_COLUMN);
    struct raft_set isr = brokers_in(period);
    if (period->kind == PERIOD_GAP)
        text_add(text, "no write is acknowledged");
    else if (period->kind == PERIOD_LOST)
        text_add(text, "%s acknowledged, and later lost",
                 short_counted(period->records, "record").text);
    else
        text_add(text, "%s%s, ISR%s", period->leader ? "leader " : "no leader",
                 period->leader ? scenario->nodes[period->leader].name : "",
                 period->brokers ? "" : " empty");
    for (uint32_t id = 0; (id = raft_set_next(&isr, id));)
        text_add(text, " %s", scenario->nodes[id].name);
    text_close(&label);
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
        text_add(doc_paragraph(doc, "", WORDS_COLUMN),
                 last == PERIOD_UNCHECKED ? "losses cannot be checked: no leader runs at the end"
                                          : "no acknowledged record is lost");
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
    doc_heading(doc, "OUTCOME");
    doc_print(doc, "\n");
    for (uint32_t i = 0; i < count && shown < PARTITIONS_SHOWN; i++) {
        bool differs =
            has_unmatched(&comparison->real, i) || has_unmatched(&comparison->nearest, i);
        if (!differs && !comparison->sharing && count > PARTITIONS_SHOWN)
            continue;
        shown++;
        doc_print(doc, "  %s\n", partition_name(scenario, i).text);
        print_partition(&comparison->real, i, scenario, doc);
        if (!differs)
            continue;
        doc_print(doc, "  the same partition in seed %" PRIu64 ", the nearest\n",
                  comparison->nearest_seed);
        print_partition(&comparison->nearest, i, scenario, doc);
    }
    if (shown < count)
        doc_print(doc, "  .. %s more, in --format json\n", short_count(count - shown).text);
    if (!comparison->sharing)
        doc_print(doc, "  * has no match within %s in the other run\n",
                  short_duration(OUTCOME_MARGIN_NS).text);
}

/* ---- JSON ---- */

const char *outcome_kind_name(enum outcome_kind kind)
{
    static const char *const names[PERIOD_KINDS] = {"state", "gap", "lost", "loss not checked",
                                                    "fault"};
    return names[kind];
}

static void add_periods(cJSON *list, const struct run_outcome *outcome,
                        const struct scenario *scenario)
{
    for (size_t i = 0; i < outcome->count; i++) {
        const struct outcome_period *period = &outcome->items[i];
        struct raft_set brokers = brokers_in(period);
        cJSON *item = cJSON_CreateObject();
        cJSON_AddItemToArray(list, item);
        tree_add_text(item, "kind", outcome_kind_name(period->kind));
        if (period->kind == PERIOD_FAULT)
            cJSON_AddItemToObject(item, "brokers", tree_of_nodes(scenario, &brokers));
        else
            tree_add_text(item, "partition", partition_name(scenario, period->partition).text);
        tree_add_count(item, "from_ms", period->from_ns / NS_PER_MS);
        tree_add_count(item, "to_ms", period->to_ns / NS_PER_MS);
        if (period->kind == PERIOD_STATE) {
            tree_add_text(item, "leader",
                          period->leader ? scenario->nodes[period->leader].name : NULL);
            cJSON_AddItemToObject(item, "isr", tree_of_nodes(scenario, &brokers));
        } else if (period->kind == PERIOD_LOST) {
            tree_add_count(item, "records", period->records);
        }
        cJSON_AddBoolToObject(item, "open", period->open);
        cJSON_AddBoolToObject(item, "unmatched", period->unmatched);
    }
}

cJSON *outcome_to_json(const struct outcome_comparison *comparison, const struct scenario *scenario)
{
    cJSON *object = cJSON_CreateObject();
    tree_add_count(object, "seed", comparison->real_seed);
    tree_add_text(object, "verdict",
                  comparison->sharing           ? "agrees"
                  : outcome_differs(comparison) ? "differs"
                                                : "cannot tell");
    tree_add_ms(object, "margin_ms", OUTCOME_MARGIN_NS);
    tree_add_count(object, "seeds", comparison->seeds);
    tree_add_count(object, "seeds_sharing", comparison->sharing);
    tree_add_count(object, "seeds_with_same_faults", comparison->same_faults);
    tree_add_count(object, "seeds_ending_better", comparison->better);
    tree_add_count(object, "nearest_seed", comparison->nearest_seed);
    add_periods(cJSON_AddArrayToObject(object, "real"), &comparison->real, scenario);
    add_periods(cJSON_AddArrayToObject(object, "nearest"), &comparison->nearest, scenario);
    return object;
}
