/* Builds the table of reruns: the scenario as written, without each fault, and with each change
 * that clearly helps. docs/explain.md describes the rules. */
#ifndef SIM_EXPLAIN_ADVICE_ADVICE_H
#define SIM_EXPLAIN_ADVICE_ADVICE_H

#include "sim/explain/advice/fix.h"
#include "sim/explain/remedy/recovery_steps.h"
#include "sim/explain/words.h"

#define HARMS_OF_DATA (HARM_BIT(safety) | HARM_BIT(data_lost))

/* What a reader must know before making a change. A note never removes a row. */
enum note_kind {
    NOTE_RISK,    /* to data, or of needless elections */
    NOTE_HIDES,   /* the change only hides failures */
    NOTE_ADDS,    /* a new harm */
    NOTE_WORSE,   /* a figure gets clearly worse */
    NOTE_MISSES,  /* another objective or check */
    NOTE_REMAINS, /* the problem, or another harm */
    NOTE_ROUTINE, /* a finding in a rolling restart, a crash or the loss of a zone */
    NOTE_LATE,    /* a finding in a late reaction */
    NOTE_FAULTS,  /* the faults do not hit as they did without the change */
    NOTE_SEED,    /* the gain is clear only on this seed */
    NOTE_COST,    /* the catalogue's sentence, which does not affect the order of rows */
    NOTE_KIND_COUNT
};

struct note {
    enum note_kind kind;
    const char *text;
    const char *detail; /* a further sentence for -v and JSON, or NULL */
    bool is_minor;      /* the whole note is only for them */
};

enum row_kind { ROW_AS_WRITTEN, ROW_WITHOUT, ROW_CHANGE };

/* A row of the table. It belongs to the string scope. */
struct row {
    enum row_kind kind;
    /* fix.variant has the row's changes and scores, and fix.condition names what it removes. The
     * other fields are only for ROW_CHANGE. */
    struct fix fix;
    const char *text;
    const char *remedy;       /* for ROW_WITHOUT; may be NULL */
    const struct item *entry; /* the fault that is left out, or NULL */
    struct row *parts[2];     /* of a pair; the second is NULL if it needs the first */
    struct note *notes;
    size_t note_count;
    uint64_t rank[6]; /* the keys by which changes are ordered */
    bool is_cause, is_enough_alone, is_harmless_alone;
    bool is_remedy_obvious; /* it is then only for -v and JSON */
    bool is_shown;          /* without -v */
};

struct rows {
    struct row **items;
    size_t count;
};

/* The everyday operations that a change of settings must also get through. */
enum routine { ROUTINE_ROLLING_RESTART, ROUTINE_CRASH, ROUTINE_COUNT };

struct advice {
    /* Ends a long run early, if its beginning has the problem too. All rows have these changes. */
    struct trial_variant staging;
    struct scenario scenario; /* the user's, with those changes */
    struct trials trials;
    struct trial_variant *before; /* the first row's runs; NULL if nothing was rerun */
    struct rows rows;             /* in the order of the table */
    struct strs unhelpful;        /* the changes that were tried without a clear gain */
    /* the name of the user's faulty code, such as "the elector", or NULL; if set, no changes are
     * tried */
    const char *buggy;
    struct trial_variant routines[ROUTINE_COUNT]; /* the latest runs of each without a change */
    uint32_t untried;    /* the faults and changes that the budget left untested */
    bool needs_no_fault; /* the problem also occurs without the faults */
};

/* Runs the search and fills in `advice`. The caller releases it with advice_close. */
void advice_find(const struct explain *explain, struct advice *advice);
void advice_close(struct advice *advice);

/* Adds the line of causes and the table to the explanation's document (reruns.c). */
void print_reruns(const struct explain *explain, const struct advice *advice);
/* Adds the same to the explanation's JSON. */
void add_reruns_json(const struct explain *explain, const struct advice *advice, cJSON *tree);

/* Lists the steps that an operator can take to recover from a lasting quorum loss, or from
 * partitions that have no replica left to lead them (trouble.c). */
struct recovery_steps list_recovery_steps(const struct explain *explain);

/* ---- internal to this folder ---- */

/* Returns how many reruns the budget allows with `--runs seeds`, however long the run is. */
uint64_t least_reruns(uint64_t seeds);
/* Returns true if the fix concerns the brokers, rather than the nodes that run Raft. */
bool concerns_brokers(const struct scenario *scenario, const struct fix *fix);

/* The pointer is valid until the row's next note (notes.c). */
struct note *add_note(struct row *row, enum note_kind kind, const char *text);
bool has_note(const struct row *row, enum note_kind kind);
/* Returns true if the row removes the problem on this seed, and on three quarters of the others. */
bool removes_problem(const struct advice *advice, const struct row *row);
/* Adds the notes that the row's own runs show. `run` is the first row's run on this seed. */
void note_results(const struct advice *advice, const struct run *run, struct row *row);
/* Notes what gets worse without a fault or condition, and a limit that is still missed. */
void note_removal(const struct advice *advice, struct row *row);
/* Notes on the first row that other seeds harm data, although this one does not. */
void note_other_seeds(const struct advice *advice, struct row *row);
/* Adds the notes that need further runs. */
void note_further_checks(struct advice *advice, const struct run *run, struct row *row);
/* A change of nodes, zones or replicas can move a role away from a fault. So this aims each fault
 * that is a cause at every equivalent node. If one is clearly worse, the row becomes that run, and
 * the result is true. `run` is the first row's run on this seed (luck.c). */
bool aim_faults_at_worst_node(struct advice *advice, const struct run *run, struct row *row);
/* Runs a change of settings through each routine, and notes its costs there (routine.c). */
void note_routine_costs(struct advice *advice, struct row *row, const struct scenario *changed);

#endif
