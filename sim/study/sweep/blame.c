#include "sim/study/sweep/blame.h"

#include <math.h>
#include <string.h>

static void find_phases(struct blame *blame, const struct columns *columns)
{
    static const char *const phases[][2] = {{"no quorum", "no_quorum_ms"}, {"detect", "detect_ms"},
                                            {"prevote", "prevote_ms"},     {"vote", "vote_ms"},
                                            {"commit", "commit_ms"},       {"elect", "elect_ms"},
                                            {"publish", "publish_ms"}};
    enum metric_kind kind = blame->ref.metric->kind;
    const struct column *all = kind == METRIC_EPISODE ? columns->episode : columns->partition;
    for (size_t i = 0; i < countof(phases); i++)
        for (uint32_t column = 0; column < columns_count(columns, kind); column++)
            if (strcmp(all[column].name, phases[i][1]) == 0) {
                must(blame->phase_count < countof(blame->phases));
                blame->phases[blame->phase_count++] =
                    (struct blamed_phase){phases[i][0], phases[i][1], .column = column};
            }
}

struct blames blames_new(const struct columns *columns)
{
    struct blames blames = {0};
    for (uint32_t i = 0; i < columns->scenario->sweep_expect.count; i++) {
        const struct expectation *check = &columns->scenario->sweep_expect.items[i];
        struct blame blame = {.check = i, .column = NO_COLUMN, .worst = NAN};
        const char *statistic;
        if (check->word || !expectation_resolve(check, &blame.ref, &statistic) ||
            (statistic && strcmp(statistic, "count") == 0))
            continue;
        const struct metric *metric = blame.ref.metric;
        if (!check->window && metric->kind != METRIC_REQUEST)
            blame.column = columns_find(columns, &blame.ref);
        if (blame.column != NO_COLUMN && metric->kind != METRIC_RUN && metric->unit == UNIT_MS)
            find_phases(&blame, columns);
        blames.items =
            make_room(blames.items, &blames.room, blames.count + check->bound_count, sizeof blame);
        for (blame.bound = check->bounds; blame.bound < check->bounds + check->bound_count;
             blame.bound++)
            blames.items[blames.count++] = blame;
    }
    return blames;
}

/* Returns true if the value misses the bound. NaN is no value. */
static bool add_value(struct blame *blame, uint64_t seed, double value)
{
    if (isnan(value) || bound_holds(blame->bound, (struct value){isfinite(value), value}))
        return false;
    double distance = fabs(value - blame->bound->number);
    double farthest = fabs(blame->worst - blame->bound->number);
    if (isnan(farthest) || distance > farthest || (distance == farthest && seed < blame->seed)) {
        blame->worst = value;
        blame->seed = seed;
    }
    return true;
}

static bool add_reported_samples(struct blame *blame, const struct result *run)
{
    bool missed = false;
    for (uint32_t i = 0; i < run->asked_count; i++) {
        double value = run->asked[i].value;
        if (run->asked[i].expectation == blame->check)
            missed |= add_value(blame, run->seed, isnan(value) ? (double)INFINITY : value);
    }
    return missed;
}

static bool add_outages(struct blame *blame, const struct result *run)
{
    bool missed = false;
    for (const struct episode_result *one = run->outages; one < run->outages_end; one++) {
        if (one->kind != blame->ref.metric->kind || !metric_covers_cause(&blame->ref, one->cause) ||
            !add_value(blame, run->seed, one->values[blame->column]))
            continue;
        missed = true;
        for (struct blamed_phase *at = blame->phases; at < blame->phases + blame->phase_count; at++)
            if (isfinite(one->values[at->column])) {
                at->sum_us += round(1000 * one->values[at->column]);
                at->count++;
            }
    }
    return missed;
}

void blames_add(struct blames *blames, const struct result *run)
{
    for (size_t i = 0; i < blames->count; i++) {
        struct blame *blame = &blames->items[i];
        if (blame->column == NO_COLUMN)
            blame->runs += add_reported_samples(blame, run);
        else if (blame->ref.metric->kind == METRIC_RUN)
            blame->runs += add_value(blame, run->seed, run->values[blame->column]);
        else
            blame->runs += add_outages(blame, run);
    }
}

const struct blame *blames_find(const struct blames *blames, const struct bound *bound)
{
    for (size_t i = 0; i < blames->count; i++)
        if (blames->items[i].bound == bound && blames->items[i].runs)
            return &blames->items[i];
    return NULL;
}
