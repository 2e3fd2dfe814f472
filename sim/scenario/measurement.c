#include "sim/scenario/measurement.h"

#include <string.h>

void measurement_attach_source(cJSON *value, const char *file, const char *column,
                               const char *remark)
{
    /* The names are kept in the object's valuestring, which cJSON copies and frees but does not
     * print. */
    struct text label = {0};
    must(cJSON_IsObject(value) && !value->valuestring);
    text_add(&label, "%s\n%s\n", remark, column);
    text_escape(&label, file);
    value->valuestring = label.data;
}

static bool is_same_measurement(const struct measurement *a, const struct measurement *b)
{
    return a->count == b->count && a->longest_ns == b->longest_ns && !strcmp(a->what, b->what) &&
           !strcmp(a->column, b->column) &&
           (a->file && b->file ? !strcmp(a->file, b->file) : a->file == b->file);
}

void measurement_add(struct scenario *scenario, const char *what, const cJSON *value,
                     struct measurement one)
{
    char *label = cJSON_IsObject(value) ? value->valuestring : NULL;
    one.what = copy_text(what ? what : "delay");
    one.file = label ? strrchr(label, '\n') + 1 : NULL;
    one.column = copy_text(label ? strchr(label, '\n') + 1 : "");
    one.column[strcspn(one.column, "\n")] = '\0';
    size_t count = scenario->measurement_count, room = count;
    for (size_t i = 0; i < count; i++)
        if (is_same_measurement(&one, &scenario->measurements[i])) {
            deallocate(one.what);
            deallocate(one.column);
            return;
        }
    one.file = label ? copy_text(one.file) : NULL;
    one.remark = copy_text(label ? label : "");
    one.remark[strcspn(one.remark, "\n")] = '\0';
    scenario->measurements = make_room(scenario->measurements, &room, count + 1, sizeof one);
    scenario->measurements[scenario->measurement_count++] = one;
}

void measurements_close(struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->measurement_count; i++) {
        deallocate(scenario->measurements[i].what);
        deallocate(scenario->measurements[i].file);
        deallocate(scenario->measurements[i].column);
        deallocate(scenario->measurements[i].remark);
    }
    deallocate(scenario->measurements);
}
