/* What the parts of the store share; private to this folder. */
#ifndef SIM_STORED_RESULTS_PARTS_H
#define SIM_STORED_RESULTS_PARTS_H

#include <sqlite3.h>

#include "sim/base/text.h"
#include "sim/observe/pool/columns.h"

/* Columns of a table before those of metrics. */
enum { STORE_RUN_FIXED = 16, STORE_EPISODE_FIXED = 8, STORE_ASKED = 5 };

struct store {
    sqlite3 *handle;
    const struct columns *columns;
    const char *path;    /* NULL: it vanishes */
    const char *copy_of; /* the file whose rows a vanishing store has in today's form, or NULL */
    sqlite3_stmt *run, *episode, *partition, *asked;
    struct unpacking unpacking;
    struct unknown_values unknown; /* `metrics` is NULL if all is known */
    bool open;                     /* a transaction is */
    bool only_reads, omits_starts;
    bool has_added; /* a run was added since it was opened */
    bool failed;
    struct error error; /* the first: those after it are its consequences */
};

/* A row of this kind in the table `asked` marks a run that lacks first elections, and counts them.
 * Its expectation is -1. The mark is copied with the run, so a store may hold runs of both kinds.
 */
#define STARTS_OMITTED "starts omitted"

/* STORE_FORMAT rises whenever a column or its meaning changes; import.c has a migration from each
 * earlier number. */
enum { STORE_APPLICATION = 0x72667369, STORE_FORMAT = 4 };
/* The columns of the table `sweep` that say what ran, and in which raftsim. */
#define SWEEP_ORIGIN "plan, settings, digest, raftsim, trace_version, defaults"
/* The tables, with a comment for each column. */
void store_schema(struct text *sql, const struct columns *columns);

/* Outcomes of episodes, as the tables name them. */
enum { STORE_OUTCOMES = 3, STORE_PARTITION_OUTCOMES = 4 };
const char *store_outcome(uint32_t outcome);
const char *store_partition_outcome(uint32_t outcome);
/* The same for enum expectation_sample_kind. */
const char *store_asked_kind(uint32_t kind);
/* Returns the index below `count` whose name is `text`, or `unknown` if there is none. */
uint32_t store_find_name(const char *text, const char *(*name)(uint32_t), uint32_t count,
                         uint32_t unknown);

/* Opens a connection that waits so long for another process's lock; path NULL: a temporary file.
 * The caller closes the handle, also after false. */
enum { STORE_WAIT_S = 5 };
bool store_connect(sqlite3 **handle, const char *path, int flags);
/* Attaches another store's file as the schema "part". */
bool store_attach(struct store *store, const char *path);
/* Says why the connection's last call failed. Returns false. */
bool store_refuse(sqlite3 *handle, const char *path, struct error *error);
/* Marks the store as failed, and describes SQLite's last error in the store's own error, unless it
 * has failed before. Returns false. */
bool store_fail(struct store *store);
/* Returns true if the query gives a row. */
bool store_has_row(struct store *store, const char *query);
/* Returns true if the table of that schema, "main" or "part", exists and has the column. */
bool store_has_column(struct store *store, const char *schema, const char *table,
                      const char *column);
/* Returns the number of the file's format, or 0 with an error if this raftsim cannot read it. */
int store_read_format(sqlite3 *handle, const char *path, struct error *error);

/* ---- import.c ---- */

/* Copies the rows that the SQL clause `where` selects from the attached store `part`, matching
 * columns by name. Returns false on an error, or if the two tables share no column. */
bool store_copy_table(struct store *store, const char *table, const char *where);
/* Fills an empty, temporary store with all runs of a results file, in today's form. */
bool store_import(struct store *store, const char *path, int format);

/* ---- format_N.c ---- */

/* Each completes the rows that were copied from `part`, a file of that format or an earlier one. */
bool migrate_format_1(struct store *store);
bool migrate_format_2(struct store *store);
bool migrate_format_3(struct store *store);

/* ---- unknown.c ---- */

/* These name what struct unknown_values has besides metrics. */
#define UNKNOWN_HARMS "harms"
#define UNKNOWN_FIRED_FAULTS "fired faults"
#define UNKNOWN_STUCK_LEADERS "stuck leaders"
#define UNKNOWN_TODAYS_FIGURES "availability and clients as format 4 defines them"
/* Adds one of those names, or a metric's column, such as "run.data.lost", to the table `unknown`.
 */
bool store_mark_unknown(struct store *store, const char *name);
/* Marks each metric for which the attached store `part` has no column. */
bool store_mark_lacking_columns(struct store *store);
/* Fills store->unknown from that table. */
bool store_load_unknown(struct store *store);

/* ---- executable.c ---- */

/* Call these in the transaction that adds runs, before the runs: either this process's own, or
 * those of the attached store `part`. */
bool store_record_own_executable(struct store *store);
bool store_copy_executables(struct store *store);

/* ---- block.c: the episodes of partitions ---- */

/* The SQL schema for partition outages: each row of the table partition_block stores a block of
 * several outages, and the view partition_episode decodes the blocks. */
void block_schema(struct text *sql, const struct columns *columns);
uint32_t block_columns(const struct columns *columns);
/* Saves the run's partition outages. Returns how many startup
 * elections it left out. */
uint32_t store_partition_outages(struct store *store, const struct result *run);
/* Decodes one row of partition_block. Appends the serialised outages to `out`, and returns their
 * number. */
uint32_t block_read(const struct columns *columns, sqlite3_stmt *row, struct bytes *out);
/* Copies the partition outages from the attached results file `part`, which may have other columns.
 */
bool copy_partition_blocks(struct store *store);

#endif
