/* Works out the recovery steps for a cluster that is in trouble where its logs end, and prints them
 * as text and JSON. This file sums up the trouble, such as a lost majority; remedy/recovery_steps.h
 * chooses the steps. */
#include <string.h>

#include "sim/base/html.h"
#include "sim/base/paths.h"
#include "sim/diagnose/parts.h"
#include "sim/explain/remedy/recovery_steps.h"
#include "sim/scenario/system_tools.h"

/* Returns true if `node` has sent `peer` at least 3 vote requests since it last heard from `peer`,
 * and nothing else shows the peer's state. */
static bool has_unanswered_vote_requests(const struct incident *incident, uint64_t node,
                                         uint64_t peer)
{
    enum { REQUESTS = 3 };
    const struct logs *logs = incident->logs;
    const struct member_state *asker = member_state_of(&incident->end, logs, node);
    if (asker->activity != ACTIVITY_LEADERLESS ||
        member_state_of(&incident->end, logs, peer)->presence != PRESENCE_UNKNOWN)
        return false;
    const struct search exchanges = {.kinds = KIND(ASKED) | KIND(GRANT) | KIND(REFUSAL) |
                                              KIND(VOTED) | KIND(REJECTED) | KIND(IGNORED) |
                                              KIND(HIGHER_TERM) | KIND(CONNECTED),
                                     .node = node,
                                     .peer = peer,
                                     .from = (size_t)(asker->since - logs->facts),
                                     .to = search_position_after(logs, incident->end.at_ns)};
    uint32_t requests = 0;
    for (const struct fact *fact = NULL; (fact = search_next(logs, &exchanges, fact));)
        requests = fact->kind == FACT_ASKED ? requests + 1 : 0;
    return requests >= REQUESTS;
}

/* Returns true if, at the end of the logs, the link from `node` to `peer` is broken, the peer is
 * down, or the peer leaves vote requests unanswered. */
static bool cannot_reach_peer(const struct incident *incident, uint64_t node, uint64_t peer)
{
    const struct end *end = &incident->end;
    return is_link_broken(end, node, peer) ||
           member_state_of(end, incident->logs, peer)->activity == ACTIVITY_DOWN ||
           has_unanswered_vote_requests(incident, node, peer);
}

/* Returns true if the member is running, and is a voter or is looking for a leader. A server whose
 * address changed appears as two members, one per address. The member with the old address
 * (`has_moved`) is excluded, even though the voter lists still name it. */
static bool takes_part_in_elections(const struct member_state *state)
{
    if (state->presence != PRESENCE_RUNS || state->activity == ACTIVITY_UNKNOWN)
        return false;
    bool has_moved = state->since->node != state->id &&
                     (state->since->kind == FACT_START || state->since->kind == FACT_FOLLOWER);
    return state->activity == ACTIVITY_LEADERLESS || (state->is_voter && !has_moved);
}

/* Returns true if the logs show that no running member reaches a majority of the voters. */
static bool is_majority_unreachable(const struct incident *incident)
{
    const struct member_state *all = incident->end.member_states;
    size_t count = incident->logs->member_count;
    bool is_shown = incident->end.link_count || incident->end.majority_is_lost;
    for (const struct member_state *from = all; from < all + count; from++) {
        uint32_t unreached = 0;
        if (!takes_part_in_elections(from))
            continue;
        for (const struct member_state *to = all; to < all + count; to++)
            unreached += to->is_voter && cannot_reach_peer(incident, from->id, to->id);
        if (incident->voters > unreached + incident->voters / 2)
            return false;
        is_shown = true;
    }
    return is_shown || lacks_quorum(incident);
}

/* Counts the voters that are down after logging a fatal error about their stored data. */
static uint32_t count_voters_with_bad_data(const struct incident *incident)
{
    const struct member_state *all = incident->end.member_states;
    uint32_t count = 0;
    for (const struct member_state *one = all; one < all + incident->logs->member_count; one++)
        count += one->is_voter && one->activity == ACTIVITY_DOWN &&
                 one->since->kind == FACT_FATAL && one->since->reason == REASON_DATA;
    return count;
}

