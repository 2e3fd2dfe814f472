/* This file describes the cluster's state at the end of the logs in three forms: the opening
 * sentences of the diagnosis, the section AT THE END of the text output, and JSON. */
#include <inttypes.h>
#include <string.h>

#include "sim/analysis/diagnose/dates.h"
#include "sim/analysis/diagnose/parts.h"
#include "sim/show/json/tree.h"

/* Formats a time without fractions of a second, with the date if the logs span several days. */
static struct short_text whole_second_text(const struct logs *logs, uint64_t at_ns)
{
    at_ns -= at_ns % NS_PER_S;
    return time_text(logs, (struct time_range){at_ns, at_ns + NS_PER_S - 1});
}

/* ---- the first sentences ---- */

/* Appends who leads at the end of the logs, or that there is no leader or none is known. */
static void add_leader_status(const struct incident *incident, bool has_obstacle, struct text *text)
{
    const struct end *end = &incident->end;
    const char *when =
        incident->logs->until.grain_ns ? "at the --until time" : "at the end of these logs";
    struct text names = {0};
    size_t seeking = append_members_in_state(incident, ACTIVITY_LEADERLESS, &names);
    if (!seeking && has_obstacle)
        seeking = append_members_in_state(incident, ACTIVITY_NOT_VOTER, &names);
    if (end->leading == LEADING_YES)
        text_add(text, "%s is the %s %s", name_text(incident->logs, end->leader).text,
                 incident->brokers ? "active controller" : "leader", when);
    else if (end->leading == LEADING_NO)
        text_add(text, "There is no leader %s", when);
    else if (seeking)
        text_add(text, "%s %s no leader %s", text_of(&names), seeking > 1 ? "have" : "has", when);
    else
        text_add(text, "No line shows whether there is a leader %s", when);
    if (end->at_ns)
        text_add(text, " (%s)", whole_second_text(incident->logs, end->at_ns).text);
    text_close(&names);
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

static void add_longest_unreported_stall(const struct incident *incident, struct text *text)
{
    const struct stalls *worst = NULL;
    for (size_t i = 0; i < incident->logs->member_count; i++) {
        const struct stalls *stalls = unreported_stalls(incident, &incident->end.member_states[i]);
        if (stalls && (!worst || stalls->longest->took_ns > worst->longest->took_ns))
            worst = stalls;
    }
    if (!worst)
        return;
    const struct fact *fact = worst->longest;
    bool disk = fact->kind == FACT_SYNC_SLOW;
    text_add(text, " %s %s %s %s%s (%s); the election timeout is %s.",
             disk ? "Disk writes on" : "Heartbeats from",
             name_text(incident->logs, fact->node).text, disk ? "stalled for" : "were late by",
             worst->count > 1 ? "up to " : "", short_span(fact->took_ns).text,
             whole_second_text(incident->logs, fact->low_ns).text,
             short_duration(incident->election_ns).text);
}

static void add_last_known_leader(const struct logs *logs, const struct fact *naming,
                                  struct text *text)
{
    text_add(text, " According to %s, the last known leader was %s (%s).",
             name_text(logs, naming->node).text,
             name_text(logs, naming->kind == FACT_FOLLOWS ? naming->peer : naming->old).text,
             whole_second_text(logs, naming->low_ns).text);
}

/* If no leader is known at the end of the logs, appends the last evidence that there was one. */
static void add_leader_hint(const struct incident *incident, struct text *text)
{
    const struct logs *logs = incident->logs;
    const struct fact *later =
        incident->outage_count ? incident->outages[incident->outage_count - 1].later_naming : NULL;
    if (later && later->low_ns <= incident->end.at_ns) {
        add_last_known_leader(logs, later, text);
        return;
    }
    for (size_t i = 0; incident->end.leading == LEADING_UNKNOWN && i < logs->member_count; i++) {
        const struct member_state *state = &incident->end.member_states[i];
        const struct fact *naming = state->naming;
        if (naming)
            add_last_known_leader(logs, naming, text);
        else if (state->has_settled)
            text_add(text,
                     " %s stopped campaigning at %s, so it probably follows a leader that its log "
                     "does not name.",
                     name_text(logs, state->id).text,
                     whole_second_text(incident->logs, state->last_leaderless_ns).text);
        if (naming || state->has_settled)
            return;
    }
}

/* Appends a sentence about the latest member that lost its data. If some data loss made the term
 * numbers start over, the latest such loss is reported instead. */
static void add_data_loss_sentence(const struct incident *incident, struct text *text)
{
    const struct wipe *wipe = NULL;
    for (size_t i = 0; i < incident->wipe_count; i++)
        wipe = !wipe || !wipe->begins_era || incident->wipes[i].begins_era ? &incident->wipes[i]
                                                                           : wipe;
    if (!wipe)
        return;
    text_add(text, " %s lost its data: it started with an empty or older data directory at %s",
             name_text(incident->logs, wipe->start->node).text,
             whole_second_text(incident->logs, wipe->start->low_ns).text);
    if (wipe->term)
        text_add(text, ", after it had reached term %" PRIu64, wipe->term);
    text_add(text, wipe->begins_era ? ". Term numbers then started over, so the new leader does "
                                      "not have the earlier writes."
                                    : ".");
}

static void add_host_reboots(const struct incident *incident, struct text *text)
{
    const struct logs *logs = incident->logs;
    for (size_t i = 0; i < logs->member_count; i++) {
        if (!logs->members[i].has_log)
            continue;
        const struct fact reboot = final_reboot(incident, logs->members[i].id);
        if (!reboot.line)
            continue;
        text_add(text, " The host of %s rebooted (", name_text(logs, logs->members[i].id).text);
        append_file_and_line(logs, &reboot, text);
        text_add(text, "), and its log does not show it rejoining.");
    }
}

void describe_cluster_at_end(const struct incident *incident, struct text *text)
{
    const struct obstacle obstacle = find_election_obstacle(incident);
    add_leader_status(incident, obstacle.kind != OBSTACLE_NONE, text);
    if (obstacle.kind != OBSTACLE_NONE)
        text_add(text, incident->end.leading == LEADING_YES ? ", but " : ": ");
    describe_election_obstacle(incident, &obstacle, text);
    text_add(text, ".");
    describe_misconfigurations(incident, text);
    add_leader_hint(incident, text);
    add_host_reboots(incident, text);
    add_data_loss_sentence(incident, text);
    add_longest_unreported_stall(incident, text);
    const struct logs *logs = incident->logs;
    if (incident->is_unfamiliar && *logs->version && !logs->program->mark)
        text_add(text, " raftsim has not been tested with %s %s and may misread its logs.",
                 logs->program->name, logs->version);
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

/* Appends what the member is doing at the end of the logs, such as "follower of m1 since ...". */
static void add_member_activity(const struct incident *incident, const struct member_state *state,
                                struct text *text)
{
    const struct fact *since = state->since;
    switch (state->activity) {
    case ACTIVITY_UNKNOWN:
        text_add(text, "log is missing");
        return;
    case ACTIVITY_QUIET:
        if (state->last_leaderless_ns)
            text_add(text, "no campaign recognised after %s",
                     whole_second_text(incident->logs, state->last_leaderless_ns).text);
        else
            text_add(text, "no campaign logged");
        return;
    case ACTIVITY_FOLLOWING:
        text_add(
            text, "follower of %s",
            name_text(incident->logs, since->node == state->id ? since->peer : since->node).text);
        break;
    case ACTIVITY_LEADING:
        text_add(text, state->id == incident->end.leader
                           ? "leader"
                           : "has not logged a step-down and has considered itself leader");
        break;
    case ACTIVITY_LEADERLESS:
        text_add(text, "leaderless");
        break;
    case ACTIVITY_NOT_VOTER:
        text_add(text, "not listed as a voter");
        break;
    case ACTIVITY_DOWN:
        text_add(text, "%s",
                 since->kind == FACT_STOPPED ? "stopped"
                 : since->kind == FACT_FATAL ? "down with a fatal error"
                                             : "down");
        break;
    }
    text_add(text, " since %s", whole_second_text(incident->logs, since->low_ns).text);
}

/* Returns true if the link fails only because its peer is down: the log line gives no specific
 * reason, such as a rejected certificate. */
static bool fails_only_because_peer_is_down(const struct incident *incident,
                                            const struct broken_link *link)
{
    const struct member_state *peer = member_state_of(&incident->end, incident->logs, link->peer);
    return peer && peer->activity == ACTIVITY_DOWN && !reason_is_specific(link->shown->reason);
}

/* Appends the member's state at the end of the logs. Its voter list is added in verbose mode, or if
 * conflicting voter lists are the main problem. */
static void describe_member_at_end(const struct incident *incident,
                                   const struct member_state *state, bool verbose,
                                   struct text *text)
{
    const struct logs *logs = incident->logs;
    const struct obstacle obstacle = find_election_obstacle(incident);
    add_member_activity(incident, state, text);
    if (final_reboot(incident, state->id).line)
        text_add(text, "; then its host rebooted");
    if (state->voter_count && state->activity != ACTIVITY_DOWN &&
        (verbose || obstacle.kind == OBSTACLE_VOTERS)) {
        const char *separator = "; its voter list is";
        for (size_t i = 0; i < logs->member_count; i++)
            for (uint32_t j = 0; j < state->voter_count; j++)
                if (state->voters[j] == logs->members[i].id) {
                    text_add(text, "%s %s", separator, name_text(logs, state->voters[j]).text);
                    separator = ",";
                }
    }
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
    char label[60];
    snprintf(label, sizeof label, "  %s", name_text(logs, state->id).text);
    describe_member_at_end(incident, state, verbose, doc_paragraph(doc, label, LABEL_WIDTH));
    for (size_t i = 0; i < incident->end.link_count; i++) {
        const struct broken_link *link = &incident->end.links[i];
        if (link->node != state->id || (!verbose && !is_link_worth_listing(incident, link)))
            continue;
        struct text *text = doc_paragraph(doc, "", LABEL_WIDTH);
        text_add(text, reason_is_error_reply_from_peer(link->shown->reason) ? "is rejected by "
                                                                            : "cannot reach ");
        append_unreachable_peer_name(logs, link, text);
        text_add(text, ": ");
        append_logged_failure_reason(logs, link->shown, text);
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
            append_quoted_log_line(incident->logs, lines.facts[i],
                                   doc_paragraph(doc, printed++ ? "" : "  evidence", LABEL_WIDTH));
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
    struct text first = {0}, other = {0};
    bool alike = true;
    describe_member_at_end(incident, members[0], false, &first);
    for (size_t i = 1; alike && i < count; i++) {
        text_clear(&other);
        describe_member_at_end(incident, members[i], false, &other);
        alike = strcmp(text_of(&first), text_of(&other)) == 0;
    }
    for (size_t i = 0; alike && i < incident->end.link_count; i++)
        alike = !is_link_worth_listing(incident, &incident->end.links[i]);
    text_close(&first);
    text_close(&other);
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
        describe_member_at_end(incident, members[0], false,
                               doc_paragraph(doc, "  all", LABEL_WIDTH));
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
    doc_heading(doc, "AT THE END");
    if (incident->voters_known)
        doc_print(doc, ": a quorum is %u of %u voters", incident->voters / 2 + 1, incident->voters);
    doc_print(doc, "\n");
    print_members(doc, incident, verbose);
    print_end_evidence(doc, incident, verbose);
    suggest_logs_for_final_state(incident, doc_paragraph(doc, "  next", LABEL_WIDTH));
    print_recovery_steps(doc, incident);
}

/* ---- JSON ---- */

/* Adds the text that `write_text` produces to `object`, or null if that text is empty. */
static void json_add_text_from(cJSON *object, const char *name, const struct incident *incident,
                               void (*write_text)(const struct incident *, struct text *))
{
    struct text text = {0};
    write_text(incident, &text);
    tree_add_text(object, name, text.count ? text_of(&text) : NULL);
    text_close(&text);
}

static cJSON *member_state_to_json(const struct incident *incident,
                                   const struct member_state *state)
{
    const struct logs *logs = incident->logs;
    cJSON *tree = cJSON_CreateObject();
    tree_add_text(tree, "name", name_text(logs, state->id).text);
    tree_add_text(tree, "state", activity_name(state->activity));
    cJSON_AddBoolToObject(tree, "lost_data", state->wiped != NULL);
    cJSON *voters = cJSON_AddArrayToObject(tree, "voters");
    for (uint32_t i = 0; i < state->voter_count; i++)
        cJSON_AddItemToArray(voters, cJSON_CreateString(name_text(logs, state->voters[i]).text));
    cJSON *links = cJSON_AddArrayToObject(tree, "cannot_reach");
    for (size_t i = 0; i < incident->end.link_count; i++) {
        const struct broken_link *link = &incident->end.links[i];
        if (link->node != state->id)
            continue;
        struct text peer = {0};
        cJSON *item = cJSON_CreateObject();
        append_unreachable_peer_name(logs, link, &peer);
        tree_add_text(item, "peer", text_of(&peer));
        tree_add_text(item, "reason", reason_name(link->shown->reason));
        if (link->shown->port)
            tree_add_count(item, "port", link->shown->port);
        cJSON_AddItemToArray(links, item);
        text_close(&peer);
    }
    return tree;
}

/* Returns the cluster's state at the end of the logs as JSON. */
cJSON *end_state_to_json(const struct incident *incident)
{
    const struct end *end = &incident->end;
    const struct obstacle obstacle = find_election_obstacle(incident);
    cJSON *tree = cJSON_CreateObject();
    cJSON_AddItemToObject(tree, "has_leader",
                          end->leading == LEADING_UNKNOWN
                              ? cJSON_CreateNull()
                              : cJSON_CreateBool(end->leading == LEADING_YES));
    tree_add_text(tree, "leader",
                  end->leading == LEADING_YES ? name_text(incident->logs, end->leader).text : NULL);
    tree_add_text(tree, "reason",
                  obstacle.reason != REASON_OTHER  ? reason_name(obstacle.reason)
                  : obstacle.kind == OBSTACLE_DOWN ? "down"
                                                   : NULL);
    json_add_text_from(tree, "text", incident, describe_cluster_at_end);
    json_add_recovery_steps(tree, incident);
    const struct end_lines lines = collect_end_evidence(incident);
    cJSON *evidence = cJSON_AddArrayToObject(tree, "evidence");
    for (size_t i = 0; i < lines.count; i++)
        cJSON_AddItemToArray(evidence, log_line_to_json(incident->logs, lines.facts[i]));
    cJSON *members = cJSON_AddArrayToObject(tree, "members");
    for (size_t i = 0; i < incident->logs->member_count; i++)
        cJSON_AddItemToArray(members, member_state_to_json(incident, &end->member_states[i]));
    return tree;
}
