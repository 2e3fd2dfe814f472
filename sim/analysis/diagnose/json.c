/* The facts of a diagnosis for programs: raftsim-diagnose/1. */
#include <string.h>

#include "sim/analysis/diagnose/parts.h"
#include "sim/logs/stamp.h"
#include "sim/show/json/tree.h"

static void add_words(cJSON *object, const char *name, struct text *text)
{
    if (text->count)
        cJSON_AddStringToObject(object, name, text_of(text));
    else
        cJSON_AddNullToObject(object, name);
    text_close(text);
}

/* "2026-12-17T20:24:07.076Z" */
static void add_instant(cJSON *object, const char *name, uint64_t at_ns)
{
    struct date day = date_of(at_ns);
    struct text text = {0};
    text_add(&text, "%04u-%02u-%02uT%sZ", (unsigned)day.year, day.month, day.day,
             clock_text((struct instant){at_ns, at_ns}).text);
    add_words(object, name, &text);
}

static void add_member(cJSON *object, const char *name, const struct story *story, uint64_t id)
{
    if (id)
        cJSON_AddStringToObject(object, name, name_text(story->logs, id).text);
    else
        cJSON_AddNullToObject(object, name);
}

static void add_evidence(cJSON *object, const struct story *story, const struct loss *loss)
{
    cJSON *list = cJSON_AddArrayToObject(object, "evidence");
    for (uint32_t i = 0; i < loss->evidence_count; i++) {
        const struct fact *fact = &story->logs->facts[loss->evidence[i]];
        cJSON *item = cJSON_CreateObject();
        cJSON_AddStringToObject(item, "file", story->logs->sources[fact->source].path);
        tree_add_count(item, "line", fact->line);
        add_instant(item, "at", fact->low_ns);
        struct text text = {0};
        quote_text(fact, &text);
        add_words(item, "text", &text);
        cJSON_AddItemToArray(list, item);
    }
}

static cJSON *tree_of_loss(const struct story *story, const struct loss *loss)
{
    cJSON *tree = cJSON_CreateObject();
    struct text text = {0};
    add_member(tree, "leader", story, loss->before->leader);
    tree_add_count(tree, "term", loss->before->term);
    add_instant(tree, "at_earliest", loss->earliest_ns);
    add_instant(tree, "at_latest", loss->latest_ns);
    tree_add_text(tree, "cause",
                  loss_cause(loss) == LOST_COUNT ? NULL : lost_name(loss_cause(loss)));
    cJSON_AddBoolToObject(tree, "sure", loss->sure);
    cJSON *possible = cJSON_AddArrayToObject(tree, "possible");
    for (enum lost_cause cause = 0; cause < LOST_COUNT; cause++)
        if (loss->possible >> cause & 1)
            cJSON_AddItemToArray(possible, cJSON_CreateString(lost_name(cause)));
    add_member(tree, "deposed_by", story, loss->rival);
    add_member(tree, "next_leader", story, loss->after ? loss->after->leader : 0);
    if (loss->after) {
        tree_add_count(tree, "next_term", loss->after->term);
        tree_add_ms(tree, "without_leader_ms",
                    elapsed_ns(lost_instant(loss), elected_instant(story, loss)) / NS_PER_MS *
                        NS_PER_MS);
        tree_add_count(tree, "without_leader_least_ms", loss->least_ns / NS_PER_MS);
        tree_add_count(tree, "without_leader_most_ms", (loss->most_ns + NS_PER_MS - 1) / NS_PER_MS);
    }
    loss_text(story, loss, &text);
    add_words(tree, "text", &text);
    fetch_text(story, loss, &text);
    add_words(tree, "fetch", &text);
    advice_text(story, loss, &text);
    add_words(tree, "advice", &text);
    add_evidence(tree, story, loss);
    return tree;
}

static cJSON *tree_of_candidacy(const struct story *story, const struct candidacy *candidacy)
{
    cJSON *tree = cJSON_CreateObject();
    add_instant(tree, "at", story->logs->facts[candidacy->at].low_ns);
    add_member(tree, "node", story, candidacy->node);
    tree_add_count(tree, "term", candidacy->term);
    cJSON_AddBoolToObject(tree, "prevote", candidacy->prevote);
    tree_add_text(tree, "trigger",
                  candidacy->trigger == TRIGGER_COUNT ? NULL : trigger_name(candidacy->trigger));
    cJSON *votes = cJSON_AddArrayToObject(tree, "votes");
    for (uint32_t i = 0; i < candidacy->vote_count; i++)
        cJSON_AddItemToArray(votes,
                             cJSON_CreateString(name_text(story->logs, candidacy->votes[i]).text));
    cJSON_AddBoolToObject(tree, "won", candidacy->won);
    tree_add_text(tree, "failure",
                  candidacy->known && !candidacy->won ? failure_name(candidacy->failure) : NULL);
    return tree;
}

static void add_members(cJSON *tree, const struct logs *logs)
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

void diagnose_json(const struct diagnosis *diagnosis)
{
    const struct story *story = diagnosis->story;
    const struct logs *logs = story->logs;
    cJSON *tree = cJSON_CreateObject();
    struct text text = {0};
    cJSON_AddStringToObject(tree, "schema", "raftsim-diagnose/1");
    cJSON_AddStringToObject(tree, "system", logs->format->name);
    tree_add_text(tree, "version", *logs->version ? logs->version : NULL);
    answer_text(story, &text);
    add_words(tree, "answer", &text);
    cJSON_AddItemToObject(tree, "end", tree_of_end(story));
    add_members(tree, logs);
    cJSON *losses = cJSON_AddArrayToObject(tree, "losses");
    for (size_t i = 0; i < story->loss_count; i++)
        if (story->losses[i].before)
            cJSON_AddItemToArray(losses, tree_of_loss(story, &story->losses[i]));
    cJSON *campaigns = cJSON_AddArrayToObject(tree, "campaigns");
    for (size_t i = 0; i < story->candidacy_count; i++)
        cJSON_AddItemToArray(campaigns, tree_of_candidacy(story, &story->candidacies[i]));
    cJSON *skipped = cJSON_AddArrayToObject(tree, "skipped");
    for (size_t i = 0; i < logs->skipped_count; i++) {
        cJSON *file = cJSON_CreateObject();
        tree_add_text(file, "file", logs->skipped[i].path);
        tree_add_text(file, "why", logs->skipped[i].why);
        cJSON_AddItemToArray(skipped, file);
    }
    cJSON_AddNumberToObject(tree, "lines_without_member", (double)logs->unowned_count);
    brokers_json(tree, story->brokers);
    tree_print(tree, diagnosis->out);
    cJSON_Delete(tree);
}
