/* Finds which faults were necessary for a run's harm, and which changes would have helped, by
 * running variants of the scenario. docs/explain.md describes the rules. */
#ifndef SIM_EXPLAIN_ADVICE_ADVICE_H
#define SIM_EXPLAIN_ADVICE_ADVICE_H

#include "sim/explain/advice/fix.h"
#include "sim/explain/remedy/recovery_steps.h"
#include "sim/explain/words.h"

enum { TRIALS_MAX = 101 };

/* Which run the advice is about: the run that the user asked to explain (the original run), or a
 * variant of that run. */
enum advised_run {
    ADVISED_ORIGINAL, /* the original run */
    /* only the beginning of a long original run, if that is enough to reproduce the problem */
    ADVISED_BEGINNING,
    /* the original run plus a client that waits for its writes, which reveals a worse problem */
    ADVISED_CLIENT_ADDED,
    /* a long run without injected faults, in which slow disks, CPUs or links cause leader losses */
    ADVISED_FAULT_FREE
};

/* The headings under which fixes are printed. */
enum fix_group { GROUP_END_NOW, GROUP_SURVIVE, GROUP_REMOVE_CAUSE, FIX_GROUP_COUNT };
enum fix_group fix_group_of(const struct fix *fix);

/* A necessary cause, and the reruns without it. */
struct cause_removal {
    const char *name;
    const char *entry; /* a fault's place, such as "timeline[2]"; NULL for a condition */
    struct trial_variant variant;
};

struct advice {
    enum advised_run subject;
    /* the changes that turn the user's scenario into the one that the advice is about */
    struct trial_variant staging;
    struct scenario scenario; /* the scenario with those changes */
    struct trials trials;
    struct trial_variant before; /* the baseline: the reruns without any fix */
    /* the name of the user's faulty code, such as "the elector", or NULL; if set, no fixes are
     * tried */
    const char *buggy;
    /* The causes: each fault or permanent condition (such as slow disks) without which the harm
     * disappears. */
    struct strs necessary;
    struct cause_removal *removals; /* one for each of them, except "the faults" */
    size_t removal_count;
    bool is_ordinary_failover; /* the impact was no worse than an ordinary failover */
    /* some fault could not be tested, because the reruns hit their limit on simulated events */
    bool partly_known;
    /* Set only if no single fault is necessary. `needs_faults`: the harm disappears when all faults
     * are removed. `needs_no_fault`: the harm occurs even then. Both are false if that is
     * unknown. */
    bool needs_faults, needs_no_fault;
    /* Set only if the necessary faults alone do not reproduce the problem. `sufficient`: each
     * other fault that does, when it is added to them. `needs_several`: no single one does. */
    struct strs sufficient;
    bool needs_several;
    /* Set only if the necessary faults do reproduce the problem. `aggravating`: each other fault
     * without which the outage or the wait is much shorter. For a missed limit, `also_enough` takes
     * its place: each other fault that misses the limit on its own. */
    struct strs aggravating, also_enough;
    /* The paths of the entries that matter only because they kept another entry from helping */
    struct strs incidental;
    /* The removal of each named fault that no advised fix removes. These are measured, but not
     * advised: nobody chooses to have a crash. */
    struct fixes preventions;
    struct fixes undoings; /* a candidate fix for each operator's step among the causes */
    struct trial_variant routines[ROUTINE_COUNT]; /* the latest runs of each without a fix */
    struct fixes fixes;                           /* all fixes that were run, best first */
    /* the number of fixes left untested, because the reruns hit their limit on simulated events */
    uint32_t untried;
    uint64_t objective_seeds;    /* on how many seeds the fixes were checked against objectives */
    const char *why_not_shorter; /* why shorter timeouts are not advised, or NULL */
};

/* Runs the search and fills in `advice`. The caller releases it with advice_close. */
void advice_find(const struct explain *explain, struct advice *advice);
void advice_close(struct advice *advice);

/* Lists the steps that an operator can take to recover from a lasting quorum loss, or from
 * partitions that have no replica left to lead them (trouble.c). */
struct recovery_steps list_recovery_steps(const struct explain *explain);
const char *recovery_title(const struct explain *explain);

/* ---- in words (words.c) ---- */

/* Returns sentences that name the causes of the run's problem: the faults and conditions without
 * which the problem disappears. Returns "" if there is no problem to explain. */
const char *necessary_causes_text(const struct advice *advice);
/* Returns the same for the text, where only -v names the cause of an ordinary failover. */
const char *cause_paragraph(const struct explain *explain, const struct advice *advice);
/* The fixes that the advice section shows, in its order. Each gets a row in the table of reruns. */
struct listed_fixes {
    struct fixes numbered, trade_offs;
    const struct fix *shorter_wait; /* a setting that only shortens the clients' wait, or NULL */
};
/* Returns the advice section, and fills in `listed`, which must be zeroed. */
struct lines advice_lines(const struct explain *explain, const struct advice *advice,
                          struct listed_fixes *listed);
/* Adds the table of reruns to the explanation's document, unless nothing was rerun (reruns.c). */
void print_reruns(const struct explain *explain, const struct advice *advice,
                  const struct listed_fixes *listed);

/* ---- internal to this folder ---- */

/* Returns how many reruns the budget allows with `--runs seeds`, however long the run is. */
uint64_t least_reruns(uint64_t seeds);
/* Rates a fix by comparing runs of the same seeds with and without it (judge.c). */
struct fix_result judge_fix(const struct trials *trials, const struct trial_variant *before,
                            const struct fix *fix);
/* Returns the score without the fix. If `after` measures the longest wait instead of the harm, so
 * does the result. */
struct score comparable_baseline(const struct goal *goal, const struct score *before,
                                 const struct score *after);
/* Says whether luck could explain the gain of a fix, by a paired sign test at 2.5 %. */
enum gain_evidence { EVIDENCE_TOO_FEW_RUNS, EVIDENCE_CHANCE, EVIDENCE_CONFIRMED };
enum gain_evidence evidence_of(const struct fix_result *judgement);
/* Returns true if the fix concerns the brokers, rather than the nodes that run Raft. */
bool concerns_brokers(const struct scenario *scenario, const struct fix *fix);
/* Runs a change of settings through each routine, and fills in fix->routines. Returns true if the
 * change adds a harm there (routine.c). */
bool harms_routines(struct advice *advice, struct fix *fix);
/* Compares up to three runs of a routine without and with a fix. */
struct routine_cost compare_routine_runs(const struct score *before, const struct score *after,
                                         uint32_t count);
/* Returns the harms that a fix is not blamed for, if the run without it had `harms`. */
uint32_t harms_not_new_after(uint32_t harms);
/* Returns true if clearly more of the runs have a harm with a fix than without it. */
bool is_more_frequent(enum harm_id id, uint64_t without, uint64_t with, uint64_t runs);
/* Sorts `numbers` in place and returns their lower median, or 0 if there are none. */
uint64_t lower_median(uint64_t *numbers, uint32_t count);
/* For stable_sort: the order in which fixes are tried and listed. */
int compare_fixes_by_rank(const void *one, const void *other);
void add_necessary_cause(struct advice *advice, struct cause_removal removal);
/* Finds the faults without which the harm disappears, and adds them to advice->necessary. Then
 * finds advice->sufficient. `run` is the unchanged run on the original seed, and `budget` is in
 * simulated events (necessary.c). */
void find_necessary_faults(const struct explain *explain, struct advice *advice,
                           const struct run *run, uint64_t budget);

#endif
