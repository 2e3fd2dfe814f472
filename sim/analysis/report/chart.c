#include "sim/analysis/report/chart.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#define ROW(name) &chart_##name,
static const struct chart *const charts[] = {
#include "sim/analysis/report/charts.def"
};
#undef ROW

size_t chart_count(void)
{
    return countof(charts);
}

const struct chart *chart_at(size_t index)
{
    must(index < countof(charts));
    return charts[index];
}

void chart_note(const struct study *study, struct diagram *diagram)
{
    enum { NAME_COLUMNS = 36 };
    draw_clipped(study->own.scenario.name, NAME_COLUMNS, &diagram->note);
    text_add(&diagram->note, ", seeds %" PRIu64 "..%" PRIu64, study->own.range.first,
             study->own.range.last);
}

/* ---- curves ---- */

void curves_add(struct curves *curves, const struct source *source, const char *metric,
                const char *words)
{
    enum { FEWEST = 10 };
    if (curves->count == CURVES_MAX)
        return;
    struct drawn_samples samples = source_samples(source, metric);
    if (samples.count < FEWEST) {
        free(samples.items);
        return;
    }
    curves->samples[curves->count] = samples;
    text_add(&curves->names[curves->count++], "%s: n = %s", words, short_count(samples.all).text);
}

void curves_add_groups(struct curves *curves, const struct study *study, bool partitions)
{
    for (uint32_t i = 0; i < study->group_count; i++) {
        const struct group *group = &study->groups[i];
        struct text metric = {0}, words = {0};
        if (group->partitions != partitions || !group->loss)
            continue;
        text_add(&metric, "%s.total_ms", group->name);
        text_add(&words, "%s%s", partitions ? "a leader, " : "", group->words);
        curves_add(curves, &study->own, text_of(&metric), text_of(&words));
        text_close(&words);
        text_close(&metric);
    }
}

void curves_add_sources(struct curves *curves, const struct study *study)
{
    const char *metric = study->compared.text;
    struct text words = {0};
    if (!metric[0])
        return;
    curves_add(curves, &study->own, metric, text_of(&study->own.name));
    for (uint32_t i = 0; i < study->other_count; i++) {
        const struct source *other = &study->others[i];
        text_clear(&words);
        text_add(&words, "%s (", text_of(&other->name));
        plan_difference(&study->own.scenario, &other->scenario, &words);
        text_add(&words, ")");
        curves_add(curves, other, metric, text_of(&words));
    }
    text_close(&words);
}

void curves_draw(const struct curves *curves, struct diagram *diagram)
{
    for (uint32_t i = 0; i < curves->count; i++)
        axis_fit(&diagram->x, &curves->samples[i], .995);
    diagram->y.to = 1;
    for (uint32_t i = 0; i < curves->count; i++)
        series_distribution(
            diagram_add(diagram, SERIES_STEPS, (enum colour)i, text_of(&curves->names[i])),
            &curves->samples[i], &diagram->x);
}

void curves_draw_tail(const struct curves *curves, struct diagram *diagram)
{
    enum { FEWEST = 100, MOST = 4 }; /* bands of more cannot be told apart */
    tail_axis(&diagram->y);
    for (uint32_t i = 0; i < curves->count && i < MOST; i++) {
        if (curves->samples[i].all < FEWEST)
            continue;
        axis_fit(&diagram->x, &curves->samples[i], 1);
        diagram_add_tail(diagram, &curves->samples[i], (enum colour)i, text_of(&curves->names[i]));
    }
}

void curves_close(struct curves *curves)
{
    for (uint32_t i = 0; i < curves->count; i++) {
        free(curves->samples[i].items);
        text_close(&curves->names[i]);
    }
}
