/* Fuzzes the readers of settings files and of Prometheus metrics. They must either accept the input
 * or refuse it with a one-line error. */
#include <stdlib.h>
#include <string.h>

#include "sim/config/lookup/lookup.h"
#include "sim/config/syntax/buckets.h"
#include "sim/scenario/system_tools.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check_error_is_one_line(const struct error *error)
{
    must(error->text[0] != '\0' && strchr(error->text, '\n') == NULL);
}

/* Chooses the file name and the system by the input's size, not by its content, so that any real
 * settings file can serve as a seed input. */
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const char *const files[] = {"a",         "a.yaml", "a.properties", "a.sh",
                                        "a.service", "a.hcl",  "a.toml"};
    static const struct wanted wanted[] = {{.name = "election-timeout"},
                                           {.name = "pre-vote", .is_switch = true},
                                           {.name = "min.insync.replicas"}};
    char *text = allocate(size + 1, 1);
    memcpy(text, data, size);
    const struct program_table programs = system_programs();
    size_t row = size / countof(files) % (programs.count + 1);
    struct error error = {0};
    struct lookup lookup = {.file = files[size % countof(files)],
                            .preset = "any",
                            .programs = programs,
                            .program = row < programs.count ? &programs.rows[row] : NULL,
                            .wanted = wanted,
                            .wanted_count = countof(wanted)};
    struct source_file file = {lookup.file, lookup.file, .text = text};
    if (!lookup_find_settings(&lookup, &file, 1, &error))
        check_error_is_one_line(&error);
    lookup_close(&lookup);

    struct bucket_samples samples = {0};
    if (!buckets_parse("a", text, &samples, &error))
        check_error_is_one_line(&error);
    buckets_close(&samples);
    free(text);
    return 0;
}
