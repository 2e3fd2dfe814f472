/* Turns an incident into a test: finds an objective that its scenario misses with the logged
 * settings, and meets with the advised ones. */
#ifndef SIM_DIAGNOSE_OBJECTIVE_H
#define SIM_DIAGNOSE_OBJECTIVE_H

#include "sim/base/object.h"
#include "sim/scenario/scenario.h"

/* All settings that a diagnosis advises. The strings belong to the string scope. */
struct advised_settings {
    struct strs words;     /* in the real system's terms, such as "pre-vote = true" */
    struct strs overrides; /* the same changes as PATH=VALUE */
};

struct incident_objective {
    enum {
        INCIDENT_NO_ADVICE,
        INCIDENT_NO_LEADER,    /* the scenario elects no leader, so it fails without an objective */
        INCIDENT_ADVICE_FAILS, /* a run fails with the advice, or is undecided */
        INCIDENT_NOT_SEPARATED,
        INCIDENT_SEPARATED
    } result;
    struct advised_settings advised;
    /* The seeds are the same as in `raftsim test`: 1 to `seeds`, and the scenario's own. */
    uint32_t seeds, runs;
    /* The rest is set only for INCIDENT_SEPARATED. */
    const char *metric, *limit; /* such as "elections.unnecessary" and "<= 0" */
    uint32_t missed;            /* runs that miss it with the logged settings */
    /* If the settings file disagrees with the logs: the runs that miss it with that file. */
    bool file_differs;
    uint32_t missed_with_file;
};

/* Runs `logged` without and with the advice, on at most `seeds` seeds. `with_file` is the same
 * scenario with only the settings file, or NULL if that makes no difference. */
struct incident_objective find_incident_objective(const struct scenario *logged,
                                                  const struct scenario *with_file,
                                                  struct advised_settings advised, uint32_t seeds);

/* Says what the objective is and how it was measured, or why there is none. */
const char *describe_incident_objective(const struct incident_objective *objective);
/* Returns an object with the keys "objective", "advised" and "advised_set". */
cJSON *incident_objective_to_json(const struct incident_objective *objective);

#endif
