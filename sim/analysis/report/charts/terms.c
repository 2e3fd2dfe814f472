/* How often one term was not enough. */
#include <stdlib.h>

#include "sim/analysis/report/chart.h"
#include "sim/base/statistics.h"

/* When none took more, the table says it all. */
enum { FEWEST = 3, SERIES_MOST = 4 };

/* How many cases took so many terms. */
struct terms {
    uint32_t terms;
    uint64_t count;
};
struct tally_of_terms {
    struct terms *items;
    size_t count, room;
    uint64_t all;
};

static struct tally_of_terms read_terms(const struct study *study, const struct group *group)
{
    struct tally_of_terms tally = {.count = 0};
    struct text sql = {0};
    group_question(study, group, "terms, count(*)", &sql);
    text_add(&sql, " AND outcome = 'elected' GROUP BY terms ORDER BY terms");
    sqlite3_stmt *row = store_prepare(study->own.store, "%s", text_of(&sql));
    while (store_step(study->own.store, row)) {
        struct terms terms = {(uint32_t)sqlite3_column_int64(row, 0),
                              (uint64_t)sqlite3_column_int64(row, 1)};
        tally.items = make_room(tally.items, &tally.room, tally.count + 1, sizeof *tally.items);
        tally.items[tally.count++] = terms;
        tally.all += terms.count;
    }
    sqlite3_finalize(row);
    text_close(&sql);
    return tally;
}

static uint64_t count_above(const struct tally_of_terms *tally, uint32_t terms)
{
    uint64_t count = 0;
    for (size_t i = 0; i < tally->count; i++)
        count += tally->items[i].terms > terms ? tally->items[i].count : 0;
    return count;
}

/* Points lie a little beside each other, so that no interval covers another. */
static void add_points(struct diagram *diagram, const struct tally_of_terms *tally,
                       const struct group *group)
{
    struct text name = {0};
    double aside = (double)diagram->count / 15;
    text_add(&name, "%s: n = %s", group->words, short_count(tally->all).text);
    struct series *series =
        diagram_add(diagram, SERIES_POINTS, (enum colour)diagram->count, text_of(&name));
    uint64_t above;
    for (uint32_t terms = 1; (above = count_above(tally, terms)) > 0; terms += 1 + terms / 10) {
        struct confidence share = rate_interval(above, tally->all);
        series_row(series,
                   (double[]){terms + aside, 100 * (double)above / (double)tally->all,
                              100 * share.low, 100 * share.high},
                   4);
        if (diagram->x.to < terms + 0.5)
            diagram->x.to = terms + 0.5;
    }
    text_close(&name);
}

static void fill(const struct study *study, struct diagram *diagram)
{
    text_add(&diagram->title, "Elections that took more than one term");
    chart_note(study, diagram);
    diagram->x = (struct axis){.label = "more terms than", .from = 0.5, .whole = true};
    diagram->y = (struct axis){.label = "share of elections (%)", .log = true};
    for (uint32_t i = 0; i < study->group_count && !study->groups[i].partitions; i++) {
        struct tally_of_terms tally = read_terms(study, &study->groups[i]);
        if (count_above(&tally, FEWEST) > 0 && diagram->count < SERIES_MOST)
            add_points(diagram, &tally, &study->groups[i]);
        free(tally.items);
    }
}

const struct chart chart_terms = {
    .name = "terms",
    .caption = "Each further term means that an earlier one elected no leader. Bars are 95 % "
               "intervals; the "
               "scale is logarithmic.",
    .fill = fill,
};
