#include "sim/observe/harms/lost_writes.h"

#include <math.h>

double metric_or_nan(struct measures *measures, const char *name)
{
    const struct metric_ref ref = metric_named(name);
    const struct value value = measure_value(measures, &ref, 0);
    return value.known ? value.number : (double)NAN;
}

struct lost_writes lost_writes_of_run(struct measures *measures)
{
    double lost = metric_or_nan(measures, "data.lost");
    return lost_writes_of_values(lost, lost > 0 ? metric_or_nan(measures, "data.offline") : 0);
}

struct lost_writes lost_writes_of_values(double lost, double offline)
{
    if (lost == 0)
        return (struct lost_writes){0};
    if (!(offline >= 0 && offline <= lost && lost < (double)UINT64_MAX))
        return (struct lost_writes){.unknown = true};
    return (struct lost_writes){(uint64_t)(lost - offline), (uint64_t)offline, .runs = 1};
}

void lost_writes_add(struct lost_writes *sum, struct lost_writes more)
{
    sum->destroyed += more.destroyed;
    sum->offline += more.offline;
    sum->runs += more.runs;
    sum->unknown |= more.unknown;
}

const char *lost_writes_text(struct lost_writes lost)
{
    if (lost.unknown || !lost.runs)
        return "";
    const char *total = IF(lost.runs > 1, "in total, ");
    if (!lost.destroyed)
        return str("%s%s only on nodes that stay down, and none destroyed", total,
                   str_counted(lost.offline, "write"));
    return str("%s%s destroyed%s", total, str_counted(lost.destroyed, "write"),
               IF(lost.offline, ", and %s only on nodes that stay down", str_count(lost.offline)));
}

const char *lost_writes_note(struct lost_writes lost)
{
    const char *words = lost_writes_text(lost);
    return IF(*words, " (%s)", words);
}

const char *harm_title_with_split(enum harm_id id, struct lost_writes lost)
{
    if (id != HARM_data_lost)
        return harm_at(id)->title;
    return str("%s%s",
               lost_writes_are_all_offline(lost) ? "acknowledged data offline" : harm_at(id)->title,
               lost_writes_note(lost));
}

const char *harm_phrase_with_split(enum harm_id id, const struct scenario *failed,
                                   struct lost_writes lost)
{
    if (id != HARM_data_lost)
        return harm_summary_phrase(id, failed);
    return str("%s%s",
               lost_writes_are_all_offline(lost) ? "lost access to acknowledged data"
                                                 : harm_at(id)->predicate,
               lost_writes_note(lost));
}
