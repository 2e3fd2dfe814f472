/* Finds the scenario files that one command-line argument of `test` or `baseline` refers to.
 *
 * "Which files does a gate test?" is decided only here, and checked by tests/cli/given-files.sh. */
#ifndef SIM_STUDY_SUITE_FILES_H
#define SIM_STUDY_SUITE_FILES_H

#include "sim/base/paths.h"
#include "sim/scenario/scenario.h"

struct suite_files {
    /* The caller sets the next three fields. */
    const char *operand; /* the argument: a file, a folder, or a name such as "library" */
    const struct settings *settings;
    /* Look `operand` up as a name, not as a path. suite_files_open turns this on if no such path
     * exists. */
    bool by_name;

    char *path; /* the file or folder that was found */
    bool is_folder;
    struct paths scenarios; /* in the order of their names */
    struct paths orphans;
};

/* Finds the scenario files that files->operand refers to, and any baselines without a scenario.
 * Returns false if `operand` does not exist, or is a folder without scenarios. Close `files` in
 * either case. */
bool suite_files_open(struct suite_files *files, struct error *error);
void suite_files_close(struct suite_files *files);

/* Returns a sentence that says what to do about a baseline without a scenario. */
const char *suite_orphan_advice(const char *baseline);

#endif
