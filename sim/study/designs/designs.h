/* Holds a comparison of designs: what each fault does to each of up to six clusters, what a write
 * costs in each site, and the trade-off. Its strings belong to the scope of str.h. */
#ifndef SIM_STUDY_DESIGNS_DESIGNS_H
#define SIM_STUDY_DESIGNS_DESIGNS_H

#include "sim/study/standard/standard.h"

enum { DESIGNS_MAX = 6, DESIGN_SEEDS = 25, DESIGN_SEEDS_MAX = 10000 };

/* The median time of a write from one site, which depends on the site of the leader. */
struct write_latency {
    bool measured; /* false if the design has no node in the client's site */
    double best_ms, worst_ms;
    /* Indexed like the sites of the comparison. 0 if no node of that site can lead. */
    double by_leader_ms[ZONES_MAX];
};

struct design {
    const char *name; /* the title of its column, unescaped: "2+2+1", or the file's name */
    const struct cluster_spec *cluster;
    const struct settings *changes; /* overrides such as --set and --objective; never NULL */
    uint64_t machines; /* the caller sets it if the cluster is one Raft group on more servers */
    struct write_latency latencies[ZONES_MAX]; /* indexed like the sites of the comparison */
    /* With --objective: the titles of the faults under which it misses one, or cannot tell. */
    struct strs missed, undecided;
    struct standard standard; /* private: the scenarios that its cells point to */
};

/* States are ordered from the best to the worst. A cell has the worst state of its runs. */
enum cell_state {
    CELL_ABSENT,     /* the fault does not apply, as when the design has no node in that site */
    CELL_SERVES,     /* writes resume before the repair */
    CELL_UNKNOWN,    /* the runs were interrupted, or raftsim could not judge them */
    CELL_SITES_DOWN, /* the clients of some sites cannot write until the repair */
    CELL_DOWN,       /* no client can write until the repair */
    CELL_LOSES_DATA
};

/* What one run of a fault shows. */
struct fault_sample {
    enum cell_state state;
    uint32_t zones_down;   /* for CELL_SITES_DOWN, a bit for each of the design's zones */
    bool lacks_controller; /* writes go on, but no broker can be replaced until the repair */
    bool only_consumers;   /* it is down only for consumer groups, which cannot commit */
    bool is_unsafe;        /* it violated safety, which counts as lost data */
    bool has_stuck_client; /* it waited for the repair, although all partitions worked */
    bool is_wrong_model, done;
    double wait_ms, failed_share;
};

/* What one fault does to one design. An absent cell has only `state`, `words` and `note`. */
struct design_cell {
    enum cell_state state;
    const char *words; /* as the table prints it: "1.9 s", "DOWN", "eu DOWN", "DOWN in 2/25", "-" */
    const char *note;  /* a sentence on why it is absent, or on what its "*" means; else NULL */
    double wait_ms;    /* the median over the runs of the clients' longest wait */
    /* The highest client.failed_share of a run, if it is over 5 % although writes resume; else 0.
     */
    double failed_share;
    const struct objective_answer *objectives[OBJECTIVES_MAX]; /* by all->objectives; or NULL */
    uint64_t runs, bad_runs; /* `bad_runs` have `state`, if that is worse than CELL_SERVES */
    uint64_t sites_down;     /* the most sites that one run left without writes */
    uint64_t stuck_runs;     /* a client waited for the repair, although all partitions worked */
    /* The worst run. The cell of a folded row shares these with the worst of its faults. */
    const struct standard_row *tested; /* NULL if the fault was not run */
    uint64_t worst_seed;
    struct fault_sample worst;
    const char *worst_sites; /* the sites that it left without writes, such as "eu and ap" */
    const char *command;     /* the shell command that explains that run */
    const char *page;        /* the address of its picture; NULL unless it has been written */
};

struct design_row {
    const char *name;  /* "crash" or "zone:eu"; for a folded row, "leader" or "others" */
    const char *title; /* "site eu is lost", "the leader fails (5 ways)" */
    struct design_cell cells[DESIGNS_MAX];
    enum fault_kind kind;
    bool exceeds_redundancy; /* no cluster stays available, so only lost data matters */
    size_t fault_count;      /* how many faults it stands for */
    struct strs members;     /* their titles, if there are several */
    bool only_informs;       /* no objective covers it, and `test` does not run it */
};

/* A line with a text for each design, such as "machines" or "replicas, min ISR". */
struct design_fact {
    const char *name; /* for JSON and CSV */
    const char *title;
    const char *values[DESIGNS_MAX];
};

struct design_comparison {
    struct standard_request request;    /* without `settings`, which each design has */
    struct design designs[DESIGNS_MAX]; /* in the order in which they were given */
    size_t count;
    /* The sites of all designs, by name. There is one, named "", if no design has zones. */
    const char *sites[ZONES_MAX];
    size_t site_count;

    const char *heading; /* above the rows' titles: "voters in us+eu+ap" */
    struct design_fact *facts;
    size_t fact_count;
    struct design_row *rows; /* one for each fault, as -v shows them */
    size_t row_count;
    struct design_row *folded; /* as the table shows them by default */
    size_t folded_count;

    struct strs verdict;         /* whole sentences, the most important first */
    const struct design *best;   /* no worse than any other in any row, or NULL */
    const struct design *chosen; /* the smallest that meets the objectives, or NULL */
    struct strs notes;           /* whole sentences for below the table */
    struct strs objectives;      /* such as "client.wait_ms <= 3s" */
    bool has_objectives;
    bool complete; /* every run was made */
    bool crashed;  /* raftsim itself did, on some seed */

    struct design_trial *trials; /* private */
    size_t trial_count;
};

/* The caller sets `request`, `count`, and each design's name, cluster and changes. A design without
 * a name is given one. Facts that the caller adds stand for the differences in the timers.
 * Generates the scenarios. Even on failure, the caller must close `all`. */
bool designs_open(struct design_comparison *all, struct error *error);
struct design_fact *designs_add_fact(struct design_comparison *all, const char *name,
                                     const char *title);
/* Runs the scenarios, and fills in the rest. */
void designs_run(struct design_comparison *all);
void designs_close(struct design_comparison *all);
/* Returns the verdict that gives the exit status. Only objectives can make it other than a pass. */
enum verdict designs_gate(const struct design_comparison *all);

void designs_print(const void *all, struct doc *doc);
/* Prints the table with every fault. An absent cell is empty, because a spreadsheet would read "-"
 * as a formula. */
void designs_print_csv(const void *all, FILE *out);
/* The caller owns the result. */
struct cJSON *designs_to_json(const void *all);
struct study_table table_of_designs(const struct design_comparison *all);
void designs_declare_files(struct out_folder *folder);
void designs_write_page(const void *all, struct site *site);

#endif
