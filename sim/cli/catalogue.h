/* Everything that a scenario may name, as trees: what `raftsim list` prints and READMEs copy. */
#ifndef SIM_CLI_CATALOGUE_H
#define SIM_CLI_CATALOGUE_H

#include <cjson/cJSON.h>
#include <stddef.h>

/* One table: each of its rows is an object with "name" and "help" first. */
struct catalogue {
    const char *name;
    const char *help;
    size_t (*count)(void);
    size_t size; /* replaces `count` if the number of rows is a constant */
    /* The whole row; the caller owns it. */
    cJSON *(*row)(size_t index);
    /* A table of files has these instead. Reading hundreds of files takes long, so `rows` has their
     * names only, and `describe` adds what one file says. */
    cJSON *(*rows)(void);
    void (*describe)(cJSON *row);
};

size_t catalogue_count(void);
const struct catalogue *catalogue_at(size_t index);
/* All rows, not yet described; the caller owns them. */
cJSON *catalogue_rows(const struct catalogue *catalogue);

#endif
