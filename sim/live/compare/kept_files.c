#include "sim/live/compare/kept_files.h"

#include <string.h>

#include "sim/base/stopwatch.h"
#include "sim/observe/judge/evidence.h"
#include "sim/show/output.h"

enum { FAULTS_FILE, TRACE_FILE, FIRST_LOG };
/* The name does not end in .log, so that *.log selects the nodes' logs. */
#define CLIENTS_FILE "clients.txt"

void kept_files_declare_names(struct out_folder *folder, const struct scenario *scenario)
{
    /* If a node's name must be altered to form a file name, its id is appended, so that two nodes
     * cannot share a file. */
    out_folder_declare(folder, "faults.tsv");
    out_folder_declare(folder, "trace.jsonl");
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        struct text name = {0};
        text_file_name(&name, scenario->nodes[id].name);
        if (strcmp(text_of(&name), scenario->nodes[id].name) != 0)
            text_add(&name, "~%u", id);
        out_folder_declare(folder, str("%s.log", text_of(&name)));
        text_close(&name);
    }
    if (scenario->layout.partition_count)
        out_folder_declare(folder, CLIENTS_FILE);
}

bool kept_files_open(struct kept_files *kept_files, const char *folder,
                     const struct scenario *scenario, struct error *error)
{
    *kept_files = (struct kept_files){.scenario = scenario, .folder = {.path = folder}};
    kept_files_declare_names(&kept_files->folder, scenario);
    char *const *names = kept_files->folder.declared.items;
    const char *stage = out_folder_begin(&kept_files->folder, error);
    bool ok =
        stage &&
        file_out_open(&kept_files->faults, path_join(stage, names[FAULTS_FILE]).text, error) &&
        file_out_open(&kept_files->trace, path_join(stage, names[TRACE_FILE]).text, error);
    for (uint32_t i = 0; ok && i < scenario->node_count; i++)
        ok = file_out_open(&kept_files->logs[i + 1], path_join(stage, names[FIRST_LOG + i]).text,
                           error);
    if (ok && scenario->layout.partition_count)
        ok = file_out_open(&kept_files->logs[0], path_join(stage, CLIENTS_FILE).text, error);
    kept_files->is_open = ok;
    if (ok)
        fputs("unix_time\trun_time\tevent\taction\tnodes\tlinks\n", kept_files->faults.stream);
    return ok;
}

void kept_files_write_log_line(void *context, uint32_t id, const char *line)
{
    const struct kept_files *kept_files = context;
    if (kept_files->logs[id].stream)
        fprintf(kept_files->logs[id].stream, "%s\n", line);
}

static void write_fault_tsv_line(FILE *out, const struct cluster_state *cluster,
                                 const struct record *record)
{
    const struct deed *fault = &cluster->deeds[record->value];
    const char *gap = "";
    fprintf(out, "%.3f\t%.3f\t%s\t%s\t", (double)date_ns() / (double)NS_PER_S,
            (double)record->at_ns / (double)NS_PER_S,
            record->kind == RECORD_ACTION_BEGIN ? "begin" : "end", fault->action->name);
    for (uint32_t id = 0; (id = raft_set_next(&fault->nodes, id)); gap = " ")
        fprintf(out, "%s%s", gap, node_name(cluster, id));
    gap = "";
    fputc('\t', out);
    for (uint32_t from = 1; from <= cluster->node_count; from++) {
        struct raft_set peers = deed_peers(fault, from);
        for (uint32_t to = 0; (to = raft_set_next(&peers, to)); gap = " ")
            fprintf(out, "%s%s>%s", gap, node_name(cluster, from), node_name(cluster, to));
    }
    fputc('\n', out);
}

/* Writes an event to the trace, and to faults.tsv if an action begins or ends. If `narrates` is
 * set, an event such as a vote also goes into its node's log, as a sentence. */
static void write_event_to_kept_files(void *state, const struct cluster_state *cluster,
                                      const struct record *record)
{
    const uint8_t *logged =
        KINDS(RECORD_STARTED, RECORD_CRASHED, RECORD_TERM, RECORD_BECAME_FOLLOWER,
              RECORD_BECAME_PRECANDIDATE, RECORD_BECAME_CANDIDATE, RECORD_BECAME_LEADER,
              RECORD_FOLLOWS, RECORD_VOTED, RECORD_REFUSED, RECORD_STEPPED_DOWN,
              RECORD_TRANSFERRING, RECORD_CONNECTED, RECORD_DISCONNECTED);
    const struct kept_files *kept_files = state;
    output_trace.record(cluster, record, kept_files->trace.stream);
    if (record->kind == RECORD_ACTION_BEGIN || record->kind == RECORD_ACTION_END)
        write_fault_tsv_line(kept_files->faults.stream, cluster, record);
    if (!kept_files->narrates || !kinds_have(logged, record->kind))
        return;
    struct text sentence = {0};
    record_sentence(kept_files->scenario, record, &sentence);
    fprintf(kept_files->logs[record->node].stream, "%s  %s\n", short_at(record->at_ns).text,
            text_of(&sentence));
    text_close(&sentence);
}

void kept_files_subscribe(struct kept_files *kept_files, const struct cluster_state *cluster)
{
    kept_files->narrates = cluster_knows(cluster, KNOWS_MESSAGES);
    if (kept_files->scenario)
        cluster_subscribe(
            cluster, record_all_kinds,
            (struct subscription){.observe = write_event_to_kept_files, .state = kept_files});
}

/* Saves the file if `ok`, and discards it after an earlier failure. Returns the new `ok`. */
static bool save_or_discard_file(struct file_out *file, bool ok, struct error *error)
{
    ok = ok && (!file->stream || file_out_keep(file, error));
    file_out_drop(file);
    return ok;
}

bool kept_files_close(struct kept_files *kept_files, struct error *error)
{
    bool ok = save_or_discard_file(&kept_files->trace,
                                   save_or_discard_file(&kept_files->faults, true, error), error);
    for (size_t id = 0; id < countof(kept_files->logs); id++)
        ok = save_or_discard_file(&kept_files->logs[id], ok, error);
    if (kept_files->is_open)
        ok = out_folder_end(&kept_files->folder, ok, error);
    out_folder_close(&kept_files->folder);
    return ok;
}
