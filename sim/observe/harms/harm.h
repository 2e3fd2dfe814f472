/* The table of harms. A harm is a bad outcome of a run, such as lost data. Each entry of the table
 * has one function that detects its harm and one that describes it. docs/measures.md defines the
 * harms for users. */
#ifndef SIM_OBSERVE_HARMS_HARM_H
#define SIM_OBSERVE_HARMS_HARM_H

#include "sim/base/str.h"
#include "sim/observe/measure/failover_limit.h"
#include "sim/observe/measure/measure.h"
#include "sim/observe/measure/part.h"

/* A harm's id is its position in the table. A set of harms is a bit mask with one bit per id. */
enum harm_id {
#define ROW(name) HARM_##name,
#include "sim/observe/harms/harms.def"
#undef ROW
    HARM_COUNT
};
#define HARM_BIT(name) (1U << HARM_##name)
#define HARMS_ALL ((1U << HARM_COUNT) - 1)
/* These harms mean that the scenario failed to test something, not that the cluster misbehaved. */
#define HARMS_OF_SCENARIO (HARM_BIT(fault_not_fired) | HARM_BIT(wrong_model))

enum harm_kind {
    HARM_EVENT, /* something that has happened, which more time cannot undo */
    HARM_STATE, /* a condition that is a harm only if it outlasts the extra time */
    HARM_EXCESS /* a normal effect of faults, which is a harm only above a limit */
};

/* The current state of a run, as passed to the functions that detect harms. */
struct harm_view {
    const struct cluster_state *cluster;
    const struct measures *measures;
    uint64_t timeout_ns; /* election timeout (upper end) of the median voter */
};

struct harm_view harm_view_of(const struct cluster_state *cluster, const struct measures *measures);

/* The result of checking a run for one harm. */
struct harm_sign {
    /* how many rules were violated, records lost, etc.; 0 if the harm is absent */
    uint64_t count;
    uint64_t length_ns; /* how long the harm has lasted, if it has a duration */
    /* The period that the harm's description refers to. Unset for a harm that counts separate
     * events. A HARM_STATE has only `ended_ns`, and only if it is over. */
    uint64_t began_ns, ended_ns;
    uint32_t subject; /* the node, partition or client to report; encoded per harm */
    /* Total time lost to the harm. If long-outage cost more time, this harm is reported as less
     * serious than long-outage. 0 if the harm is not ranked by time. */
    uint64_t cost_ns;
    /* For a harm of outages: how much of it the run had, even if that is within the limit. Outages
     * that never ended are left out, because their length only says how long the run waited. Gates
     * compare this, because the limits of two scenarios can differ. */
    uint64_t size_ns;
    /* `limit_ns` and `limit_count` apply to HARM_STATE and HARM_EXCESS. */
    uint64_t limit_ns;    /* a longer length_ns is not ordinary */
    uint64_t limit_count; /* the smallest count that is a harm, if smaller counts are normal */
    bool repeated;        /* the outages were too frequent, rather than too long */
    /* The remaining fields apply only to HARM_STATE. */
    /* A condition shorter than this, such as a request in flight, is ignored. */
    uint64_t ordinary_ns;
    bool permanent;   /* the cluster cannot end it by itself */
    bool needs_limit; /* it is no harm within limit_ns, however long the run has waited for it */
};

static inline bool harm_is_present(const struct harm_sign *sign)
{
    return sign->count && sign->length_ns >= sign->ordinary_ns;
}

/* Lists the expectations that make one harm acceptable, although they do not name it. For example,
 * a scenario that expects "liveness": "absent" also expects the harm no-leader. The run must meet
 * the expectation. Each field except `word` is a space-separated list of metrics. A trailing * in a
 * name matches any suffix. */
struct implicit_expectations {
    const char *word; /* a key and a prefix of its value, such as "liveness=absent" */
    const char *zero; /* metrics that are expected to be 0 */
    const char *null; /* metrics that are expected to be null */
    const char *low;  /* fractions that are expected to be below 1, such as availability */
    const char *high; /* metrics expected to be so high that only this harm can explain it */
    /* Metrics for which an upper bound allows the harm, as for `counts_in` in struct harm. For
     * example, a limit on client waits allows a leader outage that fits within that limit. */
    const char *limit;
};

