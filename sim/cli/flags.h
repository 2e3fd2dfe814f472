/* Parses a command's arguments from one table, which also produces its -h and --help.
 *
 * Every command reads its flags here, so all report errors alike: one sentence, exit status 2. */
#ifndef SIM_CLI_FLAGS_H
#define SIM_CLI_FLAGS_H

#include "sim/base/base.h"
#include "sim/cli/command.h"

/* What it means to give a flag again. Replacing a value prints a note. */
enum flag_repeat {
    REPEAT_REPLACES,
    REPEAT_BY_KEY, /* [KEY=]VALUE: replaces only a value with the same key */
    REPEAT_ADDS,
};

/* Rows with the same `take` and `offset` are two spellings of one flag. */
struct flag {
    const char *name;     /* NULL ends the table; of one letter: -v, a switch */
    const char *argument; /* "N", as the help shows it; NULL: a switch */
    const char *help;
    /* Reads the argument (NULL for a switch) into the field at `offset`. */
    bool (*take)(void *field, const char *argument, struct error *error);
    size_t offset;
    enum flag_repeat repeat;
};

bool take_text(void *field, const char *argument, struct error *error); /* const char * */
/* The same for a file that the command replaces. flags_read refuses an input, another output, or a
 * file that outputs.h protects. */
bool take_output(void *field, const char *argument, struct error *error);
/* The same for a scenario. Protected files are left to the command's check_scenario_output. */
bool take_scenario_output(void *field, const char *argument, struct error *error);
/* The same for a results file that the command adds to. */
bool take_store(void *field, const char *argument, struct error *error);
/* An output folder, into a struct folder_flag (outputs.h). */
bool take_folder(void *field, const char *argument, struct error *error);

enum flags_end { FLAGS_GO, FLAGS_HELPED, FLAGS_WRONG };

/* Reads argv[1..] into the struct that the table's offsets are of. FLAGS_GO: *operands is the
 * first of argc - *operands words that are no flags. FLAGS_HELPED: --help was printed, exit 0.
 * FLAGS_WRONG: the sentence was printed on stderr, exit STATUS_USAGE. */
enum flags_end flags_read(const struct command *command, int argc, char **argv, void *into,
                          int *operands);
/* The exit status of an end that is not FLAGS_GO. */
int flags_status(enum flags_end end);

#endif