/* Returns true if no leader is confirmed at the end of the logs, and so many voters are down or
 * unreachable that the rest are no majority. */
static bool are_too_few_voters_left(const struct incident *incident)
{
    const struct end *end = &incident->end;
    uint32_t missing = end->voters[PRESENCE_DOWN] + end->voters[PRESENCE_UNREACHABLE];
    return end->leading != LEADING_YES && incident->voters <= missing + incident->voters / 2;
}

/* Returns true if the logs contain vote requests that name their receivers, which reveals most or
 * all voters. etcd logs such requests; hashicorp/raft names only the voters that fail to answer. */
static bool has_logged_vote_requests(const struct incident *incident)
{
    const struct search requests = {.kinds = KIND(ASKED), .to = incident->logs->count};
    return search_first(incident->logs, &requests) != NULL;
}

/* Returns whether a majority of voters is permanently lost, only missing for now, or not known to
 * be missing. */
static enum majority majority_status(const struct incident *incident, enum reason reason)
{
    bool answers = shows_member_exists(reason) && !lacks_quorum(incident);
    if (incident->end.leading == LEADING_YES || answers || !is_majority_unreachable(incident))
        return MAJORITY_UNKNOWN;
    if (!incident->end.voters_known)
        return incident->declared_gone || has_logged_vote_requests(incident) ? MAJORITY_MISSING
                                                                             : MAJORITY_UNKNOWN;
    /* Treat the majority as permanently lost only if its members log damaged data, or the user says
     * so. A member that is merely down may start again. */
    bool is_proven = count_voters_with_bad_data(incident) > incident->voters / 2;
    return is_proven || incident->declared_gone ? MAJORITY_LOST : MAJORITY_MISSING;
}

/* Returns the sentence that explains why forcing a new cluster is not advised, or NULL if no
 * explanation is needed. */
static const char *why_not_force_new_cluster(const struct incident *incident,
                                             const struct trouble *trouble)
{
    if (!incident->declared_gone)
        return trouble->majority == MAJORITY_MISSING
                   ? "These logs do not prove that a majority is permanently lost. If it is, add "
                     "--gone for recovery steps."
                   : NULL;
    if (trouble->has_leader)
        return trouble->stays_away ? NULL : "--gone adds no step, because there is a leader.";
    if (trouble->majority == MAJORITY_UNKNOWN && shows_member_exists(trouble->reason))
        return "--gone adds no step, because these logs show an error to fix, not a missing "
               "majority.";
    if (!trouble->voters)
        return "These logs do not list the voters, so a majority may still exist despite --gone. "
               "Members log the voters at startup, so restart one and add its new log.";
    return "Despite --gone, these logs do not show that a majority is unreachable. Add logs from "
           "all remaining members, covering several election attempts.";
}

static struct recovery_steps build_recovery_steps(const struct incident *incident)
{
    struct recovery_steps steps = {0};
    const struct logs *logs = incident->logs;
    const struct obstacle obstacle = find_election_obstacle(incident);
    struct strs absent = {0};
    if (obstacle.reason == REASON_OTHER && obstacle.kind == OBSTACLE_DOWN)
        absent = members_in_state(incident, ACTIVITY_DOWN);
    struct trouble trouble = {
        .system = system_logs(logs->format->name, logs->program->name)->system,
        .version = logs->version,
        .product = logs->program->name,
        .has_leader = incident->end.leading == LEADING_YES,
        .reason = obstacle.reason,
        .majority = majority_status(incident, obstacle.reason),
        .voters = incident->end.voters_known ? incident->voters : 0,
        .absent = strs_and(absent),
        .absent_count = (uint32_t)absent.count,
        .absence = obstacle.fact && obstacle.fact->kind == FACT_FATAL ? ABSENT_FAILED : ABSENT_DOWN,
        .damaged = count_voters_with_bad_data(incident),
        .too_few_left = are_too_few_voters_left(incident)};
    trouble.stays_away = incident->declared_gone && obstacle.kind != OBSTACLE_NONE &&
                         !shows_member_exists(obstacle.reason) && trouble.majority != MAJORITY_LOST;
    trouble.unsure = why_not_force_new_cluster(incident, &trouble);
    add_cluster_recovery_steps(&steps, &trouble);
    return steps;
}

