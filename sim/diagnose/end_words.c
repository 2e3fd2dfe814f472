/* This file describes the cluster's state at the end of the logs in three forms: the opening
 * sentences of the diagnosis, the section AT THE END of the text output, and JSON. */
#include <inttypes.h>
#include <string.h>

#include "sim/diagnose/broker_words.h"
#include "sim/diagnose/dates.h"
#include "sim/diagnose/parts.h"

/* Formats a time without fractions of a second, with the date if the logs span several days. */
static const char *whole_second_text(const struct logs *logs, uint64_t at_ns)
{
    at_ns -= at_ns % NS_PER_S;
    return time_text(logs, (struct time_range){at_ns, at_ns + NS_PER_S - 1});
}

/* ---- the first sentences ---- */

/* Returns who leads at the end of the logs, or that there is no leader or none is known. */
static const char *leader_status(const struct incident *incident, bool has_obstacle)
{
    const struct end *end = &incident->end;
    const char *when =
        incident->logs->until.grain_ns ? "at the --until time" : "at the end of these logs";
    struct strs seeking = members_in_state(incident, ACTIVITY_LEADERLESS);
    if (!seeking.count && has_obstacle)
        seeking = members_in_state(incident, ACTIVITY_NOT_VOTER);
    if (end->at_ns)
        when = str("%s (%s)", when, whole_second_text(incident->logs, end->at_ns));
    if (end->leading == LEADING_YES)
        return str("%s is the %s %s", full_name(incident->logs, end->leader),
                   incident->brokers ? "active controller" : "leader", when);
    if (end->leading == LEADING_NO)
        return str("There is no leader %s", when);
    if (seeking.count)
        return str("%s %s no leader %s", strs_and(seeking), seeking.count > 1 ? "have" : "has",
                   when);
    return str("No line shows whether there is a leader %s", when);
}

/* Returns true if a stall of this member is already reported as the cause of an outage. */
static bool stall_caused_outage(const struct incident *incident, uint64_t id)
{
    for (size_t i = 0; i < incident->outage_count; i++) {
        const struct logged_outage *outage = &incident->outages[i];
        if (outage->before && outage->before->leader == id &&
            (outage_sole_possible_cause(outage) == LOST_DISK ||
             outage_sole_possible_cause(outage) == LOST_PAUSE))
            return true;
    }
    return false;
}

/* Returns the member's slow writes, or else its late heartbeats. Returns NULL if it had none or
 * they are already reported with an outage. */
static const struct stalls *unreported_stalls(const struct incident *incident,
                                              const struct member_state *state)
{
    const struct stalls *stalls = state->disk.count ? &state->disk : &state->late;
    return stalls->count && !stall_caused_outage(incident, state->id) ? stalls : NULL;
}

static const char *longest_unreported_stall(const struct incident *incident)
{
    const struct stalls *worst = NULL;
    for (size_t i = 0; i < incident->logs->member_count; i++) {
        const struct stalls *stalls = unreported_stalls(incident, &incident->end.member_states[i]);
        if (stalls && (!worst || stalls->longest->took_ns > worst->longest->took_ns))
            worst = stalls;
    }
    if (!worst)
        return "";
    const struct fact *fact = worst->longest;
    bool disk = fact->kind == FACT_SYNC_SLOW;
    return str("%s %s %s %s%s (%s); the election timeout is %s.",
               disk ? "Disk writes on" : "Heartbeats from", full_name(incident->logs, fact->node),
               disk ? "stalled for" : "were late by", worst->count > 1 ? "up to " : "",
               str_span(fact->took_ns), whole_second_text(incident->logs, fact->low_ns),
               str_duration(incident->election_ns));
}

static const char *last_known_leader(const struct logs *logs, const struct fact *naming)
{
    return str("According to %s, the last known leader was %s (%s).", full_name(logs, naming->node),
               full_name(logs, naming->kind == FACT_FOLLOWS ? naming->peer : naming->old),
               whole_second_text(logs, naming->low_ns));
}

