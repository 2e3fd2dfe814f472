/* Tests that a diagnosis depends only on the declared properties of a log format, so that a new
 * format gets no advice meant for another system. Each test reads Consul log lines and diagnoses
 * them as if they had a made-up format. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "sim/diagnose/diagnose.h"
#include "tests/unit/unit.h"

static const char example_log[] =
    "2026-12-17T20:24:01.000Z [WARN]  agent.server.raft: no known peers, aborting election\n"
    "2026-12-17T20:24:02.000Z [WARN]  agent: error=\"Failed to join 10.0.0.2:8301: "
    "Authentication failed\"\n";

static const struct log_text no_texts[] = {{NULL, FACT_COUNT, NULL, false}};
static const struct log_program programs[] = {
    {.name = "Novel", .heartbeat_ns = NS_PER_MS, .election_ns = NS_PER_S}};
static const struct log_format with_names = {
    .name = "novel", .help = "Novel", .ids = IDS_NAMES, .programs = programs, .texts = no_texts};

/* Parses `example_log` into `logs`, by way of a temporary file. */
static void read_example_log(struct logs *logs)
{
    char path[] = "/tmp/raftsim-log-XXXXXX";
    struct error error = {0};
    int file = mkstemp(path);
    ck_assert_int_ge(file, 0);
    ck_assert_int_eq(write(file, example_log, strlen(example_log)), (ssize_t)strlen(example_log));
    close(file);
    struct log_reader *reader = log_reader_new(logs);
    bool is_read = log_reader_read(reader, path, &error);
    is_read = log_reader_finish(reader, &error) && is_read;
    remove(path);
    ck_assert_msg(is_read, "%s", error.text);
}

/* Diagnoses the example log as if it had this format, and returns the text that would be printed,
 * without line wrapping. The caller must free the text. */
static char *diagnose_as_format(const struct log_format *format)
{
    struct logs logs = {0};
    struct incident incident;
    char *diagnosis_text = NULL;
    size_t size = 0;
    read_example_log(&logs);
    logs.format = format;
    logs.program = format->programs;
    logs_order(&logs);
    incident_reconstruct_from_logs(&incident, &logs);
    FILE *out = open_memstream(&diagnosis_text, &size);
    ck_assert_ptr_nonnull(out);
    print_diagnosis_text(&(struct diagnosis){.incident = &incident, .columns = 1000, .out = out});
    fclose(out);
    incident_close(&incident);
    logs_close(&logs);
    return diagnosis_text;
}

TEST(a_new_format_with_names_as_ids_gets_no_advice_about_gossip_keys)
{
    char *diagnosis_text = diagnose_as_format(&with_names);
    ck_assert_msg(strstr(diagnosis_text, "because the credentials are rejected"), "%s",
                  diagnosis_text);
    ck_assert_msg(!strstr(diagnosis_text, "gossip"), "%s", diagnosis_text);
    free(diagnosis_text);
}

TEST(a_format_can_supply_its_own_explanation_of_a_refused_login)
{
    struct log_format format = with_names;
    format.login_refused = "the tokens differ";
    char *diagnosis_text = diagnose_as_format(&format);
    ck_assert_msg(strstr(diagnosis_text, "because the tokens differ"), "%s", diagnosis_text);
    free(diagnosis_text);
}

static void treat_login_errors_as_tls_errors(struct logs *logs)
{
    for (size_t i = 0; i < logs->count; i++)
        if (logs->facts[i].reason == REASON_LOGIN)
            logs->facts[i].reason = REASON_CERTIFICATE;
}

TEST(the_diagnosis_uses_the_parsed_lines_as_refined_by_the_format)
{
    struct log_format format = with_names;
    format.refine = treat_login_errors_as_tls_errors;
    char *diagnosis_text = diagnose_as_format(&format);
    ck_assert_msg(strstr(diagnosis_text, "because a TLS certificate is rejected"), "%s",
                  diagnosis_text);
    free(diagnosis_text);
}
