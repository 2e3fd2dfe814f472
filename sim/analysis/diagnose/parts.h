/* What the files of this folder share to write a diagnosis. */
#ifndef SIM_ANALYSIS_DIAGNOSE_PARTS_H
#define SIM_ANALYSIS_DIAGNOSE_PARTS_H

#include <cjson/cJSON.h>

#include "sim/analysis/diagnose/diagnose.h"
#include "sim/analysis/diagnose/infer/end.h"
#include "sim/observe/timeline/strip.h"
#include "sim/show/document.h"
#include "sim/show/lanes.h"

enum { LABEL_WIDTH = 13 }; /* after the labels of a section */

/* When something happened, as exactly as the logs tell. */
struct instant {
    uint64_t low_ns, high_ns;
};

struct instant instant_of(const struct fact *fact);
/* "20:24:07.076", "20:24:07.1" or "20:24:07". */
struct short_text clock_text(struct instant at);
/* From one instant to another: "951 ms", "about 1 s". */
struct short_text elapsed_text(struct instant from, struct instant to);
/* The middle of one to the middle of the other; 0 if it is not later. */
uint64_t elapsed_ns(struct instant from, struct instant to);

struct instant lost_instant(const struct logged_outage *outage);
/* When the next leader was elected; the end of the logs if there is none. */
struct instant elected_instant(const struct incident *incident, const struct logged_outage *outage);
/* Can the most likely length of the outage be more than a second off? */
bool is_vague(const struct incident *incident, const struct logged_outage *outage);
/* "951 ms", "about 1 s", or for a vague outage "2 s to 7 s" */
struct short_text outage_length_text(const struct incident *incident,
                                     const struct logged_outage *outage);
/* The outage that left the cluster without a leader for longest; NULL: no leader was lost. */
const struct logged_outage *longest_outage(const struct incident *incident);

/* What the whole diagnosis comes to: the state at the end, then the outages. */
void answer_text(const struct incident *incident, struct text *text);
/* "m1, the leader, crashed or was killed (20:24:07.076). m3 was elected 0.9 s later." */
void outage_text(const struct incident *incident, const struct logged_outage *outage,
                 struct text *text);
/* Makes the sentence that was added at `start` continue the one before it. */
void lower_initial(struct text *text, size_t start);
/* "confirmed", "likely" or "unknown" */
const char *certainty_name(const struct logged_outage *outage);
/* Whether it is sure, else which causes remain. */
void certainty_text(const struct logged_outage *outage, struct text *text);
/* What would have prevented or shortened the outage; nothing where the logs do not tell. */
void advice_text(const struct incident *incident, const struct logged_outage *outage,
                 struct text *text);
/* Which log decides an open cause, from when to when, and what to look for in it. */
void fetch_text(const struct incident *incident, const struct logged_outage *outage,
                struct text *text);
/* Where the state at the end is unexplained: which logs to fetch. */
void silence_text(const struct incident *incident, struct text *text);
/* "m1.log:72": the file's name, or its path where names are not enough. */
void place_text(const struct logs *logs, const struct fact *fact, struct text *text);
/* The line from its known text on, without the syntax of JSON. */
void quote_text(const struct fact *fact, struct text *text);

/* Its place, its time and the quote. */
void line_text(const struct logs *logs, const struct fact *fact, struct text *text);

/* What keeps the cluster from electing a leader at the end, or a member from taking part. */
struct obstacle {
    enum {
        OBSTACLE_NONE,
        OBSTACLE_DOWN,
        OBSTACLE_LINKS,
        OBSTACLE_DENIAL,
        OBSTACLE_VOTERS,
        OBSTACLE_NO_VOTER
    } kind;
    enum reason reason;
    const struct fact *fact; /* that shows it, or NULL */
};
/* Are too many voters down for a quorum? */
bool lacks_quorum(const struct incident *incident);
struct obstacle obstacle_of(const struct incident *incident);
/* "m1 cannot reach m2 and m3, because the host name does not resolve" */
void obstacle_text(const struct incident *incident, const struct obstacle *obstacle,
                   struct text *text);
/* The line in which the member listens only on loopback while its peers are elsewhere, or NULL. */
const struct fact *loopback_listener(const struct incident *incident, const struct member *member);
/* Sentences on loopback listeners and conflicting voter lists, whatever the obstacle is. */
void misconfiguration_text(const struct incident *incident, struct text *text);
/* "connections are refused on port 2380" */
void reason_text(const struct logs *logs, const struct fact *fact, struct text *text);
/* Whom the link's node cannot reach. */
void target_text(const struct logs *logs, const struct broken_link *link, struct text *text);
/* "m1 and m2": the voters with that stance. Returns how many. */
size_t stance_names_text(const struct incident *incident, enum stance stance, struct text *text);
/* Whether there is a leader at the end, the obstacle, and stalls that cost no leader. */
void end_text(const struct incident *incident, struct text *text);
/* What to do about the obstacle: all steps as one text, and as members of the end's object. */
void remedy_text(const struct incident *incident, struct text *text);
void remedies_json(cJSON *end, const struct incident *incident);
cJSON *tree_of_line(const struct logs *logs, const struct fact *fact);
cJSON *tree_of_end(const struct incident *incident);

/* The logged faults as a scenario; false: the logs allow none. Close it in either case. */
bool replay_scenario(const struct incident *incident, struct scenario *scenario);

/* Two looks of simulated nodes have another meaning in the lanes of logs. */
#define LOOK_UNKNOWN LOOK_ABSENT
#define LOOK_LEADERLESS LOOK_ISOLATED
struct glyph logged_glyph(enum look look);
/* What a member was over time, from time 0 on; the caller frees `items`. */
struct lane lane_of(const struct incident *incident, const struct member *member);
/* "crash of m1", "cold start" */
void lost_by_text(const struct incident *incident, const struct logged_outage *outage,
                  struct text *text);
/* The outage's first campaign, of votes or of pre-votes, or NULL. */
const struct logged_campaign *first_asked(const struct incident *incident,
                                          const struct logged_outage *outage, bool prevote);
/* Which logs these are, and what they say of the settings. */
void logs_text(const struct incident *incident, bool verbose, struct text *text);

void page_end(struct doc *doc, const struct incident *incident, bool verbose);
/* A row for each of the latest of the `count` lost leaders. */
void page_outage_table(struct doc *doc, const struct incident *incident, size_t count);
void page_remedies(struct doc *doc, const struct incident *incident);
void page_elections_of(struct doc *doc, const struct incident *incident);
void page_campaigns(struct doc *doc, const struct incident *incident);
void page_timeline(struct doc *doc, const struct incident *incident,
                   const struct logged_outage *outage);

#endif