/* If no leader is known at the end of the logs, returns the last evidence that there was one. */
static const char *leader_hint(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct fact *later =
        incident->outage_count ? incident->outages[incident->outage_count - 1].later_naming : NULL;
    if (later && later->low_ns <= incident->end.at_ns)
        return last_known_leader(logs, later);
    for (size_t i = 0; incident->end.leading == LEADING_UNKNOWN && i < logs->member_count; i++) {
        const struct member_state *state = &incident->end.member_states[i];
        if (state->naming)
            return last_known_leader(logs, state->naming);
        if (state->has_settled)
            return str("%s stopped campaigning at %s, so it probably follows a leader that its log "
                       "does not name.",
                       full_name(logs, state->id),
                       whole_second_text(incident->logs, state->last_leaderless_ns));
    }
    return "";
}

/* Returns a sentence about the latest member that lost its data. If some data loss made the term
 * numbers start over, the latest such loss is reported instead. */
static const char *data_loss_sentence(const struct incident *incident)
{
    const struct wipe *wipe = NULL;
    for (size_t i = 0; i < incident->wipe_count; i++)
        wipe = !wipe || !wipe->begins_era || incident->wipes[i].begins_era ? &incident->wipes[i]
                                                                           : wipe;
    if (!wipe)
        return "";
    return str("%s lost its data: it started with an empty or older data directory at %s%s.%s",
               full_name(incident->logs, wipe->start->node),
               whole_second_text(incident->logs, wipe->start->low_ns),
               IF(wipe->term, ", after it had reached term %" PRIu64, wipe->term),
               IF(wipe->begins_era, " Term numbers then started over, so the new leader does "
                                    "not have the earlier writes."));
}

static const char *host_reboots(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    struct strs sentences = {0};
    for (size_t i = 0; i < logs->member_count; i++) {
        if (!logs->members[i].has_log)
            continue;
        const struct fact reboot = final_reboot(incident, logs->members[i].id);
        strs_add(&sentences,
                 IF(reboot.line,
                    "The host of %s rebooted (%s), and its log does not show it rejoining.",
                    full_name(logs, logs->members[i].id), file_and_line(logs, &reboot)));
    }
    return strs_join(sentences, " ");
}

const char *describe_cluster_at_end(const struct incident *incident)
{
    const struct logs *logs = incident->logs;
    const struct obstacle obstacle = find_election_obstacle(incident);
    const char *status = JOIN(incident->end.leading == LEADING_YES ? ", but " : ": ",
                              leader_status(incident, obstacle.kind != OBSTACLE_NONE),
                              describe_election_obstacle(incident, &obstacle));
    return SENTENCES(str("%s.", status), describe_misconfigurations(incident),
                     leader_hint(incident), host_reboots(incident), data_loss_sentence(incident),
                     longest_unreported_stall(incident),
                     IF(incident->is_unfamiliar && *logs->version && !logs->program->mark,
                        "raftsim has not been tested with %s %s and may misread its logs.",
                        logs->program->name, logs->version));
}

/* ---- the section AT THE END ---- */

static const char *activity_name(enum activity activity)
{
    static const char *const names[] = {[ACTIVITY_UNKNOWN] = "unknown",
                                        [ACTIVITY_QUIET] = "running",
                                        [ACTIVITY_FOLLOWING] = "follower",
                                        [ACTIVITY_LEADING] = "leader",
                                        [ACTIVITY_LEADERLESS] = "leaderless",
                                        [ACTIVITY_NOT_VOTER] = "no-voter",
                                        [ACTIVITY_DOWN] = "down"};
    return names[activity];
}

