/* Writes the files of `live --keep`: each node's log, the faults as they happened, and all trace
 * events. */
#ifndef SIM_LIVE_COMPARE_KEPT_FILES_H
#define SIM_LIVE_COMPARE_KEPT_FILES_H

#include "sim/base/file.h"
#include "sim/cluster/stream.h"
#include "sim/live/driver/facts.h"
#include "sim/show/folder/writer.h"

/* The open files of one run. A zeroed struct writes nothing. */
struct kept_files {
    const struct scenario *scenario;
    struct out_folder folder;
    struct file_out logs[LAB_HOSTS_MAX + 1], faults, trace;
    bool is_open;
    bool narrates; /* the nodes print no log, so their trace events are written as sentences */
};

/* Registers with `folder` the names of the files that one run writes. */
void kept_files_declare_names(struct out_folder *folder, const struct scenario *scenario);
/* Creates and locks the folder. Call kept_files_close afterwards, even if this fails. */
bool kept_files_open(struct kept_files *kept_files, const char *folder,
                     const struct scenario *scenario, struct error *error);
/* Starts writing the cluster's trace events to the files, if they are open. */
void kept_files_subscribe(struct kept_files *kept_files, const struct cluster_state *cluster);
/* Appends a line to the log of node `id`, or of Kafka's clients if it is 0; see live_plan.line. */
void kept_files_write_log_line(void *kept_files, uint32_t id, const char *line);
/* Closes the files and moves them from the staging folder to their final place. */
bool kept_files_close(struct kept_files *kept_files, struct error *error);

#endif
