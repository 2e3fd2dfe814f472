/* What a check prints. One regression moves many statistics of many metrics, and these contain each
 * other: a failover its phases, the time in outages the failovers. So the changes of one subject
 * are one finding, which names the gravest of them. The JSON has them all. */
#include <inttypes.h>
#include <math.h>
#include <string.h>

#include "sim/analysis/baseline/baseline.h"
#include "sim/show/gnuplot/diagram.h"

enum { LABEL = 12 };

/* ---- the gravest change of a subject ---- */

static enum worth worth_of(const struct alarm *alarm)
{
    return alarm->neutral ? WORTH_DIFFERS : alarm->worse ? WORTH_WORSE : WORTH_BETTER;
}

/* Bad news comes first, then the whole before its parts. Phases are ranked by the time that they
 * add. A later metric replaces an earlier one only if it changed more than twice as much: else it
 * shows the same change again. */
static bool is_graver(const struct alarm *one, const struct alarm *earlier)
{
    if (worth_of(one) != worth_of(earlier))
        return worth_rank(worth_of(one)) < worth_rank(worth_of(earlier));
    if (one->extent != earlier->extent)
        return one->extent < earlier->extent;
    if (one->extent == EXTENT_PHASE && one->metric != earlier->metric)
        return fabs(one->b - one->a) > fabs(earlier->b - earlier->a);
    return fabs(one->share) > (one->metric == earlier->metric ? 1 : 2) * fabs(earlier->share);
}

struct regression {
    const struct alarm *gravest; /* NULL: nothing of that subject changed */
    const struct alarm *phased;  /* one in the same direction that knows its phase, or NULL */
    uint32_t related;            /* the other changes */
};

static struct regression regression_of(const struct judgement *judgement, enum subject subject)
{
    const struct alarm *end = judgement->alarms + judgement->alarm_count;
    struct regression found = {0};
    for (const struct alarm *alarm = judgement->alarms; alarm < end; alarm++) {
        if (alarm->subject != subject)
            continue;
        found.related += found.gravest != NULL;
        if (!found.gravest || is_graver(alarm, found.gravest))
            found.gravest = alarm;
    }
    for (const struct alarm *alarm = judgement->alarms; found.gravest && alarm < end; alarm++)
        if (alarm->subject == subject && alarm->phase && alarm->worse == found.gravest->worse)
            found.phased = alarm;
    return found;
}

/* ---- in words ---- */

static struct short_text amount_of(const struct alarm *alarm, double amount)
{
    return alarm->in_ms ? short_ms(amount) : short_number(amount, 3);
}

/* "p99 +47.6 %, from 1.69 s to 2.5 s (95 % interval: +27.8 to +56.0 %; 1,000 pairs)." */
static void add_change(const struct alarm *alarm, struct text *text)
{
    text_add(text, "%s", rate_title(alarm->metric));
    if (!alarm->statistic) {
        text_add(text, ": from %.2f %% to %.2f %% (", 100 * alarm->a, 100 * alarm->b);
    } else {
        text_add(text, " %s", alarm->statistic);
        if (isfinite(alarm->share))
            text_add(text, " %+.1f %%,", 100 * alarm->share);
        text_add(text, " from %s to %s (", amount_of(alarm, alarm->a).text,
                 amount_of(alarm, alarm->b).text);
        if (isfinite(alarm->share) && isfinite(alarm->bounds.high))
            text_add(text, "95 %% interval: %+.1f to %+.1f %%; ",
                     floor(1000 * alarm->bounds.low) / 10, ceil(1000 * alarm->bounds.high) / 10);
    }
    text_add(text, "%s).", short_counted(alarm->pairs, "pair").text);
}

static void add_regression(const struct regression *found, struct text *text)
{
    const struct alarm *phased = found->phased;
    add_change(found->gravest, text);
    if (phased)
        text_add(text, " The %s phase changed most: %s%s on average.", phased->phase,
                 phased->phase_ms < 0 ? "-" : "+", short_ms(fabs(phased->phase_ms)).text);
    if (found->related)
        text_add(text, " The JSON has %u related change%s.", found->related,
                 found->related == 1 ? "" : "s");
}

/* The changes of one worth: harms first, but none that follows from a graver one.
 * SAME: the harms that remain. */
static void write_changes(const struct judgement *judgement, enum worth worth, struct doc *doc)
{
    const struct harm_comparison *harms = &judgement->harms;
    char label[16];
    snprintf(label, sizeof label, "    %s", worth == WORTH_SAME ? "harm" : worth_name(worth));
    for (uint32_t place = 0, implied = 0; place < HARM_ROWS; place++) {
        uint32_t row = harms_row_at(harms, place);
        const struct harm_change *change = &harms->rows[row];
        if (change->worth != worth || (worth == WORTH_SAME && !change->runs[1]) ||
            implied >> row & 1)
            continue;
        implied |= row < HARM_COUNT ? harms_implied(1U << row) : 0;
        struct text *text = doc_paragraph(doc, label, LABEL);
        harm_change_text(harms, row, "in the baseline", text);
        if (change->runs[1] || change->against[1])
            text_add(text, "; see seed %" PRIu64, change->seed);
    }
    for (enum subject subject = SUBJECT_PARTITIONS; subject < SUBJECTS; subject++) {
        struct regression found = regression_of(judgement, subject);
        if (found.gravest && worth_of(found.gravest) == worth)
            add_regression(&found, doc_paragraph(doc, label, LABEL));
    }
}

static void write_lacks(const struct baseline_check *check, struct doc *doc)
{
    uint32_t lacks = check->runs->sides[SAVED_VALUES].lacks;
    if (!lacks)
        return;
    struct text *text = doc_paragraph(doc, "    note", LABEL);
    text_add(text, "the baseline lacks ");
    if (check->baseline.row_count == 0)
        text_add(text, "the harms and missed expectations of its runs");
    for (const char *gap = ""; check->baseline.row_count && lacks; lacks &= lacks - 1, gap = ", ")
        text_add(text, "%s%s", gap, harm_row_name((uint32_t)__builtin_ctz(lacks)));
    text_add(text, check->model_changed ? ", and this raftsim cannot repeat those runs"
                                        : "; the saved scenario was run again to get them");
}

void baseline_write_changes(const struct baseline_check *check, struct doc *doc)
{
    static const enum worth order[] = {WORTH_WORSE, WORTH_UNSURE, WORTH_SAME, WORTH_BETTER,
                                       WORTH_DIFFERS};
    const struct judgement *judgement = &check->judgement;
    if (check->model_changed && judgement->alarm_count > 0)
        doc_print(doc,
                  check->runs->side_count > SAVED_AGAIN
                      ? "    the saved scenario against this one, both in this raftsim:\n"
                      : "    the same scenario in the raftsim that saved it, against this one:\n");
    unexercised_text(&judgement->unexercised, doc_paragraph(doc, "    unsure", LABEL));
    for (size_t i = 0; i < countof(order); i++)
        write_changes(judgement, order[i], doc);
    write_lacks(check, doc);
}