/* Returns what the member is doing at the end of the logs, such as "follower of m1 since ...". */
static const char *member_activity(const struct incident *incident,
                                   const struct member_state *state)
{
    const struct logs *logs = incident->logs;
    const struct fact *since = state->since;
    bool is_dated = state->activity != ACTIVITY_UNKNOWN && state->activity != ACTIVITY_QUIET;
    const char *when = IF(is_dated, "since %s", whole_second_text(logs, since->low_ns));
    switch (state->activity) {
    case ACTIVITY_UNKNOWN:
        break;
    case ACTIVITY_QUIET:
        if (!state->last_leaderless_ns)
            return "no campaign logged";
        return str("no campaign recognised after %s",
                   whole_second_text(logs, state->last_leaderless_ns));
    case ACTIVITY_FOLLOWING:
        return str("follower of %s %s",
                   full_name(logs, since->node == state->id ? since->peer : since->node), when);
    case ACTIVITY_LEADING:
        if (state->id == incident->end.leader)
            return str("leader %s", when);
        return str("has not logged a step-down and has considered itself leader %s", when);
    case ACTIVITY_LEADERLESS:
        return str("leaderless %s", when);
    case ACTIVITY_NOT_VOTER:
        return str("not listed as a voter %s", when);
    case ACTIVITY_DOWN:
        if (since->kind == FACT_STOPPED)
            return str("stopped %s", when);
        return str("down %s%s", IF(since->kind == FACT_FATAL, "with a fatal error "), when);
    }
    return "log is missing";
}

/* Returns true if the link fails only because its peer is down: the log line gives no specific
 * reason, such as a rejected certificate. */
static bool fails_only_because_peer_is_down(const struct incident *incident,
                                            const struct broken_link *link)
{
    const struct member_state *peer = member_state_of(&incident->end, incident->logs, link->peer);
    return peer && peer->activity == ACTIVITY_DOWN && !reason_is_specific(link->shown->reason);
}

/* Returns the member's state at the end of the logs. Its voter list is added in verbose mode, or if
 * conflicting voter lists are the main problem. */
static const char *describe_member_at_end(const struct incident *incident,
                                          const struct member_state *state, bool verbose)
{
    const struct logs *logs = incident->logs;
    const struct obstacle obstacle = find_election_obstacle(incident);
    struct strs voters = {0};
    if (state->activity != ACTIVITY_DOWN && (verbose || obstacle.kind == OBSTACLE_VOTERS))
        for (size_t i = 0; i < logs->member_count; i++)
            for (uint32_t j = 0; j < state->voter_count; j++)
                if (state->voters[j] == logs->members[i].id)
                    strs_add(&voters, full_name(logs, state->voters[j]));
    return JOIN("; ", member_activity(incident, state),
                IF(final_reboot(incident, state->id).line, "then its host rebooted"),
                IF(voters.count, "its voter list is %s", strs_join(voters, ", ")));
}

/* Returns true if the broken link should be listed even in non-verbose output. Returns false if
 * the summary already reports the failure, or if the link fails only because the peer is down. */
static bool is_link_worth_listing(const struct incident *incident, const struct broken_link *link)
{
    const struct obstacle obstacle = find_election_obstacle(incident);
    bool is_in_summary = obstacle.kind == OBSTACLE_LINKS &&
                         link->shown->reason == obstacle.reason &&
                         incident->end.leading != LEADING_YES;
    return !is_in_summary && !fails_only_because_peer_is_down(incident, link);
}

/* Prints the member's state at the end of the logs, and the peers that it cannot reach or that
 * reject it. */
static void print_member_and_links(struct doc *doc, const struct incident *incident,
                                   const struct member_state *state, bool verbose)
{
    const struct logs *logs = incident->logs;
    print_labelled(doc, full_name(logs, state->id),
                   describe_member_at_end(incident, state, verbose));
    for (size_t i = 0; i < incident->end.link_count; i++) {
        const struct broken_link *link = &incident->end.links[i];
        if (link->node != state->id || (!verbose && !is_link_worth_listing(incident, link)))
            continue;
        bool is_rejected = reason_is_error_reply_from_peer(link->shown->reason);
        print_labelled(doc, "",
                       str("%s %s: %s", is_rejected ? "is rejected by" : "cannot reach",
                           unreachable_peer_name(logs, link),
                           logged_failure_reason(logs, link->shown)));
    }
}

struct end_lines {
    const struct fact *facts[REASON_COUNT + QUOTED_MAX];
    size_t count;
};

