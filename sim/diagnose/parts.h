/* Declares the helpers that the files of this folder share to write a diagnosis. A `struct
 * incident` is the cluster's history as reconstructed from its logs, and a `struct fact` is one
 * parsed log line. A function that returns words returns "" if it has nothing to say. */
#ifndef SIM_DIAGNOSE_PARTS_H
#define SIM_DIAGNOSE_PARTS_H

#include "sim/base/object.h"
#include "sim/diagnose/diagnose.h"
#include "sim/diagnose/infer/end.h"
#include "sim/observe/timeline/strip.h"
#include "sim/show/document.h"
#include "sim/show/lanes.h"

enum { LABEL_WIDTH = 13 }; /* the column at which text starts after a label */

/* The range of time in which something happened, as precise as the logs allow. */
struct time_range {
    uint64_t low_ns, high_ns;
};

struct time_range log_line_time_range(const struct fact *fact);
/* Formats a time with the precision that is known: "20:24:07.076", "20:24:07.1" or "20:24:07". */
const char *clock_text(struct time_range at);
/* Returns the time between the midpoints of two ranges, or 0 if `to` is not later. */
uint64_t elapsed_ns(struct time_range from, struct time_range to);

struct time_range leader_loss_time(const struct logged_outage *outage);
/* Returns when the next leader was elected, or the end of the logs if none was. */
struct time_range next_leader_time(const struct incident *incident,
                                   const struct logged_outage *outage);
/* Returns true if the estimated length of the outage may be off by more than a second. */
bool is_length_uncertain(const struct incident *incident, const struct logged_outage *outage);
/* Formats the outage's length, such as "951 ms", or a range such as "2 s to 7 s" if it is
 * uncertain. */
const char *outage_length_text(const struct incident *incident, const struct logged_outage *outage);
/* Returns the longest outage that followed the loss of a leader, or NULL if no leader was lost. */
const struct logged_outage *longest_outage(const struct incident *incident);

/* Returns members' names as sentences show them; tables shorten them. */
struct strs full_names(const struct logs *logs, const uint64_t *ids, size_t count);

/* Returns the summary of the diagnosis: the state at the end, then the outages. */
const char *diagnosis_summary(const struct incident *incident);
/* Returns a summary of one outage, such as "m1, the leader at the time, crashed or was killed
 * (20:24:07.076). m3 was elected 0.9 s later." */
const char *logged_outage_summary(const struct incident *incident,
                                  const struct logged_outage *outage);
/* Returns how certain the outage's cause is: "confirmed", "likely" or "unknown". */
const char *certainty_name(const struct logged_outage *outage);
/* Returns the cause and its certainty, or the possible causes if it is unknown. */
const char *cause_and_certainty(const struct logged_outage *outage);
/* Returns advice that would have prevented or shortened the outage, if there is any. */
const char *logged_outage_advice(const struct incident *incident,
                                 const struct logged_outage *outage);
/* If the cause is unknown, returns which log to collect, for which period, and what to look for. */
const char *suggest_logs_for_outage(const struct incident *incident,
                                    const struct logged_outage *outage);
/* If the state at the end is unexplained, returns which logs to collect. */
const char *suggest_logs_for_final_state(const struct incident *incident);
/* Returns the file and line number of a log line, such as "m1.log:72". It uses the full path if two
 * files have the same name. */
const char *file_and_line(const struct logs *logs, const struct fact *fact);
/* Returns the message of a log line, with JSON punctuation removed. The start of the line, such as
 * its timestamp, is left out. */
const char *log_message(const struct fact *fact);

/* Returns a log line with its file, line number and time. */
const char *quoted_log_line(const struct logs *logs, const struct fact *fact);

/* The problem that keeps the cluster from electing a leader at the end, or a member from taking
 * part. */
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
    const struct fact *fact; /* the line that shows the problem, or NULL */
};
/* Are too many voters down for a quorum? */
bool lacks_quorum(const struct incident *incident);
struct obstacle find_election_obstacle(const struct incident *incident);
/* Returns a clause that says what keeps the cluster from electing a leader, or a member from taking
 * part. An example is "m1 cannot reach m2 and m3, because the host name does not resolve". */
