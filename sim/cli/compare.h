/* `raftsim compare` has three jobs. commands/compare.c reads the flags and chooses one of them. */
#ifndef SIM_CLI_COMPARE_H
#define SIM_CLI_COMPARE_H

#include "sim/cli/delivery.h"
#include "sim/cli/design_flags.h"
#include "sim/scenario/deployed.h"
#include "sim/scenario/settings.h"
#include "sim/study/baseline/baseline.h"

struct compare_flags {
    struct seeds_flag seeds;
    struct settings_flag settings, both, matrix, metrics, with, accepted;
    struct deployed_flag {
        uint32_t count;
        const char *items[2]; /* "cluster.raft.settings=FILE" */
    } deployed;
    struct cluster_flags cluster;
    struct selection selection;
    struct output_flags output;
    bool quick, standard_faults;
    double tolerance;
    uint64_t jobs, stall_ns;
    bool strict;
};

/* Returns in `operands` where they begin in argv. */
enum flags_end read_compare_flags(struct compare_flags *given, int argc, char **argv,
                                  int *operands);
/* Applies --accept-change to the shape, which may be NULL. */
bool accept_changes(const struct compare_flags *given, struct cluster_shape *shape,
                    struct error *error);
struct stability_request stability_flags(const struct compare_flags *given);
/* Names a given flag that needs a scenario, or returns NULL. */
const char *scenario_flag(const struct compare_flags *given);
/* With --preset, --set applies to both sides. B's own library or elector replaces the one of both.
 */
struct settings overrides_of_side(const struct compare_flags *given, int side, const char **items);

/* Each of these returns the exit status. */
int compare_file(const char *program, const struct compare_flags *given, const char *file);
int compare_preset(const char *program, const struct compare_flags *given);
int compare_design_files(const char *program, const struct compare_flags *given, char **files);
int compare_design_flags(const struct arguments *arguments);

#endif
