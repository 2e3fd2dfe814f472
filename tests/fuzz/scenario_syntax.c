/* Fuzzes the readers of YAML and of JSON with comments. Each must either refuse the input with a
 * one-line error, or produce a value that the strict JSON reader also accepts. */
#include <stdlib.h>
#include <string.h>

#include "sim/base/json_comments.h"
#include "sim/base/json_yaml.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* Checks that `node` and all JSON values inside it have a line and a column in the input, and are
 * linked to the right parent. */
static void check_source_positions(const struct json *json, const cJSON *node)
{
    const struct json_mark *mark = &json->marks[node->valueint];
    must(mark->node == node && mark->value.line > 0 && mark->value.column > 0);
    for (const cJSON *child = node->child; child; child = child->next) {
        must(json->marks[child->valueint].parent == (uint32_t)node->valueint);
        must((child->string != NULL) == (cJSON_IsObject(node) != 0));
        check_source_positions(json, child);
    }
}

/* If the input was read, checks that the strict JSON reader accepts the resulting value. Otherwise
 * checks that the error is one line that begins with the file name. Frees `json`. */
static void check_read_result(bool read, struct json *json, struct error *error)
{
    if (read) {
        struct json strict;
        char *text = json_text(json->root);
        check_source_positions(json, json->root);
        must(json_open(&strict, "strict", text, strlen(text), error));
        must(strict.mark_count == json->mark_count);
        json_close(&strict);
        free(text);
    } else {
        must(strncmp(error->text, "fuzz:", strlen("fuzz:")) == 0 && !strchr(error->text, '\n'));
    }
    json_close(json);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct json json;
    struct error error = {0};
    const char *text = size ? (const char *)data : "";
    json_begins_object(text, size);
    check_read_result(json_open_yaml(&json, "fuzz", text, size, &error), &json, &error);
    error.text[0] = '\0';
    check_read_result(json_open_commented(&json, "fuzz", text, size, &error), &json, &error);
    return 0;
}
