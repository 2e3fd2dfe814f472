/* What the files of this folder share to write a diagnosis. */
#ifndef SIM_ANALYSIS_DIAGNOSE_PARTS_H
#define SIM_ANALYSIS_DIAGNOSE_PARTS_H

#include "sim/analysis/diagnose/diagnose.h"
#include "sim/observe/timeline/strip.h"
#include "sim/show/document.h"

/* When something happened, as exactly as the logs tell. */
struct instant {
    uint64_t low_ns, high_ns;
};

struct instant instant_of(const struct fact *fact);
/* "20:24:07.076", "20:24:07.1" or "20:24:07". */
struct short_text clock_text(struct instant at);
/* From one instant to another: "0.951 s", "0.9 s", "about 1 s". */
struct short_text elapsed_text(struct instant from, struct instant to);
/* The middle of one to the middle of the other; 0 if it is not later. */
uint64_t elapsed_ns(struct instant from, struct instant to);

struct instant lost_instant(const struct loss *loss);
/* When the next leader was elected; the end of the logs if there is none. */
struct instant elected_instant(const struct story *story, const struct loss *loss);
/* The loss that left the cluster without a leader for longest; NULL: no leader was lost. */
const struct loss *longest_loss(const struct story *story);

/* What the whole diagnosis comes to: one or two sentences. */
void answer_text(const struct story *story, struct text *text);
/* "m1, the leader, crashed or was killed (20:24:07.076). m3 was elected 0.9 s later." */
void loss_text(const struct story *story, const struct loss *loss, struct text *text);
/* Whether it is sure, else which causes remain. */
void certainty_text(const struct loss *loss, struct text *text);
/* What would have prevented or shortened the outage; nothing where the logs do not tell. */
void advice_text(const struct story *story, const struct loss *loss, struct text *text);
/* Which log decides an open cause, from when to when, and what to look for in it. */
void fetch_text(const struct story *story, const struct loss *loss, struct text *text);
/* Where members ask for votes and no leader is known: which logs to fetch. */
void silence_text(const struct story *story, struct text *text);
/* "m1.log:72": the file's name, or its path where names are not enough. */
void place_text(const struct logs *logs, const struct fact *fact, struct text *text);
/* The line from its known text on, without the syntax of JSON. */
void quote_text(const struct fact *fact, struct text *text);

/* The logged faults as a scenario; false: the logs allow none. Close it in either case. */
bool replay_scenario(const struct story *story, struct scenario *scenario);

/* What a member was over time, LOOK_ABSENT where the logs do not tell; the caller frees `items`. */
struct lane lane_of(const struct story *story, const struct member *member);
/* Does the line say that something blocked the member long enough for an election? */
bool held_up(const struct story *story, const struct fact *fact);
/* "crash of m1", "cold start" */
void lost_by_text(const struct story *story, const struct loss *loss, struct text *text);
/* The outage's first candidacy, of votes or of pre-votes, or NULL. */
const struct candidacy *first_asked(const struct story *story, const struct loss *loss,
                                    bool prevote);
/* Which logs these are, and what they say of the settings. */
void logs_text(const struct story *story, struct text *text);

void page_elections_of(struct doc *doc, const struct story *story);
void page_candidacies(struct doc *doc, const struct story *story);
void page_timeline(struct doc *doc, const struct story *story, const struct loss *loss);

#endif