/* Collects the evidence for the end state: one line per failure reason, and the lines that show
 * members losing data, stalling, exiting or listening on loopback. */
static struct end_lines collect_end_evidence(const struct incident *incident)
{
    const struct fact *by_reason[REASON_COUNT] = {0};
    const struct obstacle obstacle = find_election_obstacle(incident);
    struct end_lines lines = {.count = 0};
    for (size_t i = incident->end.link_count; i-- > 0;)
        by_reason[incident->end.links[i].shown->reason] = incident->end.links[i].shown;
    if (obstacle.fact)
        by_reason[obstacle.fact->reason] = obstacle.fact;
    for (size_t i = 0; i < REASON_COUNT; i++)
        if (by_reason[i])
            lines.facts[lines.count++] = by_reason[i];
    for (size_t i = 0; i < incident->logs->member_count; i++) {
        const struct member_state *state = &incident->end.member_states[i];
        const struct stalls *stalls = unreported_stalls(incident, state);
        bool ended = state->activity == ACTIVITY_DOWN && state->since->node == state->id &&
                     state->since != obstacle.fact;
        const struct fact *own[] = {state->wiped, stalls ? stalls->longest : NULL,
                                    ended ? state->since : NULL,
                                    loopback_listener(incident, &incident->logs->members[i])};
        for (size_t j = 0; j < countof(own) && lines.count < countof(lines.facts); j++)
            if (own[j])
                lines.facts[lines.count++] = own[j];
    }
    return lines;
}

/* Prints the log lines that support the end state. Two kinds of line are printed only if `verbose`
 * is set: shutdowns, and link failures that neither give a specific reason nor are the main
 * problem. */
static void print_end_evidence(struct doc *doc, const struct incident *incident, bool verbose)
{
    const struct end_lines lines = collect_end_evidence(incident);
    for (size_t i = 0, printed = 0; i < lines.count; i++) {
        bool is_plain = lines.facts[i]->kind == FACT_STOPPED;
        for (size_t j = 0; j < incident->end.link_count; j++)
            is_plain |= incident->end.links[j].shown == lines.facts[i] &&
                        lines.facts[i] != find_election_obstacle(incident).fact &&
                        !reason_is_specific(lines.facts[i]->reason);
        if (verbose || !is_plain)
            print_labelled(doc, printed++ ? "" : "evidence",
                           quoted_log_line(incident->logs, lines.facts[i]));
    }
}

/* Returns true if the logs end with a leader and no obstacle, and no member is leaderless, lost its
 * data or has an unreported stall. */
static bool is_cluster_healthy(const struct incident *incident)
{
    for (size_t i = 0; i < incident->logs->member_count; i++)
        if (unreported_stalls(incident, &incident->end.member_states[i]) ||
            incident->end.member_states[i].wiped ||
            incident->end.member_states[i].activity == ACTIVITY_LEADERLESS)
            return false;
    return incident->end.leading == LEADING_YES &&
           find_election_obstacle(incident).kind == OBSTACLE_NONE;
}

/* Returns true if non-verbose output would describe all these members identically. */
static bool have_same_description(const struct incident *incident,
                                  const struct member_state *const *members, size_t count)
{
    const char *first = describe_member_at_end(incident, members[0], false);
    bool alike = true;
    for (size_t i = 1; alike && i < count; i++)
        alike = strcmp(first, describe_member_at_end(incident, members[i], false)) == 0;
    for (size_t i = 0; alike && i < incident->end.link_count; i++)
        alike = !is_link_worth_listing(incident, &incident->end.links[i]);
    return alike;
}

/* Prints the final state of up to 15 members. Unless `verbose` is set, one line stands for all
 * voters if they have the same description. */
