/* SQL on an open store. A call that fails returns false or NULL, and store_error keeps the first
 * failure. */
#ifndef SIM_ANALYSIS_STORE_SQL_H
#define SIM_ANALYSIS_STORE_SQL_H

#include <sqlite3.h>
#include <stdbool.h>

struct store;

const char *store_error(const struct store *store);
/* For those who ask with SQL of their own. */
sqlite3 *store_handle(const struct store *store);
/* Runs SQL without results, made as printf does. */
bool store_do(struct store *store, const char *format, ...) __attribute__((format(printf, 2, 3)));
/* Prepares a question. */
sqlite3_stmt *store_prepare(struct store *store, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
/* True while there is a row. */
bool store_step(struct store *store, sqlite3_stmt *statement);
/* A column of that row; null is "". A loan until the next step. */
const char *store_text(sqlite3_stmt *row, int column);
/* What was added is safe from now on. */
bool store_save(struct store *store);

#endif
