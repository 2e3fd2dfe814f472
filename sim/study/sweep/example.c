#include "sim/study/sweep/example.h"

#include <inttypes.h>

#include "sim/observe/run/account.h"
#include "sim/observe/run/run.h"

/* Returns the first of these runs, which the caller frees, or NULL if it cannot be repeated. */
static struct run *repeat_first(const struct sweep *sweep, const struct harm_runs *harmed)
{
    if (!harmed->unexpected || scenario_runs_user_code(sweep->scenario))
        return NULL;
    struct run *run = run_new();
    run_execute(run, sweep->scenario, harmed->seed, NULL);
    if (run->trace_hash == harmed->hash)
        return run;
    run_free(run);
    return NULL;
}

const char *stopped_roll_example(const struct sweep *sweep, enum harm_id id)
{
    const struct harm_runs *harmed = &sweep->harms[id];
    struct run *run = sweep->scenario->waits_for_health ? repeat_first(sweep, harmed) : NULL;
    if (!run)
        return "";
    bool stopped = run->cluster->health_wait.is_overdue &&
                   roll_blocked_itself(run->cluster) == (id == HARM_step_unfinished);
    const char *text =
        IF(stopped, "on seed %" PRIu64 ", %s", harmed->seed, stopped_roll_text(run->cluster));
    run_free(run);
    return text;
}

const char *not_survived_example(const struct sweep *sweep)
{
    const struct harm_runs *harmed = &sweep->news[HARM_not_survived];
    struct run *run = repeat_first(sweep, harmed);
    if (!run)
        return "";
    const char *text =
        IF(harms_have(run->account.harms, HARM_not_survived), "on seed %" PRIu64 ", %s",
           harmed->seed, account_harm_text(run, HARM_not_survived));
    run_free(run);
    return text;
}
