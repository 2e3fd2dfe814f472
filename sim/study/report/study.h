/* What a report is about: the runs of one results file, and of others that they are compared with.
 */
#ifndef SIM_STUDY_REPORT_STUDY_H
#define SIM_STUDY_REPORT_STUDY_H

#include "sim/observe/timeline/strip.h"
#include "sim/show/gnuplot/diagram.h"
#include "sim/show/grid.h"
#include "sim/show/output_name.h"
#include "sim/show/plot/request_columns.h"
#include "sim/stored/results/plan.h"
#include "sim/study/report/cache.h"
#include "sim/study/site/site.h"
#include "sim/study/sweep/page.h"

/* A results file, its scenario and its runs. It must not be moved while it is open. */
struct source {
    const char *path; /* as it was given */
    const char *name; /* in keys and tables */
    struct store_plan plan;
    struct scenario scenario;
    struct columns columns;
    struct store *store;
    struct seed_range range;
    struct sweep sweep;
};

/* Opens what `raftsim sweep --store` made. STORE_OPEN or not, the caller closes it. */
enum store_end source_open(struct source *source, const char *path, struct error *error);
/* Prepares a source whose scenario was read, and opens or creates its store. With a `cache`, that
 * is the cache's store, else the one at `path`. */
enum store_end source_make(struct source *source, const char *path, struct run_cache *cache,
                           const struct settings *settings, struct error *error);

/* Times without a leader that are told of together: "failover[crash]", "partition[crash]". */
struct group {
    const char *name;
    const char *what, *words; /* "Without a leader", "after a crash" */
    bool partitions;          /* of partitions, not of the cluster */
    bool loss;                /* else a leader that served was replaced */
    uint64_t count;           /* of episodes, those that have not ended too */
    uint64_t slowness_us;     /* as in struct result_cause */
    const struct summary *total;
};
enum { GROUPS_MAX = (int)CAUSE_COUNT + PARTITION_CAUSE_COUNT };

/* One dot per run. Its height is the measure by which the runs are ranked. */
struct scatter {
    struct dot {
        uint64_t seed;
        double ms;
        bool failed;
    } * dots;
    size_t count, room;
    uint64_t hidden; /* runs of a large sweep that are left out, because a dot covers them */
    struct axis x, y;
    const char *sentence; /* replaces the plot on the page if that shows one value; or NULL */
};

enum { OTHERS_MAX = 5, KEPT_MAX = HARM_COUNT + 10 };

struct study {
    const char *title;                     /* from --title, or NULL */
    struct source sources[1 + OTHERS_MAX]; /* the report's own, and then each of --with */
    uint32_t source_count;
    struct source *own;  /* the first source */
    struct sweep *sweep; /* its runs */
    struct sweep_report report;
    struct replays replays;          /* what report.replays points to, if anything */
    struct group groups[GROUPS_MAX]; /* of partitions, then of the cluster; the slowest first */
    uint32_t group_count;
    struct subject subject; /* what the page opens with */
    /* No outage ended in an election, so the only group is the cold start, but the page is about
     * what happened later. */
    bool omits_cold_start;
    const char *compared;       /* the metric that the sources are compared by, or NULL */
    const char *compared_words; /* "after a crash" */
    uint64_t worst_seed; /* the least seed of the most serious failure, else the longest outage */
    struct run *worst;   /* its run; NULL if that is not the stored one */
    const char *worst_name;          /* why it is the worst: "longest outage" */
    struct strip *strip;             /* of that run */
    struct request_columns requests; /* likewise */
    uint64_t kept[KEPT_MAX];         /* the seeds that get a picture */
    uint32_t kept_count;
    struct scatter scatter;
};

/* Once all sources are open, reads those that are not summed up yet, and chooses what they are
 * compared by. Refuses sources without runs, or without anything to compare. */
enum store_end study_read(struct study *study, struct error *error);
/* Chooses the subject, runs the worst seed again, and chooses the runs that get a picture: one with
 * each harm, one of each kind of failure, and those with the longest outages. */
void study_choose_runs(struct study *study);
/* Returns false if a source could not be saved. */
bool study_close(struct study *study, struct error *error);

/* Returns the slowest group of lost leaders, of Raft or of partitions, or NULL. */
const struct group *study_group(const struct study *study, bool partitions);
/* Returns the slower of these two groups. */
const struct group *study_main_group(const struct study *study);
/* Returns false if the clients' figures and harms of `other` must not stand beside the study's. */
bool study_shares_definitions(const struct study *study, const struct sweep *other);
bool study_keeps(const struct study *study, uint64_t seed);

/* ---- page.c and csv.c ---- */

void report_declare_files(struct out_folder *folder, const struct scenario *scenario);
/* For these three, `study` points to a struct study. The page has its charts, and links to runs. */
void report_write_page(const void *study, struct site *site);
/* Prints the verdict and the main results. */
void report_print(const void *study, struct doc *doc);
/* Writes a row for each metric of each sweep. */
void report_write_csv(const void *study, FILE *out);

/* ---- scatter.c ---- */

/* Fills study->scatter from the results file. Returns the seed of the highest dot. */
uint64_t scatter_load(struct study *study, bool by_wait);
/* For a large sweep, keeps only the first passed and the first failed dot in each cell of a grid,
 * and the runs that get a picture. */
void scatter_thin(struct study *study);

/* ---- plan.c ---- */

/* Returns a table of the plan's settings, as --set takes them: path and value. */
struct grid plan_settings(const struct scenario *scenario);
/* Returns how the second plan differs from the first: "cluster.raft.pre_vote=false, ..". */
const char *plan_difference(const struct scenario *first, const struct scenario *second);

#endif