struct harm {
    const char *name;      /* used in scenarios, JSON and results files, such as "no-leader" */
    const char *title;     /* a short heading, such as "no working leader at the end" */
    const char *predicate; /* completes "3 runs ...", such as "ended without a working leader" */
    const char *help;      /* the definition for users, with any threshold, such as "over 1 s" */
    const char *metric;    /* the name of the metric that measures this harm */
    const char *partition_metric; /* replaces `metric` if a partition has the harm; may be NULL */
    enum harm_kind kind;
    /* Something was lost or never recovered, so the harm fails a run that does not expect it. The
     * other harms fail only a strict run. */
    bool always_fails;
    /* `metric` also grows in runs without this harm, so the harm alone does not show that the value
     * is still growing. Used only if `kind` is HARM_STATE. */
    bool shares_metric;
    bool of_topics; /* only a scenario with topics can have this harm */
    /* What raftsim must be able to observe to check this harm at all, as KNOWS_* bits such as
     * KNOWS_LOGS. A simulation reveals everything, but real servers do not. */
    uint32_t needs;
    uint32_t needs_for_all; /* further KNOWS_* bits that are needed to find every case */
    uint32_t implies; /* lesser harms that follow from this one and are not reported with it */
    /* The metrics that this harm increases, separated by spaces; a trailing * matches any suffix.
     * An upper bound on such a metric makes the harm expected, if the run meets the bound and the
     * harm fits within it. While a HARM_STATE harm is still going on, these metrics could grow
     * further, so a bound does not excuse it. */
    const char *counts_in;
    struct implicit_expectations expected_through;
    /* Checks the run for this harm. It may be called in the middle of a run. */
    struct harm_sign (*find)(const struct harm_view *view);
    /* Returns a clause such as "there was no working leader for the last 55 s of 60 s". */
    const char *(*text)(const struct harm_view *view, const struct harm_sign *sign);
    /* Finds the outage or period that the harm is about, or the largest of several. If NULL, that
     * is the sign's period. */
    struct run_part (*part)(const struct harm_view *view, const struct harm_sign *sign);
};

const struct harm *harm_at(enum harm_id id);
/* Returns the phrase that completes "3 runs ...", such as "ended without a working leader".
 * `failed` is normally NULL. If the runs stopped only because the user's library or elector failed,
 * `failed` is their scenario. The phrase for HARM_safety then names that failure. */
const char *harm_summary_phrase(enum harm_id id, const struct scenario *failed);
/* Returns the harm with this name, or HARM_COUNT if there is none. */
enum harm_id harm_find(const char *name);
/* Checks the run for one harm. The result is empty if the harm cannot be observed in this run, as
 * can happen on real servers. */
struct harm_sign harm_detect(enum harm_id id, const struct harm_view *view);
/* Returns the part of the run that a detected harm is about, or PART_NONE if it has no time. */
struct run_part harm_part(enum harm_id id, const struct harm_view *view,
                          const struct harm_sign *sign);
/* Returns the harms that may go undetected, because real servers reveal less than a simulation. */
uint32_t harms_not_checked(const struct cluster_state *cluster);

/* ---- sets of harms ---- */

static inline bool harms_have(uint32_t harms, enum harm_id id)
{
    return harms >> id & 1;
}

/* Returns the set's first harm in table order, or HARM_COUNT if the set is empty. To rank harms,
 * use harms_most_serious. */
static inline enum harm_id harms_first_in_table(uint32_t harms)
{
    return harms ? (enum harm_id)__builtin_ctz(harms) : HARM_COUNT;
}

/* Harms normally rank in the order of harms.def, but long-outage can move up. It moves ahead of the
 * first harm in `harms` that cost less time than the outage. Returns the set of harms that
 * long-outage overtakes in this way. For several runs, take the union of the results. `signs` holds
 * the result of harm_detect for each harm id. */
uint32_t harms_ranked_below_long_outage(uint32_t harms, const struct harm_sign *signs);
/* Returns the most serious harm in the set, or HARM_COUNT if the set is empty. If the set contains
 * long-outage, the harms in `outweighed` rank below long-outage. Get `outweighed` from
 * harms_ranked_below_long_outage. */
