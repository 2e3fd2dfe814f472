/* What the parts of the store share; for sim/store*.c alone. */
#ifndef SIM_ANALYSIS_STORE_PARTS_H
#define SIM_ANALYSIS_STORE_PARTS_H

#include "sim/analysis/store/store.h"

/* Columns of a table before those of metrics. */
enum { STORE_RUN_FIXED = 8, STORE_EPISODE_FIXED = 8, STORE_PARTITION_FIXED = 8, STORE_ASKED = 3 };

struct store {
    sqlite3 *handle;
    const struct columns *columns;
    const char *path; /* NULL: it vanishes */
    sqlite3_stmt *run, *episode, *partition, *asked;
    struct unpacking unpacking;
    bool open;  /* a transaction is */
    bool older; /* its results are of another version: nothing is added to them */
    bool failed;
    struct error error; /* the first: those after it are its consequences */
};

/* Copies rows of the attached store `part`, column by column by their names. */
bool store_copy_table(struct store *store, const char *table, const char *where);
/* Runs of a version that did not count outages get theirs from their episodes. */
bool store_fill_outages(struct store *store);
/* Fills an empty store with the results of another version's. */
bool store_take_older(struct store *store, const char *path);

#endif
