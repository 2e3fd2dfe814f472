/* Writes a diagnosis as JSON with the schema raftsim-diagnose/1. */
#include <string.h>

#include "sim/analysis/diagnose/broker_words.h"
#include "sim/analysis/diagnose/dates.h"
#include "sim/analysis/diagnose/parts.h"
#include "sim/analysis/diagnose/unread_words.h"
#include "sim/logs/stamp.h"
#include "sim/show/json/tree.h"

/* Adds null if the text is empty. */
static void json_add_and_free_text(cJSON *object, const char *name, struct text *text)
{
    if (text->count)
        cJSON_AddStringToObject(object, name, text_of(text));
    else
        cJSON_AddNullToObject(object, name);
    text_close(text);
}

/* Adds the time as an ISO 8601 string, such as "2026-12-17T20:24:07.076Z". */
static void json_add_timestamp(cJSON *object, const char *name, uint64_t at_ns)
{
    struct text text = {0};
    text_add(&text, "%sT%sZ", date_text((struct time_range){at_ns, at_ns}).text,
             clock_text((struct time_range){at_ns, at_ns}).text);
    json_add_and_free_text(object, name, &text);
}

static void json_add_member_name(cJSON *object, const char *name, const struct incident *incident,
                                 uint64_t id)
{
    if (id)
        cJSON_AddStringToObject(object, name, name_text(incident->logs, id).text);
    else
        cJSON_AddNullToObject(object, name);
}

cJSON *log_line_to_json(const struct logs *logs, const struct fact *fact)
{
    cJSON *item = cJSON_CreateObject();
    struct text text = {0};
    cJSON_AddStringToObject(item, "file", logs->sources[fact->source].path);
    tree_add_count(item, "line", fact->line);
    json_add_timestamp(item, "at", fact->low_ns);
    append_log_message(fact, &text);
    json_add_and_free_text(item, "text", &text);
    return item;
}

static void json_add_evidence(cJSON *object, const struct incident *incident,
                              const struct logged_outage *outage)
{
    const struct logs *logs = incident->logs;
    cJSON *list = cJSON_AddArrayToObject(object, "evidence");
    for (uint32_t i = 0; i < outage->evidence_count; i++)
        cJSON_AddItemToArray(list, log_line_to_json(logs, &logs->facts[outage->evidence[i]]));
}

static cJSON *outage_to_json(const struct incident *incident, const struct logged_outage *outage)
{
    cJSON *tree = cJSON_CreateObject();
    struct text text = {0};
    json_add_member_name(tree, "leader", incident, outage->before->leader);
    tree_add_count(tree, "term", outage->before->term);
    json_add_timestamp(tree, "at_earliest", outage->earliest_ns);
    json_add_timestamp(tree, "at_latest", outage->latest_ns);
    tree_add_text(tree, "cause",
                  outage_sole_possible_cause(outage) == LOST_COUNT
                      ? NULL
                      : leader_loss_cause_name(outage_sole_possible_cause(outage)));
    cJSON_AddBoolToObject(tree, "sure", outage->is_proven);
    cJSON *possible = cJSON_AddArrayToObject(tree, "possible");
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (outage->possible >> cause & 1)
            cJSON_AddItemToArray(possible, cJSON_CreateString(leader_loss_cause_name(cause)));
    json_add_member_name(tree, "deposed_by", incident, outage->rival);
    json_add_member_name(tree, "next_leader", incident, outage->after ? outage->after->leader : 0);
    if (outage->after) {
        tree_add_count(tree, "next_term", outage->after->term);
        tree_add_ms(tree, "without_leader_ms",
                    elapsed_ns(leader_loss_time(outage), next_leader_time(incident, outage)) /
                        NS_PER_MS * NS_PER_MS);
        tree_add_count(tree, "without_leader_least_ms", outage->least_ns / NS_PER_MS);
        tree_add_count(tree, "without_leader_most_ms",
                       (outage->most_ns + NS_PER_MS - 1) / NS_PER_MS);
    }
    append_outage_summary(incident, outage, &text);
    json_add_and_free_text(tree, "text", &text);
    suggest_logs_for_outage(incident, outage, &text);
    json_add_and_free_text(tree, "fetch", &text);
    append_outage_advice(incident, outage, &text);
    json_add_and_free_text(tree, "advice", &text);
    json_add_evidence(tree, incident, outage);
    return tree;
}

static cJSON *campaign_to_json(const struct incident *incident,
                               const struct logged_campaign *campaign)
{
    cJSON *tree = cJSON_CreateObject();
    json_add_timestamp(tree, "at", incident->logs->facts[campaign->at].low_ns);
    json_add_member_name(tree, "node", incident, campaign->node);
    tree_add_count(tree, "term", campaign->term);
    cJSON_AddBoolToObject(tree, "prevote", campaign->prevote);
    tree_add_text(tree, "trigger",
                  campaign->trigger == TRIGGER_COUNT ? NULL : trigger_name(campaign->trigger));
    cJSON *votes = cJSON_AddArrayToObject(tree, "votes");
    for (uint32_t i = 0; i < campaign->vote_count; i++)
        cJSON_AddItemToArray(
            votes, cJSON_CreateString(name_text(incident->logs, campaign->votes[i]).text));
    cJSON_AddBoolToObject(tree, "won", campaign->won);
    tree_add_text(tree, "failure",
                  campaign->known && !campaign->won ? failure_name(campaign->failure) : NULL);
    return tree;
}

