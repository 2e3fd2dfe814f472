/* Manages a report's default results store, FOLDER/runs.db. The store is written in place, so that
 * an interrupted report can resume. It is replaced when the scenario changes, but only if a report
 * was the last to write it. */
#ifndef SIM_ANALYSIS_REPORT_CACHE_H
#define SIM_ANALYSIS_REPORT_CACHE_H

#include "sim/analysis/store/store.h"
#include "sim/show/folder/writer.h"

#define RUN_CACHE_NAME "runs.db"

struct run_cache {
    struct out_folder *folder; /* must have passed out_folder_check */
    bool is_own;               /* only reports have written to the open store */
};

/* Opens or creates FOLDER/runs.db. If `sweep` created that store for the same scenario, the
 * report adds its runs to it. */
enum store_end run_cache_open(struct run_cache *cache, struct store **store,
                              const struct columns *columns, const struct settings *settings,
                              struct error *error);
/* Records the finished file in the folder's manifest. Call it after store_close. */
void run_cache_close(struct run_cache *cache);

#endif
