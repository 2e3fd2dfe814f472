/* Why a run went as it did, in words: who noticed what, who refused whom and why, what contradicts
 * what, and which setting would have changed it. An observer; it changes nothing. */
#ifndef SIM_EXPLAIN_EXPLAIN_H
#define SIM_EXPLAIN_EXPLAIN_H

#include <cjson/cJSON.h>

#include "sim/observe/judge/evidence.h"
#include "sim/show/output.h"

struct watch;

/* What happened, kept for explanations; the next run forgets it. */
struct watch *watch_new(void);
void watch_free(struct watch *watch);

struct explain_options {
    bool at_given;
    uint64_t at_ns; /* explain this instant, and nothing else */
    uint64_t seeds; /* on how many other seeds advice is checked, at most */
    uint64_t jobs;  /* workers; 0: one for each processor */
    bool verbose;   /* print every section in full */
};

/* Begins the run that is to be explained. `more` (or NULL): others that observe it. */
void watch_begin(struct watch *watch, struct run *run, const struct scenario *scenario,
                 uint64_t seed, const struct run_options *more);
/* Takes one event. False: the run is over, and judged. */
bool watch_step(struct watch *watch);
/* Goes on until all up to that time has happened; true: to the end, and judged. */
bool watch_go(struct watch *watch, uint64_t until_ns);

/* The page for a person; the same as JSON. `report->run` is the run that was watched;
 * options->at_ns, if given: up to there, and these go on with it. */
void explain_page(const struct report *report, struct watch *watch,
                  const struct explain_options *options, FILE *out);
void explain_json(const struct report *report, struct watch *watch,
                  const struct explain_options *options, FILE *out);

/* ---- parts of the page, for pictures: `report->run` was watched to its end ---- */

struct explained_run {
    const struct report *report;
    const struct watch *watch;
};

/* The run in a few sentences. */
const char *describe_run(const struct explained_run *told);
/* Returns a clause with the cause of the outage, such as "n1 crashed". If there was no other cause,
 * says whose campaign deposed the leader. Returns "" for episode 0, the startup election. */
const char *describe_episode_cause(const struct explained_run *told, uint32_t episode);
/* A campaign with its votes, and what came of it. */
const char *describe_campaign(const struct explained_run *told, uint32_t campaign);
/* When the node of a campaign last heard from a leader, or started; UINT64_MAX: it campaigned
 * because its last campaign had failed, or was told to. */
uint64_t last_leader_contact_ns(const struct explained_run *told, uint32_t campaign);
/* "the heartbeat waited 1.5 s behind ..", if a connection kept the leader from that node. */
const char *describe_delayed_heartbeat(const struct explained_run *told, uint32_t campaign);
const char *describe_run_record(const struct explained_run *told, const struct record *record);
/* Fills `found` with the trace events that show the broken safety rule. Returns their number, which
 * is 0 if no rule was broken. */
size_t find_violation_evidence(const struct explained_run *told, struct record found[EVIDENCE_MAX]);
/* Paragraphs, as [{what, text}, ..]; the caller owns them. */
cJSON *episode_paragraphs(const struct explained_run *told, uint32_t episode);
cJSON *violation_paragraphs(const struct explained_run *told);
cJSON *partition_paragraphs(const struct explained_run *told);
/* A list of paragraphs for each of the first run_partition_outages. */
cJSON *partition_outage_paragraphs(const struct explained_run *told);

#endif
