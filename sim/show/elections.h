/* Prints the ELECTIONS and TERMS tables, both for a simulated run and for a real cluster's logs. */
#ifndef SIM_SHOW_ELECTIONS_H
#define SIM_SHOW_ELECTIONS_H

#include "sim/observe/measure/measure.h"
#include "sim/show/grid.h"

/* The source of a table's data. Logs show no commits. */
enum origin { ORIGIN_RUN, ORIGIN_LOGS };

struct outage_row {
    size_t number;
    struct short_text at, leader;                 /* `leader` is "" if nobody was elected */
    struct short_text phases[PHASE_COUNT], total; /* in ms; "": not known */
    const char *cause;
    bool resumed; /* the same leader again, without an election */
};

/* The columns where a grid_note may begin. A narrow terminal has only the first of them. */
enum { OUTAGES_AT = 1, OUTAGES_DETECT = 3, OUTAGES_VOTE = 5 };

/* Prints the heading, and returns the empty table. Print it with doc_grid. */
struct grid outage_table_begin(struct doc *doc, enum origin origin);
void outage_table_add_row(struct grid *grid, const struct doc *doc, const struct outage_row *row);

struct campaign_row {
    uint64_t term, node;
    /* Only failed campaigns with the same `group` are merged into one row. The group is the
     * outage's number in a simulated run, and the campaign's trigger in real logs. */
    uint32_t group;
    struct short_text at, name;
    char votes[64]; /* at most CAMPAIGN_VOTES_WIDTH characters */
    const char *why;
    bool prevote, won;
    enum failure failure;
    const char *unsure; /* printed instead of an unknown `failure`; or NULL */
};
enum { CAMPAIGN_VOTES_WIDTH = 12 };

/* The state of a TERMS table. A node's repeated failed campaigns are merged into one row. Callers
 * set the first two fields. */
struct campaign_table {
    struct doc *doc;
    size_t rows_max;
    size_t rows, added, repeats;
    struct campaign_row printed, repeated; /* the last row printed, and its latest repeat */
    bool prevotes;
    struct grid grid;
};

/* Pass as `voters` if the number of voters changed during the run. Pass 0 if it is unknown. */
enum { VOTERS_CHANGED = -1 };
void campaign_table_begin(struct campaign_table *table, int voters);
/* Adds a campaign, or merges it with the previous row if the same node failed again in the same
 * way. Returns false if the table is full. */
bool campaign_table_add(struct campaign_table *table, const struct campaign_row *row);
/* Prints the date of the rows that follow. */
void campaign_table_add_day(struct campaign_table *table, const char *day);
/* Ends the table. `count` is the number of all campaigns, including those that were not added. */
void campaign_table_end(struct campaign_table *table, size_t count);
/* Returns why a node started an election, shortened to fit the table's column. */
const char *campaign_why(enum trigger trigger);

#endif
