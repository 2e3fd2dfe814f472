#include "sim/study/sweep/excused.h"

#include "sim/base/str.h"
#include "sim/observe/harms/harm.h"
#include "sim/show/light.h"

void excused_runs_add(struct excused_runs *runs, uint32_t harms)
{
    runs->count += harms != 0;
    runs->unserved += harms_have(harms, HARM_clients_unserved);
}

const char *excused_runs_predicate(struct excused_runs runs)
{
    return runs.unserved
               ? JOIN(", ", harm_summary_phrase(HARM_clients_unserved, NULL), EXCUSED_REASON)
               : EXCUSED_PREDICATE;
}

const char *excused_runs_text(struct excused_runs runs, uint64_t total)
{
    return IF(runs.count, "%s %s",
              format_runs_out_of_total(runs.unserved ? runs.unserved : runs.count, total),
              excused_runs_predicate(runs));
}
