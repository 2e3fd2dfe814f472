#include "sim/study/change/named.h"

#include <string.h>

enum sentence_subject compare_sentence_subject(const struct comparison *c)
{
    if (c->tolerance.of_failures && c->verdict != RATING_SAME)
        return ABOUT_FAILED_REQUESTS;
    if (c->by_outages)
        return ABOUT_OUTAGES;
    if (c->rates[RATE_UNENDED].sure != RATING_SAME)
        return ABOUT_NO_LEADER;
    return c->verdict == RATING_SAME || c->verdict == RATING_UNSURE ? ABOUT_NO_CHANGE
                                                                    : ABOUT_CHANGES;
}

/* A sentence names p99 and the median. Another statistic stands in if these did not change. */
static bool is_named(const struct comparison *c, int row)
{
    const struct change *changes = c->changes;
    if (changes[row].judged == RATING_SAME)
        return false;
    bool slow = changes[CHANGE_P99].judged != RATING_SAME,
         usual = changes[CHANGE_P50].judged != RATING_SAME;
    return row == CHANGE_P99 || row == CHANGE_P50 || (row == CHANGE_P90 && !slow) ||
           (row == CHANGE_P999 && !slow) || (row == CHANGE_MEAN && !slow && !usual) ||
           c->verdict == RATING_MIXED;
}

struct named_changes compare_named_changes(const struct comparison *c, enum rating rating)
{
    static const int rows[] = {CHANGE_P99, CHANGE_P999, CHANGE_P90, CHANGE_P50, CHANGE_MEAN};
    struct named_changes named = {.count = 0};
    for (size_t i = 0; i < countof(rows); i++)
        if (is_named(c, rows[i]) && c->changes[rows[i]].judged == rating)
            named.items[named.count++] = &c->changes[rows[i]];
    return named;
}

const struct change *compare_named_without_change(const struct comparison *c)
{
    return c->seeds_needed ? &c->unsettled : &c->changes[CHANGE_P50];
}

static const struct change *first_named_change(const struct comparison *c)
{
    static const enum rating ratings[] = {RATING_WORSE, RATING_BETTER, RATING_DIFFERS};
    enum sentence_subject subject = compare_sentence_subject(c);
    if (subject == ABOUT_NO_CHANGE && !c->unsettled_outages)
        return compare_named_without_change(c);
    for (size_t i = 0; subject == ABOUT_CHANGES && i < countof(ratings); i++) {
        struct named_changes named = compare_named_changes(c, ratings[i]);
        if (named.count)
            return named.items[0];
    }
    return NULL;
}

int compare_named_percentile(const struct comparison *c)
{
    const struct change *first = first_named_change(c);
    for (int row = 0; first && first->name && row < CHANGE_QUANTILES; row++)
        if (strcmp(first->name, compare_quantiles[row].name) == 0)
            return row;
    return CHANGES;
}