static void print_members(struct doc *doc, const struct incident *incident, bool verbose)
{
    enum { MEMBERS_MAX = 15 };
    const struct logs *logs = incident->logs;
    const struct member_state *members[MEMBERS_MAX];
    size_t count = 0;
    for (size_t i = 0; i < logs->member_count && count < MEMBERS_MAX; i++)
        if (incident->end.member_states[i].is_voter ||
            (logs->members[i].has_log && !incident->brokers))
            members[count++] = &incident->end.member_states[i];
    bool are_all = incident->voters_known && count == incident->voters;
    if (!verbose && count > 1 && are_all && have_same_description(incident, members, count)) {
        print_labelled(doc, "all", describe_member_at_end(incident, members[0], false));
        return;
    }
    for (size_t i = 0; i < count; i++)
        print_member_and_links(doc, incident, members[i], verbose);
}

/* Prints the section AT THE END and the recovery steps, unless the cluster ends up healthy. */
void print_end_state(struct doc *doc, const struct incident *incident, bool verbose)
{
    if (is_cluster_healthy(incident))
        return;
    DOC_SECTION(doc, "AT THE END",
                .note = IF(incident->voters_known, ": a quorum is %u of %u voters",
                           incident->voters / 2 + 1, incident->voters));
    print_members(doc, incident, verbose);
    print_end_evidence(doc, incident, verbose);
    print_labelled(doc, "next", suggest_logs_for_final_state(incident));
    print_recovery_steps(doc, incident);
}

char *end_state_html(const struct incident *incident)
{
    struct doc evidence = {.format = DOC_HTML}, html = {.format = DOC_HTML};
    if (!is_cluster_healthy(incident))
        print_end_evidence(&evidence, incident, false);
    doc_print(&html, "<section id=\"steps\">");
    if (evidence.text.count)
        doc_print(&html, "<h2>Evidence</h2>\n%s", text_of(&evidence.text));
    doc_close(&evidence);
    print_recovery_list(&html, incident);
    print_broker_sections(&html, incident->brokers, false);
    doc_print(&html, "</section>\n");
    return doc_take(&html);
}

/* ---- JSON ---- */

static cJSON *member_state_to_json(const struct incident *incident,
                                   const struct member_state *state)
{
    const struct logs *logs = incident->logs;
    cJSON *links = cJSON_CreateArray();
    for (size_t i = 0; i < incident->end.link_count; i++) {
        const struct broken_link *link = &incident->end.links[i];
        if (link->node == state->id)
            ADD_ITEM(links, OBJECT(KEY("peer", unreachable_peer_name(logs, link)),
                                   KEY("reason", reason_name(link->shown->reason)),
                                   KEY_IF(link->shown->port, "port", link->shown->port)));
    }
    return OBJECT(KEY("name", full_name(logs, state->id)),
                  KEY("state", activity_name(state->activity)),
                  KEY("lost_data", (bool)state->wiped),
                  KEY("voters", full_names(logs, state->voters, state->voter_count)),
                  KEY("cannot_reach", links));
}

/* Returns the cluster's state at the end of the logs as JSON. */
cJSON *end_state_to_json(const struct incident *incident)
{
    const struct end *end = &incident->end;
    const struct obstacle obstacle = find_election_obstacle(incident);
    const struct end_lines lines = collect_end_evidence(incident);
    bool has_leader = end->leading == LEADING_YES;
    const char *reason = obstacle.reason != REASON_OTHER  ? reason_name(obstacle.reason)
                         : obstacle.kind == OBSTACLE_DOWN ? "down"
                                                          : NULL;
    cJSON *evidence = cJSON_CreateArray(), *members = cJSON_CreateArray();
    for (size_t i = 0; i < lines.count; i++)
        ADD_ITEM(evidence, log_line_to_json(incident->logs, lines.facts[i]));
    for (size_t i = 0; i < incident->logs->member_count; i++)
        ADD_ITEM(members, member_state_to_json(incident, &end->member_states[i]));
    return OBJECT(KEY_OR_NULL(end->leading != LEADING_UNKNOWN, "has_leader", has_leader),
                  KEY_OR_NULL(has_leader, "leader", full_name(incident->logs, end->leader)),
                  KEY("reason", reason), KEY("text", describe_cluster_at_end(incident)),
                  KEYS_OF(recovery_to_json(incident)), KEY("evidence", evidence),
                  KEY("members", members));
}
