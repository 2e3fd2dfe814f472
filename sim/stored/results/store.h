/* The results of a sweep in an SQLite file: tables sweep, run, episode and asked, and the view
 * partition_episode (store_schema says what each holds). What was saved outlives any end of the
 * program.
 *
 * Every function but store_open returns false once something failed; store_error says what. */
#ifndef SIM_STORED_RESULTS_STORE_H
#define SIM_STORED_RESULTS_STORE_H

#include "sim/base/str.h"
#include "sim/observe/pool/columns.h"
#include "sim/stored/results/seeds.h"
#include "sim/stored/results/sql.h"

/* How an attempt ended: a file that is none of ours is the user's mistake (exit 2), a disk that
 * does not take it is not (exit 74). */
enum store_end { STORE_OPEN, STORE_REFUSED, STORE_FAILED };

/* Opens or makes the store of a plan; path NULL: one that nobody else sees and that vanishes. It
 * is this process's alone until it is closed. `columns` must outlive it. */
enum store_end store_open(struct store **store, const char *path, const struct columns *columns,
                          const struct settings *settings, struct error *error);
/* The same for a file that exists and is only read: other processes may read it too. The file may
 * have any format up to today's, and its digest does not matter. */
enum store_end store_open_to_read(struct store **store, const char *path,
                                  const struct columns *columns, struct error *error);
/* Refuses a file with runs of another version of raftsim. Call it before a sweep reuses or extends
 * the file: two versions may run or measure the same seed differently. */
bool store_check_own_version(struct store *store, struct error *error);
/* As in struct unknown_values. Such runs must not be pooled with others. */
bool store_has_old_figures(const struct store *store);
/* Did an executable with the same bytes as this one make all of its runs? */
bool store_is_of_this_executable(struct store *store);
/* Saves what is left; the file is then complete in itself. */
bool store_close(struct store *store, struct error *error);

/* Records the seeds that were asked for, at least one, in place of the earlier ones. */
bool store_ask(struct store *store, const struct seed_set *seeds);
/* Calls `each` with every seed of first..last that has a result, ascending. */
bool store_each_seed(struct store *store, uint64_t first, uint64_t last,
                     void (*each)(void *context, uint64_t seed), void *context);
/* Calls `each` with the runs that `where` (SQL about `seed`) selects, in the order of seeds. Only
 * their `events` are not stored. Each call is a scope of str.h. */
bool store_each_run(struct store *store, const char *where,
                    void (*each)(void *context, const struct result *run), void *context);
/* What a seed must give when it is run again. */
struct stored_run {
    uint64_t hash;
    uint32_t verdict; /* enum verdict, or VERDICT_DIED */
    bool code_failed; /* the user's library or elector crashed or hung */
};
/* Both return false if the seed has no run. */
bool store_find_run(struct store *store, uint64_t seed, struct stored_run *run);
bool store_file_find_run(const char *path, uint64_t seed, struct stored_run *run);
/* Runs that are added from now on lack the successful first elections of partitions, unless
 * columns_need_starts. In a large cluster these are nearly all episodes. */
void store_omit_starts(struct store *store);
/* Adds one run, as columns_pack packed it. */
bool store_add(struct store *store, const struct bytes *packed);

/* "pass" .. "nondeterministic", or "died". */
const char *store_verdict(uint32_t verdict);

/* ---- merge.c ---- */

/* Takes over what another store holds. Seeds that both have must agree in hash and verdict: else
 * false, with `two_runs` set. */
bool store_absorb(struct store *store, const char *path, bool *two_runs, struct error *error);

/* Whether the path is a readable SQLite file. */
bool store_file_exists(const char *path);

#endif
