/* Groups the failures of a user's Raft library by cause, across all scenarios, and prints one block
 * for each cause. */
#ifndef SIM_STUDY_SUITE_BLOCKS_H
#define SIM_STUDY_SUITE_BLOCKS_H

#include "sim/show/document.h"
#include "sim/study/suite/cases.h"

struct suite_block {
    const struct suite_case *one; /* the test case with the shortest failing run */
    const struct suite_failure *failure;
    enum suite_kind kind; /* the most serious of its failures */
    bool loses;
    uint64_t runs;
    struct strs scenarios, arguments; /* names, and the arguments of --accept */
};

/* Belongs to the string scope. */
struct suite_blocks {
    struct suite_block *items; /* lost data first, then the most serious */
    size_t count;
};

/* Returns no blocks unless the suite tests a Raft library with the swarm or several scenarios. */
struct suite_blocks suite_blocks_of(const struct suite *suite);
/* Returns true if the blocks cover all failures of the test case. */
bool suite_blocks_cover(struct suite_blocks blocks, const struct suite_case *one);
/* Prints a list of the causes, and their blocks. The first blocks have all details, as long as the
 * whole fits into `lines` lines. */
void suite_print_blocks(const struct suite *suite, struct suite_blocks blocks, size_t lines,
                        struct doc *doc);
cJSON *suite_blocks_to_json(const struct suite *suite, struct suite_blocks blocks);
size_t count_lines(const char *text);

#endif
