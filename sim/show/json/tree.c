#include "sim/show/json/tree.h"

#include "sim/base/text.h"
#include "sim/observe/measure/metric.h"
#include "sim/show/light.h"
#include "sim/show/objectives.h"
#include "sim/show/run_judgement.h"

cJSON *tree_of_value(struct value value)
{
    return value.known ? tree_of_number(value.number) : cJSON_CreateNull();
}

cJSON *tree_of_between(uint64_t from_ns, uint64_t to_ns)
{
    return tree_of_value(value_between(from_ns, to_ns));
}

cJSON *tree_of_samples(const struct samples *samples)
{
    static const char *const statistics[] = {"min", "max", "mean", "p50", "p90", "p99", "p999"};
    cJSON *object =
        OBJECT(KEY("count", samples->count), KEY_IF(samples->unended, "unended", samples->unended));
    for (size_t i = 0; i < countof(statistics); i++)
        ADD_KEYS(object,
                 KEY(statistics[i], tree_of_value(sample_statistic(samples, statistics[i]))));
    return object;
}

cJSON *tree_of_finding(const struct expectation_result *finding)
{
    const struct bound *bound = finding->bound;
    return OBJECT(KEY("metric", finding->expectation->text),
                  KEY("want", bound ? bound->text : finding->expectation->word),
                  KEY("got", bound ? tree_of_value(finding->got) : tree_of_text(finding->got_text)),
                  KEY_IF(bound && finding->at_least, "at_least", finding->at_least),
                  KEY_OR_NULL(!finding->unchecked, "held", finding->held));
}

cJSON *tree_of_harm(enum harm_id id, bool expected)
{
    return OBJECT(KEY("name", harm_at(id)->name), KEY("title", harm_at(id)->title),
                  KEY("expected", expected));
}

void tree_add_harms(cJSON *object, const struct run *run)
{
    const struct account *account = &run->account;
    cJSON *harms = cJSON_CreateArray();
    for (uint32_t left = account->harms; left;) {
        enum harm_id id = harms_pop_most_serious(&left, account->outweighed);
        ADD_ITEM(harms, ADD_KEYS(tree_of_harm(id, harms_have(account->expected, id)),
                                 KEY("text", account_harm_text(run, id))));
    }
    ADD_KEYS(object, KEY("judgement", tree_of_judgement(run_judgement(run))),
             KEY("light", light_name(run_verdict_colour(run))), KEY("harms", harms),
             KEY_IF(run_extra_time_ns(run), "ran_on_ms", tree_of_ms(run_extra_time_ns(run))));
}

void tree_expect_harms(cJSON *plan, uint32_t harms)
{
    cJSON_DeleteItemFromObjectCaseSensitive(plan, "expected_harms");
    cJSON *names = cJSON_AddArrayToObject(plan, "expected_harms");
    for (harms &= ~harms_implied(harms); harms; harms &= harms - 1)
        ADD_ITEM(names, harm_at(harms_first_in_table(harms))->name);
}

void tree_write(cJSON *tree, FILE *out)
{
    char *printed = cJSON_Print(tree);
    struct text text = {0};
    must(printed != NULL);
    text_escape_lines(&text, printed);
    fprintf(out, "%s\n", text_of(&text));
    text_close(&text);
    cJSON_free(printed);
    cJSON_Delete(tree);
}
