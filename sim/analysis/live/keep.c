#include "sim/analysis/live/keep.h"

#include <inttypes.h>
#include <string.h>

#include "sim/base/stopwatch.h"
#include "sim/observe/judge/evidence.h"
#include "sim/show/output.h"

enum { FAULTS_FILE, TRACE_FILE, FIRST_LOG };

/* Declares the output files of a run. If a node's name must be altered to form a file name, its id
 * is appended, so that two nodes cannot share a file. */
void keep_declare_files(struct out_folder *folder, const struct scenario *scenario)
{
    out_folder_declare(folder, "faults.tsv");
    out_folder_declare(folder, "trace.jsonl");
    for (uint32_t id = 1; id <= scenario->node_count; id++) {
        struct text name = {0};
        text_file_name(&name, scenario->nodes[id].name);
        if (strcmp(text_of(&name), scenario->nodes[id].name) != 0)
            text_add(&name, "~%u", id);
        out_folder_declare(folder, "%s.log", text_of(&name));
        text_close(&name);
    }
}

/* Creates the output folder of `live --keep`, and opens the log, fault and trace files. */
bool keep_open(struct keep *keep, const char *folder, const struct scenario *scenario,
               struct error *error)
{
    *keep = (struct keep){.scenario = scenario, .folder = {.path = folder}};
    keep_declare_files(&keep->folder, scenario);
    char *const *names = keep->folder.declared.items;
    const char *stage = out_folder_begin(&keep->folder, error);
    bool ok = stage &&
              file_out_open(&keep->faults, path_join(stage, names[FAULTS_FILE]).text, error) &&
              file_out_open(&keep->trace, path_join(stage, names[TRACE_FILE]).text, error);
    for (uint32_t i = 0; ok && i < scenario->node_count; i++)
        ok = file_out_open(&keep->logs[i + 1], path_join(stage, names[FIRST_LOG + i]).text, error);
    keep->is_open = ok;
    if (ok)
        fputs("unix_time\trun_time\tevent\taction\tnodes\tlinks\n", keep->faults.stream);
    return ok;
}

/* Appends a line to the saved log of node `id`. */
void keep_write_log_line(void *context, uint32_t id, const char *line)
{
    const struct keep *keep = context;
    if (keep->logs[id].stream)
        fprintf(keep->logs[id].stream, "%s\n", line);
}

static void write_fault_tsv_line(FILE *out, const struct cluster_state *cluster,
                                 const struct record *record)
{
    const struct deed *deed = &cluster->deeds[record->value];
    const char *gap = "";
    fprintf(out, "%.3f\t%.3f\t%s\t%s\t", (double)date_ns() / (double)NS_PER_S,
            (double)record->at_ns / (double)NS_PER_S,
            record->kind == RECORD_ACTION_BEGIN ? "begin" : "end", deed->action->name);
    for (uint32_t id = 0; (id = raft_set_next(&deed->nodes, id)); gap = " ")
        fprintf(out, "%s%s", gap, node_name(cluster, id));
    gap = "";
    fputc('\t', out);
    for (uint32_t from = 1; from <= cluster->node_count; from++) {
        struct raft_set peers = deed_peers(deed, from);
        for (uint32_t to = 0; (to = raft_set_next(&peers, to)); gap = " ")
            fprintf(out, "%s%s>%s", gap, node_name(cluster, from), node_name(cluster, to));
    }
    fputc('\n', out);
}

static void write_trace_event(void *state, const struct cluster_state *cluster,
                              const struct record *record)
{
    const uint8_t *logged =
        KINDS(RECORD_STARTED, RECORD_CRASHED, RECORD_TERM, RECORD_BECAME_FOLLOWER,
              RECORD_BECAME_PRECANDIDATE, RECORD_BECAME_CANDIDATE, RECORD_BECAME_LEADER,
              RECORD_FOLLOWS, RECORD_VOTED, RECORD_REFUSED, RECORD_STEPPED_DOWN,
              RECORD_TRANSFERRING, RECORD_CONNECTED, RECORD_DISCONNECTED);
    const struct keep *keep = state;
    output_trace.record(cluster, record, keep->trace.stream);
    if (record->kind == RECORD_ACTION_BEGIN || record->kind == RECORD_ACTION_END)
        write_fault_tsv_line(keep->faults.stream, cluster, record);
    if (!keep->narrates || !kinds_have(logged, record->kind))
        return;
    struct text sentence = {0};
    record_sentence(keep->scenario, record, &sentence);
    fprintf(keep->logs[record->node].stream, "%s  %s\n", short_at(record->at_ns).text,
            text_of(&sentence));
    text_close(&sentence);
}

/* Starts writing the cluster's trace events to the files of `live --keep`, if they are open. */
void keep_subscribe(struct keep *keep, const struct cluster_state *cluster)
{
    keep->narrates = cluster_knows(cluster, KNOWS_MESSAGES);
    if (keep->scenario)
        cluster_subscribe(cluster, record_all_kinds,
                          (struct subscription){.observe = write_trace_event, .state = keep});
}

/* Saves the file if `ok`, and discards it after an earlier failure. Returns the new `ok`. */
static bool save_or_discard_file(struct file_out *file, bool ok, struct error *error)
{
    ok = ok && (!file->stream || file_out_keep(file, error));
    file_out_drop(file);
    return ok;
}

/* Closes the files of `live --keep`, and moves them to their final place. */
bool keep_close(struct keep *keep, struct error *error)
{
    bool ok =
        save_or_discard_file(&keep->trace, save_or_discard_file(&keep->faults, true, error), error);
    for (size_t id = 1; id < countof(keep->logs); id++)
        ok = save_or_discard_file(&keep->logs[id], ok, error);
    if (keep->is_open)
        ok = out_folder_end(&keep->folder, ok, error);
    out_folder_close(&keep->folder);
    return ok;
}
