/* Splits a command line whose cluster flags are repeated into one command line for each design. */
#ifndef SIM_CLI_DESIGN_FLAGS_H
#define SIM_CLI_DESIGN_FLAGS_H

#include "sim/cli/cluster_flags.h"
#include "sim/study/designs/designs.h"

/* A flag with its value, or an operand. */
struct argument {
    const char *name;  /* the flag's full name, without dashes; "" for an operand */
    const char *value; /* NULL if it has none */
    int first, count;  /* its words in argv */
    bool of_system;    /* such as --election-timeout */
    bool of_cluster;   /* --preset, a flag such as --nodes, or one of the system's own */
};

/* Belongs to the scope of str.h. */
struct arguments {
    char **argv;
    struct argument *items;
    size_t count;
};

#define NO_CLUSTER_FLAGS SIZE_MAX
/* `cluster_at` is the offset of the struct cluster_flags within the command's flags. Mistakes are
 * left for flags_read to report. */
struct arguments list_arguments(const struct command *command, size_t cluster_at, int argc,
                                char **argv);
size_t count_arguments_named(const struct arguments *all, const char *name);
/* Returns how often the most frequent flag of the cluster is given. */
size_t count_designs(const struct arguments *all);
/* Fails unless each flag of the cluster is given once, or once for each design. */
bool check_design_arguments(const struct arguments *all, struct error *error);
/* Returns an argv with this design's value of each repeated flag. The caller frees the array. */
char **argv_of_design(const struct arguments *all, size_t design, int *argc);
/* Returns the command for a page that is passed on. It omits the flags that only concern this
 * machine, such as --out and --jobs, and the folders of absolute paths. */
const char *command_for_page(const struct command *command, const struct arguments *all);
/* Returns a name such as "2+2+1" or "5 voters", or NULL if no such flag tells all designs apart. */
const char *name_design_by_flags(const struct arguments *all, size_t design,
                                 const struct cluster_spec *cluster);
/* Adds a line to the table for each of the system's own flags that is repeated. */
void add_system_flags_as_facts(const struct arguments *all, struct design_comparison *designs);
/* Names each design as its scenario does. If two names are equal, uses the files' names. */
bool name_designs_by_files(struct design_comparison *all, char **files, struct error *error);

#endif