void print_recovery_steps(struct doc *doc, const struct incident *incident)
{
    struct recovery_steps recovery_steps = build_recovery_steps(incident);
    if (recovery_steps.count)
        DOC_SECTION(doc, "WHAT TO DO",
                    .note =
                        IF(recovery_steps.count > 1, ", in this order, until the cluster works"));
    for (uint32_t i = 0; i < recovery_steps.count; i++) {
        const struct step *step = &recovery_steps.steps[i];
        DOC_SAY(doc, step->text, .label = str("  %s", step->what), .indent = LABEL_WIDTH,
                .paint = step->loses ? PAINT_WARN : PAINT_NONE);
    }
}

/* A word with a dash gets a span, so that no line ends within a flag. */
static void print_words_html(struct doc *html, const char *words)
{
    while (*words) {
        int length = (int)strcspn(words, " ");
        bool is_last = !words[length];
        const char *word = str_html(str("%.*s", length, words));
        doc_print(html, strchr(word, '-') ? "<span>%s</span>%s" : "%s%s", word, IF(!is_last, " "));
        words += length + !is_last;
    }
}

/* Prints text whose commands are in backquotes. */
static void print_instruction_html(struct doc *html, const char *text)
{
    for (bool is_command = false; *text; is_command = !is_command) {
        int length = (int)strcspn(text, "`");
        doc_print(html, "%s", IF(is_command, "<code>"));
        print_words_html(html, str("%.*s", length, text));
        doc_print(html, "%s", IF(is_command, "</code>"));
        text += length + (text[length] != '\0');
    }
}

void print_recovery_list(struct doc *html, const struct incident *incident)
{
    const struct recovery_steps recovery = build_recovery_steps(incident);
    if (!recovery.count)
        return;
    DOC_SECTION(html, "What to do",
                .note = IF(recovery.count > 1, ", in this order, until the cluster works"));
    doc_print(html, "<ol>\n");
    for (const struct step *step = recovery.steps; step < recovery.steps + recovery.count; step++) {
        bool ends_with_warning = step->loses && ends_with(step->text, step->loses);
        size_t length = strlen(step->text) - (ends_with_warning ? strlen(step->loses) : 0);
        doc_print(html, "<li>");
        if (step->loses)
            doc_print(html, "<strong>Warning: %s</strong>", str_html(step->loses));
        print_instruction_html(html, str("%.*s", (int)length, step->text));
        doc_print(html, "</li>\n");
    }
    doc_print(html, "</ol>\n");
}

cJSON *recovery_to_json(const struct incident *incident)
{
    struct strs warnings = {0}, to_do = {0}, last_resort = {0};
    struct recovery_steps recovery_steps = build_recovery_steps(incident);
    for (uint32_t i = 0; i < recovery_steps.count; i++) {
        const struct step *step = &recovery_steps.steps[i];
        strs_add(&warnings, step->loses);
        strs_add(step->kind == RECOVERY_FORCE ? &last_resort : &to_do, step->text);
    }
    return OBJECT(KEY_OR_NULL(warnings.count, "warning", strs_join(warnings, " ")),
                  KEY_OR_NULL(to_do.count, "to_do", strs_join(to_do, " ")),
                  KEY_OR_NULL(last_resort.count, "last_resort", strs_join(last_resort, " ")),
                  KEY("steps", recovery_steps_json(&recovery_steps)));
}
