#include "sim/show/json/tree.h"

#include <inttypes.h>
#include <math.h>
#include <stdlib.h>

#include "sim/base/text.h"
#include "sim/observe/measure/metric.h"
#include "sim/show/light.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"

cJSON *tree_of_value(struct value value)
{
    return value.known ? tree_of_number(value.number) : cJSON_CreateNull();
}

void tree_add_value(cJSON *object, const char *name, struct value value)
{
    cJSON_AddItemToObject(object, name, tree_of_value(value));
}

void tree_add_number(cJSON *object, const char *name, double number)
{
    tree_add_value(object, name, value_of(number));
}

void tree_add_between(cJSON *object, const char *name, uint64_t from_ns, uint64_t to_ns)
{
    tree_add_value(object, name, value_between(from_ns, to_ns));
}

void tree_add_ms(cJSON *object, const char *name, uint64_t ns)
{
    ADD_KEYS(object, KEY(name, tree_of_ms(ns)));
}

void tree_add_count(cJSON *object, const char *name, uint64_t count)
{
    ADD_KEYS(object, KEY(name, count));
}

void tree_add_text(cJSON *object, const char *name, const char *text)
{
    cJSON_AddItemToObject(object, name, text ? cJSON_CreateString(text) : cJSON_CreateNull());
}

void tree_add_hash(cJSON *object, const char *name, uint64_t hash)
{
    ADD_KEYS(object, KEY(name, tree_of_hash(hash)));
}

cJSON *tree_of_samples(const struct samples *samples)
{
    static const char *const statistics[] = {"min", "max", "mean", "p50", "p90", "p99", "p999"};
    cJSON *object = cJSON_CreateObject();
    tree_add_count(object, "count", samples->count);
    if (samples->unended)
        tree_add_count(object, "unended", samples->unended);
    for (size_t i = 0; i < countof(statistics); i++)
        tree_add_value(object, statistics[i], sample_statistic(samples, statistics[i]));
    return object;
}

cJSON *tree_of_finding(const struct expectation_result *finding)
{
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "metric", finding->expectation->text);
    if (finding->bound) {
        cJSON_AddStringToObject(object, "want", finding->bound->text);
        tree_add_value(object, "got", finding->got);
        if (finding->at_least)
            cJSON_AddTrueToObject(object, "at_least");
    } else {
        cJSON_AddStringToObject(object, "want", finding->expectation->word);
        cJSON_AddStringToObject(object, "got", finding->got_text);
    }
    if (finding->unchecked)
        cJSON_AddNullToObject(object, "held");
    else
        cJSON_AddBoolToObject(object, "held", finding->held);
    return object;
}

cJSON *tree_of_harm(enum harm_id id, bool expected)
{
    cJSON *object = cJSON_CreateObject();
    cJSON_AddStringToObject(object, "name", harm_at(id)->name);
    cJSON_AddStringToObject(object, "title", harm_at(id)->title);
    cJSON_AddBoolToObject(object, "expected", expected);
    return object;
}

void tree_add_harms(cJSON *object, const struct run *run)
{
    const struct account *account = &run->account;
    struct judgement judgement = run_judgement(run);
    judgement_add_json(&judgement, object);
    judgement_close(&judgement);
    cJSON_AddStringToObject(object, "light", light_name(run_verdict_colour(run)));
    cJSON *list = cJSON_AddArrayToObject(object, "harms");
    for (uint32_t left = account->harms; left;) {
        enum harm_id id = harms_pop_most_serious(&left, account->outweighed);
        struct text words = {0};
        cJSON *item = tree_of_harm(id, harms_have(account->expected, id));
        text_add(&words, "%s", account_harm_text(run, id));
        cJSON_AddStringToObject(item, "text", text_of(&words));
        cJSON_AddItemToArray(list, item);
        text_close(&words);
    }
    if (run_extra_time_ns(run))
        tree_add_ms(object, "ran_on_ms", run_extra_time_ns(run));
}

void tree_expect_harms(cJSON *plan, uint32_t harms)
{
    cJSON_DeleteItemFromObjectCaseSensitive(plan, "expected_harms");
    cJSON *names = cJSON_AddArrayToObject(plan, "expected_harms");
    for (harms &= ~harms_implied(harms); harms; harms &= harms - 1)
        cJSON_AddItemToArray(names, cJSON_CreateString(harm_at(harms_first_in_table(harms))->name));
}

void tree_print(const cJSON *tree, FILE *out)
{
    char *printed = cJSON_Print(tree);
    struct text text = {0};
    must(printed != NULL);
    text_escape_lines(&text, printed);
    fprintf(out, "%s\n", text_of(&text));
    text_close(&text);
    cJSON_free(printed);
}