const char *describe_election_obstacle(const struct incident *incident,
                                       const struct obstacle *obstacle);
/* Returns the line that shows the member listening only on loopback while its peers are on other
 * hosts, or NULL. */
const struct fact *loopback_listener(const struct incident *incident, const struct member *member);
/* Returns a sentence about members that listen only on loopback, and one about conflicting voter
 * lists, if the logs show these mistakes. */
const char *describe_misconfigurations(const struct incident *incident);
/* Returns the failure reason that the log line gives, such as "connections are refused on port
 * 2380". */
const char *logged_failure_reason(const struct logs *logs, const struct fact *fact);
/* Returns the name of the peer or host that the link's node cannot reach. */
const char *unreachable_peer_name(const struct logs *logs, const struct broken_link *link);
/* Returns the names of the voters that are in this state at the end of the logs. Non-voters are
 * included only for ACTIVITY_NOT_VOTER, or if they are down with a fatal error. */
struct strs members_in_state(const struct incident *incident, enum activity activity);
/* Describes the cluster at the end of the logs: whether it has a leader, any unresolved problem,
 * and stalls that caused no outage. */
const char *describe_cluster_at_end(const struct incident *incident);
/* These two give the recovery steps for the problem at the end of the logs. */
void print_recovery_list(struct doc *html, const struct incident *incident);
cJSON *recovery_to_json(const struct incident *incident);
const char *null_if_empty(const char *words);
cJSON *log_line_to_json(const struct logs *logs, const struct fact *fact);
cJSON *end_state_to_json(const struct incident *incident);

/* Builds a scenario with the logged faults. Returns false if the logs show no leader, or the
 * resulting scenario is invalid. The caller closes the scenario in either case. */
bool build_replay_scenario(const struct incident *incident, const struct logged_settings *settings,
                           struct scenario *scenario);

/* Timelines of real logs need two extra node states, "unknown" and "has no leader". They borrow the
 * enum values of two states that only simulated nodes have. */
#define LOOK_UNKNOWN LOOK_ABSENT
#define LOOK_LEADERLESS LOOK_ISOLATED
struct glyph diagnosis_glyph_for_state(enum look look);
/* Returns the member's roles over time, from time 0 on. The caller frees the result's `items`. */
struct lane compute_roles_over_time(const struct incident *incident, const struct member *member);
/* Returns the outage's cause as a table label, such as "crash of m1" or "cold start". */
const char *logged_cause_label(const struct incident *incident, const struct logged_outage *outage);
/* Returns the first campaign during this outage, or NULL. It considers only pre-votes if `prevote`
 * is set, and otherwise only real votes. */
const struct logged_campaign *first_campaign_in_outage(const struct incident *incident,
                                                       const struct logged_outage *outage,
                                                       bool prevote);
/* Returns a sentence that lists the analysed logs, and notes such as clock skew. If `verbose` is
 * set, also returns the election timeout and other settings found in the logs. */
const char *describe_analysed_logs(const struct incident *incident, bool verbose);

void print_labelled(struct doc *doc, const char *label, const char *words);
void print_end_state(struct doc *doc, const struct incident *incident, bool verbose);
/* Returns the evidence for the problem at the end of the logs, and the recovery steps, as HTML. The
 * caller frees it. */
char *end_state_html(const struct incident *incident);
/* Prints a table of the latest outages. `count` is the total number of lost leaders. */
void print_outage_table(struct doc *doc, const struct incident *incident, size_t count);
void print_recovery_steps(struct doc *doc, const struct incident *incident);
void print_election_table(struct doc *doc, const struct incident *incident);
void print_campaign_table(struct doc *doc, const struct incident *incident);
void print_outage_timeline(struct doc *doc, const struct incident *incident,
                           const struct logged_outage *outage);

#endif