enum harm_id harms_most_serious(uint32_t harms, uint32_t outweighed);
/* Removes the most serious harm from the set, which must not be empty, and returns it. */
enum harm_id harms_pop_most_serious(uint32_t *harms, uint32_t outweighed);
/* Returns the unexpected harms that fail a run. */
uint32_t harms_that_fail(uint32_t unexpected, bool strict);
/* Returns the words that tell why the harm fails a run, to follow its description. */
const char *harm_failure_note(enum harm_id id);
/* Returns the harms that are side effects of those in the set, such as clients-unserved for
 * no-leader. */
uint32_t harms_implied(uint32_t harms);
/* Returns the harms that make this metric grow for as long as they last, such as no-leader for
 * leaderless_ms. Only HARM_STATE harms count. The set is empty unless the metric is a time for the
 * whole run, rather than one per failover. */
uint32_t harms_that_lengthen(const struct metric *metric);
/* Returns a bit mask of the harms that the scenario names as expected, plus the outage harms that
 * those imply. */
uint32_t harms_expected_by_name(const struct scenario *scenario);
/* Returns the same for a scenario that lists the harms `named`. */
uint32_t harms_allowed_by(uint32_t named);
/* Convert a set of harms to and from space-separated names, as stored in files. The names are
 * written most serious first. Reading skips unknown names. */
const char *harms_text(uint32_t harms, uint32_t outweighed);
uint32_t harms_read(const char *names);
/* Recovers the `outweighed` argument of harms_text from the order of the names that it wrote. */
uint32_t harms_parse_below_long_outage(const char *names);

/* ---- helpers for the harm definitions in rows/ ---- */

/* The lesser harms that accompany an outage. */
#define CLIENT_TROUBLE (HARM_BIT(requests_failed) | HARM_BIT(backlog) | OUTAGE_DETAILS)
/* Side effects of an outage. A scenario that lists an outage harm as expected also allows these
 * two, even in a run that does not have that outage harm. */
#define OUTAGE_DETAILS (HARM_BIT(not_survived) | HARM_BIT(records_dropped))

/* Returns the period of a HARM_STATE, which lasts until now unless it has `ended_ns`. */
struct interval harm_state_time(const struct harm_view *view, const struct harm_sign *sign);
/* Returns the time that the timeouts allow for noticing and replacing a failed leader. For a
 * partition, this includes the time that the controller needs to expire a broker's session. */
uint64_t time_to_replace_ns(const struct harm_view *view, bool of_partition);
/* Returns the limit for an outage, however it ended: that time, up to DERIVED_LIMIT_MAX_NS. */
uint64_t ordinary_failover_max_ns(const struct harm_view *view, bool of_partition);
/* Returns how long an ordinary failover may take, computed from the scenario alone. If the scenario
 * has topics, the time is that of a partition's failover. */
uint64_t scenario_ordinary_failover_max_ns(const struct scenario *scenario);
/* Returns the word for the Raft leader: "controller" if it elects partition leaders, else
 * "leader". */
const char *leader_or_controller_noun(const struct harm_view *view);
/* Returns true if the run's wait for a healthy cluster never ended, because a node that the waiting
 * items had taken down did not recover. */
bool roll_blocked_itself(const struct cluster_state *cluster);
/* Returns a clause such as "the roll stopped after n1, because n1 was down". An item must be
 * waiting. */
const char *stopped_roll_text(const struct cluster_state *cluster);
/* Returns true if the scenario's action at `index` counts for the harm fault-not-fired. */
bool action_tested_nothing(const struct harm_view *view, uint32_t index);
/* Returns the total time without a working leader, apart from a cold start that ended. */
uint64_t harm_leaderless_ns(const struct harm_view *view);
/* Returns true if the leader's outages other than that of `sign` add up to more than an ordinary
 * failover, or if `sign` is a series. The harm's text and its picture then cover all outages. */
bool harm_spans_several_outages(const struct harm_view *view, const struct harm_sign *sign);
/* Returns a clause such as "there was no working leader for 420 ms of 4 s", or "" if
 * there was always a working leader. */
const char *harm_leaderless_text(const struct harm_view *view);

#endif
