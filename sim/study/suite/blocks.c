/* Groups the failures of a user's Raft library by cause, and prints one block for each cause. */
#include <inttypes.h>
#include <string.h>

#include "sim/base/object.h"
#include "sim/scenario/settings.h"
#include "sim/study/suite/cause.h"
#include "sim/study/suite/parts.h"
#include "sim/study/suite/report.h"

enum { INDENT = 4, BRIEF_NAMES = 2 };

/* ---- grouping ---- */

static bool is_same_cause(const struct suite_failure *a, const struct suite_failure *b)
{
    return a->cause == b->cause && strcmp(a->cause_name, b->cause_name) == 0;
}

/* A run that is only undecided shows less than one that failed. */
static bool is_better_example(const struct suite_failure *a, const struct suite_failure *b)
{
    if (a->loses != b->loses)
        return a->loses;
    return a->kind != b->kind ? a->kind < b->kind : a->shortest.length_ns < b->shortest.length_ns;
}

static void add_to_block(struct suite_block *block, const struct suite_case *one,
                         const struct suite_failure *failure)
{
    if (!block->failure || is_better_example(failure, block->failure)) {
        block->one = one;
        block->failure = failure;
    }
    block->runs += max_u64(failure->runs, 1); /* the own seed may fail alone */
    strs_add_once(&block->scenarios, str_escaped(suite_name(one)));
    strs_add_once(&block->arguments,
                  suite_accept_argument(one, failure->cause, failure->cause_name));
}

static int more_serious_first(const void *a, const void *b)
{
    const struct suite_block *x = a, *y = b;
    if (x->failure->loses != y->failure->loses)
        return x->failure->loses ? -1 : 1;
    if (x->failure->kind != y->failure->kind)
        return x->failure->kind < y->failure->kind ? -1 : 1;
    return x->runs > y->runs ? -1 : x->runs < y->runs;
}

struct suite_blocks suite_blocks_of(const struct suite *suite)
{
    struct suite_blocks blocks = {0};
    if (!settings_have_backend(suite->settings) || (suite->count == 1 && !suite->cases->swarm))
        return blocks;
    for (const struct suite_case *one = suite->cases; one < suite->cases + suite->count; one++)
        for (uint32_t i = 0; i < one->failure_count; i++) {
            const struct suite_failure *failure = &one->failures[i];
            size_t at = 0;
            if (failure->cause == FAILED_UNGROUPED)
                continue;
            while (at < blocks.count && !is_same_cause(blocks.items[at].failure, failure))
                at++;
            if (at == blocks.count)
                blocks.items = str_scope_grow(blocks.items, blocks.count++, sizeof *blocks.items);
            add_to_block(&blocks.items[at], one, failure);
        }
    stable_sort(blocks.items, blocks.count, sizeof *blocks.items, more_serious_first);
    return blocks;
}

bool suite_blocks_cover(struct suite_blocks blocks, const struct suite_case *one)
{
    for (uint32_t i = 0; i < one->failure_count; i++)
        if (one->failures[i].cause == FAILED_UNGROUPED)
            return false;
    return blocks.count > 0;
}

/* ---- text ---- */

size_t count_lines(const char *text)
{
    size_t count = 0;
    for (; *text; text++)
        count += *text == '\n';
    return count;
}

static const char *title_of(const struct suite_block *block)
{
    return str("%s%s", suite_cause_title(block->failure->cause, block->failure->cause_name),
               IF(block->failure->loses, ", and data was lost"));
}

/* How much of a block is printed. Each extent includes the one before. */
enum extent { EXTENT_BARE, EXTENT_ALL_FLAGS, EXTENT_BRIEF, EXTENT_FULL };

static const char *count_text(const struct suite_block *block, enum extent extent)
{
    size_t count = block->scenarios.count;
    bool names_all = extent == EXTENT_FULL || count <= BRIEF_NAMES + 1;
    return str("%s in %s", str_counted(block->runs, "run"),
               strs_and(names_all ? block->scenarios : strs_first(block->scenarios, BRIEF_NAMES)));
}

/* A cause that the replay command does not explain keeps its details at any extent. */
static const char *block_text(const struct suite *suite, const struct suite_block *block,
                              size_t number, enum extent extent)
{
    const struct suite_example *run = &block->failure->shortest;
    const char *label = str("%zu.", number);
    struct doc doc = doc_terminal();
    struct strs arguments = block->arguments;
    if (extent < EXTENT_BRIEF && block->failure->cause != FAILED_NO_LEADER &&
        block->failure->cause != FAILED_OTHERWISE) {
        DOC_SAY(
            &doc,
            str("%s: %s", count_text(block, extent), str_shortened(title_of(block), doc.columns)),
            .label = label, .indent = INDENT, .gap = number == 1);
        suite_command_line("again", suite_seed_command(suite, block->one, run->seed), &doc);
    } else {
        DOC_SAY(&doc,
                str("%s. %s seed %" PRIu64 "%s: %s", count_text(block, extent),
                    block->runs > 1 ? "The shortest is" : "It is", run->seed,
                    IF(block->scenarios.count > 1, " of %s", str_escaped(suite_name(block->one))),
                    run->reason),
                .label = label, .indent = INDENT, .gap = true);
        doc_print(&doc, "%s", extent == EXTENT_FULL ? run->detail : run->brief);
    }
    if (extent == EXTENT_BARE)
        arguments.count = min_u64(arguments.count, 1);
    suite_print_accept_flags(arguments, &doc);
    if (arguments.count < block->arguments.count)
        doc_print(&doc, "%*sand %s, which -v lists\n", SUITE_COMMAND_COLUMN, "",
                  str_counted(block->arguments.count - arguments.count, "more flag"));
    return str_take(doc_text(&doc));
}

void suite_print_blocks(const struct suite *suite, struct suite_blocks blocks, size_t lines,
                        struct doc *doc)
{
    struct strs texts = {0};
    size_t used = blocks.count > 1 ? blocks.count : 0;
    for (size_t i = 0; i < blocks.count; i++) {
        const char *label = str("%*zu.", INDENT + 1, i + 1);
        if (blocks.count > 1)
            doc_print(doc, "%s %s\n", label,
                      str_shortened(title_of(&blocks.items[i]), doc->columns - strlen(label) - 1));
        strs_add(&texts, block_text(suite, &blocks.items[i], i + 1, EXTENT_BARE));
        used += count_lines(texts.items[i]);
    }
    for (enum extent extent = EXTENT_ALL_FLAGS; extent <= EXTENT_FULL; extent++)
        for (size_t i = 0; i < blocks.count; i++) {
            const char *longer = block_text(suite, &blocks.items[i], i + 1, extent);
            size_t then = used - count_lines(texts.items[i]) + count_lines(longer);
            if (then > lines && then > used)
                continue;
            texts.items[i] = longer;
            used = then;
        }
    doc_print(doc, "%s", strs_join(texts, ""));
}

/* ---- JSON ---- */

cJSON *suite_blocks_to_json(const struct suite *suite, struct suite_blocks blocks)
{
    cJSON *list = cJSON_CreateArray();
    for (const struct suite_block *block = blocks.items; block < blocks.items + blocks.count;
         block++)
        ADD_ITEM(list, OBJECT(KEY("cause", title_of(block)), KEY("runs", block->runs),
                              KEY("scenarios", block->scenarios), KEY("accept", block->arguments),
                              KEY("replay", suite_seed_command(suite, block->one,
                                                               block->failure->shortest.seed))));
    return list;
}
