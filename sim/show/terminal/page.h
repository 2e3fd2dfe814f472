/* The page that a person reads after a run, and the parts of which it is made. */
#ifndef SIM_SHOW_TERMINAL_PAGE_H
#define SIM_SHOW_TERMINAL_PAGE_H

#include "sim/show/grid.h"
#include "sim/show/head.h"
#include "sim/show/light.h"
#include "sim/show/objectives.h"
#include "sim/show/output.h"
#include "sim/show/results.h"
#include "sim/show/settings_words.h"

enum { PAGE_EPISODES_MAX = 8, PAGE_NAME_WIDTH_MAX = 9 };

struct page {
    const struct report *report;
    const struct scenario *scenario;
    struct doc *doc;
    const struct episode *episodes;
    uint32_t episode_count;
    const struct campaign *campaigns;
    uint32_t campaign_count;
    uint32_t shown[PAGE_EPISODES_MAX]; /* positions of the episodes that the page shows */
    uint32_t shown_count;
    uint32_t zoom; /* position of the episode that is drawn */
    size_t name_width;
};

/* Prints a paragraph beside a time. */
void page_event(const struct page *page, uint64_t at_ns, const char *words);
/* Prints a command to copy, beside a label. */
void page_command(const struct page *page, const char *label, const char *command);
/* Returns the command that gives this run to "explain", "plot" or "shrink". */
const char *page_seed_command(const struct page *page, const char *command);
/* The node's name, cut to the page's width for names; "" for node 0. */
struct short_text page_node(const struct page *page, uint32_t node);
/* Names of a set, apart by spaces; or how many when they are wider than `width`. */
const char *page_set(const struct page *page, const struct raft_set *set, size_t width);
bool page_shows(const struct page *page, uint32_t episode);
/* How long the episode lasted, an unended one longest of all. */
uint64_t episode_length(const struct episode *episode);

/* What an item of the plan did: "crash n1", "loss n1 > all (30 %)". */
const char *deed_text(const struct page *page, const struct deed *deed);
/* When a lasting fault ended: "until 8 s", "to the end". */
const char *deed_end_text(const struct page *page, const struct deed *deed);
/* A time, rounded down to whole milliseconds: "5 s", "5.25 s". */
struct short_text short_whole_ms(uint64_t at_ns);
/* The "by" of a block-dial: "firewall", "certificate", .. */
const char *dial_obstacle(const struct deed *deed);
/* Does it act until it ends, and not at one instant? */
bool deed_is_lasting(const struct deed *deed);
/* Deeds of one kind, instant and end are one fault: a campaign of two nodes, a crash of three.
 * Returns how many there are from position `first` on; `joined` is about all their nodes. */
size_t deeds_join(const struct cluster_state *cluster, size_t first, struct deed *joined);

/* Returns the head of one run, without a command. */
struct head run_head(const struct report *report);

/* Adds a row of four cells: passed or failed, what, wanted, got. Returns the last. */
struct grid_cell *finding_cells(const struct expectation_result *finding, struct grid *grid);

/* Adds the member "page" (sim/show/document.h), without the elections and the pictures. */
void page_add_json(const struct report *report, cJSON *object);

/* Prints all results, or nothing if there are no runs. If the scenario gives a real cluster's rate
 * of leader changes (its key "measured"), also compares the simulated rate with that. */
void results_print(const struct results *results, struct doc *doc);
/* Leaves out the cold start, unless it can explain a harm as the longest time without a leader. */
void print_results_briefly(struct results results, bool has_harm, struct doc *doc);
/* The head and the results. */
void page_verdict(const struct page *page);
void page_settings(const struct page *page);
void page_violation(const struct page *page);
/* The same of a run that broke a rule, without the command that replays it. */
void page_broken_rules(const struct page *page);
/* The call to the user's elector and the answer that broke the first rule; false: there is none. */
bool page_blamed_answer(const struct page *page);
/* The last lines that the user's code logged before a failure. */
void page_user_log(const struct page *page);
void page_elections(const struct page *page);
/* Returns the number of campaigns that the table covers. */
uint32_t page_terms(const struct page *page);
void page_actions(const struct page *page);
void page_members(const struct page *page);
void page_snapshots(const struct page *page);
void page_panics(const struct page *page);
/* False: it has no table. A brief page has one only if leaders were lost at different times. */
bool page_partitions(const struct page *page);
/* page_draw_partition_timeline draws the leader and ISR of the worst-hit partitions around their
 * worst outage. It returns false if there was no outage. */
bool page_draw_partition_timeline(const struct page *page);
void page_picture(const struct page *page);
void page_expected(const struct page *page);
void page_foot(const struct page *page);
struct server;
struct lateness;
/* Returns the name and version of the server that a live run used, such as "etcd 3.6.18". */
const char *describe_server(const struct server *server);
/* "scheduling delays reached 3 ms (p99 0.2 ms)" */
const char *describe_scheduling_delays(const struct lateness *lateness);
/* Returns a space and a sentence that lists the harms in the bit set `harms` as ones that a live
 * run cannot fully check for. Returns nothing for an empty set. */
const char *describe_unchecked_harms(uint32_t harms);
/* Returns a space and a sentence that names each change; nothing if there is none. */
const char *describe_live_overrides(const struct settings *changes);
/* Returns a sentence on the server's own defaults that raftsim overrides, if it lists them. */
const char *describe_overridden_defaults(const struct server *server,
                                         const struct scenario *scenario);
/* These print parts of a live run's report, and nothing for a simulated run. The first prints which
 * servers were used, how long they took to start, what such a run cannot observe, and which
 * settings were changed for it. */
void page_print_live_run_details(const struct page *page);
void page_warn_of_scheduling_delays(const struct page *page);
void page_print_process_problems(const struct page *page);
void page_print_live_footer(const struct page *page);

#endif