static void json_add_members(cJSON *tree, const struct logs *logs)
{
    cJSON *members = cJSON_AddArrayToObject(tree, "members");
    for (size_t i = 0; i < logs->member_count; i++) {
        cJSON *item = cJSON_CreateObject();
        tree_add_hash(item, "id", logs->members[i].id);
        cJSON_AddStringToObject(item, "name", name_text(logs, logs->members[i].id).text);
        cJSON_AddBoolToObject(item, "has_log", logs->members[i].has_log);
        cJSON_AddBoolToObject(item, "voter", logs->members[i].is_voter);
        cJSON_AddItemToArray(members, item);
    }
}

/* Adds one JSON object to `list` for each group of similar errors or warnings in the logs. */
static void json_add_warning_groups(cJSON *list, const struct logs *logs,
                                    const struct unrecognised *groups, size_t count)
{
    for (size_t i = 0; i < count && i < JSON_GROUPS_MAX; i++) {
        const struct unrecognised *group = &groups[i];
        uint64_t node = group->writers[0].node;
        cJSON *item = cJSON_CreateObject();
        struct text text = {0};
        append_log_message(&(struct fact){.text = group->text}, &text);
        tree_add_text(item, "text", text_of(&text));
        text_close(&text);
        tree_add_count(item, "count", group->count);
        tree_add_text(item, "member", node ? name_text(logs, node).text : NULL);
        if (group->first.grain_ns)
            json_add_timestamp(item, "first", group->first.at_ns);
        else
            cJSON_AddNullToObject(item, "first");
        tree_add_text(item, "file", group->path);
        tree_add_count(item, "line", group->line);
        tree_add_text(item, "level",
                      group->level >= LEVEL_WARNING ? level_name(group->level) : "other");
        if (group->reason)
            tree_add_text(item, "reason", reason_name(group->reason));
        if (group->longest_ns)
            tree_add_ms(item, "longest_ms", group->longest_ns);
        cJSON_AddItemToArray(list, item);
    }
}

static void json_add_warnings_and_counts(cJSON *tree, const struct logs *logs)
{
    json_add_warning_groups(cJSON_AddArrayToObject(tree, "unread"), logs, logs->unrecognised,
                            logs->unrecognised_count);
    json_add_warning_groups(cJSON_AddArrayToObject(tree, "known_warnings"), logs, logs->warnings,
                            logs->warning_count);
    cJSON *lines = cJSON_AddObjectToObject(tree, "lines");
    tree_add_count(lines, "given", logs_line_count(logs));
#define X(id, key, words) tree_add_count(lines, key, logs->line_counts[FATE_##id]);
    FATES(X)
#undef X
}

/* Prints JSON with only the warnings, errors and line counts. It is used when too little of the
 * logs was recognised for a diagnosis. */
void print_only_log_errors_json(const struct logs *logs, FILE *out)
{
    cJSON *tree = cJSON_CreateObject();
    cJSON_AddStringToObject(tree, "schema", "raftsim-diagnose/1");
    cJSON_AddNullToObject(tree, "system");
    json_add_warnings_and_counts(tree, logs);
    tree_print(tree, out);
    cJSON_Delete(tree);
}

void print_diagnosis_json(const struct diagnosis *diagnosis)
{
    const struct incident *incident = diagnosis->incident;
    const struct logs *logs = incident->logs;
    cJSON *tree = cJSON_CreateObject();
    struct text text = {0};
    cJSON_AddStringToObject(tree, "schema", "raftsim-diagnose/1");
    cJSON_AddStringToObject(tree, "system", logs->format->name);
    tree_add_text(tree, "version", *logs->version ? logs->version : NULL);
    append_summary_with_caveats(incident, &text);
    json_add_and_free_text(tree, "answer", &text);
    warn_if_members_are_mixed_up(logs, &text);
    json_add_and_free_text(tree, "mixed_members", &text);
    cJSON *end = end_state_to_json(incident);
    cJSON_AddBoolToObject(end, "in_doubt", find_errors_against_final_state(incident) != NULL);
    cJSON_AddItemToObject(tree, "end", end);
    json_add_members(tree, logs);
    cJSON *outages = cJSON_AddArrayToObject(tree, "losses");
    for (size_t i = 0; i < incident->outage_count; i++)
        if (incident->outages[i].before)
            cJSON_AddItemToArray(outages, outage_to_json(incident, &incident->outages[i]));
    cJSON *campaigns = cJSON_AddArrayToObject(tree, "campaigns");
    for (size_t i = 0; i < incident->campaign_count; i++)
        cJSON_AddItemToArray(campaigns, campaign_to_json(incident, &incident->campaigns[i]));
    cJSON *skipped = cJSON_AddArrayToObject(tree, "skipped");
    for (size_t i = 0; i < logs->skipped_count; i++) {
        cJSON *file = cJSON_CreateObject();
        tree_add_text(file, "file", logs->skipped[i].path);
        tree_add_text(file, "why", logs->skipped[i].why);
        cJSON_AddItemToArray(skipped, file);
    }
    cJSON_AddNumberToObject(tree, "lines_without_member", (double)logs->unowned_count);
    json_add_warnings_and_counts(tree, logs);
    json_add_brokers(tree, incident->brokers);
    tree_print(tree, diagnosis->out);
    cJSON_Delete(tree);
}
